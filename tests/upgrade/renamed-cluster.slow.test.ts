/** Renames, moves, adds and removes clusters in the program of a kept state, with the Pulumi CLI. */
import * as path from "node:path";

import { currentNameOf } from "../../components/last-state/command-names";
import { CLUSTER } from "../../lab/drivers/cli";
import type { RunFailed, UpOptions } from "../../lab/drivers/driver";
import { needing } from "../needs";
import type { Declared } from "./edited-clusters";
import { onKeptState } from "./kept-stack";
import { type KeptState, keptStates } from "./kept-state";

const test = needing("pulumi");

const [, KEPT] = keptStates().find(([name]) => name === "0.12.0-default") as [string, KeptState];
const PROJECT = {
  ...CLUSTER,
  main: path.join(__dirname, "edited-clusters.ts"),
  plugins: { providers: [{ name: "digitalocean-swarm", path: path.dirname(CLUSTER.main) }] },
};
const REFUSAL = /the running cluster "swarm" would be deleted[^]*the option `aliases: (.*)`/;

/** Returns the operations that a preview plans for droplets, such as `same swarm`, or else the log of its failure. */
function preview(clusters: Declared[], flags?: UpOptions["flags"], kept = KEPT): Promise<string[] | string> {
  return onKeptState(kept, PROJECT, (driver, config, env) =>
    driver.preview(config, { env: { ...env, CLUSTERS: JSON.stringify(clusters) }, flags }).then(
      ({ steps }) => {
        const droplets = steps.filter(({ urn }) => urn.includes(":Droplet::"));
        return [
          ...new Set(droplets.map(({ op, urn }) => `${op} ${urn.replace(/.*::|-\w+-\d$/g, "")}`)),
        ].sort();
      },
      (error: unknown) => (error as RunFailed).log,
    ),
  );
}

test.each<[string, Declared]>([
  ["renamed", { name: "main" }],
  ["moved", { name: "swarm", hasParent: true }],
  ["renamed, and declared after an await", { name: "main", when: "after an await" }],
  ["renamed and moved, and declared in an apply", { name: "main", hasParent: true, when: "in an apply" }],
  ["renamed and moved, and comes from the plugin", { name: "main", hasParent: true, isRemote: true }],
])(
  "a cluster that is %s is refused, and the advised alias keeps its droplets",
  async (_, cluster) => {
    const refusal = String(await preview([cluster]));
    expect(refusal).toMatch(REFUSAL);
    const aliases = REFUSAL.exec(refusal)?.[1];
    expect(await preview([{ ...cluster, aliases }])).toEqual([`same ${cluster.name}`]);
  },
  600_000,
);

test("an upgrade that also renames the cluster runs none of the Commands that have a new name", async () => {
  const CLUSTERS = JSON.stringify([{ name: "main", aliases: '[{ name: "swarm" }]' }]);
  const { steps } = await onKeptState(KEPT, PROJECT, (driver, config, env) =>
    driver.preview(config, { env: { ...env, CLUSTERS } }),
  );

  const same = steps.filter(({ op }) => op === "same").map(({ urn }) => urn.replace(/.*::/, ""));
  expect(same).toEqual(
    expect.arrayContaining(["main-record-placement", "main-record-protection", "main-read-tokens"]),
  );
});

describe("`--exclude`, with which Pulumi would corrupt the state while Commands are renamed,", () => {
  const flags = { exclude: ["**Droplet::swarm-worker-1"], excludeDependents: true };
  const refusal = /Nothing was changed\. Run `pulumi up[^`]*` once without `--exclude`/;

  test.each([false, true])(
    "is refused in the upgrade; the cluster comes from the plugin: %s",
    async isRemote => {
      expect(await preview([{ name: "swarm", isRemote }], flags)).toMatch(refusal);
    },
  );

  test("is refused by a standalone `Swarm` too", async () => {
    const project = { ...CLUSTER, main: path.join(__dirname, "own-host.ts") };
    const run = onKeptState(KEPT, project, (driver, config, env) => driver.preview(config, { env, flags }));
    await expect(run).rejects.toMatchObject({ log: expect.stringMatching(refusal) as string });
  });

  test("is accepted after the upgrade", async () => {
    const upgraded = JSON.stringify(KEPT).replace(/::swarm-(data|delete-data|rotation)(?=")/g, currentNameOf);
    expect(await preview([{ name: "swarm" }], flags, JSON.parse(upgraded) as KeptState)).toEqual([
      "same swarm",
    ]);
  });
});

test("`--target` does not get a renamed cluster past the check", async () => {
  expect(await preview([{ name: "main" }], { target: ["**::main"] })).toMatch(REFUSAL);
});

test("an update without a preview is refused, and leaves the state as it was", async () => {
  await onKeptState(KEPT, PROJECT, async (driver, config, env) => {
    const urns = async () =>
      ((await driver.exportState()).deployment as { resources: { urn: string }[] }).resources
        .map(({ urn }) => urn)
        .sort();
    const before = await urns();
    await expect(driver.up(config, { env: { ...env, CLUSTERS: '[{"name":"main"}]' } })).rejects.toMatchObject(
      {
        log: expect.stringMatching(REFUSAL) as string,
      },
    );
    expect(await urns()).toEqual(before);
  });
});

test.each<[string, Declared[]]>([
  ["after an await", [{ name: "main" }, { name: "swarm", when: "after an await" }]],
  ["in an apply", [{ name: "main" }, { name: "swarm", when: "in an apply" }]],
  [
    "in a later call of the plugin",
    [
      { name: "main", isRemote: true },
      { name: "swarm", isRemote: true, when: "after an await" },
    ],
  ],
  [
    "first, as the error advises",
    [
      { name: "swarm", isRemote: true },
      { name: "main", isRemote: true, dependsOnEarlier: true },
    ],
  ],
])(
  "a second cluster can be added if the running cluster is declared %s",
  async (_, clusters) => {
    expect(await preview(clusters)).toEqual(["create main", "same swarm"]);
  },
  600_000,
);

test("a cluster can be removed", async () => {
  expect(await preview([])).toEqual(["delete swarm"]);
});
