import * as assert from "node:assert/strict";

import { onEachDroplet } from "../images/images";
import { Reader } from "../reader";
import type { Scenario } from "../scenario";
import type { World } from "../world";
import { EXISTING_SWARM } from "./existing-swarm";

/** The documentation's own commands, as they are written. */
export const DOCS: readonly Scenario[] = [
  {
    name: "docs: the commands of the README work, and then those of all other pages",
    run: world =>
      Reader.begin(world, async reader => {
        for (const page of [
          "README",
          ...["configure", "networking", "operate", "security", "migrating", "troubleshooting"].map(
            name => `docs/${name}`,
          ),
        ])
          await reader.follow(`${page}.md`, commands => {
            // Nodes come and go, and the service of the README moves to new ones.
            if (commands.includes("nginx:alpine"))
              onEachDroplet(world, hostname => makeWebServer(world, hostname));
          });
        const nodes = await reader.run("docker --context swarm node ls --format '{{.Status}}'");
        assert.deepEqual(nodes.split("\n"), Array(6).fill("Ready"));
      }),
  },
  EXISTING_SWARM,
];

/** Gives a droplet the image that the README runs: it has busybox, and reaches no registry. */
async function makeWebServer(world: World, hostname: string): Promise<void> {
  const change = `--change 'CMD ["httpd", "-f", "-p", "80"]' --change 'STOPSIGNAL SIGKILL'`;
  const command = `docker commit ${change} "$(docker create lab/workload:1)" nginx:alpine`;
  const { code, stderr } = await world.lab.exec(hostname, ["sh", "-c", command]);
  assert.equal(code, 0, stderr);
}
