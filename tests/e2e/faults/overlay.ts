import * as assert from "node:assert/strict";

import type { OutputNode, World } from "../runner/world";
import { type Heal, must } from "./fault";
import { drop, NO_OVERLAY } from "./network";

const NETWORK = "between";
const IMAGE = "lab/workload:1";

/** Blocks overlay traffic on `from`. Asserts that a container there reaches one on `to` before and after, but not meanwhile. */
export async function noOverlay(world: World, from: OutputNode, to: OutputNode): Promise<Heal> {
  const run = `docker run --rm --network ${NETWORK}`;
  await world.onControl(`docker network create --driver overlay --attachable ${NETWORK} >/dev/null`);
  await must(world, to, `${run} --detach --name ${NETWORK} ${IMAGE} httpd -f -p 80 -h /etc`);
  const format = `{{.NetworkSettings.Networks.${NETWORK}.IPAddress}}`;
  const address = await must(world, to, `docker inspect --format '${format}' ${NETWORK}`);
  const ask = () => must(world, from, `${run} ${IMAGE} wget -q -T 2 -O /dev/null http://${address}/hostname`);
  await world.eventually(30, "the overlay network to carry", async () => {
    await ask();
  });
  const heal = await drop(world, from, NO_OVERLAY);
  await assert.rejects(ask, /timed out|unreachable|No route/);
  return async () => {
    await heal();
    await world.eventually(30, "the overlay network to carry again", async () => {
      await ask();
    });
    await must(world, to, `docker rm --force ${NETWORK}`);
    await world.eventually(30, "the network to go", async () => {
      await world.onControl(`docker network rm ${NETWORK}`);
    });
  };
}
