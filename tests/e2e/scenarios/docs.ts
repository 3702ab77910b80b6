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
        await reader.follow("README.md", commands => {
          // Nodes come and go, and the service of the README starts on new ones.
          if (commands.includes("nginx:alpine"))
            onEachDroplet(world, hostname => makeWebServer(world, hostname));
        });
        const address = await reader.run("pulumi stack output controlEndpoint");
        await world.eventually(60, "the first service to answer", async () => {
          const page = await fetch(`http://${address}/`, { signal: AbortSignal.timeout(10_000) });
          assert.equal(await page.text(), "Welcome\n");
        });
        for (const page of ["configure", "networking", "operate", "security", "migrating", "troubleshooting"])
          await reader.follow(`docs/${page}.md`);
        const nodes = await reader.run("docker --context swarm node ls --format '{{.Status}}'");
        assert.deepEqual(nodes.split("\n"), Array(6).fill("Ready"));
      }),
  },
  EXISTING_SWARM,
];

/** Gives a droplet a stand-in for the README's image, made from busybox, because droplets reach no registry. */
async function makeWebServer(world: World, hostname: string): Promise<void> {
  const change = `--change 'CMD ["sh", "-c", "echo Welcome >index.html && httpd -f -p 80"]' --change 'STOPSIGNAL SIGKILL'`;
  const command = `docker commit ${change} "$(docker create lab/workload:1)" nginx:alpine`;
  const { code, stderr } = await world.lab.exec(hostname, ["sh", "-c", command]);
  assert.equal(code, 0, stderr);
}
