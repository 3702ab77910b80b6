import { makeCluster, ONE_NODE } from "../helpers/cluster";
import type { Recording } from "../helpers/mocks";
import { after, guarded } from "../helpers/next-up";

const SNAPSHOT = "11111111-1111-1111-1111-111111111111";
const OTHER_SNAPSHOT = "22222222-2222-2222-2222-222222222222";
const REPLACES = /workers\.db\.volumes\.data\.snapshot would replace a volume that exists/;

const pool = (count: number, snapshot?: string) => ({ count, volumes: { data: { size: 10, snapshot } } });
const cluster = (workers: Record<string, ReturnType<typeof pool>>) => ({ ...ONE_NODE, workers });

/** Changes the snapshot that a volume in the state came from. */
function setOrigin({ state }: Recording, volume: string, snapshotId: string | undefined): void {
  const [, { outputs }] = Object.entries(state).find(([urn]) => urn.endsWith(`:Volume::demo-${volume}`)) ?? [
    "",
    { outputs: {} },
  ];
  Object.assign(outputs, { snapshotId, initialFilesystemType: snapshotId ? undefined : "ext4" });
}

const refusalOf = async (workers: Parameters<typeof cluster>[0], last: Recording) =>
  (await guarded(cluster(workers), after(last))).refusal;

test("a pool in which one volume came from the snapshot deploys again, and no other snapshot or pool does", async () => {
  const last = await makeCluster(cluster({ db: pool(2), other: pool(1, OTHER_SNAPSHOT) }));
  setOrigin(last, "db-1-data", SNAPSHOT);

  expect(await refusalOf({ db: pool(2, SNAPSHOT), other: pool(1) }, last)).toBeUndefined();
  expect(await refusalOf({ db: pool(2, OTHER_SNAPSHOT), other: pool(1) }, last)).toMatch(REPLACES);
});

test("a pool deploys again after its restored node has left", async () => {
  const last = await makeCluster(cluster({ db: pool(1, SNAPSHOT) }));
  setOrigin(last, "db-0-data", undefined);

  expect(await refusalOf({ db: pool(1, SNAPSHOT) }, last)).toBeUndefined();
  expect(await refusalOf({ db: pool(1, OTHER_SNAPSHOT) }, last)).toMatch(REPLACES);
});
