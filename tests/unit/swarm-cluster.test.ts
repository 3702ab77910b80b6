import { makeCluster, sharedCluster } from "./helpers/cluster";
import { ED25519 } from "./helpers/key-pairs";
import { DROPLET, nodeIdOf } from "./helpers/mocks";
import { sentTo } from "./helpers/script-input";

const { publicKey, privateKey } = ED25519;
const WITH_SECRETS = {
  ssh: { publicKey, privateKey, additionalKeys: ["12:34"] },
  swarm: { workerTokenRotation: 1, managerTokenRotation: 1 },
  tags: ["prod"],
};

test("a cluster of 3 managers and 2 workers consists of exactly these resources", async () => {
  const world = await sharedCluster();
  expect(world.tree()).toEqual([
    "Command demo-bootstrap < Swarm demo",
    "Command demo-manager-0-backup < Swarm demo",
    "Command demo-manager-0-docker-api < DockerApi demo-docker-api",
    "Command demo-manager-0-join < Swarm demo",
    "Command demo-manager-0-leave < Swarm demo",
    "Command demo-manager-1-backup < Swarm demo",
    "Command demo-manager-1-docker-api < DockerApi demo-docker-api",
    "Command demo-manager-1-join < Swarm demo",
    "Command demo-manager-1-leave < Swarm demo",
    "Command demo-manager-2-backup < Swarm demo",
    "Command demo-manager-2-docker-api < DockerApi demo-docker-api",
    "Command demo-manager-2-join < Swarm demo",
    "Command demo-manager-2-leave < Swarm demo",
    "Command demo-manager-reconcile < Swarm demo",
    "Command demo-managers-settings < Swarm demo",
    "Command demo-read-tokens < Swarm demo",
    "Command demo-record-placement < Swarm demo",
    "Command demo-record-protection < Swarm demo",
    "Command demo-web-0-join < Swarm demo",
    "Command demo-web-0-leave < Swarm demo",
    "Command demo-web-1-join < Swarm demo",
    "Command demo-web-1-leave < Swarm demo",
    "Command demo-web-reconcile < Swarm demo",
    "CopyToRemote demo-manager-0-scripts < Swarm demo",
    "CopyToRemote demo-manager-1-scripts < Swarm demo",
    "CopyToRemote demo-manager-2-scripts < Swarm demo",
    "CopyToRemote demo-web-0-scripts < Swarm demo",
    "CopyToRemote demo-web-1-scripts < Swarm demo",
    "DockerApi demo-docker-api < Swarm demo",
    "Droplet demo-manager-0 < NodePool demo-manager",
    "Droplet demo-manager-1 < NodePool demo-manager",
    "Droplet demo-manager-2 < NodePool demo-manager",
    "Droplet demo-web-0 < NodePool demo-web",
    "Droplet demo-web-1 < NodePool demo-web",
    "Firewall demo < Network demo",
    "Network demo < SwarmCluster demo",
    "NodePool demo-manager < SwarmCluster demo",
    "NodePool demo-web < SwarmCluster demo",
    "PrivateKey demo-manager-host-key < NodePool demo-manager",
    "PrivateKey demo-ssh < SwarmCluster demo",
    "PrivateKey demo-web-host-key < NodePool demo-web",
    "ReservedIp demo-control < Network demo",
    "ReservedIpAssignment demo-control < Swarm demo",
    "SshKey demo-ssh < SwarmCluster demo",
    "Swarm demo < SwarmCluster demo",
    "SwarmCluster demo < ",
    "Tag demo < Network demo",
  ]);
});

test("the user's own keys take the place of generated ones", async () => {
  const world = await sharedCluster(WITH_SECRETS);
  expect(world.list()).not.toContain("PrivateKey demo-ssh");
  expect(world.get("demo-ssh").inputs.publicKey).toBe(publicKey.trim());
  expect(world.get("demo-ssh").secrets).toEqual([]);
  expect(world.get("demo-web-1").inputs).toMatchObject({
    sshKeys: ["00:65:da:53:c9:7e:fe:77:a8:61:59:3e:ab:d5:2f:95", "12:34"],
    tags: ["demo-tag", "prod"],
  });
  expect(world.get("demo-bootstrap").inputs.connection).toMatchObject({ privateKey });
});

describe("resource options", () => {
  test.each(["manager-0", "manager-1", "web-0"])(
    "%s leaves before its host goes or is replaced",
    async node => {
      const world = await sharedCluster();
      const leave = world.get(`demo-${node}-leave`);
      const droplet = world.get(`demo-${node}`);
      const address = sentTo(world, `demo-${node}-join`).ADVERTISE?.replace(":2377", "") ?? "";
      expect(leave.inputs.triggers).toEqual([expect.stringMatching(/^\d+$/), nodeIdOf(address)]);
      expect(sentTo(world, leave.name).NODE_ID).toBe(nodeIdOf(address));
      expect(leave.dependencies).toContain(`Command demo-${node}-join`);
      // It is deleted before its host.
      expect(leave.dependencies).toContain(`Droplet ${droplet.name}`);
      // A join runs again for another host, `generation` or `reconcile`.
      expect(world.get(`demo-${node}-join`).inputs.triggers).toEqual([
        (leave.inputs.triggers as string[])[0],
        "0 ",
      ]);
    },
  );

  test("the bootstrap never runs again, nor does a join for another token, script or timeout", async () => {
    const world = await sharedCluster(WITH_SECRETS);
    const frozen = world.commands().filter(one => one.ignoreChanges.includes("*"));
    expect(frozen.map(one => one.name).sort()).toEqual(["demo-bootstrap"]);
    for (const { name, ignoreChanges } of world.commands().filter(one => one.name.endsWith("-join")))
      expect([name, ignoreChanges]).toEqual([name, ["connection", "create", "stdin"]]);
  });

  test("droplets wait for the firewall, name no VPC, and are not replaced by an edit", async () => {
    const world = await sharedCluster();
    const droplets = world.resources.filter(({ type }) => type === DROPLET);
    expect(droplets).toHaveLength(5);
    for (const droplet of droplets) {
      expect(droplet.dependencies).toContain("Firewall demo");
      expect(droplet.inputs).not.toHaveProperty("vpcUuid");
      expect(droplet.deleteBeforeReplace).toBe(false);
      expect(droplet.ignoreChanges).toEqual([
        ...["region", "size", "image", "monitoring", "ipv6", "vpcUuid", "sshKeys", "userData"],
        "volumeIds",
        "publicNetworking",
        "backups",
      ]);
    }
  });

  test("monitoring, backups and IPv6 are set by pool or by node, and are not sent if they are not set", async () => {
    const world = await makeCluster({
      managers: { count: 1, backups: true },
      workers: {
        web: { count: 2, monitoring: true, ipv6: true, nodes: { "1": { monitoring: false, backups: true } } },
        db: { count: 1 },
      },
    });
    const asked = (name: string) => {
      const { monitoring, backups, ipv6 } = world.get(name).inputs;
      return { monitoring, backups, ipv6 };
    };
    expect(asked("demo-manager-0")).toEqual({ backups: true });
    expect(asked("demo-web-0")).toEqual({ monitoring: true, ipv6: true });
    expect(asked("demo-web-1")).toEqual({ monitoring: false, backups: true, ipv6: true });
    expect(asked("demo-db-0")).toEqual({});
  });

  test("droplets and volumes of all pools are put into the named project, and stay there if `project` is removed", async () => {
    const project = "1c2bb1a4-7f1c-4c1d-9d8c-0123456789ab";
    const workers = { db: { count: 2, volumes: { data: { size: 1 } } } };
    const world = await makeCluster({ managers: { count: 1 }, workers, project });
    const put = world.get("demo", "ProjectResources");
    expect(put.inputs).toEqual({
      project,
      resources: [
        "do:droplet:7010",
        "do:droplet:7060",
        "do:volume:demo-db-0-data",
        "do:droplet:7061",
        "do:volume:demo-db-1-data",
      ],
    });
    expect([put.parent, put.retainOnDelete]).toEqual(["SwarmCluster demo", true]);
    // A cluster does not wait for it.
    const waiting = world.resources.filter(one => one.dependencies.includes("ProjectResources demo"));
    expect(waiting).toEqual([]);
  });

  test("only the assignment says which droplet has the reserved IP", async () => {
    const world = await sharedCluster();
    expect(world.get("demo-control", "ReservedIp").ignoreChanges).toEqual(["dropletId"]);
    expect(world.get("demo-control", "ReservedIp").inputs).toEqual({ region: "fra1" });
    expect(world.get("demo-control", "ReservedIpAssignment").inputs).toEqual({
      ipAddress: "198.51.100.1",
      dropletId: 7010,
    });
  });
});

describe("secrets", () => {
  test("private keys, user data, connections and inputs with a token are sent as secrets", async () => {
    const world = await sharedCluster(WITH_SECRETS);
    const needles = [
      JSON.stringify(privateKey).slice(1, -1),
      "PRIVATE-demo-manager-host-key",
      "PRIVATE-demo-web-host-key",
      "SWMTKN-1-",
    ];
    const found = world.resources.flatMap(one =>
      Object.entries(one.inputs)
        .filter(([, value]) => needles.some(needle => JSON.stringify(value).includes(needle)))
        .map(([key]) => ({ where: `${one.name}.${key}`, secret: one.secrets.includes(key) })),
    );
    expect(found.filter(({ secret }) => !secret)).toEqual([]);
    // The connections of all Commands and of five copies, five droplets' user data, and the input of five joins.
    expect(found).toHaveLength(world.commands().length + 5 + 5 + 5);
  });

  test("Commands whose output has a token keep it secret; nothing but progress is logged", async () => {
    const world = await sharedCluster(WITH_SECRETS);
    for (const one of world.commands()) {
      const isToken = one.name === "demo-read-tokens";
      expect([one.name, one.inputs.logging]).toEqual([one.name, isToken ? "none" : "stderr"]);
      const hasToken = isToken || one.name === "demo-bootstrap";
      expect([one.name, one.additionalSecretOutputs.includes("stdout")]).toEqual([one.name, hasToken]);
    }
  });
});

test("no resource has a fixed name that must be unique in an account", async () => {
  const world = await sharedCluster();
  const kinds = ["Tag", "Firewall", "SshKey", "Droplet"];
  const found = world.resources.filter(({ type }) => kinds.includes(type.split(":").at(-1) ?? ""));
  expect(found).toHaveLength(8);
  for (const one of found) expect([one.type, one.inputs.name]).toEqual([one.type, undefined]);
});
