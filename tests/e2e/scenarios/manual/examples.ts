import * as assert from "node:assert/strict";

import { hasMesh } from "../../../../lab/engine/mesh";
import { ask } from "../../clients/account-api";
import { provideProxy, PROXY } from "../../clients/https";
import { BalancedClient, poll } from "../../clients/poller";
import { UserProject } from "../../clients/project";
import { startingApp, THIS_CLUSTER, withApp } from "../../fixtures/example-app";
import { removeDroplets } from "../../fixtures/prepared-droplet";
import { awaiting, provide, provideBusybox } from "../../fixtures/public-images/images";
import { privateRegistry } from "../../fixtures/registry";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

const DOMAIN = "example.org";

/** The values that a reader puts in place of the READMEs' placeholders. */
const OWN = { "YOUR.OWN.ADDRESS/32": "198.18.0.0/15" };

/** The projects of `examples/`, as their READMEs say. */
export const EXAMPLES: readonly Scenario[] = [
  {
    name: "example: one of two clusters goes, and the other one stays as it is",
    async run(world) {
      await world.destroy();
      const before = await world.lab.leftovers();
      await UserProject.nodejs(world, "two-clusters", async project => {
        await project.follow("Start them", OWN);
        const both = await dropletsOf(world);
        assert.deepEqual(Object.keys(both).sort(), ["fra1", "nyc3"]);
        const nodes = (await project.follow("Use one of them")).trim().split("\n").slice(1);
        assert.equal(nodes.length, 2, nodes.join("\n"));
        for (const node of nodes) assert.match(node, /fra1-\S+ +Ready/);

        await project.follow("Remove one of them");
        assert.deepEqual(await dropletsOf(world), { fra1: both.fra1 });
        assert.equal(await project.follow("Use one of them").then(text => text.trim().split("\n").length), 3);
        await project.follow("Remove both");
      });
      assert.deepEqual(await world.lab.leftovers(), before);
    },
  },
  {
    name: "example: a stack takes images from a private registry, rolls out, and goes back when that fails",
    async run(world) {
      await world.destroy();
      const registry = await privateRegistry(world);
      const own = { "registry.example.com": registry };
      const daemon = { insecureRegistries: [registry] };
      await world.up({ managers: managers(1), workers: workers(2), daemon });
      await startingApp(world, async app => {
        await app.follow("Take images from a private registry", own);
        assert.deepEqual(await images(world), [`${registry}/web:1`, `${registry}/web:1`]);
        const client = new BalancedClient(80, () =>
          Promise.resolve(world.nodes.map(({ publicAddress }) => publicAddress)),
        );
        const requests = poll(100, () => client.ask());
        world.pollers.push(requests);
        await app.follow("Roll out another version", own);
        const second = [`${registry}/web:2`, `${registry}/web:2`];
        assert.deepEqual(await images(world), second);

        const broken = `pulumi config set --path variables.IMAGE ${registry}/web:broken && pulumi up`;
        await assert.rejects(
          app.shell(broken),
          /The stack was rolled back[^]*app_web failed in its update: /,
        );
        assert.deepEqual(await images(world), second);

        // This edits a config, which a swarm cannot change in place.
        await app.shell(`pulumi config set --path variables.IMAGE ${registry}/web:2`);
        await app.shell("echo '<p>Edited.</p>' >stack/index.html && pulumi up");
        const pages = await Promise.all(world.nodes.map(({ publicAddress }) => pageOf(publicAddress)));
        assert.equal(pages.filter(page => page.includes("Edited")).length, (await hasMesh()) ? 3 : 2);
        // The earlier version stays for `rollback`.
        assert.equal(
          await world.onControl(
            "docker config ls --quiet --filter label=digitalocean-swarm.version-of | wc -l",
          ),
          "2",
        );
        assert.deepEqual(await requests.stop(), [], "requests to the service failed");
        await app.follow("Remove it");
      });
      await world.destroy();
      await removeDroplets(world, ["registry"]);
    },
  },
  {
    name: "example: a load balancer leads to services by HTTPS",
    async run(world) {
      await world.destroy();
      const before = await world.lab.leftovers();
      await provideProxy(world);
      provideBusybox(world);
      await ask(world, "POST", "domains", { name: DOMAIN });
      await UserProject.nodejs(world, "ingress", async project => {
        await project.addCloudInit(awaiting(...PROXY, "busybox:1.37"));
        project.env = await world.lab.visitorEnvironment();
        const root = await world.lab.authority();
        const said = await project.follow("Start it", {
          ...OWN,
          "YOUR.DOMAIN": DOMAIN,
          // This machine cannot resolve the lab's domains.
          "curl ": `curl --cacert ${root} --connect-to "::$(pulumi stack output address):" `,
        });
        assert.match(said, /^[0-9a-f]{12}$/m);
        const address = (await project.shell("pulumi stack output address")).trim();
        const plain = `curl -sS -o /dev/null -w '%{redirect_url}' -H 'Host: hello.${DOMAIN}' http://${address}`;
        assert.equal(await project.shell(plain), `https://hello.${DOMAIN}/`);
        await project.follow("Remove it");
      });
      await ask(world, "DELETE", `domains/${DOMAIN}`);
      assert.deepEqual(await world.lab.leftovers(), before);
    },
  },
  {
    name: "example: one page shows every node's load, also that of a node that comes later",
    async run(world) {
      await world.destroy();
      await provide(world, "prom/prometheus", "v3.13.5");
      await provide(world, "prom/node-exporter", "v1.9.1");
      const cloudInit = awaiting("prom/prometheus:v3.13.5", "prom/node-exporter:v1.9.1");
      await world.up({ managers: managers(1), workers: workers(1), cloudInit });
      await withApp(world, async app => {
        const readme = "../monitoring/README.md";
        await app.follow("Start it", THIS_CLUSTER, readme);
        await everyNodeIsShown(world);
        await world.up({ managers: managers(1), workers: workers(2) });
        await everyNodeIsShown(world);
        await app.follow("Remove it", {}, readme);
      });
    },
  },
];

/** Waits until the page of examples/monitoring says of each node that it is up, and how busy it is. */
async function everyNodeIsShown(world: World): Promise<void> {
  await world.eventually(180, "every node to be on the page", async () => {
    const page = await world.onControl("curl -fsS http://localhost:9090/consoles/swarm.html");
    const rows = page.matchAll(/<th>(\S+)<\/th>\s*<td>\w+<\/td>\s*<td>up<\/td>\s*<td><meter/g);
    assert.deepEqual(
      [...rows].map(([, hostname]) => hostname).sort(),
      world.nodes.map(({ hostname }) => hostname).sort(),
    );
  });
}

/** Returns a node's page, or an empty string if nothing answers. */
async function pageOf(address: string): Promise<string> {
  return fetch(`http://${address}/`).then(
    answer => answer.text(),
    () => "",
  );
}

/** Returns the images of the tasks that run. */
async function images(world: World): Promise<string[]> {
  const tasks = await world.onControl(
    "docker stack ps --filter desired-state=running --format '{{.Image}}' --no-trunc app",
  );
  return tasks.split("\n").map(image => image.replace(/@.*/, ""));
}

/** Returns the ids of all droplets, by the cluster that their hostnames begin with. */
async function dropletsOf(world: World): Promise<Record<string, number[]>> {
  const ids: Record<string, number[]> = {};
  for (const { hostname, id } of await world.lab.droplets())
    (ids[hostname.split("-")[0] ?? ""] ??= []).push(id);
  return ids;
}
