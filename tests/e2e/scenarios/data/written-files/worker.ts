/** Cases in which something happens to the worker that runs a stack. */
import * as assert from "node:assert/strict";

import { quote } from "../../../../../components/common/quote";
import { command } from "../../../clients/commands";
import { advised, type DirectStack } from "../../../clients/direct-stack";
import { lose } from "../../../clients/swarm";
import { type Config, nextGeneration, powerOff, powerOn } from "../../../faults/disaster";
import { must } from "../../../faults/fault";
import { withHeartbeat } from "../../../fixtures/heartbeat";
import { FOREVER, onNode, shell } from "../../../fixtures/workloads";
import {
  assertNothingTemporary,
  ignoring,
  MOUNT,
  savedFiles,
  server,
  upload,
  WITHOUT_WEB,
  writeUnreadablePath,
} from "./copies";
import { paste } from "./notes";

const HOST_IMAGE = "127.0.0.1:1/digitalocean-swarm-host:1";
const UPLOAD = /^notes\/2027\/first$/m;
const ON_MANAGER = onNode("manager-0");

async function deployWithUpload(stack: DirectStack): Promise<void> {
  await stack.deploy(server());
  await upload(stack, "first");
}

/** Runs `act` while a shell script takes the place of the node's Python. */
async function withPython(stack: DirectStack, script: string, act: () => Promise<void>): Promise<void> {
  const file = "/usr/local/bin/python3";
  await stack.onHost(`printf '#!/bin/sh\\n%s\\n' ${quote(script)} >${file} && chmod +x ${file}`);
  await act().finally(() => stack.onHost(`rm ${file}`));
}

export async function withoutHostImage(stack: DirectStack): Promise<void> {
  await deployWithUpload(stack);
  // The lab has no Docker Hub.
  await stack.onHost(`docker rmi --force ${HOST_IMAGE} && docker tag lab/workload:1 busybox:1.37`);
  assert.match(await savedFiles(stack, await stack.deploy(WITHOUT_WEB)), UPLOAD);
  await stack.onHost(`docker rmi busybox:1.37 && docker image inspect ${HOST_IMAGE}`);
}

export async function paused(stack: DirectStack): Promise<void> {
  const set = (availability: string) =>
    stack.world.onControl(`docker node update --availability ${availability} ${stack.node.nodeId}`);
  await deployWithUpload(stack);
  await set("pause");
  try {
    await stack.refuses(server({ ...MOUNT, ...ON_MANAGER }), /worker-0 is unchecked: .*`pause`/);
    assert.match(await stack.deploy(server(ON_MANAGER)), /note: .*worker-0 is unchecked/);
  } finally {
    await set("active");
  }
  await assertNothingTemporary(stack.world);
}

export async function withoutPython(stack: DirectStack): Promise<void> {
  await stack.onHost("mv /usr/bin/python3 /usr/bin/python3.hidden");
  try {
    assert.match(await stack.deploy(server()), /note: .*worker-0 is unchecked: the node lacks Python/);
    await stack.refuses(server(MOUNT), /worker-0 is unchecked: the node lacks Python/);
    assert.match(await stack.deploy(WITHOUT_WEB), /warning: containers may be deleted, .*lacks Python/);
  } finally {
    await stack.onHost("mv /usr/bin/python3.hidden /usr/bin/python3");
  }
  await assertNothingTemporary(stack.world);
}

export async function malformedAnswer(stack: DirectStack): Promise<void> {
  await withPython(stack, `echo '={"result": 7}'`, async () => {
    assert.match(
      await stack.deploy(server()),
      /note: .*worker-0 is unchecked: the node's response is malformed/,
    );
    await upload(stack, "first");
    await stack.refuses(server(MOUNT), /the node's response is malformed/);
  });
  await withPython(stack, "echo broken >&2; exit 1", async () => {
    assert.match(await stack.deploy(WITHOUT_WEB), /containers may be deleted, .*the node returned no result/);
  });
  await assertNothingTemporary(stack.world);
}

export async function poweredOff(stack: DirectStack): Promise<void> {
  const { world, node } = stack;
  const becomes = (state: string) =>
    world.eventually(120, `the worker to be ${state}`, async () =>
      assert.equal(await world.onControl(`docker node inspect -f '{{.Status.State}}' ${node.nodeId}`), state),
    );
  await deployWithUpload(stack);
  await powerOff(world, [node]);
  try {
    await becomes("down");
    await stack.refuses(server({ ...MOUNT, ...ON_MANAGER }), /worker-0 is down/);
    const log = await stack.deploy(server({ ...ON_MANAGER, environment: { RELEASE: 2 } }));
    assert.match(log, /note: .*worker-0 is unchecked: the node is down/);
    await assertNothingTemporary(world);
  } finally {
    await powerOn(world, [node]);
    await becomes("ready");
  }
}

export async function silentServer(stack: DirectStack, cluster: Config): Promise<void> {
  const { world, name } = stack;
  const silent = new RegExp(`${name}_web .* no longer listens`);
  await withHeartbeat(world, async (url, pings) => {
    const reportAfterMinutes = async () => {
      for (let i = 0; i < 4; i++)
        await must(
          world,
          world.node("manager-0"),
          "systemctl reset-failed; systemctl start digitalocean-swarm-minute",
        );
      return pings.at(-1)?.body ?? assert.fail("there is no heartbeat");
    };
    await world.up({ ...cluster, alerts: { url } });
    await stack.deploy({ services: { web: shell(`httpd -f -p 8000 & echo $! >/tmp/pid; ${FOREVER}`) } });
    await stack.exec("web", "kill $(cat /tmp/pid)");
    assert.match(await command(world, "status", 1), silent);
    assert.match(await reportAfterMinutes(), silent);

    await command(world, `restart ${name}_web`);
    assert.doesNotMatch(await reportAfterMinutes(), silent);
  });
}

export async function updatedAndMoved(stack: DirectStack, cluster: Config): Promise<void> {
  const { world, name } = stack;
  // The newest container is named last.
  const saved = ({ log }: { log: string }) =>
    savedFiles(stack, advised(log, new RegExp(`^[^]*\\n +warning: (a container of ${name}_web .*)`)));
  const updated = { ...cluster, daemon: { labels: { zone: "a" } } };
  await stack.deploy(server({ volumes: ["/anonymous"] }));
  await stack.exec("web", "echo 1 >/anonymous/kept");
  await writeUnreadablePath(stack);
  await stack.deploy(server({ environment: { RELEASE: 2 }, ...ignoring("/anonymous") }));
  await stack.deploy(server({ environment: { RELEASE: 2 } }));
  await upload(stack, "first");
  await stack.exec("web", "mkdir /previews; echo GIF89a >/previews/1");
  const container = await stack.container("web");
  const refusal = await world.upFails(updated);
  assert.deepEqual(await stack.containers("web"), [container]);

  const download = advised(
    refusal,
    /File name too long.* save all the container's files with `([^`]*) >[^`]+`/,
  );
  await paste(world, `${download} | tar -t | grep anonymous/kept`);
  await paste(world, advised(refusal, /then delete the container with `([^`]*)`/));
  await world.onControl(
    `docker service update --detach --label-add digitalocean-swarm.ignore-files=/previews ${name}_web`,
  );
  const update = await world.up(updated);
  assert.match(await saved(update), UPLOAD);
  assert.doesNotMatch(update.log, /\/previews/);

  await stack.container("web");
  await upload(stack, "second");
  await lose(world, "manager-0");
  assert.match(await saved(await world.up(nextGeneration(updated), { refresh: true })), /2027\/second/);
}
