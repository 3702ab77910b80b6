import { output, secret } from "@pulumi/pulumi";

import { makeCluster, ONE_NODE, sharedCluster } from "../helpers/cluster";
import { BACKUP, IDENTITY, RECIPIENT, VOLUME_BACKUPS } from "../helpers/invalid-arguments/backup-cases";
import { CLUSTER_ID, isSecret, type Recording, valueOf } from "../helpers/mocks";
import { sentTo, valuesOf } from "../helpers/script-input";

describe("the swarm's settings", () => {
  test("are sent to the managers' pool only, and have their defaults", async () => {
    const world = await sharedCluster();
    expect(sentTo(world, "demo-manager-reconcile")).toMatchObject({
      CERT_HOURS: "2160",
      AUTOLOCK: "false",
      EXTERNAL_CAS: "",
    });
    expect(sentTo(world, "demo-web-reconcile")).not.toHaveProperty("CERT_HOURS");
  });

  test("are changed in place", async () => {
    const swarm = { certificateDays: 7, autolock: true, externalCas: ["https://a/", "https://b/"] };
    expect(sentTo(await makeCluster({ swarm }), "demo-manager-reconcile")).toMatchObject({
      CERT_HOURS: "168",
      AUTOLOCK: "true",
      EXTERNAL_CAS: "https://a/ https://b/",
    });
  });
});

describe("the unlock key", () => {
  test("is a secret output, and is read after autolock is turned on", async () => {
    const world = await makeCluster(
      { swarm: { autolock: true, unlockKeyRotation: 3 } },
      { slow: ["demo-manager-reconcile"] },
    );
    const read = world.get("demo-read-autolock-key");
    expect(read.started).toBeGreaterThan(world.get("demo-manager-reconcile").finished);
    expect(read.inputs).toMatchObject({ logging: "none" });
    expect(sentTo(world, "demo-read-autolock-key").ROTATION).toBe("3");
    expect(read.additionalSecretOutputs).toContain("stdout");
    if (!world.cluster.unlockKey) throw new Error("there is no output");
    expect(await valueOf(world.cluster.unlockKey)).toBe("SWMKEY-1-demo");
    expect(await isSecret(world.cluster.unlockKey)).toBe(true);
  });
});

describe("the Docker API", () => {
  const FROM = { sshFrom: ["192.0.2.7/32"], dockerApiFrom: ["192.0.2.0/24"] };
  const RENEWED_AND_LOCKED = { firewall: FROM, dockerApi: { renewal: 2 }, swarm: { autolock: true } };
  const NAMES = ["demo-manager-0-docker-api", "demo-manager-1-docker-api", "demo-manager-2-docker-api"];

  test("a server's certificate names all of its addresses, and is for servers only", async () => {
    const world = await sharedCluster({ firewall: FROM });
    expect(world.get("demo-docker-api-manager-1", "CertRequest").inputs).toMatchObject({
      dnsNames: ["demo-manager-1-0000000"],
      ipAddresses: ["203.0.113.11", "10.110.0.11", "198.51.100.1"],
    });
    const uses = (name: string) => world.get(name, "LocallySignedCert").inputs.allowedUses;
    expect(uses("demo-docker-api-manager-1")).toEqual(["digital_signature", "server_auth"]);
    expect(uses("demo-docker-api-client")).toEqual(["digital_signature", "client_auth"]);
  });

  test("engines are restarted one after the other, when all nodes are reconciled", async () => {
    const world = await makeCluster({ firewall: FROM }, { slow: ["demo-web-reconcile"] });
    const [first, second, third] = NAMES.map(name => world.get(name));
    for (const name of ["demo-web-reconcile", "demo-manager-reconcile"])
      expect(world.get(name).finished).toBeLessThan(first?.started ?? 0);
    expect(first?.finished).toBeLessThan(second?.started ?? 0);
    expect(second?.finished).toBeLessThan(third?.started ?? 0);
  });

  test("is turned on at creation or by a change, and never turned off by a deletion", async () => {
    const world = await sharedCluster({ firewall: FROM });
    for (const name of NAMES) {
      const { create, update, delete: remove, triggers } = world.get(name).inputs;
      expect(create).toContain(
        `\ntimeout 2220 bash docker-api.sh ${name.slice("demo-".length, -"-docker-api".length)}`,
      );
      // Without an `update` of its own a Command that has changed runs its `create` again.
      expect([name, update, remove]).toEqual([name, undefined, undefined]);
      expect(triggers).toEqual([expect.stringMatching(/^70\d\d$/)]);
      expect(sentTo(world, name).WANTED).toBe("on");
    }
    const off = await sharedCluster();
    for (const name of NAMES) expect(off.get(name).inputs.triggers).toEqual(world.get(name).inputs.triggers);
  });

  test("keys are secret, in the inputs and in the output", async () => {
    const world = await sharedCluster({ firewall: FROM });
    for (const name of NAMES) expect(world.get(name).secrets).toContain("stdin");
    if (!world.cluster.dockerApi) throw new Error("there is no output");
    const { host, ca, certificate, key } = world.cluster.dockerApi;
    for (const one of [host, ca, certificate, key]) {
      const waiting = one as unknown as { allResources(): Promise<Set<{ __name: string }>> };
      const waitsFor = [...(await waiting.allResources())].map(({ __name }) => __name);
      expect(waitsFor).toContain("demo-manager-2-docker-api");
    }
    expect(await Promise.all([host, ca, certificate, key].map(isSecret))).toEqual([
      false,
      false,
      false,
      true,
    ]);
    expect(await valueOf(output(world.cluster.dockerApi))).toEqual({
      host: "tcp://198.51.100.1:2376",
      ca: "CERTIFICATE-demo-docker-api-ca",
      certificate: "CERTIFICATE-demo-docker-api-client",
      key: "KEY-demo-docker-api-client",
    });
  });

  test("a renewal makes a new CA, and new keys and certificates", async () => {
    const world = await sharedCluster(RENEWED_AND_LOCKED);
    const own = world.list().filter(name => /Cert|PrivateKey demo-docker/.test(name));
    expect(own).toHaveLength(14);
    for (const name of own) expect(name).toContain("demo-docker-api-2-");
  });

  test("if the swarm is locked, a manager is unlocked after its restart", async () => {
    const world = await sharedCluster(RENEWED_AND_LOCKED);
    for (const name of NAMES) expect(sentTo(world, name).UNLOCK_KEY).toBe("SWMKEY-1-demo");
  });
});

describe("backups", () => {
  const NAMES = ["manager-0", "manager-1", "manager-2"].map(name => `demo-${name}-backup`);
  /** Returns the input of a manager's scheduled backup. */
  const program = (world: Recording, name: string) => valuesOf(sentTo(world, name).SETTINGS ?? "{}");
  const storage = (text = "") => JSON.parse(text) as Record<string, string>;

  test("every manager gets the same schedule and storage after its promotion, as a secret", async () => {
    const world = await makeCluster(
      { backup: { ...BACKUP, secretAccessKey: secret("made-later") } },
      { slow: ["demo-manager-reconcile"] },
    );
    for (const name of NAMES) {
      const { inputs, secrets, started } = world.get(name);
      expect(inputs.create).toMatch(/timeout 600 bash backup\.sh /);
      expect(inputs.delete).toBeUndefined();
      expect(secrets).toContain("stdin");
      expect(started).toBeGreaterThan(world.get("demo-manager-reconcile").finished);
      expect(sentTo(world, name)).toMatchObject({ WANTED: "on", SCHEDULE: "daily" });
      expect(program(world, name)).toMatchObject({ CLUSTER: CLUSTER_ID, RECIPIENT });
      expect(storage(program(world, name).STORAGE)).toEqual({
        endpoint: BACKUP.endpoint,
        region: "us-east-1",
        bucket: "our-backups",
        prefix: "digitalocean-swarm/test/demo",
        access_key_id: "DO00",
        secret_access_key: "made-later",
      });
    }
  });

  test("without a restore, the bootstrap gets the bucket and the consent to an empty swarm, as a secret", async () => {
    const world = await makeCluster({ ...ONE_NODE, backup: { ...BACKUP, startEmpty: "20270110T093000Z" } });
    const { RESTORE, BACKUPS = "{}" } = sentTo(world, "demo-bootstrap");
    expect([RESTORE, valuesOf(BACKUPS)]).toEqual([
      "",
      { STORAGE: expect.stringContaining("our-backups") as string, START_EMPTY: "20270110T093000Z" },
    ]);
    expect(world.get("demo-bootstrap").secrets).toContain("stdin");
  });

  test("`volumeBackups` alone does not make the bootstrap look for backups", async () => {
    const world = await makeCluster({ ...ONE_NODE, volumeBackups: VOLUME_BACKUPS });
    expect(sentTo(world, "demo-bootstrap").BACKUPS).toBeUndefined();
    expect(world.get("demo-bootstrap").secrets).not.toContain("stdin");
  });

  test("the bootstrap restores a backup if that is requested, and keeps its key secret", async () => {
    const backup = { ...BACKUP, restore: { identity: IDENTITY, object: "prod/1.tar.gz.age" } };
    const world = await makeCluster({ ...ONE_NODE, backup });
    expect(world.get("demo-bootstrap").secrets).toContain("stdin");
    expect(sentTo(world, "demo-bootstrap").BACKUPS).toBeUndefined();
    expect(valuesOf(sentTo(world, "demo-bootstrap").RESTORE ?? "{}")).toMatchObject({
      IDENTITY,
      BACKUP: "prod/1.tar.gz.age",
      ADVERTISE: "10.110.0.10:2377",
    });
  });
});

test.each([
  ["docker-api", { UNLOCK_KEY: "" }, true],
  ["backup", {}, false],
])("while %s is not requested, a change runs its script to turn it off", async (script, more, isHidden) => {
  const world = await sharedCluster();
  for (const node of ["manager-0", "manager-1", "manager-2"]) {
    const { name, inputs, secrets } = world.get(`demo-${node}-${script}`);
    expect(inputs.update).toMatch(new RegExp(`\ntimeout \\d+ bash ${script}\\.sh ${node}$`));
    expect(sentTo(world, name)).toEqual({ WANTED: "off", CHANGE: "demo-managers-settings-id", ...more });
    expect(secrets.includes("stdin")).toBe(isHidden);
  }
});
