/** The API routes under `/v2/reserved_ips`: addresses that move between droplets. */
import { Type } from "@fastify/type-provider-typebox";

import { PUBLIC_POOL, type Source, takenAddresses } from "../address-pools";
import { toNumber } from "../addresses";
import { requireRegion } from "../catalog";
import type { App, Context } from "../context";
import { ApiError, existing, notFound, unprocessable } from "../errors";
import { PageQuery, paginate } from "../paging";
import { assignment } from "../projects";
import type { ActionRecord, DropletRecord, ReservedIpRecord } from "../records";
import type { Settings } from "../settings";
import { actionShape, reservedIpShape } from "../shapes";

const CreateBody = Type.Object({ region: Type.String() });

const ActionBody = Type.Object({ type: Type.String(), droplet_id: Type.Optional(Type.Integer()) });

const DROPLET_IS_BUSY = "Droplet already has a pending event.";
const IP_IS_BUSY = "The reserved IP already has a pending event.";

/** Serves reserved IPs and their actions. */
export function reservedIpRoutes(app: App, context: Context): void {
  const { store, actions, machines, settings, addresses, behaviour } = context;
  const params = Type.Object({ ip: Type.String() });
  const isVisible = (ip: string): boolean => !behaviour.isLagging("reservedIpLagMs", ip);
  const find = (ip: string): ReservedIpRecord =>
    existing(isVisible(ip) ? store.reservedIps.get(ip) : undefined);
  /** The ids of the actions that are never found, and the IPs whose next read with a droplet is stale. */
  const missingActions = new Set<number>();
  const staleIps = new Set<string>();
  const target = (reserved: ReservedIpRecord) => ({
    resourceType: "reserved_ip" as const,
    resourceId: toNumber(reserved.ip),
  });
  const start = (reserved: ReservedIpRecord, to: DropletRecord | null): ActionRecord => {
    const type = to === null ? "unassign_ip" : "assign_ip";
    const action = actions.start(type, { ...target(reserved), region: reserved.region });
    machines.assign(reserved, to, action);
    return action;
  };

  /** Starts an assignment, which goes wrong if `assignmentFailures` says so. */
  const assign = (reserved: ReservedIpRecord, to: DropletRecord): ActionRecord => {
    const failure = behaviour.nextAssignmentFailure();
    if (failure === "refused") throw unprocessable(DROPLET_IS_BUSY);
    if (failure === "errored") {
      const failed = actions.start("assign_ip", { ...target(reserved), region: reserved.region });
      actions.finish(failed, "errored");
      return failed;
    }

    const action = start(reserved, to);
    if (failure === "action-missing") missingActions.add(action.id);
    if (failure === "stale-read") staleIps.add(reserved.ip);
    return action;
  };

  app.post("/v2/reserved_ips", { schema: { body: CreateBody } }, (request, reply) => {
    const { slug } = requireRegion(request.body.region);
    if (store.reservedIps.size >= settings.reservedIpLimit) {
      throw unprocessable("You have reached the limit of reserved IPs of your account.");
    }
    const ip = freeAddress(context);
    const reserved: ReservedIpRecord = {
      ip,
      region: slug,
      dropletId: null,
      nextDropletId: null,
      locked: false,
      project: assignment(store),
    };
    store.reservedIps.put(reserved);
    behaviour.startLag("reservedIpLagMs", ip);
    store.changed();
    return reply.code(202).send({ reserved_ip: reservedIpShape(context, reserved), links: {} });
  });

  app.get("/v2/reserved_ips", { schema: { querystring: PageQuery } }, request => {
    const all = store.reservedIps.all().filter(({ ip }) => isVisible(ip));
    return paginate(request, "reserved_ips", all, reserved => reservedIpShape(context, reserved));
  });

  app.get("/v2/reserved_ips/:ip", { schema: { params } }, request => {
    const reserved = find(request.params.ip);
    const isStale = reserved.dropletId !== null && staleIps.delete(reserved.ip);
    return { reserved_ip: reservedIpShape(context, isStale ? { ...reserved, dropletId: null } : reserved) };
  });

  app.delete("/v2/reserved_ips/:ip", { schema: { params } }, async (request, reply) => {
    const reserved = find(request.params.ip);
    checkUnlocked(reserved);
    if (behaviour.isLagging("releaseLagMs", reserved.ip)) throw unprocessable(IP_IS_BUSY);
    if (reserved.dropletId !== null) {
      start(reserved, null);
      await context.lanes.run(`reserved_ip/${reserved.ip}`, () => Promise.resolve());
      // Do not free the address while a droplet still has it. The server's log has the reason why unassigning failed.
      if (store.reservedIps.get(reserved.ip)?.dropletId !== null) {
        throw new ApiError(500, "The reserved IP could not be unassigned.");
      }
    }
    store.reservedIps.delete(reserved.ip);
    addresses.free(reservedSource(settings).pool, reserved.ip);
    store.changed();
    return reply.code(204).send();
  });

  app.post("/v2/reserved_ips/:ip/actions", { schema: { params, body: ActionBody } }, (request, reply) => {
    const reserved = find(request.params.ip);
    const { type, droplet_id } = request.body;
    checkUnlocked(reserved);
    let to: DropletRecord | null = null;
    if (type === "assign") {
      if (droplet_id === undefined) throw unprocessable("droplet_id is required");
      to = assignable(context, droplet_id, reserved);
    } else if (type !== "unassign") {
      throw unprocessable(`The lab does not know the action ${type}.`);
    } else if (reserved.dropletId === null) {
      throw unprocessable("The reserved IP is not assigned to a Droplet.");
    }
    return reply
      .code(201)
      .send({ action: actionShape(to === null ? start(reserved, null) : assign(reserved, to)) });
  });

  const actionParams = Type.Object({ ...params.properties, actionId: Type.Integer() });
  app.get("/v2/reserved_ips/:ip/actions/:actionId", { schema: { params: actionParams } }, request => {
    const { resourceType, resourceId } = target(find(request.params.ip));
    const action = store.actions.get(request.params.actionId);
    if (action?.resourceType !== resourceType || action.resourceId !== resourceId) throw notFound();
    if (missingActions.has(action.id)) throw notFound();
    return { action: actionShape(action) };
  });
}

function checkUnlocked(reserved: ReservedIpRecord): void {
  if (reserved.locked) throw unprocessable(IP_IS_BUSY);
}

/**
 * Returns the droplet with this id, after checking that the reserved IP can be assigned to it.
 * @throws 422 if the droplet does not exist, is busy, is in another region, or has a reserved IP, even this IP.
 */
function assignable({ store, actions }: Context, id: number, reserved: ReservedIpRecord): DropletRecord {
  const droplet = store.droplets.get(id);
  if (droplet === undefined || droplet.deleting) throw unprocessable("The Droplet does not exist.");
  if (actions.pending({ resourceType: "droplet", resourceId: id })) {
    throw unprocessable(DROPLET_IS_BUSY);
  }
  if (reserved.region !== droplet.region) {
    throw unprocessable("The Droplet and the reserved IP must be in the same region.");
  }
  if (droplet.isPrivate) throw unprocessable("The Droplet has no public network.");
  // The provider's test `TestReservedIPAssignmentCreateRetriedAssignAlreadyApplied` expects this answer to a repeated request.
  const hasIp = store.reservedIps.all().some(other => other.dropletId === id || other.nextDropletId === id);
  if (hasIp) throw unprocessable("Droplet is already assigned to another reserved IP.");
  return droplet;
}

/**
 * Returns the address pool for reserved IPs: the top end of the droplets' public range. Sharing that range makes reserved IPs
 * reachable without an extra network route.
 */
export function reservedSource({ publicRange }: Settings): Source {
  return { pool: PUBLIC_POOL, range: publicRange, from: "high" };
}

function freeAddress({ store, settings, addresses }: Context): string {
  const ip = addresses.next(reservedSource(settings), takenAddresses(store));
  if (ip === undefined) throw unprocessable("There is no free address for a reserved IP.");
  return ip;
}
