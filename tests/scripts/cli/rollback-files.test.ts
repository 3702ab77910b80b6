/** Both rollbacks must give the same answer to whether an old image may run on a service's files. */
import type { Services } from "../../layouts";
import { Shop } from "../helpers/released-stack";

const nfs = (o: string) => ({ driver_opts: { type: "nfs", o, device: ":/rows" } });
const NFS = nfs("addr=10.0.0.9");
const GLOBAL = { deploy: { mode: "global" } };

/** Where a service's files are: the service's further keys, and the declaration of its volume. */
const PLACES: [string, object, object | null][] = [
  ["a local volume", {}, null],
  ["a volume of a global service", GLOBAL, null],
  ["a host path of a global service", { ...GLOBAL, volumes: ["/srv/rows:/data"] }, null],
  ["an NFS volume", {}, NFS],
  ["a volume of another driver", {}, { driver: "blocks" }],
];

/** The service `own` has the files, and `web` is the service that fails. */
const stack = (version: number, repository: string, own: object, key = "own"): Services => ({
  [key]: { image: `${repository}:${version}`, volumes: ["rows:/data"], ...own },
  cache: { image: "cache:1" },
  web: { image: `web:${version}`, depends_on: [key] },
});

function shopWith(rows: object | null): Shop {
  const shop = new Shop();
  shop.volumes = { rows };
  return shop;
}

/** Runs a deployment in which the new tasks of some images fail, and returns its log. */
async function fail(shop: Shop, services: Services, images = ["web:2"], more?: object): Promise<string> {
  shop.host.engine.when(/^POST .services.(create|shop_own.update)/, () => {
    shop.specs.fateOf = ({ ContainerSpec }) =>
      images.includes(ContainerSpec.Image.replace(/@.*/, "")) ? "fails" : "runs";
  });
  const { stderr } = await shop.deploy(services, more);
  expect(stderr).toContain("the deployment failed");
  return stderr;
}

/** Returns the version of `own` after a failed deployment, and after the command `rollback`. */
async function versionsAfterRollbacks(rows: object | null, repository: string, own: object) {
  const failed = shopWith(rows);
  await failed.release(stack(1, repository, own));
  await fail(failed, stack(2, repository, own));

  const commanded = shopWith(rows);
  for (const version of [1, 2]) await commanded.release(stack(version, repository, own));
  await commanded.rollBack();

  expect([failed.images.web, commanded.images.web]).toEqual(["web:1", "web:1"]);
  return [failed, commanded].map(({ images }) => Number(images.own?.split(":")[1]));
}

describe.each(PLACES)("with files in %s", (_, keys, rows) => {
  test.each([
    ["a pulled database", "db", {}, 2],
    ["a built database", "built/db", {}, 2],
    ["a built worker that depends on a server", "built/worker", { depends_on: ["cache"] }, 1],
    ["a declared application", "db", { labels: { "digitalocean-swarm.role": "application" } }, 1],
    ["a disposable cache", "db", { labels: { "digitalocean-swarm.disposable": "true" } }, 1],
  ])("both rollbacks treat %s alike", async (__, repository, own, version) => {
    expect(await versionsAfterRollbacks(rows, repository, { ...keys, ...own })).toEqual([version, version]);
  });

  test("a database that has failed itself goes back", async () => {
    const shop = shopWith(rows);
    await shop.release(stack(1, "db", keys));
    await fail(shop, stack(2, "db", keys), ["db:2"]);
    expect(shop.images.own).toBe("db:1");
  });

  test("an application gets its new image again if its old image fails on the files", async () => {
    const own = { ...keys, depends_on: ["cache"] };
    const shop = shopWith(rows);
    await shop.release(stack(1, "built/app", own));
    const log = await fail(shop, stack(2, "built/app", own), ["web:2", "built/app:1"]);
    expect(log).toContain("Only part of the stack was rolled back");
    expect(shop.images).toMatchObject({ own: "built/app:2", web: "web:1" });
  });

  test("a renamed database keeps its new image, and the old service is removed", async () => {
    const shop = shopWith(rows);
    await shop.release(stack(1, "db", keys));
    await fail(shop, stack(2, "db", keys, "renamed"));
    expect(shop.images).toEqual({ cache: "cache:1", renamed: "db:2", web: "web:1" });
  });

  test("a new database keeps running", async () => {
    const shop = shopWith(rows);
    await shop.release({ web: { image: "web:1" } });
    expect(await fail(shop, stack(2, "db", keys))).toContain("shop_own is new, and keeps running");
    expect(shop.images).toEqual({ own: "db:2", web: "web:1" });
  });
});

test.each([
  ["a read-only NFS volume", { volumes: ["rows:/data:ro"] }, NFS],
  ["a tmpfs volume", {}, { driver_opts: { type: "tmpfs", device: "tmpfs" } }],
  ["a disposable volume", GLOBAL, { labels: { "digitalocean-swarm.disposable": "true" } }],
  ["a system path", { ...GLOBAL, volumes: ["/var/run/docker.sock:/var/run/docker.sock"] }, null],
])("both rollbacks restore a pulled image that has only %s", async (_, own, rows) => {
  expect(await versionsAfterRollbacks(rows, "agent", own)).toEqual([1, 1]);
});

test.each([
  ["the same share", "nfsvers=4,addr=10.0.0.9", "db:2"],
  ["another server", "addr=10.0.0.10", "db:1"],
])(
  "a database whose NFS volume gets a new name and %s ends on the right image",
  async (_, options, image) => {
    const shop = shopWith(NFS);
    await shop.release(stack(1, "db", {}));
    shop.volumes = { rows: { name: "rows-2", ...nfs(options) } };
    await fail(shop, stack(2, "db", {}));
    expect(shop.images.own).toBe(image);
  },
);

test("a new tag for the same digest is no upgrade, so the database's settings go back", async () => {
  const file = (version: number) => {
    const image = `db:${version}@sha256:${"1".repeat(64)}`;
    return stack(version, "db", { image, command: `serve ${version}` });
  };
  const shop = shopWith(null);
  await shop.release(file(1));
  expect(await fail(shop, file(2))).toContain("The stack was rolled back");
  expect(shop.images.own).toBe("db:1");
});

test("in both rollbacks, a second build of a database's sources keeps the services that share it", async () => {
  const file = (tag: string, version: number) => ({
    ...stack(version, "built/db", { image: `built/db:${tag}` }),
    vacuum: { image: `built/db:${tag}` },
  });
  const kept = { own: "built/db:1-again", vacuum: "built/db:1-again", web: "web:1" };

  const failed = shopWith(null);
  await failed.release(file("1", 1));
  await fail(failed, file("1-again", 2));
  expect(failed.images).toMatchObject(kept);

  const commanded = shopWith(null);
  await commanded.release(file("1", 1));
  await commanded.release(file("1-again", 2));
  expect(await commanded.rollBack()).toContain("shop_vacuum, which shares its image with shop_own");
  expect(commanded.images).toMatchObject(kept);
});

test("the ingress's proxy goes back, although it is global and has volumes", async () => {
  const types = "digitalocean-swarm:index:SwarmIngress$digitalocean-swarm:index:SwarmStack";
  const more = { owner: `urn:pulumi:dev::shop::${types}::ingress` };
  const shop = shopWith(null);
  await shop.release(stack(1, "proxy", GLOBAL), more);
  await fail(shop, stack(2, "proxy", GLOBAL), ["web:2"], more);
  expect(shop.images).toMatchObject({ own: "proxy:1", web: "web:1" });
});
