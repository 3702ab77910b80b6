import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";

import { SwarmCluster, SwarmStack } from "../../../components";
import { resolve } from "../../../components/cluster/resolve";
import { runPreflightChecks } from "../../../components/guards/guards";
import { refuseUncheckedDataLoss } from "../../../components/guards/lost-volumes";
import { lastSwarm } from "../../../components/last-state/swarm";
import { CLUSTER, makeCluster, ONE_NODE, sharedCluster } from "../helpers/cluster";
import { quiet, startRecording } from "../helpers/mocks";
import { after } from "../helpers/next-up";

const URN =
  "urn:pulumi:test::p::digitalocean-swarm:index:Swarm$command:remote:Command::demo-record-placement";
/** Returns an error in the engine's form. */
const failure = (details: string) => Object.assign(new Error(), { details });
const REFUSED = {
  readStackResourceOutputs: () => {
    throw failure("unrecognized function name");
  },
};

test("the last state is read again if the engine is writing it at that moment", async () => {
  let reads = 0;
  const readStackResourceOutputs = () => {
    if (++reads < 5) throw failure("failed to load checkpoint: EOF");
    return { outputs: { [URN]: { outputs: { triggers: ["one"] } } } };
  };
  await startRecording({ answers: { readStackResourceOutputs } });
  expect((await lastSwarm("demo")).triggersOf("record-placement")).toEqual(["one"]);
  expect(reads).toBe(5);
});

test("a secret in a secret is read like a plain value", async () => {
  const secret = (value: unknown) => ({
    [pulumi.runtime.specialSigKey]: pulumi.runtime.specialSecretSig,
    value,
  });
  const outputs = { [URN]: { outputs: { triggers: secret(["one", secret("two")]) } } };
  await startRecording({ answers: { readStackResourceOutputs: () => ({ outputs }) } });
  expect((await lastSwarm("demo")).triggersOf("record-placement")).toEqual(["one", "two"]);
});

test("a program with a cluster and a stack reads it once, and no other folder reads it", async () => {
  const world = await startRecording();
  const { access } = new SwarmCluster("demo", { ...CLUSTER, ...ONE_NODE });
  new SwarmStack("shop", { cluster: access, compose: '{"services":{"a":{"image":"a"}}}' });
  await quiet();
  expect(world.calls.filter(({ name }) => name.startsWith("readStack"))).toHaveLength(1);
  const folder = path.join(__dirname, "../../../components");
  const readers = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter(
    file =>
      file.endsWith(".ts") && /\blastState\(|readStack/.test(readFileSync(path.join(folder, file), "utf8")),
  );
  expect(new Set(readers.map(file => path.dirname(file)))).toEqual(new Set(["last-state"]));
});

test("if the engine refuses, a cluster has the same resources, and one warning says what is not checked", async () => {
  const usual = await sharedCluster();
  const world = await makeCluster({}, { answers: { ...after(usual), ...REFUSED } });
  expect(world.list()).toEqual(usual.list());
  expect(world.warnings).toEqual([
    expect.stringMatching(/Pulumi's state \(.*unrecognized function name\).*`region`/),
  ]);
});

test.each([
  ["a node is to go", {}, ONE_NODE, "demo-web-0"],
  [
    "a node has a volume",
    { workers: { db: { count: 1, volumes: { data: { size: 1 } } } } },
    undefined,
    "demo-db-0",
  ],
])("if the engine refuses and %s, the `up` stops", async (_, before, edited, droplet) => {
  await startRecording({ answers: { ...after(await sharedCluster(before)), ...REFUSED } });
  const wanted = resolve("demo", { ...CLUSTER, ...(edited ?? before) });
  const { found } = await runPreflightChecks("demo", wanted, {});
  expect(() => refuseUncheckedDataLoss(wanted, found, "demo-tag")).toThrow(
    new RegExp(`would delete data on .*${droplet}`),
  );
});
