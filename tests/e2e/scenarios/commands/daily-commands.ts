/** `logs`, `exec` and `restart` on the README's example. */
import * as assert from "node:assert/strict";

import { pageOf } from "../../clients/https";
import type { Example } from "../../fixtures/first-example";
import type { Storage } from "../../fixtures/storage";
import { say } from "../../runner/make-world";

/** The cluster must have volume backups in `storage`. */
export async function dailyCommands({ reader, site, swarm }: Example, storage: Storage): Promise<void> {
  const onHost = (script: string) => reader.run(`digitalocean-swarm ssh manager-0 --stack prod '${script}'`);
  const containers = (name: string) => onHost(`docker ps --quiet --filter name=${name}`);

  storage.fault = "hangs";
  assert.match(await swarm("logs db --stack prod"), /ready to accept connections/);
  assert.match(await swarm("exec web --stack prod echo --stack dev"), /^--stack dev$/m);
  await swarm("exec web sh -c 'exit 7'", 7);
  storage.fault = undefined;
  // A scheduled backup that has begun meanwhile would wait for minutes, and `status` would call the next ones overdue.
  storage.dropConnections();

  for (const [name, order] of [
    ["web", /^start (die start|start die) die$/],
    ["db", /^die start$/],
  ] as const) {
    const since = await onHost("date +%s");
    // Follow the events, because Docker keeps only the last few.
    const filters = `-f event=start -f event=die -f label=com.docker.swarm.service.name=shop_${name}`;
    await onHost(
      `timeout 600 docker events --since ${since} ${filters} --format {{.Action}} &>/tmp/${name} </dev/null &`,
    );
    say(await swarm(`restart ${name}`));
    assert.match(await onHost(`xargs </tmp/${name}`), order);
    await pageOf(site);
  }
  const restarted = await containers("shop_");
  await reader.run("pulumi up --yes --skip-preview --expect-no-changes");
  await reader.run(
    "pulumi config set --path stacks.shop.timeoutSeconds 601 && pulumi up --yes --skip-preview",
  );
  assert.equal(await containers("shop_"), restarted);

  await onHost(
    'flock swarm-stacks/shop timeout 600 sh -c "touch /tmp/held; while [ -e /tmp/held ]; do sleep 0.1; done" &>/dev/null </dev/null &',
  );
  assert.match(await swarm("restart web", 2), /shop is being changed/);
  await onHost("rm /tmp/held");
}
