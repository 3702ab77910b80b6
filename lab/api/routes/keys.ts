/** The API routes under `/v2/account/keys`: SSH keys. */
import { createHash } from "node:crypto";

import { Type } from "@fastify/type-provider-typebox";

import type { App, Context } from "../context";
import { existing, notFound, unprocessable } from "../errors";
import { PageQuery, paginate } from "../paging";
import type { KeyRecord } from "../records";
import { keyShape } from "../shapes";
import type { Store } from "../store";

const KEY_TYPES = /^(ssh-rsa|ssh-dss|ssh-ed25519|ecdsa-sha2-nistp(256|384|521)|sk-\S+@openssh\.com)$/;

/**
 * Returns the MD5 fingerprint of an OpenSSH public key, as DigitalOcean writes it: `aa:bb:...`. It only identifies the key, so
 * MD5 is safe enough.
 * @throws 422 if it is not an OpenSSH public key.
 */
export function fingerprintOf(publicKey: string): string {
  const [type = "", blob = ""] = publicKey.trim().split(/\s+/);
  const bytes = Buffer.from(blob, "base64");
  // The decoded key begins with a four-byte length and the key type, such as `ssh-ed25519`, which must equal `type`.
  const named = bytes.length > 4 + type.length && bytes.subarray(4, 4 + type.length).toString() === type;
  if (!KEY_TYPES.test(type) || !named) {
    throw unprocessable("Key invalid, key should be of the format `type key [comment]`");
  }
  const digest = createHash("md5").update(bytes).digest("hex");
  return digest.match(/../g)?.join(":") ?? digest;
}

/** Finds a key by id or by fingerprint. */
export function findKey(store: Store, key: string | number): KeyRecord | undefined {
  return store.keys.all().find(record => String(record.id) === String(key) || record.fingerprint === key);
}

/** Serves SSH keys: create, list, get, rename, delete. */
export function keyRoutes(app: App, { store, behaviour }: Context): void {
  const params = Type.Object({ key: Type.String() });
  const Name = Type.String({ minLength: 1, maxLength: 255 });
  const find = (key: string): KeyRecord => existing(findKey(store, key));
  /** The keys whose last read succeeded. While a key lags, reads alternate between a replica with it and one without. */
  const justRead = new Set<number>();

  app.post(
    "/v2/account/keys",
    { schema: { body: Type.Object({ name: Name, public_key: Type.String() }) } },
    (request, reply) => {
      const { name, public_key } = request.body;
      const fingerprint = fingerprintOf(public_key);
      if (findKey(store, fingerprint) !== undefined) {
        throw unprocessable("SSH Key is already in use on your account");
      }
      const record: KeyRecord = { id: store.newId(), name, publicKey: public_key, fingerprint };
      store.keys.put(record);
      behaviour.startLag("keyLagMs", record.id);
      behaviour.startLag("newKeyLagMs", record.id);
      store.changed();
      return reply.code(201).send({ ssh_key: keyShape(record) });
    },
  );

  app.get("/v2/account/keys", { schema: { querystring: PageQuery } }, request =>
    paginate(request, "ssh_keys", store.keys.all(), keyShape),
  );

  app.get("/v2/account/keys/:key", { schema: { params } }, request => {
    const record = find(request.params.key);
    if (behaviour.isLagging("keyLagMs", record.id)) {
      if (justRead.delete(record.id)) throw notFound();
      justRead.add(record.id);
    }
    return { ssh_key: keyShape(record) };
  });

  app.put("/v2/account/keys/:key", { schema: { params, body: Type.Object({ name: Name }) } }, request => {
    const record = find(request.params.key);
    record.name = request.body.name;
    store.changed();
    return { ssh_key: keyShape(record) };
  });

  app.delete("/v2/account/keys/:key", { schema: { params } }, (request, reply) => {
    store.keys.delete(find(request.params.key).id);
    store.changed();
    return reply.code(204).send();
  });
}
