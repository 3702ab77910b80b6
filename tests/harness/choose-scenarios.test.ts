import { readFileSync } from "node:fs";
import * as path from "node:path";

import { type Choice, choose, furtherReleaseOn } from "../e2e/runner/choose-scenarios";
import { LAST_PASSES, LastPasses } from "../e2e/runner/last-passes";
import { git, ROOT } from "../e2e/runner/repository";
import { queues } from "../e2e/runner/run-groups";
import type { Group, ListedScenario } from "../e2e/runner/scenario";
import { Schedule } from "../e2e/runner/schedule";
import { TOPICS, topicsOf } from "../e2e/runner/topics";
import { GROUPS } from "../e2e/scenarios";
import { FOUND_FAULTS } from "../e2e/scenarios/found-faults";
import { RELEASED } from "../upgrade/released-program";

const scenario = (name: string, more: Partial<ListedScenario> = {}): ListedScenario => ({
  name,
  topics: ["basics"],
  run: () => Promise.resolve(),
  ...more,
});
const names = (groups: readonly Group[], choice: Choice) =>
  choose(groups, choice).map(group => group.map(({ name }) => name));
const realNames = (choice: Choice) => names(GROUPS, choice).flat();
const trackedFiles = async (...folders: string[]) => (await git(["ls-files", ...folders])).split("\n");

test("scenarios are chosen by name and by tier", () => {
  const groups = [
    [scenario("forms", { core: true }), scenario("scales")],
    [scenario("mesh: a port")],
    [scenario("data", { gate: "long" })],
    [scenario("daily work", { gate: "short" })],
    [scenario(`${FOUND_FAULTS[0]}`), scenario("damage", { random: true })],
  ];
  const [found] = FOUND_FAULTS;
  expect(names(groups, { grep: ["MESH", "data"] })).toEqual([["mesh: a port"], ["data"]]);
  expect(names(groups, { except: ["mesh:", "forms"] })).toEqual([
    ["scales"],
    ["data"],
    ["daily work"],
    [found],
  ]);
  expect(names(groups, { core: true })).toEqual([["forms"]]);
  expect(names(groups, { gate: true })).toEqual([["daily work"]]);
  expect(names(groups, { longGate: true })).toEqual([["forms"], ["data"]]);
  expect(names(groups, { versionRun: true })).toEqual([["forms"], ["data"], [found]]);
  expect(names(groups, { random: true })).toEqual([["damage"]]);
});

test("a group that will keep its lab idle starts after the other groups", () => {
  const lonely = scenario("counts requests", { alone: true });
  const [waiting, alone, plain] = [[scenario("site"), lonely], [lonely], [scenario("data")]];

  expect(queues([waiting, alone, plain])).toEqual({ shared: [plain, waiting], alone: [alone] });
});

describe("the project's scenarios", () => {
  test("have different names, which fit into a line of the file of last passes", () => {
    const all = GROUPS.flat().map(({ name }) => name);
    expect(all.filter((name, index) => all.indexOf(name) !== index || /[\t\n]/.test(name))).toEqual([]);
  });

  test("cover each file of the product", async () => {
    const files = await trackedFiles(
      "bin",
      "commands",
      "components",
      "nodes-program/src",
      "template",
      "examples/*/*",
    );
    const covered = new Set(choose(GROUPS, {}).flatMap(group => group.flatMap(({ topics }) => topics)));

    expect(files.length).toBeGreaterThan(500);
    expect(files.filter(file => !topicsOf(file).some(topic => covered.has(topic)))).toEqual([]);
  });

  test.each(["components/new/file.ts", "commands/verbs/new/file.ts", "nodes-program/src/new/file.py"])(
    "do not cover the new folder of %s by accident",
    file => expect(topicsOf(file)).toEqual([]),
  );

  test("have no topic with an outdated pattern", async () => {
    const files = await trackedFiles();
    const patterns = Object.values(TOPICS).flat();
    expect(patterns.filter(pattern => !files.some(file => path.matchesGlob(file, pattern)))).toEqual([]);
  });

  test("that remove nodes are chosen for a change of leave.py", () => {
    const chosen = realNames({ files: ["nodes-program/src/leave.py"] }).join("\n");
    for (const name of [
      "scale managers 3 to 1",
      "a pool gets smaller",
      "a node with data does not leave",
      "reverts:",
    ])
      expect(chosen).toContain(name);
    expect(chosen).not.toMatch(/^(ingress|logs|volume backups):/m);
  });

  test.each(FOUND_FAULTS)('have one scenario "%s" for a version\'s run', name => {
    expect(realNames({ versionRun: true, grep: [name] })).toHaveLength(1);
  });

  test("upgrade from three releases, and from each other release in turn", () => {
    const always = new Set(
      choose(GROUPS, {}).flatMap(group => group.flatMap(({ release }) => release ?? [])),
    );
    expect(always).toEqual(new Set(["0.1.0", "0.6.0", RELEASED.at(-1)]));

    const nights = RELEASED.slice(3).map((_, day) => furtherReleaseOn(new Date(Date.UTC(2027, 0, day))));
    expect([...always, ...nights].sort()).toEqual([...RELEASED].sort());
    for (const release of nights) expect(realNames({ release }).join()).toContain(`cluster of ${release} is`);
  });

  test("are divided into shards of about the same time", () => {
    const schedule = new Schedule(new LastPasses(readFileSync(path.join(ROOT, LAST_PASSES), "utf8")));
    const groups = choose(GROUPS, {});
    const shards = Array.from({ length: 12 }, (_, i) =>
      schedule.shardOf(groups, { index: i + 1, count: 12 }),
    );
    const seconds = shards.map(shard => schedule.durationOf(shard, 1));

    expect(shards.flat()).toHaveLength(groups.length);
    expect(new Set(shards.flat())).toEqual(new Set(groups));
    expect(Math.max(...seconds) / Math.min(...seconds)).toBeLessThan(1.2);
  });
});
