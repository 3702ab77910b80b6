/** The API routes under `/v2/droplets/:id/actions`: powering on and off, renaming, snapshots and backups. */
import { type Static, Type } from "@fastify/type-provider-typebox";

import type { App, Context } from "../context";
import { notFound, unprocessable } from "../errors";
import { PageQuery, paginate } from "../paging";
import type { DropletRecord } from "../records";
import { actionShape } from "../shapes";
import { checkDropletName } from "./droplet-create";
import { DropletParams, requireDroplet } from "./droplets";

const ActionBody = Type.Object({
  type: Type.String(),
  name: Type.Optional(Type.String()),
});
type ActionRequest = Static<typeof ActionBody>;

/** A function that performs a droplet action. It runs after the droplet's earlier operations have finished. */
type Job = () => Promise<void>;

/** Validates the request for a droplet action, and returns the function that performs the action. */
type Operation = (context: Context, droplet: DropletRecord, body: ActionRequest) => Job;

/** Serves a droplet's actions. */
export function dropletActionRoutes(app: App, context: Context): void {
  const { store, actions, machines } = context;
  const target = (id: number) => ({ resourceType: "droplet" as const, resourceId: id });

  app.post(
    "/v2/droplets/:id/actions",
    { schema: { params: DropletParams, body: ActionBody } },
    (request, reply) => {
      const droplet = requireDroplet(store, request.params.id);
      const { type } = request.body;
      const operation = OPERATIONS[type];
      if (operation === undefined) throw unprocessable(`The lab does not know the action ${type}.`);
      if (droplet.deleting || actions.pending(target(droplet.id))) {
        throw unprocessable("Droplet already has a pending event.");
      }
      const job = operation(context, droplet, request.body);
      const action = actions.start(type, { ...target(droplet.id), region: droplet.region });
      machines.run(droplet, action, job);
      return reply.code(201).send({ action: actionShape(action) });
    },
  );

  app.get(
    "/v2/droplets/:id/actions",
    { schema: { params: DropletParams, querystring: PageQuery } },
    request => {
      const all = actions.of(target(requireDroplet(store, request.params.id).id));
      return paginate(request, "actions", all, actionShape);
    },
  );

  const params = Type.Object({ ...DropletParams.properties, actionId: Type.Integer() });
  app.get("/v2/droplets/:id/actions/:actionId", { schema: { params } }, request => {
    const { id, actionId } = request.params;
    const action = store.actions.get(actionId);
    if (action?.resourceType !== "droplet" || action.resourceId !== id) throw notFound();
    return { action: actionShape(action) };
  });
}

const powerOff: Operation = ({ machines }, droplet) => {
  // The DigitalOcean provider ignores this error only if the message has exactly this text.
  if (droplet.status === "off") throw unprocessable("Droplet is already powered off.");
  return () => machines.powerOff(droplet);
};

/** Shuts a droplet down. At DigitalOcean it is not an error if the droplet is already off. */
const shutdown: Operation =
  ({ machines }, droplet) =>
  async () => {
    if (droplet.status !== "off") await machines.powerOff(droplet, true);
  };

const powerOn: Operation = ({ machines }, droplet) => {
  if (droplet.status === "active") throw unprocessable("Droplet is already powered on.");
  return () => machines.powerOn(droplet);
};

const restart: Operation =
  ({ machines }, droplet) =>
  async () => {
    if (droplet.status !== "off") await machines.powerOff(droplet);
    await machines.powerOn(droplet);
  };

const rename: Operation = (_context, droplet, body) => {
  const { name } = body;
  if (name === undefined) throw unprocessable("Name can't be blank");
  checkDropletName(name);
  // This changes only the record. As on DigitalOcean, the machine keeps the host name that it was booted with.
  return change(() => (droplet.name = name));
};

const enableBackups: Operation = (_context, droplet) =>
  change(() => (droplet.features = [...new Set([...droplet.features, "backups"])]));

const disableBackups: Operation = (_context, droplet) =>
  change(() => (droplet.features = droplet.features.filter(feature => feature !== "backups")));

/** Does nothing, because every droplet is in a VPC. */
const enablePrivateNetworking: Operation = () => change(() => undefined);

/** Takes a snapshot. DigitalOcean's API specification requires a name, but the real API generates one if it is missing. */
const snapshot: Operation = ({ machines }, droplet, body) => {
  const name = body.name ?? `${droplet.name}-${Date.now()}`;
  return () => machines.snapshot(droplet, name);
};

/** Wraps a synchronous change of a droplet's record as a {@link Job}. */
function change(job: () => void): Job {
  return () => {
    job();
    return Promise.resolve();
  };
}

const OPERATIONS: Readonly<Record<string, Operation | undefined>> = {
  power_off: powerOff,
  shutdown,
  power_on: powerOn,
  reboot: restart,
  power_cycle: restart,
  rename,
  snapshot,
  enable_backups: enableBackups,
  disable_backups: disableBackups,
  enable_private_networking: enablePrivateNetworking,
};
