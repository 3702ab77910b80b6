/** The guards for the states that failed updates leave, and for the edits that cannot be combined. */
import type { SwarmClusterArgs } from "../../../components";
import { ONE_NODE, sharedCluster } from "../helpers/cluster";
import { ED25519, OTHER } from "../helpers/key-pairs";
import type { Recording } from "../helpers/mocks";
import { after, dropletsOf, guarded } from "../helpers/next-up";

type Args = Partial<SwarmClusterArgs>;

const withPools = (workers: Args["workers"]): Args => ({ ...ONE_NODE, workers });
const WEB = withPools({ web: { count: 1 } });
const refusalOf = async (args: Args, world: Recording, droplets = dropletsOf(world)) =>
  (await guarded(args, { ...after(world), getDroplets: () => ({ droplets }) })).refusal ?? "none";

/** Returns the state after Pulumi has given the pool's resources of these types the name `app`. */
function renamed(world: Recording, ...types: string[]): Recording {
  const entries = Object.entries(world.state).map(([urn, resource]) => [
    types.some(type => urn.includes(`:${type}::`)) ? urn.replace("::demo-web", "::demo-app") : urn,
    resource,
  ]);
  return { ...world, state: Object.fromEntries(entries) as Recording["state"] };
}

describe.each([
  ["the host key", ["PrivateKey"]],
  ["the host key and the droplet", ["PrivateKey", "Droplet"]],
  ["everything", ["PrivateKey", "Droplet", "NodePool", "Command"]],
])("if a pool's rename has reached %s", (_, types) => {
  test.each<[string, Args["workers"], RegExp]>([
    ["a revert names the `formerName`", { web: { count: 1 } }, /workers\.web: .*`formerName: app`/],
    ["that `formerName` is accepted", { web: { count: 1, formerName: "app" } }, /^none$/],
    ["the rename can be repeated", { app: { count: 1, formerName: "web" } }, /^none$/],
    ["the pool can be removed", {}, /^none$/],
  ])("%s", async (_, workers, expected) => {
    expect(await refusalOf(withPools(workers), renamed(await sharedCluster(WEB), ...types))).toMatch(
      expected,
    );
  });
});

test("a third name must wait for an unfinished rename", async () => {
  const world = renamed(await sharedCluster(WEB), "PrivateKey");
  expect(await refusalOf(withPools({ api: { count: 1, formerName: "web" } }), world)).toMatch(
    /First restore the edit that renames the pool between web and app/,
  );
});

test("after a finished rename, a new pool may have the former name", async () => {
  const world = renamed(await sharedCluster(WEB), "PrivateKey", "Droplet", "NodePool", "Command");
  for (const count of [1, 0])
    expect(await refusalOf(withPools({ app: { count }, web: { count: 1 } }), world)).toBe("none");
});

describe("an edit of the login", () => {
  const keyOf = ({ publicKey, privateKey }: typeof OTHER) => ({ publicKey, privateKey });
  const OWN = { ...WEB, ssh: keyOf(ED25519) };
  const NEW_MANAGER = { managers: { count: 1, revision: "b" } };
  const NO_WORKER = { workers: { web: { count: 0 } } };
  const USER = { ssh: { ...OWN.ssh, user: "admin", formerUser: "root" } };
  const PORT = { ssh: { ...OWN.ssh, port: 2222, formerPort: 22 } };

  test.each<[string, Args, RegExp]>([
    ["a key and a first manager", { ssh: keyOf(OTHER), ...NEW_MANAGER }, /First restore the SSH key/],
    ["a user and a first manager", { ...USER, ...NEW_MANAGER }, /First restore `ssh.user`/],
    ["a port and a removed worker", { ...PORT, ...NO_WORKER }, /replace web-0.*First restore `ssh.port`/],
    ["a generated key", { ssh: undefined }, /would generate an SSH key that no droplet accepts/],
    ["a key and a removed worker", { ssh: keyOf(OTHER), ...NO_WORKER }, /^none$/],
    ["a port and a new worker", { ...PORT, workers: { web: { count: 2 } } }, /^none$/],
    [
      "the same key with another line end, and a first manager",
      { ssh: { ...OWN.ssh, privateKey: `${ED25519.privateKey}\n` }, ...NEW_MANAGER },
      /^none$/,
    ],
  ])("%s", async (_, edit, expected) => {
    expect(await refusalOf({ ...OWN, ...edit }, await sharedCluster(OWN))).toMatch(expected);
  });

  test("does not hang the recovery of a lost manager", async () => {
    const world = await sharedCluster(OWN);
    const droplets = dropletsOf(world).filter(({ name }) => !String(name).includes("manager"));
    const recovery = { ...OWN, ssh: keyOf(OTHER), swarm: { generation: 1 } };
    expect(await refusalOf(recovery, world, droplets)).toMatch(/First restore the SSH key/);
  });
});

test("a manager whose own address is the control endpoint is not replaced", async () => {
  const args: Args = { ...WEB, controlEndpoint: "firstManager" };
  const world = await sharedCluster(args);
  expect(await refusalOf({ ...args, managers: { count: 1, revision: "b" } }, world)).toMatch(
    /would remove or replace manager-0, whose address is the control endpoint/,
  );
  expect(await refusalOf({ ...args, workers: {} }, world)).toBe("none");
  const recovery = { managers: { count: 1, revision: "b" }, swarm: { generation: 1 } };
  expect(await refusalOf({ ...args, ...recovery }, world)).toBe("none");

  // That recovery has failed after its bootstrap.
  const entries = Object.entries(world.state).map(([urn, resource]) => [
    urn.replace(/-bootstrap$/, "$&-g1"),
    resource,
  ]);
  const begun = { ...world, state: Object.fromEntries(entries) as Recording["state"] };
  expect(await refusalOf({ ...args, ...recovery }, begun)).toBe("none");
});

test.each<[string, object, boolean]>([
  ["a twin", {}, true],
  ["an earlier attempt at another node", { name: "demo-web-7-r2-abcdef0" }, true],
  ["a droplet that is being deleted", { status: "archive" }, false],
  ["a droplet without the cluster's tag", { tags: [] }, false],
  ["a user's droplet", { name: "demo-web-1" }, false],
  ["the droplet of a user's other Pulumi program", { name: "demo-bastion-0-abcdef0" }, false],
])("an update names only the unknown droplets that are its own: %s", async (_, changes, isNamed) => {
  const world = await sharedCluster(WEB);
  const droplets = [...dropletsOf(world), { ...dropletsOf(world).at(-1), id: 99, ...changes }];
  const { warnings } = await guarded(WEB, { ...after(world), getDroplets: () => ({ droplets }) });
  expect(warnings).toEqual(isNamed ? [expect.stringContaining("with the ID 99 is billed")] : []);
});
