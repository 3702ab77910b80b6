/** A release fails because its assets do not fit on the disk. Once there is room, all of its assets are served. */
import * as assert from "node:assert/strict";

import type { DirectStack } from "../../../clients/direct-stack";
import { limit } from "../../../fixtures/small-apps";
import { shell } from "../../../fixtures/workloads";

const VOLUMES = "/var/lib/docker/volumes";
const FILES = 100;
const FREE_MIB = 40;

/** Makes an image whose assets have 1 MiB each, and returns its compose file. */
async function release(stack: DirectStack, version: number): Promise<object> {
  const image = `127.0.0.1:5104/${stack.name}:${version}`;
  const compile = `mkdir -p /www/assets; for i in $(seq ${FILES}); do head -c 1048576 /dev/zero >/www/assets/${version}-$i.js; done`;
  await stack.onHost(
    `docker run --name compile lab/workload:1 sh -c '${compile}' && docker commit compile ${image} && docker rm compile`,
  );

  const web = shell("echo ok >/www/index.html; exec httpd -f -p 8000 -h /www", {
    image,
    restart: "always",
    healthcheck: { test: "wget -qO- 127.0.0.1:8000", interval: "2s" },
    deploy: { labels: { "digitalocean-swarm.assets": "/www/assets" } },
  });
  return { services: { web } };
}

/** Replaces the folder of its node's volumes for a while, so no other case may run at the same time. */
export async function assetsOnFullDisk(stack: DirectStack): Promise<void> {
  const first = await release(stack, 1);
  const second = await release(stack, 2);
  await stack.onHost(`mount -t tmpfs -o size=${4 * FILES}m none ${VOLUMES}`);

  try {
    await stack.deploy(first);
    await stack.onHost(
      `fallocate -l $(($(df -m --output=avail ${VOLUMES} | tail -n 1) - ${FREE_MIB}))M ${VOLUMES}/filler`,
    );
    assert.match(await stack.fails(second, limit(stack)), /no space left on device/);

    // The rest of the files would fit now, but not a second copy of them.
    await stack.onHost(`truncate --size=-${2 * FREE_MIB}M ${VOLUMES}/filler`);
    assert.match(
      await stack.fails(second, limit(stack)),
      /may have only a part of its files in \/www\/assets/,
    );

    await stack.onHost(`rm ${VOLUMES}/filler`);
    await stack.deploy(second);
    const complete = `for i in $(seq ${FILES}); do wget -qO- 127.0.0.1:8000/assets/2-$i.js | wc -c; done | grep -cx 1048576`;
    assert.equal(await stack.exec("web", complete), String(FILES));
  } finally {
    await stack.world.onControl(`docker service rm ${stack.name}_web || true`);
    await stack.world.eventually(120, "the volumes to be removed", () =>
      stack.onHost(`docker volume ls --quiet --filter name=${stack.name}_web | xargs -r docker volume rm`),
    );
    await stack.onHost(`umount --lazy ${VOLUMES}`);
  }
}
