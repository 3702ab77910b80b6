import { secret } from "@pulumi/pulumi";

import { makeCluster } from "./cluster";
import { CLUSTER_ID, type Recording } from "./mocks";
import { sentTo, valuesOf } from "./sent";
import { BACKUP, IDENTITY, RECIPIENT } from "./validate-backup-cases";

const NAMES = ["manager-0", "manager-1", "manager-2"].map(name => `demo-${name}-backup`);
/** Returns the input of a manager's scheduled backup. */
const program = (world: Recording, name: string) => valuesOf(sentTo(world, name).SETTINGS ?? "{}");
const storage = (text = "") => JSON.parse(text) as Record<string, string>;

test("without backups nothing is run until they are turned on and off again", async () => {
  const world = await makeCluster();
  for (const name of NAMES) {
    const { create, update, delete: remove } = world.get(name).inputs;
    expect([create, remove]).toEqual([undefined, undefined]);
    expect(update).toMatch(/timeout 600 bash backup\.sh manager-\d$/);
    expect(sentTo(world, name)).toEqual({ WANTED: "off", CHANGE: "demo-managers-settings-id" });
    expect(world.get(name).secrets).not.toContain("stdin");
  }
});

test("every manager gets the same schedule and storage, when it is one; what it is sent is secret", async () => {
  const world = await makeCluster({ backup: BACKUP }, { slow: ["demo-manager-reconcile"] });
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
      secret_access_key: "a-secret",
    });
  }
});

test("their settings may be the outputs of other resources", async () => {
  const world = await makeCluster({ backup: { ...BACKUP, secretAccessKey: secret("made-later") } });
  expect(storage(program(world, NAMES[0] ?? "").STORAGE).secret_access_key).toBe("made-later");
});

test("the bootstrap begins with a backup if one is to be restored, and keeps its key secret", async () => {
  const plain = await makeCluster({ backup: BACKUP });
  expect(sentTo(plain, "demo-bootstrap").RESTORE).toBe("");
  expect(plain.get("demo-bootstrap").secrets).not.toContain("stdin");
  const backup = { ...BACKUP, restore: { identity: IDENTITY, object: "prod/1.tar.gz.age" } };
  const world = await makeCluster({ backup });
  expect(world.get("demo-bootstrap").secrets).toContain("stdin");
  expect(valuesOf(sentTo(world, "demo-bootstrap").RESTORE ?? "{}")).toMatchObject({
    IDENTITY,
    BACKUP: "prod/1.tar.gz.age",
    ADVERTISE: "10.110.0.10:2377",
  });
});
