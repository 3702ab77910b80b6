import * as assert from "node:assert/strict";

import { AppStack, newPassword } from "../../fixtures/app-stack";
import { containerOf, inContainer } from "../../fixtures/data";
import { awaiting, provide } from "../../fixtures/public-images/images";
import { onRegistry, privateRegistry } from "../../fixtures/registry";
import { GET, shop } from "../../fixtures/shop";
import { sleeper } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import { ofItsOwnCluster, type Scenario } from "../../runner/scenario";
import { managers, workers } from "../cluster/configs";

/** Releases that need Pulumi, a registry or real images. */
export const RELEASES: readonly Scenario[] = [
  ofItsOwnCluster(
    "release: a new registry password restarts nothing, and `redeploy` changes nothing while the registry is down",
    async world => {
      const server = await privateRegistry(world);
      await world.up({
        managers: managers(1),
        workers: workers(1),
        daemon: { insecureRegistries: [server] },
      });
      const app = new AppStack(world);
      const image = `${server}/web:1`;
      const file = (more: object = {}) => ({
        services: {
          web: sleeper({ image, ...more }),
          once: sleeper({ image, command: "true", restart: "no" }),
        },
      });
      const login = (username: string, more: object = {}) => ({
        registries: [{ server, username, password: username === "me" ? "lab" : "other" }],
        ...more,
      });
      const tasks = () => world.onControl("docker service ps --quiet shop_web shop_once | sort");
      await app.up(file(), login("me"));
      assert.match(await app.tasks("web", "Image"), /web:1$/);
      const before = await tasks();
      await app.up(file(), login("you"));
      await app.up(file(), login("you", { redeploy: "1" }));
      assert.equal(await tasks(), before);

      await onRegistry(world, "docker stop registry");
      assert.match(
        await app.upFails(file(), login("you", { redeploy: "2" })),
        /nothing was changed:\s+- services.web: cannot look up .* does not respond/,
      );
      assert.equal(await tasks(), before);
      await onRegistry(world, "docker start registry");
      await world.eventually(30, "a push", () =>
        onRegistry(
          world,
          "docker tag localhost:5000/web:2 localhost:5000/web:1 && docker push localhost:5000/web:1",
        ),
      );
      await app.up(file({ pull_policy: "always" }), login("me", { redeploy: "1" }));
      const { hostname, id } = await containerOf(world, "shop_web");
      assert.equal(
        (await world.lab.exec(hostname, ["docker", "inspect", "--format", "{{.Config.Labels.version}}", id]))
          .stdout,
        "2\n",
      );
      await app.destroy();
      await world.lab.deleteDroplet("registry");
    },
  ),
  ofItsOwnCluster("release: five versions of an application with PostgreSQL and migrations", async world => {
    await provide(world, "postgres", "17");
    await provide(world, "shop", "1");
    await world.up({
      managers: managers(1),
      workers: workers(2),
      cloudInit: awaiting("postgres:17", "shop:1"),
    });
    const app = new AppStack(world);
    app.password = newPassword();
    const sql = (text: string) => inContainer(world, "shop_postgres", `psql -U postgres -Atq -c "${text}"`);
    const expect = async (title: string, log: string, happened: string[], page: string) => {
      const lines = (
        await sql("WITH gone AS (DELETE FROM events RETURNING *) SELECT what FROM gone ORDER BY id")
      ).split("\n");
      const printed = log
        .slice(log.indexOf("Diagnostics:"))
        .split("\n")
        .filter(line => /shop_|^ +(\||The |Nothing)/.test(line));
      const progress = log.match(/(?<=creating.* )stack shop: (deploys|rolls).*/g) ?? [];
      say(
        `     ${title}: ${lines.join("; ")}\n${[...progress, ...printed.slice(0, 20)].map(line => `       ${line.trim()}`).join("\n")}`,
      );
      assert.deepEqual(lines, happened);
      assert.equal(await inContainer(world, "shop_web", GET), page);
    };
    await expect(
      "plain",
      (await app.up(shop("1", 1))).log,
      ["migrate to 1", "web 1 starts on schema 1"],
      "1 ('Swarm',)",
    );
    await expect(
      "a migration",
      (await app.up(shop("2", 2))).log,
      ["migrate to 2", "web 2 starts on schema 2"],
      "2 ('Swarm', 5)",
    );

    const badMigration = await app.upFails(shop("3", 3, "migrate"));
    assert.match(
      badMigration,
      /shop_migrate ran once and failed, so its service was removed[^]*shop_migrate has failed: [^]*relation "boks" does not exist/,
    );
    await expect("a migration that fails", badMigration, ["migrate to 3"], "2 ('Swarm', 5)");

    const badWeb = await app.upFails(shop("4", 3, "web"));
    assert.match(
      badWeb,
      /The stack was rolled back.\s+shop_migrate ran once, and was not run again[^]*shop_web failed in its update[^]*a template is missing/,
    );
    await expect(
      "a web service that fails",
      badWeb,
      ["migrate to 3", "web 4 starts on schema 3"],
      "2 ('Swarm', 5, 9)",
    );

    app.password = newPassword();
    await sql(`ALTER USER postgres PASSWORD '${app.password}'`);
    await expect(
      "another password",
      (await app.up(shop("5", 3))).log,
      ["migrate to 3", "web 5 starts on schema 3"],
      "5 ('Swarm', 5, 9)",
    );
    await app.destroy();
  }),
];
