/** Deployments, drains and recovery agree on what fits on a node, and on what may be stopped. */
import * as assert from "node:assert/strict";

import { DirectStack, onThreeNodes, sideBySide, THREE_NODES } from "../../clients/direct-stack";
import { healthcheck, mounting, onNode, sleeper } from "../../fixtures/workloads";
import type { World } from "../../runner/world";
import { workers } from "../cluster/configs";

/** Returns a reservation of which each node has room for one. */
async function large(world: World): Promise<object> {
  const memory = Number(await world.onControl("docker info --format '{{.MemTotal}}'"));
  return { resources: { reservations: { memory: String(Math.round(0.6 * memory)) } } };
}

const hostOf = async (stack: DirectStack, service: string) => (await stack.container(service)).hostname;

export const ROOM_AND_DRAINS = [
  onThreeNodes(
    "room: a new volume avoids nodes whose memory or host port is taken, and follows node.ip",
    async world => {
      const avoids = (claim: object, deploy: object) => async (stack: DirectStack) => {
        const web = sleeper({
          ...claim,
          deploy: { ...deploy, replicas: 2, placement: { constraints: ["node.role==worker"] } },
        });
        await stack.deploy({ services: { web } });
        const file = {
          services: { web, db: mounting("rows:/data", { ...claim, deploy }) },
          volumes: { rows: null, more: null },
        };
        await stack.deploy(file);
        assert.equal(await hostOf(stack, "db"), world.node("manager-0").hostname);
        const other = mounting("more:/data", { ...claim, deploy });
        await stack.refuses(
          { ...file, services: { ...file.services, other } },
          /services.other: there is no room on/,
        );
      };
      await sideBySide(world, {
        "room-memory": avoids({}, await large(world)),
        "room-port": avoids({ ports: [{ target: 80, published: 8099, mode: "host" }] }, {}),
        async "room-address"(stack) {
          const { privateAddress, hostname } = world.node("manager-0");
          const deploy = {
            placement: { constraints: [`Node.IP==${privateAddress}/32`, "node.platform.os==linux"] },
          };
          await stack.deploy({
            services: { db: mounting("rows:/data", { deploy }) },
            volumes: { rows: null },
          });
          assert.equal(await hostOf(stack, "db"), hostname);
        },
      });
    },
  ),
  onThreeNodes(
    "room: a drain waits for a migration and moves a site first, and lost volumes start together where they fit",
    async world => {
      const base = { ...THREE_NODES, timeouts: { drain: 30 } };
      await world.up({ ...base, workers: workers(3) });
      const [data, jobs] = [new DirectStack(world, "lost"), new DirectStack(world, "jobs")];
      const reserved = await large(world);
      const file = (place: object) => ({
        services: {
          s1: mounting("a:/a", { deploy: place }),
          s2: mounting(["b:/b", "c:/c"], { deploy: { ...place, ...reserved } }),
          s3: mounting(["a:/a", "c:/c"], { deploy: place }),
          web: sleeper({
            healthcheck: healthcheck("true"),
            deploy: { ...place, update_config: { order: "start-first" } },
          }),
          big: sleeper({
            deploy: {
              ...reserved,
              replicas: 2,
              placement: {
                constraints: ["node.role==worker", "node.labels.digitalocean-swarm.node!=worker-2"],
              },
            },
          }),
        },
        volumes: { a: null, b: null, c: null },
      });
      await data.deploy(file(onNode("worker-2").deploy));
      await data.deploy(file({}));
      const migrate = sleeper({
        command: "sh -c 'until [ -e /done ]; do sleep 1; done'",
        restart: "no",
        ...onNode("worker-2", { labels: { "digitalocean-swarm.lifecycle": "one-off" } }),
      });
      const web = sleeper({ depends_on: { migrate: { condition: "service_completed_successfully" } } });
      assert.match(
        await jobs.fails({ services: { migrate, web } }, { seconds: 20 }),
        /jobs_migrate is still running/,
      );

      const deleteData = ["lost_a", "lost_b", "lost_c"];
      assert.match(
        await world.upFails({ ...base, deleteData }),
        /jobs_migrate is a one-off that is still running/,
      );
      await jobs.exec("migrate", "touch /done");
      assert.match(
        (await world.up({ ...THREE_NODES, deleteData })).log,
        /starts lost_web on other nodes first/,
      );
      for (const service of ["s1", "s2", "s3"])
        assert.equal(await hostOf(data, service), world.node("manager-0").hostname);
    },
  ),
];
