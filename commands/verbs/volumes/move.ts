/**
 * `volumes move`: copies data to another node while its services are stopped. nodes-program/src/volumes/move.py checks
 * that the move is possible, and updates the node labels that record the data's location.
 */
import { CommandFailed, messageOf } from "../../common/process";
import { confirm } from "../../common/prompt";
import { nodeOf } from "../../pulumi/cluster";
import { Disk } from "../../remote/disk";
import { Manager } from "../../remote/manager";
import type { Session } from "../../remote/session";
import { awaitStop, type VolumeLock } from "./lock";
import { transfer } from "./transfer";

type Plan =
  | { readonly isThere: true; readonly old: readonly string[] }
  | {
      readonly from: string;
      readonly names: readonly string[];
      readonly uncreated: readonly string[];
      readonly stops: readonly string[];
    };

interface Outcome {
  /** The services whose placement constraints exclude the new node. */
  readonly excluded: readonly string[];
  /** The services that failed on the new node, each with the reason. */
  readonly failures: readonly string[];
  readonly wentBack: boolean;
}

/**
 * Moves a volume or host path to another node. All other volumes and paths of the services that use it are moved too.
 *
 * @param from - The node to move from, if the volume or path exists on several nodes.
 * @param asks - Whether to ask for confirmation before a service is stopped.
 * @throws CommandFailed if the move fails. The message says whether the services now use the old or the new node's data.
 */
export async function move(
  session: Session,
  name: string,
  to: string,
  from?: string,
  asks = false,
): Promise<void> {
  const { cluster, report } = session;
  const target = new Disk(session, nodeOf(cluster, to).hostname);
  const source = from === undefined ? "" : nodeOf(cluster, from).hostname;
  let warning: string | undefined;
  const oldCopies = await Manager.with(
    session,
    { action: "move", name, to: target.hostname, source },
    async manager => {
      const plan = await manager.response<Plan>();
      // If the data is already on the target, only the copies that an earlier move has left need to be removed.
      if ("isThere" in plan) {
        report(`${name} is on ${target.name}`);
        return plan.old.map(hostname => ({ name, disk: new Disk(session, hostname) }));
      }

      const origin = new Disk(session, plan.from);
      const { names, uncreated, stops } = plan;
      if (asks && stops.length > 0) {
        warning = `This stops ${stops.join(", ")} until ${[...names, ...uncreated].join(", ")} can be used on ${target.name}.`;
        return [];
      }

      // After "go", the manager stops the services. After "done", it starts them on the target.
      const lock = await manager.response<VolumeLock>("go");
      const { stopped } = lock;

      try {
        await awaitStop(session, origin, [...names, ...uncreated], lock);
        // Check again the volumes that did not exist when the move was planned. If a task has created one since, fail,
        // because its files would not be copied.
        const onDisk = uncreated.length > 0 ? await origin.inspect(uncreated, false) : {};
        for (const [absent, { content }] of Object.entries(onDisk)) {
          if (content !== "missing")
            throw new CommandFailed(
              `${absent} was created while the move was starting: run this command again`,
            );
          report(`${absent} was never created on ${origin.name}, so only its node label moves`);
        }
        for (const copied of names) await copyAndVerify(session, copied, origin, target);
      } catch (error) {
        throw new CommandFailed(
          `${messageOf(error)}\n${name} stays on ${origin.name}, and the stopped services start again on that node`,
        );
      }

      if (stopped.length > 0) report(`starting ${stopped.join(", ")}`);
      const outcome = await manager.response<Outcome>("done");
      const mayRemoveOld = reportOutcome(session, outcome, name, origin, target);
      return mayRemoveOld ? names.map(copied => ({ name: copied, disk: origin })) : [];
    },
  );
  for (const copy of oldCopies) await removeOldCopy(session, copy.name, copy.disk);
  if (warning === undefined) return;

  // The manager has released its lock, so an open question blocks no deployment. It checks the move again afterwards.
  report(warning);
  if (!(await confirm())) throw new CommandFailed("nothing was moved");
  await move(session, name, to, from);
}

/** Copies a volume with its labels, or a path, to another node, and compares the checksums of both copies. */
async function copyAndVerify({ report }: Session, name: string, origin: Disk, target: Disk): Promise<void> {
  const labels = Object.entries(
    (JSON.parse(await origin.run("labels", name)) ?? {}) as Record<string, string>,
  );
  const receiving = target.start("receive", name, ...labels.map(label => label.join("=")));
  await transfer(origin.start("send", name), receiving, bytes =>
    report(`copying ${name} to ${target.name}: ${bytes}`),
  );
  report(`comparing both copies of ${name}`);
  const [original, copied] = await Promise.all([origin, target].map(disk => disk.run("digest", name)));
  if (original !== copied)
    throw new CommandFailed(
      `the copy of ${name} differs from the original: something wrote to the data during the move. Stop that program, and run this command again`,
    );
}

/**
 * Reports the outcome of a move, and returns whether the data can now be removed from the old node.
 * @throws CommandFailed if a service failed.
 */
function reportOutcome(
  { report }: Session,
  { excluded, failures, wentBack }: Outcome,
  name: string,
  origin: Disk,
  target: Disk,
): boolean {
  if (failures.length > 0) {
    const location = wentBack
      ? `${name} stays on ${origin.name}, and the stopped services start again on that node`
      : `Other services have started on the new copy, so ${name} is on ${target.name} now. The old copy stays on ${origin.name}`;
    throw new CommandFailed(
      [`not all services run on ${target.name}:`, ...failures.map(failure => `  ${failure}`), location].join(
        "\n",
      ),
    );
  }

  report(`${name} is on ${target.name}`);
  if (excluded.length > 0)
    report(
      `these services stay stopped, because their constraints exclude ${target.name}: ${excluded.join(", ")}. Change the constraints to allow that node, and deploy. The old copy stays on ${origin.name}; run this command again afterwards to remove that copy`,
    );
  return excluded.length === 0;
}

/**
 * After a move, removes the volume from the old node. A host path is not removed, because other programs on the host may use
 * it. Data that remains on the old node after a move does not prevent `pulumi up` from removing that node.
 */
async function removeOldCopy(session: Session, name: string, disk: Disk): Promise<void> {
  const { report } = session;
  if (name.startsWith("/")) {
    report(`the old ${name} stays on ${disk.name}: delete that folder when you no longer need it`);
    return;
  }

  const users = await disk.run("remove", name).catch((error: unknown) => {
    throw new CommandFailed(`${name} was moved, but its old copy could not be removed: ${messageOf(error)}`);
  });
  if (users !== "") {
    report(
      `the old ${name} stays on ${disk.name}, because the volume is still mounted by ${users.split("\n").join(", ")}. Stop each container that mounts the volume, and run this command again`,
    );
    return;
  }

  await Manager.request(session, { action: "forget", name, hostname: disk.hostname });
  report(`removed the old copy on ${disk.name}`);
}
