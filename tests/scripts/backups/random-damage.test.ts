/** Damages a bucket at random, and compares `volumes restore` with plain restic. tests/README.md describes this test. */
import { createHash } from "node:crypto";

import { needing } from "../../needs";
import {
  advisedRestores,
  connectResticNodes,
  type Files,
  type Outcome,
  PREFIX,
  ResticNode,
} from "../helpers/restic-node";

const FIRST_SEED = Number(process.env.DAMAGE_SEED ?? 1);
const CASES = Number(process.env.DAMAGE_CASES ?? 4);
// restic retries a hopeless request for minutes.
const HANGS_MS = 3_600_000;
const VOLUMES = ["shop_data", "shop_uploads"];

/** Returns a number from 0 to 1 that depends only on the seed and on what it decides. */
const draw = (seed: number, what: string) =>
  createHash("sha256").update(`${seed} ${what}`).digest().readUInt32BE() / 2 ** 32;
const pick = <T>(seed: number, what: string, choices: readonly T[]) =>
  choices[Math.floor(draw(seed, what) * choices.length)] as T;

/** Takes three backups. Each has new files, keeps some of the earlier files, and drops the others. */
async function backUpThreeDays(node: ResticNode): Promise<void> {
  for (const day of [1, 2, 3]) {
    const pictures = [1, 2, 3, 4, 5].map(number => [`day-${day}/picture: ${number}`, 20_000]);
    await node.call("fill", "shop_uploads", { ...Object.fromEntries(pictures), [`film-${day}`]: 1_500_000 });
    await node.call("fill", "shop_data", { day: 10, "rows/table": 700_000, [`log/${day}`]: 5000 });
    await node.succeed("back_up");
    await node.objects();
  }
}

/** Damages an object, or returns a fault of the bucket. */
async function damage(node: ResticNode, seed: number): Promise<{ title: string; fault?: object }> {
  const how = pick(seed, "how", [
    "delete",
    "truncate",
    "alter",
    "delete",
    "truncate",
    "alter",
    "refuse",
    "throttle",
  ]);
  const method = pick(seed, "method", ["GET", "HEAD", "LIST", "PUT", "DELETE"]);
  if (how === "refuse") return { title: `refuse ${method}`, fault: { method } };
  if (how === "throttle")
    return { title: `throttle ${method}`, fault: { method, status: 503, code: "SlowDown", times: 3 } };

  const { key } = pick(seed, "object", await node.objects());
  await node.call("damage", key, how, draw(seed, "where"));
  return { title: `${how} ${key}` };
}

/** Runs an action of the node. While that fails, does what the error advises, and tries again. */
async function withAdvice(node: ResticNode, act: () => Promise<Outcome>): Promise<Outcome> {
  let outcome = await act();
  for (let round = 0; round < 2 && outcome.status !== 0; round++) {
    const [, owner] = /takeOver` to ([\w-]+)/.exec(outcome.stderr) ?? [];
    const [, key] = /(\S+) in the bucket \S+ is damaged: delete that file/.exec(outcome.stderr) ?? [];
    if (owner) await node.call("configure", { take_over: owner }, {});
    else if (key) await node.call("damage", key, "delete", 0);
    else if (outcome.stderr.includes("set another `volumeBackups.prefix`")) {
      await node.call("configure", {}, { prefix: "another" });
      await node.succeed("set_up");
    } else if (!/volumes backup`|try again/i.test(outcome.stderr)) break;
    outcome = await act();
  }
  return outcome;
}

/** Restores all data, and runs the first command that each stop prints. Returns whether the restore has stopped. */
async function restoreWithAdvice(node: ResticNode, log: string[]): Promise<boolean> {
  const lines = ["volumes restore"];
  let hasStopped = false;
  for (const line of lines) {
    const { printed, error } = await node.run(line);
    log.push(`$ ${line}`, printed, error);
    hasStopped ||= error !== "";
    for (const name of VOLUMES) {
      const advised = advisedRestores(error).find(command => command.includes(name));
      if (advised && !lines.includes(advised)) lines.push(advised);
    }
  }
  return hasStopped;
}

const matching = (files: Files, original: Files): Files =>
  Object.fromEntries(Object.entries(files).filter(([name, hash]) => original[name] === hash));

async function damageAndRecover(node: ResticNode, seed: number, log: string[]): Promise<void> {
  await backUpThreeDays(node);
  const volumes = [];
  for (const name of VOLUMES)
    volumes.push({
      name,
      original: await node.files(name),
      newest: (await node.backups(name)).at(-1),
      plain: {},
    });

  const { title, fault } = await damage(node, seed);
  log.push(title);
  const startFault = () => node.call("set_faults", ...(fault ? [fault] : []));
  for (const volume of volumes) {
    await startFault();
    const { repository, id } = volume.newest ?? {};
    volume.plain = matching(await node.call("plain_restore", `${PREFIX}/${repository}`, id), volume.original);
  }

  await startFault();
  await node.loseDroplet();
  await startFault();
  log.push((await withAdvice(node, () => node.call("set_up"))).stderr);
  await startFault();
  const hasStopped = await restoreWithAdvice(node, log);
  for (const { name, original, plain } of volumes) {
    const files = await node.files(name);
    expect(files).toMatchObject(plain);
    if (!hasStopped) expect(files).toEqual(original);
    // Files that differ from the newest backup are either marked, or come from an earlier backup that the user has chosen.
    const differing = Object.keys(files).filter(file => files[file] !== original[file]);
    if (!log.some(line => line.startsWith(`$ volumes restore ${name} --at`)))
      expect(differing.filter(file => !/\.damaged$|^\.restore-/.test(file))).toEqual([]);
  }

  // No backup can succeed while the bucket refuses a kind of request, so the user has that repaired.
  if (title.startsWith("refuse")) {
    await node.call("set_faults");
    await node.succeed("set_up");
  } else await startFault();
  for (const name of VOLUMES) await node.call("fill", name, { day: 10, large: 5_000_000 });
  const backup = await withAdvice(node, () => node.call("back_up"));
  log.push(backup.stderr);
  expect(backup.status).toBe(0);
  for (const name of VOLUMES) {
    expect((await node.run(`volumes restore ${name} --as copy_${name}`)).error).toBe("");
    expect(await node.files(`copy_${name}`)).toEqual(await node.files(name));
  }
}

beforeAll(connectResticNodes);

const resticTest = needing("python", "openssl", "restic");
// Most of a case's time is spent in restic's pauses between retries.
const concurrent = resticTest === test ? test.concurrent : resticTest;

concurrent.each(Array.from({ length: CASES }, (_, i) => FIRST_SEED + i))(
  "after the damage of seed %i, a restore returns what plain restic returns, and backups go on",
  async seed => {
    const log: string[] = [];
    await ResticNode.with(node => damageAndRecover(node, seed, log)).catch((error: unknown) => {
      throw new Error(`${log.filter(Boolean).join("\n")}\n\n${String(error)}`);
    });
  },
  HANGS_MS,
);
