import * as pulumi from "@pulumi/pulumi";

import { SwarmCluster } from "../../../components";
import { asText, CLUSTER, faultsOf, makeCluster, ONE_NODE } from "../helpers/cluster";
import { DROPLET, quiet, type Recording, startRecording } from "../helpers/mocks";

const volumes = { data: { size: 10 }, logs: { size: 2 } };
const VOLUME = "Volume";

test("each node has its own volumes, named by its number, and its droplet is made with them", async () => {
  const world = await makeCluster({ workers: { db: { count: 2, volumes }, web: { count: 1 } } });
  expect(world.list().filter(one => one.startsWith(VOLUME))).toEqual(
    ["db-0-data", "db-0-logs", "db-1-data", "db-1-logs"].map(name => `${VOLUME} demo-${name}`),
  );
  expect(world.get("demo-db-1-data").inputs).toEqual({
    ...{ region: "fra1", size: 10 },
    ...{ initialFilesystemType: "ext4", initialFilesystemLabel: "data" },
  });
  // A replacement of the volume would be empty.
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

test("a node with volumes is replaced under the same name, and its old droplet is deleted first", async () => {
  const droplet = async (pool: object) =>
    (await makeCluster({ ...ONE_NODE, workers: { db: { count: 1, volumes, ...pool } } })).get(
      "demo-db-0",
      DROPLET,
    );
  expect(await droplet({})).toMatchObject({ deleteBeforeReplace: true, replacementTrigger: "" });
  expect(await droplet({ revision: "r2" })).toMatchObject({ replacementTrigger: "r2" });
  expect(await droplet({ revision: "r2", nodes: { "0": { revision: "r3" } } })).toMatchObject({
    replacementTrigger: "r3",
  });
});

test("a running droplet that lacks a volume is named", async () => {
  const world = await makeCluster(
    { ...ONE_NODE, workers: { db: { count: 1, volumes } } },
    { droplets: { "demo-db-0": { volumeIds: ["demo-db-0-data-id", "somebody-else's"] } } },
  );
  expect(world.warnings).toEqual([
    expect.stringMatching(
      /^db-0 keeps volumes data, another, not data, logs: .* Change the node's `revision`/,
    ),
  ]);
});

test("a pool that has no volumes any more keeps its nodes' names, and warns of the volumes that they keep", async () => {
  const world = await makeCluster(
    { ...ONE_NODE, workers: { db: { count: 1, volumes: {}, revision: "r2" } } },
    { droplets: { "demo-db-0": { volumeIds: ["the-old-one"] } } },
  );
  expect(world.get("demo-db-0", DROPLET)).toMatchObject({
    deleteBeforeReplace: false,
    replacementTrigger: "r2",
  });
  expect(world.warnings).toEqual([expect.stringMatching(/^db-0 keeps volumes another, not none: /)]);
});

test("a volume's name is an error if it is too long together with those of its cluster and pool", () => {
  const workers = {
    "database-replicas": { count: 2, volumes: { data: { size: 1 }, "postgres-archive": { size: 1 } } },
  };
  expect(faultsOf("production-frankfurt", { ...CLUSTER, workers })).toEqual([
    {
      path: "workers.database-replicas.volumes.postgres-archive",
      reason:
        "is too long when combined with the names of the cluster and the pool; shorten the volume's name by 1 character",
    },
  ]);
});

describe("a pool's tags", () => {
  const plain = { tags: ["prod"], managers: { count: 1 }, workers: { web: { count: 2 }, db: { count: 1 } } };
  const tagged = {
    ...plain,
    managers: { count: 1, tags: ["control"] },
    workers: { ...plain.workers, web: { count: 2, tags: ["web", pulumi.output("front")] } },
  };

  test("are on the droplets of that pool only, beside the cluster's tags", async () => {
    const world = await makeCluster(tagged);
    const droplets = world.resources.filter(({ type }) => type === DROPLET);
    expect(Object.fromEntries(droplets.map(({ name, inputs }) => [name, inputs.tags]))).toEqual({
      "demo-manager-0": ["demo-tag", "prod", "control"],
      "demo-web-0": ["demo-tag", "prod", "web", "front"],
      "demo-web-1": ["demo-tag", "prod", "web", "front"],
      "demo-db-0": ["demo-tag", "prod"],
    });
  });

  test("exist before a firewall rule that selects them, and are never deleted", async () => {
    const getTag = () => Promise.reject(new Error("tag not found"));
    const inbound = [
      { ports: "5432/tcp", tags: ["Web"] },
      { ports: pulumi.output("6379/tcp"), tags: ["prod"] },
    ];
    const firewall = { sshFrom: ["192.0.2.0/24"], inbound };
    const world = await makeCluster(
      { ...tagged, firewall, tags: ["prod", "WEB", "a::b"] },
      { answers: { getTag } },
    );

    // "front" is an Output, which a preview may not know.
    const tags = world.resources.filter(({ name }) => name.startsWith("demo-tag."));
    expect(tags.map(({ name }) => name.slice(9)).sort()).toEqual(["a..b", "control", "prod", "web"]);
    expect(tags.every(({ retainOnDelete }) => retainOnDelete)).toBe(true);
    expect(world.get("demo", "Firewall").dependencies).toEqual(
      expect.arrayContaining(["Tag demo-tag.web", "Tag demo-tag.prod"]),
    );
    expect(world.calls.map(({ name }) => name)).not.toContain("getTag");
  });

  test("change no other input of any resource, and replace no droplet", async () => {
    const withoutDropletTags = ({ resources }: Recording) =>
      Object.fromEntries(
        resources
          .filter(({ name }) => !name.startsWith("demo-tag."))
          .map(({ type, name, inputs, replacementTrigger, replaceOnChanges }) => [
            `${type} ${name}`,
            [type === DROPLET ? { ...inputs, tags: [] } : inputs, replacementTrigger, replaceOnChanges],
          ]),
      );
    const before = await makeCluster(plain);
    const after = await makeCluster(tagged);
    expect(withoutDropletTags(after)).toEqual(withoutDropletTags(before));
    expect(after.get("demo-web-0").replaceOnChanges).toEqual([]);
  });
});

test("a new droplet gets `timeouts.boot`, and a running droplet ignores the changed user data", async () => {
  const droplet = (await makeCluster({ timeouts: { boot: 1800 } })).get("demo-web-0");
  expect(droplet.inputs.userData).toContain("BOOT_SECONDS=1800");
  expect(droplet.ignoreChanges).toContain("userData");
});

describe("warnings", () => {
  test("a cluster that matches its arguments gets none", async () => {
    const off = { monitoring: false, ipv6: false };
    const world = await makeCluster({}, { droplets: { "demo-web-0": off } });
    expect(world.warnings).toEqual([]);
    expect(world.get("demo-web-0").inputs.userData).toContain("DOCKER_MIRROR=https://download.docker.com");
    expect((await makeCluster(ONE_NODE, { preview: true })).warnings).toEqual([]);
  });

  test.each(["0.0.0.0/0", "::/0"])("SSH for the world (%s) gets one", async range => {
    const world = await makeCluster({ ...ONE_NODE, firewall: { sshFrom: ["192.0.2.7/32", range] } });
    expect(world.warnings).toEqual([
      "firewall.sshFrom opens SSH to the world; allowing only your own address is enough",
    ]);
  });

  test("an edit that does not reach a running droplet gets one with the node, the values that it keeps, and advice", async () => {
    const world = await makeCluster(
      { workers: { web: { count: 2, size: "s-4vcpu-8gb" } } },
      { droplets: { "demo-web-1": { size: "s-1vcpu-2gb", image: "debian-12-x64" } } },
    );
    expect(world.warnings).toEqual([
      "web-1 keeps size s-1vcpu-2gb, not s-4vcpu-8gb and image debian-12-x64, not debian-13-x64: running nodes are not replaced by an edit. Run `digitalocean-swarm replace web-1` to replace the node and move its data",
    ]);
  });

  test("an edit of monitoring or IPv6 gets one, and an edit of backups gets none", async () => {
    const wanted = { monitoring: true, ipv6: false, backups: true };
    const world = await makeCluster(
      { workers: { web: { count: 1, ...wanted } } },
      { droplets: { "demo-web-0": { monitoring: false, ipv6: true, backups: false } } },
    );
    expect(world.warnings).toEqual([
      "web-0 keeps monitoring off, not on and ipv6 on, not off: running nodes are not replaced by an edit. Run `digitalocean-swarm replace web-0` to replace the node and move its data",
    ]);
  });

  test("IDs may be numbers: the state has them as text, which does not count as an edit", async () => {
    const world = await makeCluster(
      {
        managers: { count: 1, image: asText(195932981) },
        workers: { web: { count: 1, nodes: { "0": { image: asText(195932982) } } } },
        ssh: { additionalKeys: [asText(512190), "12:34"] },
      },
      { droplets: { "demo-manager-0": { image: "195932981" }, "demo-web-0": { image: "195932982" } } },
    );
    expect(world.warnings).toEqual([]);
    expect(world.get("demo-manager-0").inputs.image).toBe("195932981");
    expect(world.get("demo-web-0").inputs.image).toBe("195932982");
    expect(world.get("demo-web-0").inputs.sshKeys).toEqual([
      "00:65:da:53:c9:7e:fe:77:a8:61:59:3e:ab:d5:2f:95",
      "512190",
      "12:34",
    ]);
  });
});

const droplets = (naming: object) => ({
  providers: { digitalocean: { resources: { "digitalocean:index/droplet:Droplet": naming } } },
});

test.each<[object, boolean]>([
  [{ mode: "default" }, false],
  [{ mode: "verbatim" }, true],
  [{ pattern: "${name}-${stack}" }, true],
  [{ pattern: "${name}-${hex(6)}" }, false],
  [{ mode: "verbatim", ...droplets({ mode: "default" }) }, false],
  [droplets({ mode: "verbatim" }), true],
])("the autonaming %j gets a warning that no manager could be replaced: %s", async (naming, isSaid) => {
  const world = await startRecording();
  pulumi.runtime.setAllConfig({ "pulumi:autonaming": JSON.stringify(naming) });
  new SwarmCluster("demo", { ...CLUSTER, ...ONE_NODE });
  await quiet();
  pulumi.runtime.setAllConfig({});
  expect(world.warnings.some(text => text.startsWith("pulumi:autonaming gives"))).toBe(isSaid);
});
