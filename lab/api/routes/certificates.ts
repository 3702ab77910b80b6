/** The API routes under `/v2/certificates`, only for certificates of the type `lets_encrypt`. */
import { randomUUID } from "node:crypto";

import { Type } from "@fastify/type-provider-typebox";

import { timestamp } from "../actions";
import { type CertificateRecord, stateOf } from "../balancers/record";
import type { App, Context } from "../context";
import { ApiError, existing, unprocessable } from "../errors";
import { PageQuery, paginate } from "../paging";
import type { Shape } from "../shapes";

const DAYS = 90;

/** Serves certificates: create, list, get, delete, and the control route that renews them. */
export function certificateRoutes(app: App, { store, behaviour, balancers }: Context): void {
  const params = Type.Object({ id: Type.String() });
  const find = (id: string): CertificateRecord => existing(store.certificates.get(id));

  const CreateBody = Type.Object({
    name: Type.String({ minLength: 1 }),
    type: Type.Literal("lets_encrypt"),
    dns_names: Type.Array(Type.String({ pattern: "^[a-z0-9*][a-z0-9.-]*$" }), { minItems: 1 }),
  });
  app.post("/v2/certificates", { schema: { body: CreateBody } }, (request, reply) => {
    const { name, dns_names: domains } = request.body;
    if (store.certificates.all().some(other => other.name === name))
      throw unprocessable("name must be unique per account");
    const { certificateMs, certificatesFail, undelegated } = behaviour.current;
    for (const domain of domains) {
      const isIn = (zone: string) => domain === zone || domain.endsWith(`.${zone}`);
      if (!store.domains.all().some(({ id }) => isIn(id)))
        throw unprocessable(`${domain} is in no domain of this account`);
      if (undelegated.some(isIn)) throw unprocessable(`failed to validate nameserver records of ${domain}`);
    }
    // Let's Encrypt rejects a request that lists both a wildcard and a name that the wildcard covers.
    const isRedundant = domains.some(
      domain => !domain.startsWith("*") && domains.includes(domain.replace(/^[^.]+/, "*")),
    );
    const certificate = {
      id: randomUUID(),
      name,
      domains,
      issuedAt: Date.now() + certificateMs,
      hasFailed: certificatesFail || isRedundant,
      createdAt: timestamp(),
    };
    store.certificates.put(certificate);
    store.changed();
    return reply.code(202).send({ certificate: certificateShape(certificate) });
  });

  const ListQuery = Type.Object({ ...PageQuery.properties, name: Type.Optional(Type.String()) });
  app.get("/v2/certificates", { schema: { querystring: ListQuery } }, request => {
    const { name } = request.query;
    const found = store.certificates
      .all()
      .filter(certificate => name === undefined || certificate.name === name);
    return paginate(request, "certificates", found, certificateShape);
  });

  app.get("/v2/certificates/:id", { schema: { params } }, request => ({
    certificate: certificateShape(find(request.params.id)),
  }));

  app.delete("/v2/certificates/:id", { schema: { params } }, (request, reply) => {
    const { id } = find(request.params.id);
    const rules = store.loadBalancers.all().flatMap(({ content }) => content.forwarding_rules);
    if (rules.some(rule => rule.certificate_id === id))
      throw new ApiError(403, "Make sure the certificate is not in use before deleting it");
    store.certificates.delete(id);
    store.changed();
    return reply.code(204).send();
  });

  // As on DigitalOcean, a renewed certificate keeps its name, and its load balancers get its new id.
  app.post("/lab/renew-certificates", (_request, reply) => {
    for (const old of store.certificates.all()) {
      const id = randomUUID();
      store.certificates.delete(old.id);
      store.certificates.put({ ...old, id, hasFailed: false, createdAt: timestamp() });
      for (const balancer of store.loadBalancers.all()) {
        const rules = balancer.content.forwarding_rules.map(rule =>
          rule.certificate_id === old.id ? { ...rule, certificate_id: id } : rule,
        );
        balancer.content = { ...balancer.content, forwarding_rules: rules };
      }
    }
    store.changed();
    balancers.changed();
    return reply.code(204).send();
  });
}

function certificateShape(certificate: CertificateRecord): Shape {
  const { id, name, domains, createdAt } = certificate;
  const end = new Date(Date.parse(createdAt) + DAYS * 24 * 3_600_000);
  return {
    id,
    name,
    type: "lets_encrypt",
    state: stateOf(certificate),
    dns_names: domains,
    sha1_fingerprint: "",
    not_after: timestamp(end),
    created_at: createdAt,
  };
}
