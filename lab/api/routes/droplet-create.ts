/** `POST /v2/droplets`: one droplet by `name`, or up to ten by `names`. */
import { type Static, Type } from "@fastify/type-provider-typebox";

import { timestamp } from "../actions";
import { newAddresses, takenAddresses } from "../address-pools";
import { checkSizeInRegion, findRegion, findSize } from "../catalog";
import { type App, baseOf, type Context } from "../context";
import { notFound, unprocessable } from "../errors";
import { checkImageFits, findImage, imageKey } from "../images";
import { assignment } from "../projects";
import type { ActionRecord, DropletRecord, VpcRecord } from "../records";
import { dropletShape, type Shape } from "../shapes";
import { checkTagName, ensureTag } from "../tagging";
import { volumesForNew } from "../volumes";
import { defaultVpc } from "../vpcs";
import { findKey } from "./keys";

/** DigitalOcean's limits for one request: the number of droplets, and the size of the user data. */
const MAX_PER_REQUEST = 10;
const USER_DATA_BYTES = 64 * 1024;
const NAME = /^[a-zA-Z0-9]?[a-z0-9A-Z.-]*[a-z0-9A-Z]$/;

const Slug = Type.Union([Type.String(), Type.Integer()]);
/** A volume's id. The DigitalOcean provider sends it in an object. */
const Volume = Type.Union([Type.String(), Type.Object({ id: Type.String() })]);
const CreateBody = Type.Object({
  name: Type.Optional(Type.String()),
  names: Type.Optional(Type.Array(Type.String(), { minItems: 1 })),
  region: Type.Optional(Type.String()),
  size: Type.String(),
  image: Slug,
  ssh_keys: Type.Optional(Type.Union([Type.Array(Slug), Type.Null()])),
  backups: Type.Optional(Type.Boolean()),
  ipv6: Type.Optional(Type.Boolean()),
  private_networking: Type.Optional(Type.Boolean()),
  public_networking: Type.Optional(Type.Boolean()),
  monitoring: Type.Optional(Type.Boolean()),
  with_droplet_agent: Type.Optional(Type.Boolean()),
  tags: Type.Optional(Type.Union([Type.Array(Type.String()), Type.Null()])),
  user_data: Type.Optional(Type.Union([Type.String(), Type.Null()])),
  volumes: Type.Optional(Type.Union([Type.Array(Volume), Type.Null()])),
  vpc_uuid: Type.Optional(Type.String()),
});
type CreateRequest = Static<typeof CreateBody>;

/** Checks a droplet's name. @throws 422, with DigitalOcean's error message, if it is invalid. */
export function checkDropletName(name: string): void {
  if (name.length > 255 || !NAME.test(name)) {
    throw unprocessable("Only valid hostname characters are allowed. (a-z, A-Z, 0-9, . and -)");
  }
}

/** Serves the creation of droplets. The response reports them with the status `new`, and they boot in the background. */
export function dropletCreateRoutes(app: App, context: Context): void {
  app.post("/v2/droplets", { schema: { body: CreateBody } }, async (request, reply) => {
    const { body } = request;
    const { names, single } = namesOf(body);
    const plan = check(context, body);
    const vpc = await chooseVpc(context, body, plan.region);
    const created = createAll(context, names, { ...plan, vpc });
    const droplets = created.map(({ droplet }) => dropletShape(context, droplet));
    const links = { actions: created.map(({ action }) => actionLink(action, baseOf(request))) };
    return reply.code(202).send(single ? { droplet: droplets[0], links } : { droplets, links });
  });
}

function actionLink(action: ActionRecord, base: string): Shape {
  return { id: action.id, rel: "create", href: `${base}/v2/actions/${action.id}` };
}

function namesOf(body: CreateRequest): { names: string[]; single: boolean } {
  const single = body.names === undefined;
  const names = body.names ?? (body.name === undefined ? [] : [body.name]);
  if (names.length === 0) throw unprocessable("Name can't be blank");
  if (names.length > MAX_PER_REQUEST) {
    throw unprocessable(`Failed to resolve: up to ${MAX_PER_REQUEST} Droplets can be created at a time`);
  }
  names.forEach(checkDropletName);
  return { names, single };
}

interface Plan {
  readonly region: string;
  readonly size: string;
  readonly disk: number;
  readonly image: string;
  readonly userData: string;
  readonly sshKeys: string[];
  readonly features: string[];
  readonly isPrivate: boolean;
  readonly tags: string[];
  readonly volumeIds: string[];
}

function check({ store, behaviour }: Context, body: CreateRequest): Plan {
  const isNewKey = (id: number) =>
    behaviour.isLagging("newKeyLagMs", id) || behaviour.isLagging("keyLagMs", id);
  const size = findSize(body.size);
  const image = findImage(store, body.image);
  if (size === undefined) throw unprocessable("You specified an invalid size for Droplet creation.");
  const region = findRegion(body.region ?? "");
  if (region === undefined) throw unprocessable("You specified an invalid region for Droplet creation.");
  checkSizeInRegion(size, region.slug);
  if (image === undefined) throw unprocessable("You specified an invalid image for Droplet creation.");
  checkImageFits(image, size, region.slug);
  const userData = body.user_data ?? "";
  if (Buffer.byteLength(userData) > USER_DATA_BYTES) {
    throw unprocessable("User data is too long (maximum is 64 KiB)");
  }
  if (body.public_networking === false && body.ipv6) throw unprocessable("IPv6 needs a public network.");
  const tags = body.tags ?? [];
  tags.forEach(checkTagName);
  const keys = (body.ssh_keys ?? []).map(key => ({ key, record: findKey(store, key) }));
  const unknown = keys.filter(({ record }) => !record || isNewKey(record.id)).map(({ key }) => key);
  if (unknown.length > 0) {
    throw unprocessable(`${unknown.join(", ")} are invalid key identifiers for Droplet creation.`);
  }
  const volumeIds = (body.volumes ?? []).map(volume => (typeof volume === "string" ? volume : volume.id));
  if (volumeIds.some(id => behaviour.isLagging("newResourceLagMs", id))) throw notFound();
  return {
    region: region.slug,
    size: size.slug,
    disk: size.disk,
    image: imageKey(image),
    // Droplets are reported to read the UTF-8 of their user data as Latin-1.
    userData: Buffer.from(userData).toString("latin1"),
    sshKeys: keys.flatMap(({ record }) => record?.publicKey.trim() ?? []),
    features: featuresOf(body),
    isPrivate: body.public_networking === false,
    tags,
    volumeIds,
  };
}

/**
 * Returns the droplet's enabled features, with DigitalOcean's names. If `monitoring` were left out, the DigitalOcean
 * provider would replace the droplet after a refresh.
 */
function featuresOf(body: CreateRequest): string[] {
  const switches: [string, boolean][] = [
    ["backups", body.backups === true],
    ["ipv6", body.ipv6 === true],
    ["monitoring", body.monitoring === true],
    // The agent is on by default, and every droplet is in a VPC.
    ["droplet_agent", body.with_droplet_agent !== false],
    ["private_networking", true],
  ];
  return switches.filter(([, on]) => on).map(([name]) => name);
}

async function chooseVpc(context: Context, body: CreateRequest, region: string): Promise<VpcRecord> {
  if (body.vpc_uuid === undefined || body.vpc_uuid === "") return defaultVpc(context, region);
  const vpc = context.store.vpcs.get(body.vpc_uuid);
  if (vpc === undefined || context.behaviour.isLagging("newResourceLagMs", vpc.id))
    throw unprocessable("You specified an invalid VPC for Droplet creation.");
  if (vpc.region !== region) throw unprocessable("The VPC must be in the same region as the Droplet.");
  return vpc;
}

/**
 * Creates either all requested droplets or none. The function is synchronous, so that no other request can use up the
 * droplet limit or the free addresses before the droplets are recorded.
 */
function createAll(
  context: Context,
  names: readonly string[],
  plan: Plan & { vpc: VpcRecord },
): { droplet: DropletRecord; action: ActionRecord }[] {
  const { store, actions, machines, behaviour } = context;
  if (store.droplets.size + names.length > behaviour.current.dropletLimit) {
    throw unprocessable("creating this/these droplet(s) will exceed your droplet limit");
  }
  const { vpc, volumeIds, ...rest } = plan;
  if (store.vpcs.get(vpc.id) === undefined) throw unprocessable("The VPC was deleted.");
  const volumes = volumesForNew(store, volumeIds, rest.region, names.length);
  const taken = takenAddresses(store);
  const wanted = names.map(name => ({ name, ...newAddresses(context, vpc, taken) }));
  const tags = [...new Set(rest.tags.map(name => ensureTag(store, name).name))];
  const created = wanted.map(own => {
    const droplet: DropletRecord = {
      id: store.newId(),
      ...own,
      ...rest,
      features: [...rest.features],
      tags: [...tags],
      vpcId: vpc.id,
      status: "new",
      deleting: false,
      project: assignment(store),
      createdAt: timestamp(),
    };
    store.droplets.put(droplet);
    for (const volume of volumes) volume.dropletId = droplet.id;
    const action = actions.start("create", {
      resourceType: "droplet",
      resourceId: droplet.id,
      region: droplet.region,
    });
    return { droplet, action };
  });
  // Boot the droplets only after all are recorded, so that each droplet's first firewall rules already include the others.
  for (const { droplet, action } of created) machines.boot(droplet, action);
  return created;
}
