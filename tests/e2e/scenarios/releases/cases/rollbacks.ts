/** The command `rollback` in an incident. */
import * as assert from "node:assert/strict";

import { mapValues } from "../../../../../components/applications/stack/compose/tree";
import { LAYOUTS } from "../../../../layouts";
import { run } from "../../../clients/commands";
import { advised, deployDirectly, type DirectStack } from "../../../clients/direct-stack";
import type { Site } from "../../../clients/https";
import { visit } from "../../../fixtures/ingress-app/app";
import type { Outside } from "../../../fixtures/outside";
import { routed, serving } from "../../../fixtures/small-apps";
import { shell } from "../../../fixtures/workloads";
import { say } from "../../../runner/make-world";

/** Each layout goes back whole. The second release also upgrades its database, which stays. */
export const layouts = (outside: Outside) =>
  mapValues(LAYOUTS, ({ services, unclear }) => async (stack: DirectStack) => {
    for (const version of [1, 2]) {
      const built: string[] = [];
      const file = mapValues(services(version, routed(stack)), (service, key) => {
        const tag = key === "db" ? `pulled-db-${version}` : service.image.replace(/[/:]/g, "-");
        const image = `${outside.repository}:${tag}`;
        if (service.image.startsWith("built/")) built.push(image);
        return shell(serving(200), { ...service, image });
      });
      const registries = [{ server: outside.server, username: "me", password: "lab" }];
      await stack.deploy({ services: file, volumes: { files: null, rows: null } }, { built, registries });
    }

    const printed = await run(stack.world, `rollback ${stack.name} --yes`, unclear ? 1 : 0);
    if (unclear) {
      assert.match(
        await run(stack.world, "status", 1),
        new RegExp(`rollback of ${stack.name} to release 1 is partial`),
      );
      await run(stack.world, `${advised(printed, /run `digitalocean-swarm (rollback .*?)`/)} --yes`);
    }
    for (const key of await stack.names("service"))
      assert.equal(await stack.exec(key, "echo $VERSION"), key === "db" ? "2" : "1", key);
  });

export async function pushLayoutImages(outside: Outside): Promise<void> {
  await outside.run(`set -e; mkdir -p /tmp/login; echo '${outside.dockerConfig("me", "lab")}' >/tmp/login/config.json
    for tag in {built-{app,front},pulled-{app,db}}-{1,2} pulled-nginx-1; do
      docker commit --change "ENV VERSION=\${tag##*-} TAG=$tag" "$(docker create lab/workload:1)" ${outside.repository}:$tag
      docker --config /tmp/login push ${outside.repository}:$tag
    done`);
}

/** One release never listens, and another names the wrong port. */
export async function hangingReleases(stack: DirectStack, site: Site): Promise<void> {
  const { world, name } = stack;
  const responds = (status: RegExp) =>
    world.eventually(120, `the status ${String(status)}`, async () =>
      assert.match(await visit(site), status),
    );
  await stack.deploy({ services: { web: shell(serving(200), routed(stack)) } });

  for (const web of [
    shell("sleep 9999", routed(stack)),
    shell(serving(202), { "x-ports": [`${site.name}:3000/https`] }),
  ]) {
    const deployment = deployDirectly(world, name, { services: { web } }, { seconds: 600 });
    await responds(/^502/);
    const start = Date.now();
    const [printed] = await Promise.all([
      run(world, `rollback ${name} --yes`),
      responds(/^200/).then(() => say(`     ${name}: the old version serves after ${Date.now() - start} ms`)),
    ]);
    world.report(printed);
    const { code, stderr } = await deployment;
    assert.match(
      `${code} ${stderr}`,
      /^1 [^]*has stopped this deployment with `digitalocean-swarm rollback`/,
    );
  }
}
