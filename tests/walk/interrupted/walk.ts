/** Ends updates early, reacts as a user does, and checks that the swarm is then as configured and has its data. */
import * as assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";

import { asAsked } from "../../e2e/clients/asked";
import { wellFormed } from "../../e2e/clients/swarm";
import { say } from "../../e2e/runner/make-world";
import type { World } from "../../e2e/runner/world";
import { beginData, dataOf } from "../data";
import { performing, type Tell } from "../walk";
import { type Config, nameOf, startConfig, withPool } from "./config";
import { API_FAULTS, type ApiFault, type Ending, type Step, STEPS } from "./endings";
import { draw, managersOf, parseSequence } from "./plan";
import { User } from "./user";

const BLOCK_FILE = "/mnt/data/file";
/** Its tasks stop so slowly that a removal's script outlives the next update. */
const SLOW_SERVICE =
  "docker service create --quiet --no-resolve-image --name slow --mode global --stop-grace-period 80s " +
  `lab/workload:1 sh -c "trap 'test -e /hurry || sleep 45; exit 0' TERM; while :; do sleep 1; done"`;

/** Creates a cluster, takes it through the sequences, and destroys it. @throws StepFailed */
export async function walkInterrupted(
  world: World,
  sequences: readonly string[],
  tell: Tell,
  seed: number,
): Promise<void> {
  let done = 0;
  const perform = performing(tell, () => done);
  const managers = managersOf(seed);
  const user = new User(world, startConfig(managers));

  await perform(`create a cluster with ${managers === 1 ? "one manager" : "three managers"}`, async () => {
    if (world.hasRun) await world.destroy();
    await user.apply(user.applied);
    await beginData(world);
    await world.inside(world.node("db-0"), `echo orders >${BLOCK_FILE}; sync`);
  });
  for (const text of sequences) {
    await perform(text, () => runSequence(user, text, seed), done);
    done++;
  }

  await perform("check again after a minute, and destroy", async () => {
    await sleep(60_000);
    await check(user);
    await world.destroy();
    assert.deepEqual(await world.lab.leftovers(), [], "something is left behind");
  });
}

async function runSequence(user: User, text: string, seed: number): Promise<void> {
  const { world } = user;
  const { edit, ending, reaction } = parseSequence(text);
  const clusterId = world.output("clusterId");
  await shrink(user, managersOf(seed), edit.workers ?? 1);

  const before = user.applied;
  const pool = edit.dataIn && nameOf(before, edit.dataIn);
  const candidates = world.nodes.filter(({ name }) => !pool || name.startsWith(`${pool}-`));
  const holder = candidates[draw(candidates.length, seed, text)] ?? assert.fail();
  await dataOf(world).renewOn(holder.hostname);

  user.printed = "";
  const edited = edit.apply(before);
  await endEarly(user, edited, ending, draw(1000, seed, text, "delay"));
  if (reaction === "repeat") await user.apply(edited);
  else await user.apply(reaction === "revert" ? before : reaction.apply(edited));

  await check(user, clusterId);
  await awaitScripts(world);
  await check(user, clusterId);
}

/** Takes away the nodes that earlier sequences have added, because a small cluster is faster. */
async function shrink(user: User, managers: number, workers: number): Promise<void> {
  const { applied } = user;
  const pools = Object.entries(applied.workers).filter(([name]) => name !== "extra");
  const small = withPool(
    { ...applied, managers: { ...applied.managers, count: managers }, workers: Object.fromEntries(pools) },
    "web",
    () => ({ count: workers }),
  );
  if (isDeepStrictEqual(small, applied)) return;
  await user.apply(small);
  await check(user);
}

/** @param delayMs - The time between the start of the ending's step and the interruption. */
async function endEarly(user: User, config: Config, ending: Ending, delayMs: number): Promise<void> {
  const { world } = user;
  const [way, step] = ending.split(" when ") as [string, Step?];
  if (!step) {
    await world.lab.setFault(API_FAULTS[way as ApiFault]);
    // The provider hides a refused deletion of a droplet, and reports that the droplet is still there after a minute.
    const isHidden = (log: string) =>
      way === "deletions of droplets get 403" && log.includes("Error deleting droplet: timeout");
    await user.applyUntil(config, {
      hasEnded: log => log.includes("The lab was told to fail") || isHidden(log),
    });
    return world.lab.clearFaults();
  }

  if (step === "tasks stop") await world.onControl(SLOW_SERVICE);
  const stop = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const onOutput = (text: string) => {
    if (STEPS[step].test(text)) timer ??= setTimeout(() => stop.abort(), delayMs);
    // An update that has failed by itself is repeated, and the repetition is interrupted instead.
    if (/^Duration: /m.test(text)) {
      clearTimeout(timer);
      timer = undefined;
    }
  };
  const options = { onOutput, [way === "Ctrl-C" ? "interrupt" : "kill"]: stop.signal };
  const wasEnded = await user.applyUntil(config, { options, hasEnded: () => stop.signal.aborted });
  clearTimeout(timer);

  if (stop.signal.aborted) await world.driver.cancel();
  if (!wasEnded) say("     the update has ended before that step");
}

/** Waits until the scripts that have outlived their update have ended, so that they have done all that they do. */
async function awaitScripts(world: World): Promise<void> {
  await world.eventually(120, "the scripts of the interrupted update to end", async () => {
    for (const node of world.nodes) {
      const { stdout } = await world.inside(
        node,
        "pgrep --list-full --full '^timeout [0-9]+ (python3 -ES|bash) [a-z-]+[.](py|sh) '",
      );
      assert.equal(stdout, "");
    }
  });
  for (const node of world.nodes)
    await world.inside(
      node,
      "for id in $(docker ps --quiet --filter name=slow); do docker exec $id touch /hurry; done",
    );
  await world.onControl("! docker service inspect slow >/dev/null || docker service rm slow");
}

async function check(user: User, clusterId?: string): Promise<void> {
  const { world, applied, printed } = user;
  await asAsked(world);
  await wellFormed(world, clusterId);
  await dataOf(world).check();
  const block = await world.inside(world.node(`${nameOf(applied, "db")}-0`), `cat ${BLOCK_FILE}`);
  assert.equal(block.stdout, "orders\n", "the data of the block volume is lost");

  const hostKeys = world.nodes.map(async node => {
    const { stdout } = await world.inside(node, "cat /etc/ssh/ssh_host_ed25519_key.pub");
    assert.ok(
      stdout.startsWith(node.sshHostKey ?? "none"),
      `the outputs have a wrong host key for ${node.name}`,
    );
  });
  await Promise.all(hostKeys);

  const unknown = async () => {
    const addresses = world.nodes.map(({ publicAddress }) => publicAddress);
    return (await world.lab.droplets()).filter(({ publicAddress }) => !addresses.includes(publicAddress));
  };
  const orphans = await unknown();
  for (const { id } of orphans)
    assert.ok(
      printed.includes(`with the ID ${id} is billed`),
      `no update has named the unknown droplet ${id}`,
    );
  if (orphans.length > 0) await user.deleteOrphans();
  assert.deepEqual(await unknown(), []);
}
