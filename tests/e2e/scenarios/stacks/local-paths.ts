import * as assert from "node:assert/strict";
import { chmod, rm } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";

import { save } from "../../../unit/helpers/compose/folder";
import { command } from "../../clients/commands";
import { POSTGRES } from "../../clients/ledger";
import { AppStack } from "../../fixtures/app-stack";
import { containerOf, inContainer } from "../../fixtures/data";
import { imageKey } from "../../fixtures/prepared-droplet";
import { awaiting, provide } from "../../fixtures/public-images/images";
import { withStacks } from "../../fixtures/with-stacks";
import { sleeper } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import { ofItsOwnCluster, type Scenario } from "../../runner/scenario";
import { managers, workers } from "../cluster/configs";

const COMPOSE = `services:
  web:
    image: lab/workload:1
    init: true
    entrypoint: []
    command: /www/bin/serve.sh
    volumes:
      - ./site.conf:/etc/site.conf
      - ./tls.key:/etc/tls.key:ro
      - ./site:/www:ro
      - ./uploads:/uploads
  db:
    image: ${POSTGRES.image}
    environment: { POSTGRES_PASSWORD_FILE: /password }
    ports: ["127.0.0.1:5432:5432"]
    volumes: ["./password:/password:ro", "./data/db:/var/lib/postgresql/data"]
`;

/** Compose files as their makers ship them. */
export const LOCAL_PATHS: readonly Scenario[] = [
  withStacks(
    "compose: a file, a read-only folder and a data folder by relative paths, and a change of each",
    async world => {
      await provide(world, "postgres", "17");
      const folder = path.join(world.dir, "shipped");
      await rm(folder, { recursive: true, force: true });
      save(folder, {
        ...{
          "compose.yaml": COMPOSE,
          "site.conf": "one",
          "tls.key": "-----BEGIN PRIVATE KEY----- hunter2",
          password: "correct-horse",
        },
        ...{
          "site/index.html": "first",
          "site/empty": "",
          "site/bin/serve.sh": "#!/bin/sh\nexec httpd -f -h /www\n",
        },
        "uploads/cat.jpg": "meow",
      });
      await chmod(path.join(folder, "tls.key"), 0o600);
      const config = (more: object = {}) => ({
        managers: managers(1),
        workers: workers(1, more),
        cloudInit: awaiting("postgres:17"),
        "app:stacks": JSON.stringify({ shop: { compose: path.join(folder, "compose.yaml") } }),
      });
      const web = (script: string) => inContainer(world, "shop_web", script);
      const sql = (text: string) =>
        inContainer(world, "shop_db", `psql -h 127.0.0.1 -U postgres -Atqc "${text}"`);
      const tasks = async () => [
        (await containerOf(world, "shop_web")).id,
        (await containerOf(world, "shop_db")).id,
      ];

      await world.up({ ...config(), "app:stacks": "{}" });
      const refused = await world.upFails(config());
      const [, tar = "", line = ""] =
        /nothing was changed:[^]*has files.*add `:ro`.*: (COPYFILE_DISABLE=1 tar .*) \| digitalocean-swarm (.*)/.exec(
          refused,
        ) ?? [];
      await command(world, line.trim(), 0, {
        input: (await execa("sh", ["-c", tar], { encoding: "buffer" })).stdout,
      });
      const { log } = await world.up(config());
      say([...new Set(log.match(/services\.\w+\.\w+: .*/g))].map(one => `       ${one}`).join("\n"));
      assert.doesNotMatch(log + refused, /hunter2|correct-horse/);
      assert.equal(
        await web(
          "cat /etc/site.conf /uploads/cat.jpg; wget -qO- 127.0.0.1; stat -c ' %a %s' /www/bin/serve.sh /www/empty /etc/tls.key",
        ),
        "onemeowfirst 755 32\n 644 0\n 600 35",
      );
      assert.equal(await world.onControl("docker service ls --format '{{.Ports}}'"), "");
      await world.eventually(120, "the database", () => sql("CREATE TABLE books AS SELECT 'Swarm'"));
      const [first, db] = await tasks();

      save(folder, { "site.conf": "two" });
      await world.up(config());
      assert.equal(await web("cat /etc/site.conf"), "two");
      save(folder, { "site/index.html": "second", "site/new/page": "new" });
      await rm(path.join(folder, "site/empty"));
      await world.up(config());
      assert.equal(
        await web("wget -qO- 127.0.0.1 127.0.0.1/new/page; ls /www"),
        "secondnewbin\nindex.html\nnew",
      );

      // This is what `docker compose up` leaves behind on a laptop.
      save(folder, { "data/db/PG_VERSION": "17" });
      const withFiles = await world.up(config());
      assert.deepEqual(
        { ...withFiles.changes, same: 0 },
        { create: 0, update: 0, replace: 0, delete: 0, same: 0 },
      );
      assert.match(
        withFiles.log,
        /warning: .*data\/db is the volume shop_data-db, which does not get the folder's local files/,
      );
      save(folder, { "site.conf": "three" });
      await world.up(config());
      const [last, sameDb] = await tasks();
      assert.deepEqual([last === first, sameDb], [false, db]);
      save(folder, { "compose.yaml": COMPOSE.replace("./data/db", "./rows") });
      assert.match(await world.upFails(config()), /has data in shop_data-db .* would no longer mount it/);
      save(folder, { "compose.yaml": COMPOSE });
      assert.match(await world.upFails(config({ count: 0 })), /shop_(data-db|uploads)/);
      assert.equal(await sql("SELECT * FROM books"), "Swarm");
    },
  ),
  ofItsOwnCluster(
    "compose: Docker 28 gets a subpath and a tmpfs with `exec`, and an engine that would ignore them does not",
    async world => {
      const mount = { type: "volume", source: "data", target: "/data", volume: { subpath: "web" } };
      const file = {
        services: { web: sleeper({ volumes: [mount], tmpfs: "/run:exec" }) },
        volumes: { data: null },
      };
      await world.up({
        managers: managers(1, { image: await imageKey(world, "lab-docker-26-1") }),
        workers: {},
      });
      const refusal = await new AppStack(world, "old").upFails(file);
      assert.match(refusal, /a subpath needs Docker 28, and a node has 26/);
      assert.match(refusal, /`exec` needs Docker 27, and a node has 26/);
      await world.destroy();
      await world.up({
        managers: managers(1, { image: await imageKey(world, "lab-docker-newest") }),
        workers: {},
      });
      await world.onControl(
        "docker run --rm -v shop_data:/d lab/workload:1 sh -c 'mkdir /d/web; touch /d/web/mine /d/other'",
      );
      const app = new AppStack(world, "new");
      await app.up(file);
      assert.equal(await inContainer(world, "shop_web", "ls /data"), "mine");
      await inContainer(world, "shop_web", "cp /bin/true /run/true && /run/true");
      await app.destroy();
    },
  ),
];
