import type { SwarmClusterArgs } from "../../../../components";
import { makeCluster } from "../../helpers/cluster";
import type { Recording } from "../../helpers/mocks";
import { after, guarded } from "../../helpers/next-up";
import { sentTo } from "../../helpers/script-input";

type Args = Partial<SwarmClusterArgs>;

const PROTECTION = "demo-record-protection";
const ROWS = { deleteData: ["shop_rows"] };
const RECOVERY = { swarm: { generation: 1 } };
const WITH_VOLUME = { workers: { db: { count: 1, volumes: { data: { size: 1 } } } } };
const DELETION = { deleteData: ["db-0-data"] };

const next = (args: Args, last: Recording) => makeCluster(args, { answers: after(last) });
const spentIn = (world: Recording) => sentTo(world, PROTECTION).SPENT;

function without(name: string, world: Recording): Recording {
  const kept = Object.entries(world.state).filter(([urn]) => !urn.endsWith(`::${name}`));
  return { ...world, state: Object.fromEntries(kept) };
}

/** Returns the state as version 0.13.0 writes it. */
const asReleased = (world: Recording) => without("demo-record-consents", world);

test("an entry stays valid in its swarm, and is spent in the next one, even after a failure", async () => {
  const given = await next(ROWS, await makeCluster({}));
  const repeated = await next(ROWS, without(PROTECTION, given));
  expect([spentIn(given), spentIn(repeated)]).toEqual([undefined, undefined]);

  const again = { ...RECOVERY, deleteData: ["shop_rows", "shop_rows@2"] };
  const recovered = await next(again, without(PROTECTION, repeated));
  expect(spentIn(recovered)).toBe('["shop_rows"]');
  expect(spentIn(await next(again, without(PROTECTION, recovered)))).toBe('["shop_rows"]');
});

test("an entry that precedes the first swarm is spent", async () => {
  const first = await makeCluster(ROWS);
  expect([spentIn(first), spentIn(await next(ROWS, first))]).toEqual(['["shop_rows"]', '["shop_rows"]']);
});

test("an entry of version 0.13.0 is spent by the upgrade, and the next update changes nothing", async () => {
  const released = asReleased(await next(ROWS, await makeCluster({})));
  const upgraded = await next(ROWS, released);
  expect(spentIn(upgraded)).toBe('["shop_rows"]');
  expect(upgraded.get(PROTECTION).inputs.triggers).not.toEqual(released.get(PROTECTION).inputs.triggers);

  const unchanged = await next(ROWS, upgraded);
  expect(unchanged.get(PROTECTION).inputs.triggers).toEqual(upgraded.get(PROTECTION).inputs.triggers);
  expect(unchanged.get("demo-record-consents").inputs).toEqual(upgraded.get("demo-record-consents").inputs);
});

test("a cluster without entries has the Commands and triggers of version 0.13.0", async () => {
  const world = await makeCluster({});
  expect(asReleased(world).state).toEqual(world.state);
  expect(world.get(PROTECTION).inputs.triggers).toEqual(["0"]);
});

describe("a block volume", () => {
  async function expectNewEntryNeeded(world: Recording): Promise<void> {
    const { refusal } = await guarded(DELETION, after(world));
    expect(refusal).toContain('`deleteData: ["db-0-data@2"]` (an earlier entry');
    expect((await guarded({ deleteData: ["db-0-data@2"] }, after(world))).refusal).toBeUndefined();
  }

  test("stays covered after an update that has not deleted it", async () => {
    const given = await next({ ...WITH_VOLUME, ...DELETION }, await makeCluster(WITH_VOLUME));
    expect((await guarded(DELETION, after(without(PROTECTION, given)))).refusal).toBeUndefined();
  });

  test("is not covered by the entry of an earlier volume with its name", async () => {
    const given = await next({ ...WITH_VOLUME, ...DELETION }, await makeCluster(WITH_VOLUME));
    const [, volume] = Object.entries(given.state).find(([urn]) => urn.endsWith("::demo-db-0-data")) ?? [];
    Object.assign(volume?.outputs ?? {}, { id: "a-later-volume" });
    await expectNewEntryNeeded(given);
  });

  test("is not covered by an entry of version 0.13.0", async () => {
    const given = await next({ ...WITH_VOLUME, ...DELETION }, await makeCluster(WITH_VOLUME));
    await expectNewEntryNeeded(asReleased(given));
  });
});
