import { readCompose } from "../../../components/applications/stack/compose/compose";
import { mountsOf } from "../../../components/applications/stack/mounts";
import { ONE_NODE, sharedCluster } from "../helpers/cluster";
import { BACKUP, IDENTITY, VOLUME_BACKUPS } from "../helpers/invalid-arguments/backup-cases";
import { after, dropletsOf, guarded } from "../helpers/next-up";

const RAISED = { swarm: { generation: 1 } };
const OTHER_PORT = { swarm: { generation: 1, dataPathPort: 5789 } };
const RESTORE = { backup: { ...BACKUP, restore: { identity: IDENTITY } } };

test.each([
  ["deleted", {}, /was deleted. No manager is left/],
  [
    "deleted",
    {},
    /^(?![^]*generation[^]*`provider`)[^]*`provider`.*`registerInvokeTransform`[^]*raise swarm\.generation/,
  ],
  ["deleted", { backup: BACKUP }, /set `backup\.restore\.identity`.*raise swarm\.generation/],
  ["deleted", { volumeBackups: VOLUME_BACKUPS }, /To form a new swarm/],
  ["deleted", RAISED, /^$/],
  ["deleted", { ...OTHER_PORT, ...RESTORE }, /^$/],
  ["deleted", OTHER_PORT, /the running cluster has 4789/],
  ["active", { ...OTHER_PORT, ...RESTORE }, /the running cluster has 4789/],
  ["off", {}, /is powered off.* power-on 7010/],
  ["off", {}, /^(?![^]*account)/],
  ["off", RAISED, /is powered off/],
  ["off", { ...RAISED, deleteData: ["demo-manager-0-0000000"] }, /^$/],
  ["active", RAISED, /^$/],
])(
  "if the only manager is %s, the preflight checks respond to %j with %s",
  async (status, args, expected) => {
    const world = await sharedCluster(ONE_NODE);
    const droplets = status === "deleted" ? [] : dropletsOf(world).map(droplet => ({ ...droplet, status }));
    const { refusal = "" } = await guarded(
      { ...ONE_NODE, ...args },
      { ...after(world), getDroplets: () => ({ droplets }) },
    );
    expect(refusal).toMatch(expected);
  },
);

test("a GPU droplet, which the API lists separately, does not count as deleted", async () => {
  const world = await sharedCluster(ONE_NODE);
  const getDroplets = ({ gpus }: { gpus?: unknown }) => ({ droplets: gpus ? dropletsOf(world) : [] });
  expect(await guarded(ONE_NODE, { ...after(world), getDroplets })).toMatchObject({
    refusal: undefined,
    warnings: [],
  });
});

test("one deleted manager of three is only a warning", async () => {
  const world = await sharedCluster();
  const droplets = dropletsOf(world).filter(({ id }) => id !== 7010);
  expect(await guarded({}, { ...after(world), getDroplets: () => ({ droplets }) })).toMatchObject({
    refusal: undefined,
    warnings: ["the droplet of manager-0 was deleted. Run `pulumi up --refresh` to create a new droplet"],
  });
});

test("the generation cannot be lowered after a recovery", async () => {
  const { refusal } = await guarded(ONE_NODE, after(await sharedCluster({ ...ONE_NODE, ...RAISED })));
  expect(refusal).toMatch(/Set swarm\.generation to 1 again/);
});

const fileWith = (volumes: object, ...mounts: string[]) =>
  readCompose({
    name: "shop",
    files: [JSON.stringify({ services: { db: { image: "db", volumes: mounts } }, volumes })],
    variables: {},
    profiles: [],
  }).file;
const FILE = fileWith(
  { a: null, b: { name: "own" }, c: { external: true } },
  "a:/a",
  "b:/b",
  "c:/c",
  "/srv:/d",
  "/e",
);
const ALL = ["shop_a", "own", "c", "/srv"];

test.each([
  ["a new stack", { isNew: true }, []],
  ["saved mounts", { savedMounts: { stack: "shop", mounts: ["own", "dropped"] } }, ["own", "dropped"]],
  ["an older state after a failed deployment", {}, ALL],
  ["an older state", { deployedFor: [fileWith({ a: null }, "a:/a")] }, ["shop_a"]],
  ["an older state with a masked path", { deployedFor: [fileWith({}, "/[secret]:/a")] }, ALL],
])("the earlier mounts of %s", (_, history: object, earlier: string[]) => {
  const known = {
    isKnown: true,
    isNew: false,
    hasSucceeded: false,
    removed: [],
    attempt: 1,
    folders: [],
    ...history,
  };
  expect(mountsOf("shop", FILE, known)).toEqual({
    earlier_mounts: earlier,
    new_mounts: ALL.filter(name => !earlier.includes(name)),
  });
});
