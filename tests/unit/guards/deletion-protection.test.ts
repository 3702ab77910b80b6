import { SwarmCluster, type SwarmClusterArgs, SwarmIngress, SwarmStack } from "../../../components";
import { CLUSTER, ONE_NODE } from "../helpers/cluster";
import { BACKUP, VOLUME_BACKUPS } from "../helpers/invalid-arguments/backup-cases";
import { quiet, type Recording, startRecording, valueOf } from "../helpers/mocks";
import { after, guarded } from "../helpers/next-up";
import { sentTo } from "../helpers/script-input";
import { faults, GOOD } from "../helpers/stack-config";

const ON = { deletionProtection: true };
const compose = JSON.stringify({ services: { web: { image: "nginx" } } });

/** Makes a cluster with an ingress and a stack. With `isLate`, the stack is constructed once the cluster exists. */
async function up(args: Partial<SwarmClusterArgs>, last?: Recording, isLate = false): Promise<Recording> {
  const world = await startRecording({ answers: last && after(last) });
  const { access } = new SwarmCluster("demo", { ...CLUSTER, ...ONE_NODE, ...args });
  new SwarmIngress("ingress", { cluster: access, domain: "example.org" });
  if (isLate) await valueOf(access);
  new SwarmStack("shop", { cluster: access, compose, removeVolumes: true });
  await quiet();
  return world;
}

const markersOf = ({ resources }: Recording) =>
  Object.fromEntries(
    resources
      .filter(({ type }) => type.endsWith(":DeletionProtection"))
      .map(({ name, protect }) => [name, protect]),
  );

/** Returns the custom resources on which no protected resource depends. */
function unguarded({ resources }: Recording): string[] {
  const guarded = resources.filter(({ protect }) => protect).flatMap(({ dependencies }) => dependencies);
  return resources
    .filter(({ type }) => !type.startsWith("digitalocean-swarm:"))
    .map(({ type, name }) => `${type.split(":").at(-1)} ${name}`)
    .filter(label => !guarded.includes(label));
}

test("only a marker is protected, and it depends on every resource", async () => {
  const args = {
    workers: { db: { count: 1, reservedIps: true, volumes: { data: { size: 1 } } } },
    backup: BACKUP,
    volumeBackups: VOLUME_BACKUPS,
    alerts: { url: "https://hc.example/ping/1" },
  };
  const world = await up({ ...args, ...ON, maintenance: "spring" }, await up(args));
  expect(world.resources.filter(({ protect }) => protect)).toMatchObject([
    { name: "demo-deletionProtection" },
  ]);
  expect(unguarded(world)).toEqual([]);
});

test("a stack that is constructed later gets its own marker; one `up` lifts both, and the next drops them", async () => {
  const both = (isOn: boolean) => ({
    "demo-deletionProtection": isOn,
    "shop-stack-deletionProtection": isOn,
  });
  const on = await up(ON, undefined, true);
  expect([markersOf(on), unguarded(on)]).toEqual([both(true), []]);
  const off = await up({}, on, true);
  expect(markersOf(off)).toEqual(both(false));
  expect(markersOf(await up({}, off, true))).toEqual({});
});

test.each([{}, { project: "11111111-1111-1111-1111-111111111111" }])(
  "the key `protect` gets a hint, beside %j",
  async more => {
    expect((await faults({ ...GOOD, ...more, protect: true })).protect).toMatch(
      /did you mean deletionProtection\?$/,
    );
  },
);

test("the swarm is told when the protection changes", async () => {
  const off = await up({});
  const on = await up(ON, off);
  expect([off, on].map(world => sentTo(world, "demo-record-protection").IS_PROTECTED)).toEqual([
    "false",
    "true",
  ]);
  expect(on.get("demo-record-protection").inputs.triggers).not.toEqual(
    off.get("demo-record-protection").inputs.triggers,
  );
});

describe("a stack with `removeVolumes` whose stored script ignores the protection", () => {
  function asReleased(world: Recording, more: object = {}): Recording {
    for (const [urn, { outputs }] of Object.entries(world.state))
      if (urn.includes("-stack-remove-")) Object.assign(outputs, { stdin: "remove_volumes" }, more);
    return world;
  }

  test.each([{}, ON])(
    "cannot be removed under protection, after %j, until an `up` has renewed the script",
    async args => {
      const last = asReleased(await up(args));
      expect((await guarded(ON, after(last))).refusal).toMatch(/deployed shop with `removeVolumes`/);
      expect((await guarded({}, after(last))).refusal).toBeUndefined();
      expect((await guarded(ON, after(await up(ON, last)))).refusal).toBeUndefined();
    },
  );

  test("may be constructed later if its own marker protects it", async () => {
    const last = asReleased(await up(ON, undefined, true));
    expect((await guarded(ON, after(last))).refusal).toBeUndefined();
  });

  test("can be removed from another cluster", async () => {
    const last = asReleased(await up(ON), { connection: { hostKey: "ssh-ed25519 other" } });
    expect((await guarded(ON, after(last))).refusal).toBeUndefined();
  });
});
