/** What `deploy` says about a worker and a built database. This replaces the stack `shop` of a reader's clone. */
import * as assert from "node:assert/strict";
import { stripVTControlCharacters } from "node:util";

import type { Reader } from "../../clients/reader";
import { FOREVER, shell } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import { workerWithMonitor } from "../releases/cases/workers";

/** The database's image has no file of the application, but its build context has them all. */
const BUILT = {
  db: shell("exec httpd -f -p 5432", {
    image: undefined,
    build: { context: "src", dockerfile: "Dockerfile.db" },
    volumes: ["rows:/data"],
  }),
  web: shell("exec httpd -f -p 8000", {
    image: undefined,
    build: "src",
    depends_on: ["db"],
    pre_start: [{ command: "true" }],
  }),
  mailer: shell(FOREVER, { image: undefined, build: "src" }),
};

export async function workerScreens(reader: Reader): Promise<void> {
  const saveCompose = (isBroken: boolean) =>
    reader.save(
      "queue/compose.yaml",
      JSON.stringify({ services: { ...BUILT, ...workerWithMonitor(isBroken) }, volumes: { rows: null } }),
    );
  await reader.run("mkdir -p queue/src");
  await reader.save("queue/src/Dockerfile", "FROM lab/workload:1\nCOPY VERSION /\n");
  await reader.save("queue/src/Dockerfile.db", "FROM lab/workload:1\nCOPY Dockerfile.db /\n");
  await reader.save("queue/src/VERSION", "first");
  await saveCompose(false);
  await reader.configure({ "stacks.shop.compose": "queue/compose.yaml" });
  await reader.run("bin/digitalocean-swarm deploy --yes");

  await reader.save("queue/src/VERSION", String(Date.now()));
  const [before = "", after = ""] = (await deploy(reader)).split("(yes/no)");
  assert.match(before, /note: (shop: )?the `pre_start` of services.web .* the `depends_on` of mailer/);
  assert.match(before, /note: (shop: )?this release of services.db interrupts .* only if the rebuilt image/);
  assert.match(before, /warning: (shop: )?if the rebuilt image differs, this release of services.web/);
  assert.match(after, /deploys web.* is live/);
  assert.doesNotMatch(after, /interrupts|`pre_start`|deploys [\w, -]*\bdb\b/);

  await saveCompose(true);
  const failure = await deploy(reader);
  assert.match(failure, /rolled back\. worker has kept crashing.* cannot import a module.* logs .*worker/);
  await saveCompose(false);
}

/** Runs `deploy`, prints its screen for a person to judge, and returns the screen as one line. */
async function deploy(reader: Reader): Promise<string> {
  const raw = await reader.paste('stty cols 100; bin/digitalocean-swarm deploy || echo "exit $?"');
  const lines = raw
    .split(/\r*\n/)
    .map(line => stripVTControlCharacters(line.slice(line.lastIndexOf("\r") + 1)));

  say(lines.join("\n"));
  return lines.join(" ").replaceAll(/\s+/g, " ");
}
