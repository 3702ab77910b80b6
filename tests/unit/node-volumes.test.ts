import { CLUSTER, faultsOf, makeCluster } from "./cluster";
import { DROPLET } from "./mocks";

const volumes = { data: { size: 10 }, logs: { size: 2 } };
const VOLUME = "Volume";

test("each node has volumes of its own, by its number, and its droplet is made with them", async () => {
  const world = await makeCluster({ workers: { db: { count: 2, volumes }, web: { count: 1 } } });
  expect(world.list().filter(one => one.startsWith(VOLUME))).toEqual(
    ["db-0-data", "db-0-logs", "db-1-data", "db-1-logs"].map(name => `${VOLUME} demo-${name}`),
  );
  expect(world.get("demo-db-1-data").inputs).toEqual({
    ...{ region: "fra1", size: 10 },
    ...{ initialFilesystemType: "ext4", initialFilesystemLabel: "data" },
  });
  // Another one would be empty.
  expect(world.get("demo-db-1-data").ignoreChanges).toEqual([
    "region",
    "snapshotId",
    "initialFilesystemType",
    "initialFilesystemLabel",
  ]);
  const { inputs } = world.get("demo-db-1", DROPLET);
  expect(inputs).toMatchObject({
    volumeIds: ["demo-db-1-data-id", "demo-db-1-logs-id"],
    gracefulShutdown: true,
    userData: expect.stringContaining("VOLUMES=data=demo-db-1-data logs=demo-db-1-logs") as string,
  });
  const other = world.get("demo-web-0", DROPLET).inputs;
  expect([other.volumeIds, other.gracefulShutdown]).toEqual([undefined, undefined]);
  expect(other.userData).not.toContain(`"path":"/usr/local/sbin/digitalocean-swarm-volumes"`);
  expect(world.warnings).toEqual([]);
});

test("a node with volumes is replaced under its name, and its droplet goes before the new one comes", async () => {
  const droplet = async (pool: object) =>
    (await makeCluster({ workers: { db: { count: 1, volumes, ...pool } } })).get("demo-db-0", DROPLET);
  expect(await droplet({})).toMatchObject({ deleteBeforeReplace: true, replacementTrigger: "" });
  expect(await droplet({ revision: "r2" })).toMatchObject({ replacementTrigger: "r2" });
  expect(await droplet({ revision: "r2", nodes: { "0": { revision: "r3" } } })).toMatchObject({
    replacementTrigger: "r3",
  });
});

test("a running droplet that lacks a volume is named", async () => {
  const world = await makeCluster(
    { workers: { db: { count: 1, volumes } } },
    { droplets: { "demo-db-0": { volumeIds: ["demo-db-0-data-id", "somebody-else's"] } } },
  );
  expect(world.warnings).toEqual([
    expect.stringMatching(/^db-0 keeps volumes data, another, not data, logs: .* Change its `revision`/),
  ]);
});

test("a pool that has no volumes any more keeps its nodes' names, and with them all that is to be said of them", async () => {
  const world = await makeCluster(
    { workers: { db: { count: 1, volumes: {}, revision: "r2" } } },
    { droplets: { "demo-db-0": { volumeIds: ["the-old-one"] } } },
  );
  expect(world.get("demo-db-0", DROPLET)).toMatchObject({
    deleteBeforeReplace: false,
    replacementTrigger: "r2",
  });
  expect(world.warnings).toEqual([expect.stringMatching(/^db-0 keeps volumes another, not none: /)]);
});

test("a volume's name is a fault if it is too long beside those of its cluster and pool", () => {
  const workers = {
    "database-replicas": { count: 2, volumes: { data: { size: 1 }, "postgres-archive": { size: 1 } } },
  };
  expect(faultsOf("production-frankfurt", { ...CLUSTER, workers })).toEqual([
    {
      path: "workers.database-replicas.volumes.postgres-archive",
      reason: "is too long beside the names of the cluster and the pool, by 1",
    },
  ]);
});

test("volumes go into the project of the droplets", async () => {
  const project = "1c2bb1a4-7f1c-4c1d-9d8c-0123456789ab";
  const workers = { db: { count: 1, volumes: { data: { size: 1 } } } };
  const world = await makeCluster({ managers: { count: 1 }, workers, project });
  expect(world.get("demo", "ProjectResources").inputs.resources).toEqual([
    "do:droplet:7010",
    "do:droplet:7060",
    "do:volume:demo-db-0-data",
  ]);
});
