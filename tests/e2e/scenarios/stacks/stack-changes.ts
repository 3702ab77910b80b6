import * as assert from "node:assert/strict";

import { eachOf } from "../../../../commands/common/process";
import { type Change, CHANGES, DECLARED, SERVICE_VALUES } from "../../../stack-changes";
import { deployDirectly } from "../../clients/direct-stack";
import { provideBusybox } from "../../fixtures/public-images/images";
import { say } from "../../runner/make-world";
import { lastOfItsCluster, type Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

const CLUSTER = { managers: managers(1), workers: workers(1) };
const AT_A_TIME = 4;

/** The table of changes on a real swarm. The script runs as a `SwarmStack` runs it, but without Pulumi's start for each row. */
export const STACK_CHANGES: readonly Scenario[] = [
  {
    name: "changes: after any change of a service's keys, it is what a new one would be",
    async run(world) {
      await world.ensure(CLUSTER);
      provideBusybox(world);
      const keys = Object.entries(SERVICE_VALUES);
      const service = (i: number) => Object.fromEntries(keys.map(([key, values]) => [key, values[i]]));
      const none = { image: "lab/workload:1", command: "sleep 100000", init: true };
      for (const [i, a] of [none, service(0), service(1), none].entries()) {
        const file = { services: { a }, ...DECLARED };
        const names = ["changed", `new${i}`];
        for (const { code, stderr } of await Promise.all(
          names.map(name => deployDirectly(world, name, file)),
        ))
          assert.equal(code, 0, stderr);
        const [changed, fresh] = await Promise.all(names.map(name => specOf(world, name)));
        assert.deepEqual(changed, fresh);
      }
      await world.onControl("docker service ls --quiet | xargs docker service rm");
    },
  },
  lastOfItsCluster({
    name: "changes: each one is made, or refused with a fix that works",
    async run(world) {
      await world.ensure(CLUSTER);
      const faults = await eachOf([...CHANGES.entries()], AT_A_TIME, async ([i, change]) => {
        const fault = await follow(world, `row${i}`, change).then(() => "", String);
        say(
          `     ${change.name}: ${fault ? "FAILS" : change.refused ? `refused${change.wayOn ? ", and the fix works" : ""}` : "made"}`,
        );
        await world.onControl(
          `docker service ls --quiet --filter label=com.docker.stack.namespace=row${i} | xargs -r docker service rm`,
        );
        return fault ? [`${change.name}: ${fault}`] : [];
      });
      assert.equal(faults.flat().join("\n"), "");
    },
  }),
];

async function follow(
  world: World,
  name: string,
  { from, to, refused, wayOn = [], says = /^/, args }: Change,
): Promise<void> {
  const succeeds = async (file: object, said = /^/) => {
    const { code, stdout, stderr } = await deployDirectly(world, name, file, args);
    assert.equal(code, 0, stderr);
    assert.match(stderr, said);
    const services = (JSON.parse(stdout) as { name: string }[]).map(one => one.name.slice(name.length + 1));
    assert.deepEqual(services, Object.keys((file as { services: object }).services));
  };
  await succeeds(from);
  if (!refused) return succeeds(to, says);
  const state = () =>
    world.onControl(
      `docker stack ps --quiet ${name}; docker service inspect --format '{{json .Spec}}' ${name}_a`,
    );
  const before = await state();
  const { code, stderr } = await deployDirectly(world, name, to, args);
  assert.equal(code, 1, "it is not refused");
  assert.match(stderr, /nothing was changed/);
  assert.match(stderr, refused);
  assert.equal(await state(), before);
  for (const file of wayOn) await succeeds(file);
}

/** Returns the spec of the service `a`, without all that is its stack's own: names, IDs, hashes, and the pin. */
async function specOf(world: World, name: string): Promise<unknown> {
  const text = await world.onControl(`docker service inspect --format '{{json .Spec}}' ${name}_a`);
  return JSON.parse(
    text.replaceAll(name, "STACK").replaceAll(/\b([a-z\d]{25}|[a-f\d]{12})\b/g, "ID"),
    (key, value: unknown) =>
      key === "Networks"
        ? (value as object[]).map(one => JSON.stringify(one)).sort()
        : key === "Constraints"
          ? (value as string[]).filter(one => !one.includes(".data."))
          : value,
  );
}
