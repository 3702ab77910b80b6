/** Only `pulumi stack export` shows imported and replaced resources, so its failure proves nothing about them. */
import childProcess from "node:child_process";

import { resolve } from "../../../components/cluster/resolve";
import { reasonOf } from "../../../components/common/errors";
import { runPreflightChecks } from "../../../components/guards/guards";
import * as engine from "../../../components/surroundings/engine";
import type { SwarmContext } from "../../../components/swarm/commands/context";
import { unrecordedDeletedLast } from "../../../components/swarm/membership/unrecorded";
import { CLUSTER, makeCluster } from "../helpers/cluster";
import { startRecording } from "../helpers/mocks";
import { after, dropletsOf, guarded } from "../helpers/next-up";

const OTHER_ID = "22222222-2222-2222-2222-222222222222";
const WITH_VOLUME = { workers: { db: { count: 1, volumes: { data: { size: 1 } } } } };

function failExports() {
  jest.spyOn(engine, "isStartedByCli").mockReturnValue(true);
  jest.spyOn(childProcess, "execFile").mockImplementation(() => {
    throw new Error("spawn pulumi ENOENT");
  });
}
afterEach(() => jest.restoreAllMocks());

test("an imported block volume is neither replaced nor removed, unless the user consents", async () => {
  const world = await makeCluster(WITH_VOLUME);
  const [, volume] = Object.entries(world.state).find(([urn]) => urn.endsWith("::demo-db-0-data")) ?? [];
  delete volume?.outputs.initialFilesystemType;
  failExports();

  const removed = { workers: { db: { count: 1 } } };
  expect((await guarded(removed, after(world))).refusal).toMatch(
    /failed \(spawn pulumi ENOENT\), so this `up` cannot tell whether it would delete the block volume db-0-data/,
  );
  const replaced = { workers: { db: { count: 1, volumes: { data: { existing: OTHER_ID } } } } };
  expect((await guarded(replaced, after(world))).refusal).toMatch(/delete the block volume db-0-data/);
  expect((await guarded({ ...removed, deleteData: ["db-0-data"] }, after(world))).refusal).toBeUndefined();
  expect((await guarded(WITH_VOLUME, after(world))).refusal).toBeUndefined();
});

test.each([
  ["demo-manager-0-abcdef0", /cannot tell whether it would delete the droplet demo-manager-0-abcdef0/],
  ["a-droplet-of-the-user", /^$/],
])("a tagged droplet %s that the readable state lacks", async (name, refusal) => {
  const world = await makeCluster({});
  const droplets = dropletsOf(world);
  const getDroplets = () => ({ droplets: [...droplets, { ...droplets[0], id: 999, name }] });
  failExports();
  await startRecording({ answers: { ...after(world), getDroplets } });

  const { found } = await runPreflightChecks("demo", resolve("demo", CLUSTER), {});
  const leaves = droplets.map(({ id }) => ({ identity: String(id) }));
  const context = { args: { nodes: [], cluster: { found } }, last: { leaves } };
  const checked = unrecordedDeletedLast(context as unknown as SwarmContext);
  expect(await checked.then(() => "", reasonOf)).toMatch(refusal);
});
