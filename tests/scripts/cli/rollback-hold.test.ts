import { rmSync } from "node:fs";

import { released, Shop, web, withMigrations } from "../helpers/released-stack";

const KEEPS = /warning: this deployment keeps the rollback of shop to release 1/;
const ENDS = /note: this release ends the rollback of shop to release 1/;
const OLD = { web: "built/app:1", worker: "built/app:1" };
const run = (shop: Shop) => shop.command({ action: "run", name: "shop_migrate" });

async function rolledBack(): Promise<Shop> {
  const shop = await released(withMigrations(1), withMigrations(2));
  await shop.rollBack();
  shop.specs.events.length = 0;
  return shop;
}

test("other changes apply, and no migration runs", async () => {
  const shop = await rolledBack();
  const more = { deploy: { replicas: 2 } };
  expect(await shop.release(withMigrations("2-scaled", more))).toMatch(KEEPS);
  expect(shop.specs.events).toEqual(["shop_web starts"]);

  shop.env = "KEY=rotated";
  const added = { added: { image: "built/app:2", restart: "always" } };
  for (let i = 0; i < 2; i++)
    expect(await shop.release({ ...withMigrations(2, more), ...added })).toMatch(KEEPS);
  expect([shop.images, shop.web?.Env]).toMatchObject([{ ...OLD, added: OLD.web }, ["KEY=rotated"]]);
  expect(shop.specs.events.join()).not.toMatch(/migrate|pre-start/);
  expect(await run(shop)).toContain("was not run");
});

test("it survives a failed fix and the loss of the manager's files", async () => {
  const shop = await rolledBack();
  expect((await shop.deploy(withMigrations(3, { command: "fails" }))).stderr).not.toMatch(ENDS);
  rmSync(shop.host.path("swarm-stacks"), { recursive: true });
  shop.specs.events.length = 0;
  expect(await shop.release(withMigrations(2))).toMatch(KEEPS);
  expect([shop.images, shop.specs.events]).toMatchObject([OLD, []]);
});

test("a change of one rolled-back part ends it for all services", async () => {
  const shop = await rolledBack();
  expect(await shop.release({ ...withMigrations(2), worker: { image: "built/app:3" } })).toMatch(ENDS);
  expect(shop.images).toMatchObject({ web: "built/app:2", worker: "built/app:3" });
  expect(await shop.live()).not.toHaveProperty("held");
});

test("`--to` ends it, and keeps what was deployed meanwhile", async () => {
  const shop = await rolledBack();
  const services = withMigrations(2, { environment: { LATER: "1" } });
  await shop.release(services);
  await shop.rollBack({ to: 2 });
  expect([shop.images.web, shop.web?.Env, (await shop.live())?.held]).toEqual([
    "built/app:2",
    ["LATER=1"],
    [],
  ]);
  expect(await shop.release(services)).not.toContain("rollback");
});

test("neither the commit's hash nor another config ends it", async () => {
  const shop = new Shop();
  const release = (version: number, digit: string, ...more: string[]) => {
    shop.host.write("app/site.conf", `version ${version}`);
    const volumes = ["./site.conf:/site.conf:ro", ...more];
    const origin = { commit: digit.repeat(40), subject: "", dirty: false, who: "" };
    return shop.release(web(version, { volumes, environment: { BUILD: `v-${digit.repeat(8)}` } }), {
      origin,
    });
  };
  await release(1, "a");
  await release(2, "b");
  await shop.rollBack();
  shop.host.write("app/more.conf", "more");
  expect(await release(2, "c", "./more.conf:/more.conf:ro")).toMatch(KEEPS);
  expect(shop.web).toMatchObject({ Env: ["BUILD=v-aaaaaaaa"], Configs: [{}, {}] });
});

test("`run` refuses the one-off of a failed release", async () => {
  const shop = await released(withMigrations(1));
  await shop.deploy(withMigrations(2, { command: "fails" }));
  expect(await run(shop)).toContain("`--force` runs the one-off anyway");
});

test("new code runs its migrations while only a variable is held", async () => {
  const flag = (FLAG: string) => ({ environment: { FLAG } });
  const shop = await released(withMigrations(1, flag("off")), withMigrations(1, flag("on")));
  await shop.rollBack();
  expect(await shop.release(withMigrations(2, flag("on")))).toMatch(/plan: run .*shop_web-pre-start-1/);
  expect([shop.images.web, shop.web?.Env]).toEqual(["built/app:2", ["FLAG=off"]]);
  await shop.rollBack();
  expect(shop.images).toMatchObject(OLD);
});

test("a rebuild of the rejected sources keeps it", async () => {
  const shop = await rolledBack();
  const more = { redeploy: "1", sources: { "built/app:2-again": "built/app:2+1" } };
  expect(await shop.release(withMigrations("2-again"), more)).toMatch(KEEPS);
  expect(shop.specs.events).toEqual([]);
});

test("its end does not downgrade a database that a failed release has upgraded", async () => {
  const db = (version: number) => ({ db: { image: `db:${version}`, volumes: ["rows:/data"] } });
  const shop = await released({ ...web(1), ...db(1) }, { ...web(2), ...db(2) });
  await shop.rollBack({ include: ["db"] });
  await shop.deploy({ ...web(3, { command: "fails", depends_on: ["db"] }), ...db(3) });
  await shop.rollBack({ to: 2 });
  expect(shop.images).toEqual({ web: "built/app:2", db: "db:3" });
});

test("the history names the commit of each image that is shipped during it", async () => {
  const shop = new Shop();
  const release = (digit: string, page: number, api: number, more: object = {}) => {
    const origin = { commit: digit.repeat(40), subject: digit, dirty: false, who: "" };
    const services = { ...web(page), api: { image: `built/api:${api}`, restart: "always", ...more } };
    return shop.release(services, { origin });
  };
  const subject = async () => (await shop.live())?.subject;
  await release("a", 1, 1);
  await release("b", 2, 1);
  await shop.rollBack();

  expect(await release("c", 2, 1, { deploy: { replicas: 2 } })).toMatch(KEEPS);
  expect(await subject()).toBe("a");
  expect(await release("d", 2, 2)).toMatch(KEEPS);
  expect([shop.images, await subject()]).toEqual([{ web: "built/app:1", api: "built/api:2" }, "d"]);

  await shop.rollBack();
  expect([shop.images.api, await subject()]).toEqual(["built/api:1", "a"]);
  await shop.rollBack({ to: 2 });
  expect([shop.images, await subject()]).toEqual([{ web: "built/app:2", api: "built/api:2" }, "d"]);
});
