import { input } from "../../components/swarm/commands/script";
import { backupHost } from "./helpers/backup-host";
import { BOOTSTRAP } from "./helpers/bootstrap-input";

const TAKEN = "20260301T000000Z";
const BACKUP = `prod/${TAKEN}-swarm-20260101T000000Z.tar.gz.age`;

/** Makes a host in no swarm, and a bucket with these objects. */
async function withObjects(...keys: string[]) {
  const { host, storage } = await backupHost();
  for (const key of keys) storage.objects.set(key, Buffer.from("x"));
  const bootstrap = (START_EMPTY = "", GENERATION = 1) =>
    host.run("bootstrap", {
      ...BOOTSTRAP,
      GENERATION,
      BACKUPS: input({ STORAGE: storage.words, START_EMPTY }),
    });
  return { host, storage, bootstrap };
}

test.each([
  ["a recovery", 1, BACKUP],
  ["a new Pulumi stack", 0, BACKUP],
  ["a backup of version 0.13.0", 1, `prod/${TAKEN}.tar.gz.age`],
])("an empty swarm needs the consent that the error names: %s", async (_, generation, key) => {
  const { host, bootstrap } = await withObjects("prod/20260201T000000Z.tar.gz.age", key);
  const { code, stderr } = await bootstrap("", generation);
  expect([code, host.engine.changes, host.engine.state]).toEqual([1, [], "inactive"]);
  expect(stderr).toMatch(
    new RegExp(`${key}.*\n.*backup.restore.identity.*\n.*backup.startEmpty to ${TAKEN}`),
  );

  expect(await bootstrap(TAKEN, generation)).toMatchObject({
    code: 0,
    stderr: expect.stringContaining(`warning: the swarm starts without the backup ${key}`) as string,
  });
  expect(host.engine.state).toBe("active");
});

test.each([
  ["after the backup", "20260302T000000Z", 0],
  ["before the backup, as after an earlier loss", "20260228T235959Z", 1],
  ["in the future", "29990101T000000Z", 1],
])("a consent %s", async (_, time, code) => {
  const { bootstrap } = await withObjects(BACKUP);
  const outcome = await bootstrap(time);
  expect([outcome.code, outcome.stderr.includes("is before that backup, or in the future")]).toEqual([
    code,
    code === 1,
  ]);
});

test("other objects, and the backups of other prefixes, need no consent", async () => {
  const { bootstrap } = await withObjects(
    "prod/owner.json",
    `prod/eu/${TAKEN}.tar.gz.age`,
    `prod2/${TAKEN}.tar.gz.age`,
  );
  expect(await bootstrap("", 0)).toMatchObject({ code: 0, stderr: "web-0: initialised the swarm\n" });
});

test.each(["refuses", "is down"])("a bucket that %s only causes a warning", async fault => {
  const { host, storage } = await withObjects(BACKUP);
  const BACKUPS = input({ STORAGE: storage.words, START_EMPTY: "" });
  if (fault === "refuses") storage.refusal = "Access Denied";
  else storage.close();

  const { code, stderr } = await host.run("bootstrap", { ...BOOTSTRAP, BACKUPS });
  expect([code, host.engine.state]).toEqual([0, "active"]);
  expect(stderr).toMatch(/warning: .*the bucket could not be searched/);
});

test("a swarm that exists needs no consent", async () => {
  const { host, storage, bootstrap } = await withObjects(BACKUP);
  host.manager();
  expect([(await bootstrap()).code, storage.asked]).toEqual([0, []]);
});
