import * as assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import * as path from "node:path";

import { forThisKernel } from "../../../lab/engine/mesh";
import { fencesOf } from "../../../tools/markdown";
import { ask, limitDroplets } from "../account-api";
import { labAuthority, pageOf, provideProxy, PROXY } from "../https";
import { awaitingOnStock, onEachDroplet, provide, provideBusybox } from "../images/images";
import { Outside } from "../outside";
import { Reader, readmeBlock } from "../reader";
import type { Scenario } from "../scenario";
import { pageAt } from "../traffic";
import type { World } from "../world";
import { EXISTING_SWARM } from "./existing-swarm";

/** The documentation's own commands, as they are written. */
export const DOCS: readonly Scenario[] = [
  {
    name: "docs: the commands of the README work, and then those of all other pages",
    run: world =>
      Reader.begin(world, async reader => {
        await limitDroplets(world, 3);
        await beginWithReadme(world, reader);
        await growToThreeManagers(world, reader);
        onEachDroplet(world, hostname => makeWebServer(world, hostname));
        const [first] = fencesOf(await readFile(path.join(__dirname, "../../../docs/services.md"), "utf8"));
        await reader.save("compose.yaml", await forThisKernel(first?.text ?? ""));
        await reader.follow("docs/services.md");
        for (const page of ["configure", "networking", "operate", "security", "migrating", "recovery"])
          await reader.follow(`docs/${page}.md`);
        const nodes = await reader.run("docker --context swarm node ls --format '{{.Status}}'");
        assert.deepEqual(nodes.split("\n"), Array(6).fill("Ready"));
      }),
  },
  {
    name: "docs: the tutorial works, from the README to a replaced node and three managers",
    gate: true,
    run: tutorial,
  },
  EXISTING_SWARM,
];

async function beginWithReadme(world: World, reader: Reader): Promise<void> {
  provideBusybox(world);
  await reader.follow("README.md");
  const address = await reader.run("pulumi stack output controlEndpoint");
  assert.equal(await pageAt(`http://${address}/`), "Hello from your swarm");
}

async function growToThreeManagers(world: World, reader: Reader): Promise<void> {
  await assert.rejects(
    reader.paste(readmeBlock("'managers.count' 3")),
    /droplets are in use, and the cluster needs 2 more\. Ask for a higher limit/,
  );
  await world.lab.behaveAsUsual();
  await reader.paste(readmeBlock("'managers.count' 3"));
  const managers = await reader.run(
    "docker --context swarm node ls --filter role=manager --format '{{.Status}}'",
  );
  assert.deepEqual(managers.split("\n"), Array(3).fill("Ready"));
}

async function tutorial(world: World): Promise<void> {
  await world.destroy();
  await provideProxy(world);
  await provide(world, "postgres", "17", /worker/);
  await ask(world, "POST", "domains", { name: "example.org" });
  await Outside.with(world, outside => {
    const follow = async (reader: Reader) => {
      // Droplets reach no public registry, so each waits until it is given the images.
      const forWorkers = `case $(hostname) in *worker*)\n${awaitingOnStock(...PROXY, "postgres:17")};; esac\n`;
      await reader.configure("cloudInit", awaitingOnStock(...PROXY) + forWorkers + outside.trust);
      await limitDroplets(world, 3);
      await beginWithReadme(world, reader);
      // The password of this user is the lab's token, which the reader types wherever one is asked for.
      await reader.follow(
        "docs/first-site.md",
        { "ghcr.io": outside.server, reader: "me" },
        async commands => {
          if (commands.includes("config rm")) return;
          const address = await reader.run("pulumi stack output ingressAddress");
          const ca = await labAuthority(world);
          if (commands.includes("replace"))
            assert.match(await reader.run("bin/digitalocean-swarm run dump"), /\.dump/);
          const book = /echo|replace/.test(commands) ? /The Second Swarm/ : /The Life of the Bee/;
          assert.match(await pageOf({ name: "shop.example.org", address, ca }), book);
        },
      );
      await growToThreeManagers(world, reader);
    };
    return Reader.begin(world, follow, outside.env);
  });
  await ask(world, "DELETE", "domains/example.org");
}

/** Gives a droplet a stand-in for nginx, made from busybox, because droplets reach no registry. */
async function makeWebServer(world: World, hostname: string): Promise<void> {
  const change = `--change 'CMD ["sh", "-c", "echo Welcome >index.html && httpd -f -p 80"]' --change 'STOPSIGNAL SIGKILL'`;
  const command = `docker commit ${change} "$(docker create lab/workload:1)" nginx:alpine`;
  const { code, stderr } = await world.lab.exec(hostname, ["sh", "-c", command]);
  assert.equal(code, 0, stderr);
}
