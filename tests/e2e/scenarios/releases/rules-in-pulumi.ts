import * as assert from "node:assert/strict";
import { mkdir, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { waitFor } from "../../../../lab/engine/wait";
import { onThreeNodes, THREE_NODES } from "../../clients/direct-stack";
import { containersOf, hasFile, inContainer, write } from "../../fixtures/data";
import { stacks, WITH_STACKS } from "../../fixtures/with-stacks";
import { healthcheck, mounting, onNode, sleeper } from "../../fixtures/workloads";
import { lastOfItsCluster, type Scenario } from "../../runner/scenario";
import { workers } from "../cluster/configs";

const withStacks = (...args: Parameters<typeof stacks>) => ({ ...THREE_NODES, ...stacks(...args) });

/** The rules for volumes and lifecycles, where Pulumi has a part in them. */
export const RULES_IN_PULUMI: readonly Scenario[] = [
  onThreeNodes(
    "rules in Pulumi: `up` shows its plan, and a folder stays a volume without its writer",
    async world => {
      await world.use(WITH_STACKS);
      const folder = path.join(world.dir, "media");
      const compose = path.join(folder, "compose.yaml");
      const services = {
        admin: mounting("./uploads:/data", { profiles: ["admin"] }),
        web: mounting("./uploads:/data:ro", { restart: "on-failure", healthcheck: healthcheck("true") }),
      };
      await mkdir(path.join(folder, "uploads"), { recursive: true });
      await writeFile(compose, JSON.stringify({ services }));
      const config = (...profiles: string[]) => ({
        ...THREE_NODES,
        "app:stacks": JSON.stringify({ media: { compose, profiles } }),
      });

      const preview = await world.driver.preview(world.config(config("admin")));
      assert.match(
        preview.log,
        /services.web.restart:? does not apply to a server .*\. A server is always restarted/,
      );
      const { log } = await world.up(config("admin"));
      assert.match(
        log,
        /plan: create media_admin, media_web[^]*plan: volumes on worker-\d: media_uploads \(new\)/,
      );
      await write(world, "media_admin");

      assert.match((await world.up(config())).log, /plan: remove media_admin/);
      await hasFile(world, "media_web");
      await world.up(THREE_NODES);
    },
  ),
  onThreeNodes("rules in Pulumi: two stacks of one `up` never write to the same volume", async world => {
    await world.use(WITH_STACKS);
    const database = { services: { db: mounting("rows:/data") }, volumes: { rows: { name: "shop-pgdata" } } };
    const log = await world.upFails(
      withStacks({ prod: { compose: database }, stage: { compose: database } }),
    );
    const owner = /the stack (prod|stage) writes to shop-pgdata/.exec(log)?.[1] ?? assert.fail(log);
    const writers = () =>
      world.onControl("docker service ls --format '{{.Name}}' | grep -E '^(prod|stage|store)_db'");
    assert.equal(await writers(), `${owner}_db`);
    await write(world, `${owner}_db`);

    // The database moves to a stack of its own. The former stack removes it only once `web` is healthy.
    const web = sleeper({ healthcheck: healthcheck("test -e /tmp/ready") });
    const rest = { [owner]: { compose: { services: { web } } } };
    const moved = withStacks({ ...rest, store: { compose: database } });
    let output = "";
    const isRefused = () => Promise.resolve(output.includes("stack store: error") || undefined);
    const [refusal] = await Promise.all([
      world.upFails(moved, { onOutput: text => (output += text) }),
      waitFor(
        { what: "the new stack to be refused", timeoutMs: 300_000 * world.patience, intervalMs: 500 },
        isRefused,
      ).then(() => inContainer(world, `${owner}_web`, "touch /tmp/ready")),
    ]);
    assert.match(refusal, /remove the service from \S+ first, in a separate `pulumi up`/);
    assert.deepEqual(await containersOf(world, "store_db"), []);
    await world.up(withStacks(rest));
    await world.up(moved);
    assert.equal(await writers(), "store_db");
    await hasFile(world, "store_db");
    await world.up(THREE_NODES);
  }),
  lastOfItsCluster(
    onThreeNodes(
      "rules in Pulumi: a global service does not make a stopped database's node disposable",
      async world => {
        await world.use(WITH_STACKS);
        const app = (replicas: number) => {
          const services = {
            db: mounting("rows:/data", onNode("worker-1", { replicas })),
            agent: mounting("rows:/data", { deploy: { mode: "global" } }),
          };
          return withStacks({ paused: { compose: { services, volumes: { rows: null } } } });
        };
        await world.up(app(1));
        await write(world, "paused_db");
        await world.up(app(0));
        const log = await world.upFails({ ...app(0), workers: workers(1) });
        assert.match(log, /stays in the swarm, as it has data[^]*paused_rows/);
        await world.up(app(1));
        await hasFile(world, "paused_db");
      },
    ),
  ),
];
