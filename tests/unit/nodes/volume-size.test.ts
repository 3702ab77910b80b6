import * as pulumi from "@pulumi/pulumi";

import type { VolumeOptions } from "../../../components";
import * as read from "../../../components/last-state/read";
import { makeCluster, ONE_NODE, sharedCluster } from "../helpers/cluster";
import type { MockOptions } from "../helpers/mocks";
import { after } from "../helpers/next-up";

/** The mocks' snapshots have 10 GiB. */
const SNAPSHOT = "11111111-1111-1111-1111-111111111111";
const db = (data: VolumeOptions) => ({ ...ONE_NODE, workers: { db: { count: 1, volumes: { data } } } });

/** Runs the update that follows a volume of 20 GiB. Returns the size to which Pulumi resizes the volume, if any. */
async function resized(data: VolumeOptions, realSize: () => number, options: MockOptions = {}) {
  const last = await sharedCluster(db({ size: 20, snapshot: data.snapshot }));
  const getVolume = () => ({ id: "demo-db-0-data-id", size: realSize() });
  const world = await makeCluster(db(data), { ...options, answers: { ...after(last), getVolume } });

  const { inputs, ignoreChanges } = world.get("demo-db-0-data");
  expect(ignoreChanges).toContain("snapshotId");
  return {
    to: ignoreChanges.includes("size") ? undefined : inputs.size,
    queries: world.calls.filter(({ name }) => name === "getVolume").length,
    warnings: world.warnings.filter(text => text.includes("volume")),
  };
}

describe.each([false, true])("with 20 GiB in the state and 30 GiB in the account (preview: %s)", preview => {
  test.each([
    [10, undefined, 0],
    [20, undefined, 0],
    [25, undefined, 1],
    [30, undefined, 1],
    [31, 31, 1],
  ])("the size %i resizes the volume to %s", async (size, to, queries) => {
    expect(await resized({ size }, () => 30, { preview })).toEqual({ to, queries, warnings: [] });
  });
});

test("a restored volume without a size keeps its size, and its snapshot is not looked up", async () => {
  expect(await resized({ snapshot: SNAPSHOT }, () => 30)).toEqual({ queries: 0, warnings: [] });
});

test("a size that a preview does not know shrinks nothing", async () => {
  const size = pulumi.output<number>(pulumi.unknown as number);
  expect((await resized({ size }, () => 30, { preview: true })).to).toBeUndefined();
});

test("if the account cannot be asked, the state decides", async () => {
  const forbidden = () => {
    throw Object.assign(new Error(), { details: "403 You are not authorized to perform this operation" });
  };
  expect(await resized({ size: 10 }, forbidden)).toEqual({ queries: 0, warnings: [] });
  expect(await resized({ size: 25 }, forbidden)).toEqual({
    to: 25,
    queries: 1,
    warnings: [expect.stringMatching(/assumed to have the size in Pulumi's state.*`block_storage:read`/)],
  });
});

test.each([
  [undefined, 10],
  [1, 10],
  [20, 20],
])("a volume with the size %s is created from a snapshot of 10 GiB with %i GiB", async (size, expected) => {
  const world = await makeCluster(db({ size, snapshot: SNAPSHOT }));
  const { inputs, dependencies } = world.get("demo-db-0-data", ":Volume");
  expect([inputs.size, dependencies]).toEqual([expected, []]);
});

test("a volume that has become larger than its last input gets its present size as the input", async () => {
  const lastInputs = jest.spyOn(read, "lastInputs").mockResolvedValue({ size: 1 });
  const { to } = await resized({ size: 1, snapshot: SNAPSHOT }, () => 20).finally(() =>
    lastInputs.mockRestore(),
  );
  expect(to).toBe(20);
});
