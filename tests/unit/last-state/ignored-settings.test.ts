/** Arguments that stand in the wrong place. The configuration's are in ../program/ignored-settings.test.ts. */
import { Swarm, SwarmCluster, SwarmIngress } from "../../../components";
import { CLUSTER as TABLE } from "../../../components/cluster/table";
import { sortUnknownKeys } from "../../../components/common/misplaced";
import { waitForProgram } from "../../../components/testing";
import { CLUSTER, ONE_NODE } from "../helpers/cluster";
import { VOLUME_BACKUPS } from "../helpers/invalid-arguments/backup-cases";
import { type Recording, startRecording } from "../helpers/mocks";
import { after, withoutIgnoredSettings } from "../helpers/next-up";

async function up(program: () => unknown, last?: Recording): Promise<Recording> {
  const world = await startRecording({ answers: last && after(last) });
  await waitForProgram(program);
  return world;
}

const cluster = (more?: object) => new SwarmCluster("demo", { ...CLUSTER, ...ONE_NODE, ...more });
const ingress = (more?: object) =>
  new SwarmIngress("ingress", {
    cluster: cluster().access,
    domain: "example.org",
    loadBalancer: false,
    ...more,
  });
const swarm = (more?: object) => {
  const host = { hostname: "a", publicAddress: "203.0.113.1", privateAddress: "10.0.0.1" };
  const nodes = [{ name: "a-0", role: "manager" as const, pool: "a", identity: "1", host }];
  return new Swarm("own", { nodes, ssh: { privateKey: "key" }, controlAddress: "203.0.113.1", ...more });
};

describe.each<[string, (more?: object) => unknown, object, string, object]>([
  ["SwarmCluster", cluster, { autolock: true }, "swarm.autolock", { swarm: { autolock: true } }],
  [
    "SwarmIngress",
    ingress,
    { traefik: "traefik:v3.8" },
    "images.traefik",
    { images: { traefik: "traefik:v3.8" } },
  ],
  ["Swarm", swarm, { autolock: true }, "options.autolock", { options: { autolock: true } }],
])("a misplaced argument of a %s", (_, make, misplaced, meant, corrected) => {
  const advice = `Set \`${meant}\` instead`;

  test("is refused when it is new, and its advice works", async () => {
    await expect(up(() => make(misplaced))).rejects.toThrow(advice);
    const last = await up(make);
    await expect(up(() => make(misplaced), last)).rejects.toThrow(advice);
    expect((await up(() => make(corrected), last)).warnings.join()).not.toContain("is ignored");
  });

  test("only gives a warning if 0.12.0 has deployed it, also in later updates", async () => {
    const first = await up(() => make(misplaced), withoutIgnoredSettings(await up(make)));
    const second = await up(() => make(misplaced), first);
    for (const { warnings } of [first, second])
      expect(warnings).toContainEqual(expect.stringContaining(advice));
  });
});

test("a refused cluster registers no resource", async () => {
  const world = await startRecording();
  await expect(waitForProgram(() => cluster({ autolock: true }))).rejects.toThrow("autolock");
  expect(world.resources).toEqual([]);
});

test("a restore into a new Pulumi stack is not refused", async () => {
  const volumeBackups = { ...VOLUME_BACKUPS, takeOver: "2027-01-05" };
  const { warnings } = await up(() => cluster({ autolock: true, volumeBackups }));
  expect(warnings).toContainEqual(expect.stringContaining("autolock: is ignored"));
});

test.each<[string, object, string | undefined]>([
  ["managers.deletionProtection", {}, "`deletionProtection`"],
  ["protect", { project: "a" }, "`deletionProtection`"],
  ["publish", {}, "`firewall.publish`"],
  ["managers.volumes", { workers: { db: { count: 1 } } }, "`workers.NAME.volumes`"],
  // The user's own code has passed the value on.
  ["autolock", { swarm: { autolock: true } }, undefined],
  ["volumes", { workers: { db: { volumes: {} } } }, undefined],
  ["port", {}, undefined],
  ["owner", {}, undefined],
])("the unknown key %s, with the arguments %j, is meant for %s", (path, args, meant) => {
  expect(sortUnknownKeys([path], args, TABLE)).toEqual(
    meant
      ? {
          misplaced: [{ path, reason: expect.stringContaining(`Set ${meant} instead`) as string }],
          unknown: [],
        }
      : { misplaced: [], unknown: [path] },
  );
});
