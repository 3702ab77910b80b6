import { waitFor } from "../../../lab/engine/wait";
import { LAYOUTS, type Services } from "../../layouts";
import { SCRIPTS } from "../helpers/fake-host";
import { released, Shop, web, withMigrations } from "../helpers/released-stack";

const SITE = { deploy: { labels: { caddy: "shop" } } };
const role = (value: string) => ({ labels: { "digitalocean-swarm.role": value } });
const db = (version: number, more: object = {}) => ({
  db: { image: `db:${version}`, volumes: ["rows:/data"], ...more },
});

test.each(Object.entries(LAYOUTS))(
  "%s goes back whole, after at most one confirmation",
  async (_, { services, unclear }) => {
    const shop = await released(services(1, SITE));
    const before = shop.images;
    await shop.release(services(2, SITE));
    expect(await shop.rollBack()).not.toContain("shop_db,");
    if (unclear) {
      expect((await shop.live())?.partial).toEqual([`shop_${unclear}`]);
      await shop.rollBack({}, "yes");
    }
    expect([shop.images, await shop.live()]).toMatchObject([before, { restores: 1, partial: [] }]);

    await shop.release(services(2, SITE));
    expect(shop.images).toEqual(before);
  },
);

describe("roles", () => {
  test.each([
    [{}, {}, undefined, "db:2"],
    [{}, {}, "no", "db:2"],
    [{}, { include: ["db"] }, undefined, "db:1"],
    [role(" Application"), {}, undefined, "db:1"],
    [{ ...role("database"), volumes: [] }, {}, undefined, "db:2"],
  ])("%j with %j and the answer %s ends on %s", async (more, options, answer, image) => {
    const shop = await released({ ...web(1), ...db(1, more) }, { ...web(2), ...db(2, more) });
    await shop.rollBack(options, answer);
    expect([shop.images, (await shop.live())?.partial]).toEqual([{ web: "built/app:1", db: image }, []]);
  });

  test("a declared database goes back only if its own new tasks fail", async () => {
    const shop = await released(db(1), db(2, role("database")));
    expect(await shop.rollBack({ include: ["db"] })).toContain("leave out its `--include`");
    await shop.deploy(db(3, { ...role("database"), command: "fails" }));
    expect(shop.images).toEqual({ db: "db:2" });
  });

  test.each([
    [role("application"), 1, []],
    [role("database"), 2, []],
    [{}, 2, ["shop_db"]],
  ])(
    "after a failed release, a built service with %j has version %d, as recorded",
    async (more, version, partial) => {
      const api = (number: number) => db(0, { image: `built/api:${number}`, ...more });
      const shop = await released({ ...web(1), ...api(1) });
      await shop.deploy({ ...web(2, { command: "fails", depends_on: ["db"] }), ...api(2) });
      expect(shop.images.db).toBe(`built/api:${version}`);
      expect(await shop.live()).toMatchObject({
        partial,
        images: [expect.stringContaining(`api:${version}`), expect.anything()],
      });
    },
  );
});

test("a removed variable and an added mount are warnings before the question", async () => {
  const shop = new Shop();
  shop.env = "OLD_BANNER=false";
  await shop.release(web(1));
  shop.env = "";
  await shop.release(web(2, { volumes: ["/etc/shop:/settings:ro"] }));

  const question = await shop.command({ action: "rollback", stack: "shop", who: "Ada" });
  expect(question).toMatch(/warnings.*had \$OLD_BANNER.*keeps its mount at \/settings/);
  expect(shop.images.web).toBe("built/app:2");
  await shop.rollBack();
  expect([shop.images.web, shop.web?.Mounts?.length]).toEqual(["built/app:1", 1]);
});

test("attempts at a repair use up neither the previous version nor its image", async () => {
  const shop = await released(web(1));
  for (const replicas of [1, 2, 3, 4, 5, 6]) {
    shop.env = `WORKERS=${replicas}`;
    await shop.release(web(`2-${replicas}`, { deploy: { replicas } }));
  }
  const line = `python3 -c "from release.index import protected_images; print(protected_images(''))"`;
  expect((await shop.host.bash(["-c", line], "", { PYTHONPATH: SCRIPTS })).stdout).toContain("built/app:1");
  await shop.rollBack();
  expect(shop.images.web).toBe("built/app:1");
});

test("the journals of version 0.8.0 are imported once", async () => {
  const shop = await released(withMigrations(1));
  shop.host.write("swarm-stacks/shop/begun-steps", "shop_web:other\n");
  expect(await shop.release(withMigrations(1))).toContain("run shop_web-pre-start-1");
  expect(await shop.release(withMigrations(1))).toContain("no task changes");
  expect(shop.host.engine.objects.configs).not.toHaveProperty("attempt-shop");
});

describe("a takeover", () => {
  const HANGS = { command: "unhealthy", healthcheck: { test: "check" }, environment: { NEW: "1" } };

  async function takeOver(shop: Shop, services: Services, started = "shop_web"): Promise<string> {
    shop.specs.events.length = 0;
    const deployment = shop.deploy(services, { seconds: 86400 });
    await waitFor({ what: started, timeoutMs: 60_000 }, () =>
      Promise.resolve(shop.specs.events.includes(`${started} starts`) || undefined),
    );
    const printed = await shop.rollBack();
    expect(printed).toContain('"hasPassed": true');
    expect((await deployment).stderr).toMatch(/error: Ada has stopped this deployment with .*rollback/);
    return printed;
  }

  test("undoes all of a deployment but its database's upgrade", async () => {
    const shop = await released({ ...web(1, { ports: ["80:80"] }), ...db(1) });
    const before = shop.specs.all.get("shop_web")?.Spec;
    shop.env = "KEY=wrong";
    await takeOver(shop, {
      ...web(2, { ...HANGS, ports: ["80:81"], depends_on: ["db", "cache"] }),
      ...db(2),
      cache: { image: "cache" },
    });
    expect(shop.specs.all.get("shop_web")?.Spec).toMatchObject(before ?? []);
    expect(shop.images).toEqual({ web: "built/app:1", db: "db:2" });
  });

  test("holds, also for services that the deployment has not reached, until `redeploy` changes", async () => {
    const shop = await released(withMigrations(1), withMigrations(2));
    await takeOver(shop, withMigrations(3, HANGS));
    shop.specs.events.length = 0;
    expect(await shop.release(withMigrations(3, HANGS))).toMatch(
      /keeps the rollback of shop to release 2.*`redeploy`/,
    );
    expect(shop.specs.events).toEqual([]);
    expect((await shop.deploy(withMigrations(3, HANGS), { redeploy: "1" })).stderr).toContain(
      "the deployment failed",
    );
  });

  test("leaves a migration running", async () => {
    const shop = await released(withMigrations(1));
    const step = "shop_web-pre-start-1";
    expect(await takeOver(shop, withMigrations(2, { pre_start: [{ command: "runs" }] }), step)).toContain(
      "is not stopped",
    );
    expect([shop.specs.placesOf(step).length, shop.images.web]).toEqual([1, "built/app:1"]);
  });
});
