/** A wide range of ports, each of which costs a process of Docker's userland proxy on every node. */
import * as assert from "node:assert/strict";

import { hasMesh } from "../../../../lab/engine/mesh";
import { DirectStack, sideBySide } from "../../clients/direct-stack";
import { must } from "../../faults/fault";
import { stacks, withStacks } from "../../fixtures/with-stacks";
import { Skipped } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

const CLUSTER = { managers: managers(1), workers: workers(1) };
const WITHOUT_PROXY = { raw: { "userland-proxy": false } };

/** Returns a compose file whose task runs on the manager, so that the worker has only the mesh. */
function publishing(range: string, more: object = {}): object {
  const deploy = { placement: { constraints: ["node.role == manager"] } };
  const ports = [`${range}:${range}/udp`];
  return {
    services: {
      media: { image: "lab/workload:1", command: "sleep 9999", init: true, ports, deploy, ...more },
    },
  };
}

export const PORT_RANGE = withStacks(
  "ports: a wide range is refused until the engines run without the userland proxy, and blocks no hotfix",
  async world => {
    await world.up({ ...CLUSTER, ...stacks({ turn: { compose: publishing("30000") } }) });
    const version = await world.onControl("docker version --format '{{.Server.Version}}'");
    if (version.localeCompare("29.10", "en", { numeric: true }) < 0)
      throw new Skipped(`it needs Docker 29.10 or newer, and the lab has ${version}`);

    await world.selection.once("mesh", () => provideMesh(world));
    await sideBySide(world, { "port-range": wideRange });
  },
);

/** Without IPVS, Docker publishes the mesh only with its nftables backend, which the program does not offer. */
async function provideMesh(world: World): Promise<void> {
  if (await hasMesh()) return;
  const addKey = `sed -i '0,/{/s//{"firewall-backend": "nftables",/' /etc/docker/daemon.json`;
  await must(world, world.node("worker-0"), `${addKey} && systemctl restart docker`);
  await world.eventually(120, "the worker to be back", async () => {
    assert.equal(await world.onControl("docker node ls --format '{{.Status}}'"), "Ready\nReady");
    await must(world, world.node("worker-0"), "docker network inspect ingress");
  });
}

async function wideRange(stack: DirectStack): Promise<void> {
  const { world } = stack;
  const onWorker = (script: string) => must(world, world.node("worker-0"), script);
  const proxies = async () => Number(await onWorker("pgrep -cx docker-proxy || true"));
  const isPublished = (port: number) =>
    world.eventually(120, `the worker to publish ${port}`, () =>
      onWorker(`ss -Hlun 'sport = ${port}' | grep .`),
    );

  // The stack `turn` has one port.
  await stack.refuses(
    publishing("10000-10109"),
    /111 ports are too many for manager-0, worker-0 .*`daemon.raw.userland-proxy` to false/,
  );

  // Two stacks that are deployed at the same time add up.
  const other = new DirectStack(world, "other");
  const results = await Promise.all([
    stack.attempt(publishing("10000-10059")),
    other.attempt(publishing("20000-20059")),
  ]);
  assert.deepEqual(results.map(({ code }) => code).sort(), [0, 1]);
  assert.match(results.map(({ stderr }) => stderr).join(), /121 ports are too many/);
  await world.eventually(120, "a process for each port", async () => assert.ok((await proxies()) >= 60));
  await world.onControl("docker service ls --format '{{.Name}}' | grep -v ^turn_ | xargs docker service rm");

  // The range runs already, as after an earlier version's deployment.
  await stack.deploy(publishing("10000-10001"));
  await world.onControl(
    `docker service update --detach --publish-add 10002-10109:10002-10109/udp ${stack.name}_media`,
  );
  const hotfix = await stack.deploy(publishing("10000-10109", { environment: { FIX: "1" } }));
  assert.match(hotfix, /warning: ports: 111 ports are too many/);
  await world.onControl(`docker service rm ${stack.name}_media`);

  const widened = { ...CLUSTER, ...stacks({ turn: { compose: publishing("30000-30109") } }) };
  const advised = { ...widened, daemon: WITHOUT_PROXY };
  const preview = async (config: typeof widened) => (await world.driver.preview(world.config(config))).log;
  await world.eventually(120, "the preview's warning", async () =>
    assert.match(await preview(widened), /would be refused, .* 110 ports are too many/),
  );
  assert.doesNotMatch(await preview(advised), /too many/);

  // One update applies the advice and deploys the range, but only if no pool overrides the setting.
  const overriding = workers(1, { daemon: { raw: { "userland-proxy": true } } });
  assert.match(
    await world.upFails({ ...advised, workers: overriding }),
    /110 ports are too many for worker-0 /,
  );

  const { log } = await world.up(advised);
  assert.doesNotMatch(log, /too many|could not be checked/);
  await isPublished(30000);
  await isPublished(30109);
  assert.equal(await proxies(), 0);
}
