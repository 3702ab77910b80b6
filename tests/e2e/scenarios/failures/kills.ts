import * as assert from "node:assert/strict";
import { truncate } from "node:fs/promises";

import { execa } from "execa";

import { CliDriver } from "../../../../lab/drivers/cli";
import { swarm } from "../../clients/commands";
import { gone, members, unknownDroplets, wellFormed } from "../../clients/swarm";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { BASE, managers, workers } from "../cluster/configs";
import { DESTROY_UNREACHABLE } from "../cluster/destroy";
import { faulty } from "./under-load";

const GROWN = { ...BASE, workers: workers(3) };

/** A `cloudInit` with which a new host joins the swarm, but its join command does not end. Otherwise, `up` would name the node before the kill. */
export const HOLDS_JOIN = `#!/bin/sh
install /dev/stdin /usr/local/bin/curl <<'END'
#!/bin/sh
case "$*" in */swarm/join) /usr/bin/curl "$@"; exec sleep 600 ;; *) exec /usr/bin/curl "$@" ;; esac
END
`;

/** Scenarios in which `up` is killed at some moment, and the next one goes on. */
export const KILLS: readonly Scenario[] = [
  faulty(
    "up killed when a host has just joined, and the host is then replaced: its node is removed, too",
    async world => {
      const namelessStates = async () =>
        (await members(world))
          .filter(({ labels }) => !labels["digitalocean-swarm.node"])
          .map(({ state }) => state);
      await killedWhen(world, { ...BASE, workers: workers(4), cloudInit: HOLDS_JOIN }, async () =>
        (await namelessStates()).includes("ready"),
      );
      assert.deepEqual(await namelessStates(), ["ready"]);
      await world.driver.cancel();
      const replaced = { ...BASE, workers: workers(4, { nodes: { "3": { revision: "r2" } } }) };
      const { log } = await world.up(replaced);
      assert.match(log, /removed node \w+, whose droplet is no longer in the program/);
      await wellFormed(world);
    },
    { from: GROWN },
  ),
  faulty("up killed during promote, then up again", async world => {
    const grown = { managers: managers(5), workers: workers(2) };
    await killedWhen(world, grown, said => said.includes("swarm-manager-reconcile"));
    // The file backend writes the state atomically, but not the attributes beside it: a kill may leave that file empty.
    assert.ok(world.driver instanceof CliDriver);
    await truncate(`${world.driver.stateFile}.attrs`);
    await world.driver.cancel();
    await world.up(grown, { refresh: true });
    await wellFormed(world);
    assert.deepEqual(await unknownDroplets(world), []);
  }),
  DESTROY_UNREACHABLE,
];

/** Runs `up`, and kills it with SIGKILL as soon as `moment` returns true. */
export async function killedWhen(
  world: World,
  config: Readonly<Record<string, unknown>>,
  moment: (said: string) => boolean | Promise<boolean>,
): Promise<void> {
  const kill = new AbortController();
  let said = "";
  const run = world.upFails(config, {
    kill: kill.signal,
    onOutput: text => {
      said += text;
    },
  });
  await world.eventually(120, "the moment to kill up", async () => {
    assert.ok(await moment(said), "the run has not come so far");
  });
  kill.abort();
  await run;
}

/** Checks that a droplet that the state has lost is named, and that the command shown removes it. */
export async function removeLost(world: World): Promise<void> {
  const [lost, ...others] = await unknownDroplets(world);
  assert.deepEqual(others, []);
  assert.ok(world.driver instanceof CliDriver);
  assert.ok(lost, "no droplet was lost: the kill came too late");
  const orphans = await swarm(world, ["--stack", "lab", "orphans"], world.driver.place);
  assert.equal(orphans.exitCode, 1, orphans.stderr);
  assert.ok(orphans.stdout.startsWith(`${lost} (`), orphans.stdout);
  const command = /^ {2}(.*curl -X DELETE .*)$/m.exec(orphans.stdout)?.[1];
  assert.ok(command, orphans.stdout);
  await execa("bash", ["-c", command], world.driver.place);
  await gone(world, lost);
}
