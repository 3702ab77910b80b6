/** `volumes move`: copies data to another node while its services are stopped. scripts/moving.py keeps the records. */
import { nodeOf } from "../cluster";
import { CommandFailed, messageOf } from "../process";
import { Disk, type Session } from "./disk";
import { Manager } from "./manager";
import { transfer } from "./transfer";

type Plan =
  | { readonly isThere: true; readonly old: readonly string[] }
  | { readonly from: string; readonly names: readonly string[]; readonly overwrites: readonly string[] };

interface Outcome {
  /** The services that may not run on the new node. */
  readonly excluded: readonly string[];
  /** The services that have failed there, each with the reason. */
  readonly failures: readonly string[];
  readonly wentBack: boolean;
}

/**
 * Moves a volume or a path, with all other data of its services.
 *
 * @param from - The node whose copy is meant, if there are several.
 * @throws CommandFailed that says on which copy the services run.
 */
export async function move(session: Session, name: string, to: string, from?: string): Promise<void> {
  const { cluster, ssh, report } = session;
  const target = new Disk(session, nodeOf(cluster, to).hostname);
  const source = from === undefined ? "" : nodeOf(cluster, from).hostname;
  const old = await Manager.with(
    ssh,
    { action: "move", name, to: target.hostname, source },
    async manager => {
      const plan = await manager.answer<Plan>();
      if ("isThere" in plan) {
        report(`${name} is on ${target.name}`);
        return plan.old.map(hostname => ({ name, disk: new Disk(session, hostname) }));
      }
      const origin = new Disk(session, plan.from);
      const { names, overwrites } = plan;
      for (const one of names.filter(one => !overwrites.includes(one)))
        await target.run("require_empty", one);
      const { stopped } = await manager.answer<{ stopped: string[] }>("go");
      try {
        if (stopped.length > 0) report(`stopping ${stopped.join(", ")}`);
        await origin.run("await_stop", ...names, ...stopped);
        for (const one of names) await copy(session, one, origin, target);
      } catch (error) {
        throw new CommandFailed(
          `${messageOf(error)}\n${name} stays on ${origin.name}, and its services start there again`,
        );
      }
      if (stopped.length > 0) report(`starting ${stopped.join(", ")}`);
      const isDone = judge(session, await manager.answer<Outcome>("done"), name, origin, target);
      return isDone ? names.map(one => ({ name: one, disk: origin })) : [];
    },
  );
  for (const copy of old) await removeCopy(session, copy.name, copy.disk);
}

async function copy({ report }: Session, name: string, origin: Disk, target: Disk): Promise<void> {
  const labels = Object.entries(
    (JSON.parse(await origin.run("labels", name)) ?? {}) as Record<string, string>,
  );
  const receiving = target.start("receive", name, ...labels.map(label => label.join("=")));
  await transfer(origin.start("send", name), receiving, bytes =>
    report(`copying ${name} to ${target.name}: ${bytes}`),
  );
  report(`comparing both copies of ${name}`);
  const [one, other] = await Promise.all([origin, target].map(disk => disk.run("digest", name)));
  if (one !== other)
    throw new CommandFailed(`the copy of ${name} differs: something has written to it meanwhile`);
}

/** Says what came of a move, and returns whether the old copy may go. @throws CommandFailed if a service has failed. */
function judge(
  { report }: Session,
  { excluded, failures, wentBack }: Outcome,
  name: string,
  origin: Disk,
  target: Disk,
): boolean {
  if (failures.length > 0) {
    const now = wentBack
      ? `${name} stays on ${origin.name}, and its services start there again`
      : `Other services have started on the new copy, so ${name} is on ${target.name} now. The old copy stays on ${origin.name}`;
    throw new CommandFailed(
      [`not all services run on ${target.name}:`, ...failures.map(one => `  ${one}`), now].join("\n"),
    );
  }
  report(`${name} is on ${target.name}`);
  if (excluded.length > 0)
    report(
      `${excluded.join(", ")} stays stopped: its constraints exclude ${target.name}, or that node is not active. Change that, and run \`pulumi up\`. The old copy stays on ${origin.name}; run this command again afterwards to remove it`,
    );
  return excluded.length === 0;
}

/** Removes an old copy. A path stays, as other programs of the host may use it. Neither keeps its node from leaving. */
async function removeCopy({ ssh, report }: Session, name: string, disk: Disk): Promise<void> {
  if (name.startsWith("/")) {
    report(`the old ${name} stays on ${disk.name}: remove it there when you like`);
    return;
  }
  await disk.run("remove", name).catch((error: unknown) => {
    throw new CommandFailed(`${name} was moved, but its old copy could not be removed: ${messageOf(error)}`);
  });
  await Manager.with(ssh, { action: "forget", name, hostname: disk.hostname }, manager => manager.answer());
  report(`removed the old copy on ${disk.name}`);
}
