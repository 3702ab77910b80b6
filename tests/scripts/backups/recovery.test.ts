/** What `volumes restore` brings back after a droplet is lost on a bad day, with the real restic. */
import { needing } from "../../needs";
import {
  advisedRestores,
  connectResticNodes,
  DAY,
  type Outcome,
  PREFIX,
  ResticNode,
  type StoredObject,
} from "../helpers/restic-node";

const DATA = "shop_data";
const UPLOADS = "shop_uploads";
const REPOSITORY = `${PREFIX}/data/here.volume.${DATA}`;
const resticTest = needing("python", "openssl", "restic");

jest.setTimeout(900_000);
beforeAll(connectResticNodes);

const largest = (objects: StoredObject[]) => objects.reduce((a, b) => (b.size > a.size ? b : a)).key;
const newestIn = async (node: ResticNode, folder: string) =>
  (await node.objects()).findLast(({ key }) => key.startsWith(`${REPOSITORY}/${folder}`))?.key;

async function backUpDay(node: ResticNode, day: string): Promise<Outcome> {
  await node.call("write", DATA, { day });
  await node.objects();
  return node.call("back_up");
}

/** Runs the first command that an error advises, which must succeed. Returns what that command prints. */
async function follow(node: ResticNode, message: string): Promise<string> {
  const [line = "no command"] = advisedRestores(message);
  const { printed, error } = await node.run(line);
  expect(error).toBe("");
  return printed;
}

resticTest("a damaged pack of an old backup hides no later backup", () =>
  ResticNode.with(async node => {
    await node.call("fill", DATA, { "rows/1": 100_000 });
    await node.succeed("back_up");
    const pack = largest(await node.objects());
    await node.call("fill", DATA, { "rows/1": 100_000 });
    await backUpDay(node, "monday");
    await node.call("damage", pack, "alter", 0.5);
    await backUpDay(node, "tuesday");
    await backUpDay(node, "wednesday");
    const wednesday = await node.files(DATA);

    await node.loseDroplet();
    expect((await node.run("volumes restore")).error).toBe("");
    expect(await node.files(DATA)).toEqual(wednesday);
  }),
);

resticTest("one damaged file of 500 is named, and the others are restored once the user accepts that", () =>
  ResticNode.with(async node => {
    await node.call(
      "fill",
      UPLOADS,
      Object.fromEntries(Array.from({ length: 500 }, (_, i) => [`a/${i}`, 2000])),
    );
    await node.succeed("back_up");
    await node.succeed("back_up");
    const original = await node.files(UPLOADS);
    await node.call("damage", largest(await node.objects()), "alter", 0.5);

    await node.loseDroplet();
    const { error } = await node.run("volumes restore --yes");
    const named = [...error.matchAll(/^ {2}"(.*)" is missing$/gm)].map(([, name]) => name);
    expect(named).toHaveLength(1);
    expect(advisedRestores(error)).toContain(`volumes restore ${UPLOADS}`);
    expect(await node.files(UPLOADS)).not.toHaveProperty(["a/0"]);

    expect(await follow(node, error)).toContain(`"${named[0]}" is missing`);
    const intact = Object.entries(original).filter(([name]) => !named.includes(name));
    expect(await node.files(UPLOADS)).toEqual(Object.fromEntries(intact));
  }),
);

resticTest.each(["delete", "alter"])(
  "if the newest snapshot is lost (%s), the user chooses the older backup",
  how =>
    ResticNode.with(async node => {
      await backUpDay(node, "monday");
      const monday = await node.files(DATA);
      await backUpDay(node, "tuesday");
      await node.call("damage", await newestIn(node, "snapshots"), how, 0.5);

      await node.loseDroplet();
      const { error } = await node.run("volumes restore --yes");
      expect(error).toMatch(/the backup of shop_data of \S+ is damaged or gone/);
      expect(await node.files(DATA)).toEqual({});
      await follow(node, error);
      expect(await node.files(DATA)).toEqual(monday);
    }),
);

resticTest.each(["delete", "alter"])(
  "if an index file is lost (%s), the advised command of restic repairs that",
  how =>
    ResticNode.with(async node => {
      await backUpDay(node, "monday");
      const monday = await node.files(DATA);
      await node.call("damage", await newestIn(node, "index"), how, 0.5);

      await node.loseDroplet();
      const { error } = await node.run("volumes restore");
      const [, repository, verb] = /`restic --repo s3:\S+?\/backups\/(\S+) (\S+)`/.exec(error) ?? [];
      expect(repository).toBe(REPOSITORY);
      await node.succeed("restic", repository, verb);
      await follow(node, error);
      expect(await node.files(DATA)).toEqual(monday);
    }),
);

resticTest("a lost droplet is replaced and restored while the bucket refuses writes", () =>
  ResticNode.with(async node => {
    await backUpDay(node, "monday");
    const monday = await node.files(DATA);
    await node.call("set_faults", { method: "PUT|POST|DELETE", message: "The storage is full." });

    const { status, stderr } = await node.loseDroplet();
    expect(stderr).toMatch(/warning: .*new backups will fail.*The storage is full/);
    expect(status).toBe(0);
    expect((await node.run("volumes restore")).error).toBe("");
    expect(await node.files(DATA)).toEqual(monday);

    await node.call("set_faults");
    await node.succeed("back_up");
  }),
);

describe("a volume whose last backup is two days older than the others", () => {
  /** Backs up both volumes, lets `change` end the database's backups, and restores into a cluster with another prefix. */
  async function restoreAfter(node: ResticNode, change: () => Promise<unknown>) {
    await node.call("write", UPLOADS, { picture: "a cat" });
    await backUpDay(node, "monday");
    const monday = await node.files(DATA);
    await change();
    await node.call("back_up", 2 * DAY);

    await node.call("configure", {}, { prefix: "copy" });
    await node.loseDroplet();
    const outcome = await node.run(`volumes restore --prefix ${PREFIX}`);
    expect(await node.files(UPLOADS)).toHaveProperty("picture");
    return { monday, ...outcome };
  }

  resticTest("is restored with a warning if its backups had been failing", () =>
    ResticNode.with(async node => {
      const { monday, printed, error } = await restoreAfter(node, () => node.call("remove", DATA));
      expect(error).toBe("");
      expect(printed).toMatch(/warning: the backup of shop_data is from \S+, more than a day before/);
      expect(await node.files(DATA)).toEqual(monday);
    }),
  );

  resticTest("stops the restore if the cluster no longer had that volume", () =>
    ResticNode.with(async node => {
      const { monday, error } = await restoreAfter(node, () => node.call("retire", DATA));
      expect(error).toContain("shop_data was not restored, because the cluster no longer had that data");
      await follow(node, error);
      expect(await node.files(DATA)).toEqual(monday);
    }),
  );
});
