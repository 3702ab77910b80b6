/** Makes records and hosts agree after a restart, and ends the operations that the restart interrupted. */
import { messageOf } from "../engine/errors";
import { timestamp } from "./actions";
import type { Context } from "./context";
import type { DropletRecord } from "./records";
import { hostVolumes, noteMounted } from "./volumes";

/**
 * Makes records and hosts agree. The hosts follow the records, with one exception: a droplet is `active` only if its host runs.
 * A droplet without a host stays, as `off`, so that no record is lost because somebody removed a container.
 */
export async function reconcile(context: Context, log: (line: string) => void): Promise<void> {
  const { store, hosts, firewalls, machines } = context;
  for (const vpc of store.vpcs.all()) await hosts.createNetwork({ id: vpc.id, range: vpc.range });
  for (const droplet of store.droplets.all()) {
    if (droplet.hostless === true) continue;
    const running = await isRunning(context, droplet, log);
    // A droplet whose boot never ended cannot be powered on. It has to be deleted.
    const interrupted = droplet.status === "new" || droplet.status === "errored";
    droplet.status = running ? "active" : interrupted ? "errored" : "off";
    if (droplet.deleting) machines.remove(droplet);
  }
  endInterruptedActions(context);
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
    if (state === "missing") log(`droplet ${droplet.id} (${droplet.name}) has no host any more`);
    return state === "running";
  } catch (error) {
    log(`droplet ${droplet.id}: its host's state is unknown: ${messageOf(error)}`);
    return false;
  }
}

function endInterruptedActions({ store }: Context): void {
  for (const action of store.actions.all()) {
    if (action.status !== "in-progress") continue;
    const droplet =
      action.resourceType === "droplet" ? store.droplets.get(Number(action.resourceId)) : undefined;
    // Only a create can be checked. Any other operation may or may not have taken effect, so it becomes `errored`, and a client
    // can try it again.
    action.status = action.type === "create" && droplet?.status === "active" ? "completed" : "errored";
    action.completedAt = timestamp();
  }
}

/** Cancels interrupted volume attachments, and gives each running host exactly the volumes of its droplet. */
async function restoreVolumes({ store, hosts }: Context, log: (line: string) => void): Promise<void> {
  for (const volume of store.volumes.all()) volume.nextDropletId = null;
  for (const { id, status, hostless } of store.droplets.all()) {
    if (status !== "active" || hostless === true) continue;
    try {
      await hosts.setVolumes(id, hostVolumes(store, id));
      noteMounted(store, id);
    } catch (error) {
      log(`the volumes of droplet ${id} were not restored: ${messageOf(error)}`);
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
      log(`reserved IP ${reserved.ip} was not restored: ${messageOf(error)}`);
    }
  }
}
