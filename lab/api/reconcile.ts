/** After a server restart, reconciles the API's records with the droplets' machines, and finishes interrupted actions. */
import { messageOf } from "../engine/errors";
import { timestamp } from "./actions";
import type { Context } from "./context";
import type { DropletRecord } from "./records";
import { hostVolumes, recordMounted } from "./volumes";

/**
 * Reconciles the droplets' machines with the saved records. The records take precedence, except that a droplet is `active`
 * only if its machine is running. A droplet whose container is missing gets the status `off`, so that removing a container
 * by hand does not lose the record.
 */
export async function reconcile(context: Context, log: (line: string) => void): Promise<void> {
  const { store, hosts, firewalls, machines } = context;
  for (const vpc of store.vpcs.all()) await hosts.createNetwork({ id: vpc.id, range: vpc.range });
  for (const droplet of store.droplets.all()) {
    if (droplet.hostless === true) continue;
    const running = await isRunning(context, droplet, log);
    // A droplet whose first boot never finished cannot be powered on. It can only be deleted.
    const interrupted = droplet.status === "new" || droplet.status === "errored";
    droplet.status = running ? "active" : interrupted ? "errored" : "off";
    if (droplet.deleting) machines.remove(droplet);
  }
  finishInterruptedActions(context);
  await restoreVolumes(context, log);
  await restoreReservedIps(context, log);
  await context.balancers.restore();
  store.changed();
  await store.flush();
  firewalls.changed();
}

async function isRunning(
  context: Context,
  droplet: DropletRecord,
  log: (line: string) => void,
): Promise<boolean> {
  try {
    const state = await context.hosts.state(droplet.id);
    if (state === "missing") log(`droplet ${droplet.id} (${droplet.name}) has lost its container`);
    return state === "running";
  } catch (error) {
    log(`could not inspect the container of droplet ${droplet.id}: ${messageOf(error)}`);
    return false;
  }
}

function finishInterruptedActions({ store }: Context): void {
  for (const action of store.actions.all()) {
    if (action.status !== "in-progress") continue;
    const droplet =
      action.resourceType === "droplet" ? store.droplets.get(Number(action.resourceId)) : undefined;
    // Only the result of a `create` action can be verified. Any other interrupted action may or may not have taken effect,
    // so it is marked `errored`, and the client can retry it.
    action.status = action.type === "create" && droplet?.status === "active" ? "completed" : "errored";
    action.completedAt = timestamp();
  }
}

/** Cancels interrupted volume attachments, and makes each running droplet's volumes match the saved records. */
async function restoreVolumes({ store, hosts }: Context, log: (line: string) => void): Promise<void> {
  for (const volume of store.volumes.all()) volume.nextDropletId = null;
  for (const { id, status, hostless } of store.droplets.all()) {
    if (status !== "active" || hostless === true) continue;
    try {
      await hosts.setVolumes(id, hostVolumes(store, id));
      recordMounted(store, id);
    } catch (error) {
      log(`could not reattach the volumes of droplet ${id}: ${messageOf(error)}`);
    }
  }
}

async function restoreReservedIps(context: Context, log: (line: string) => void): Promise<void> {
  const { store, hosts } = context;
  for (const reserved of store.reservedIps.all()) {
    reserved.locked = false;
    reserved.nextDropletId = null;
    const holder = reserved.dropletId === null ? undefined : store.droplets.get(reserved.dropletId);
    if (holder?.status !== "active") continue;
    try {
      await hosts.attachAddress(holder.id, reserved.ip);
    } catch (error) {
      log(`could not reattach reserved IP ${reserved.ip}: ${messageOf(error)}`);
    }
  }
}
