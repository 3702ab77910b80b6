/** Cases about which files are archived before their container is deleted. */
import * as assert from "node:assert/strict";

import { PLACE } from "../../../../../components/swarm/commands/script-copy";
import { advised, type DirectStack } from "../../../clients/direct-stack";
import { FOREVER, shell } from "../../../fixtures/workloads";
import { savedFiles, server, upload, WITHOUT_WEB, WOULD_DROP } from "./copies";

const IGNORE = "digitalocean-swarm.ignore-files";

/** A framework writes a picture beside each prebuilt page. */
export async function regeneratedPages(stack: DirectStack): Promise<void> {
  const eachPage = (command: string) => `for i in $(seq 12); do page=/app/blog/post-$i; ${command}; done`;
  const build = eachPage("mkdir -p $page; echo built >$page/meta");
  await stack.onHost(
    `id=$(docker create lab/workload:1 sh -c '${build}') && docker start --attach $id && docker commit $id blog:1`,
  );
  const file = (RELEASE: number, labels: object = {}) =>
    server(
      shell(`${eachPage("echo GIF89a >$page/picture")}; ${FOREVER}`, {
        image: "blog:1",
        environment: { RELEASE },
        stop_grace_period: "5m",
        deploy: { labels, update_config: { order: "stop-first" } },
      }),
    );
  const savedPictures = async (log: string) =>
    (await savedFiles(stack, log)).match(/blog\/post-\d+\/picture/g)?.length;

  await stack.deploy(file(1));
  await stack.world.eventually(60, "the pictures", () =>
    stack.exec("web", "test -e /app/blog/post-12/picture"),
  );
  const log = await stack.refuses(file(2), WOULD_DROP);
  assert.equal(log.match(/what look like uploads/g)?.length, 1, log);
  assert.doesNotMatch(log, /add `- /);
  assert.equal(await savedPictures(log), 12);

  const folder = advised(log, /ignore-files: (\S+)`/);
  assert.equal(folder, "/app/blog");
  assert.doesNotMatch(await stack.deploy(file(3, { [IGNORE]: folder })), /uploads/);

  await stack.deploy(file(3));
  assert.equal(await savedPictures(await stack.deploy(WITHOUT_WEB)), 12);
}

/** A node saves its files as it does before it leaves its swarm. No check has run since the label was removed. */
export async function noLongerIgnored(stack: DirectStack): Promise<void> {
  const { world, name, node } = stack;
  await stack.deploy(server({ deploy: { labels: { [IGNORE]: "/notes" } } }));
  await upload(stack, "first");
  await world.onControl(`docker service update --detach --label-rm ${IGNORE} ${name}_web`);

  const log = await stack.onHost(`python3 -BES ~deploy/${PLACE}/save-files.py ${node.name} 2>&1`);
  const warning = advised(log, new RegExp(`(a container of ${name}_web .*)`));
  assert.match(await savedFiles(stack, warning), /^notes\/2027\/first$/m);
  await world.onControl(`docker service rm ${name}_web`);
}
