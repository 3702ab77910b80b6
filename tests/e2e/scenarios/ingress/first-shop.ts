import * as assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { endpointForThisKernel } from "../../../../lab/engine/mesh";
import { ask } from "../../clients/account-api";
import { cli } from "../../clients/commands";
import { failuresDuring, labAuthority, pageOf, provideProxy, PROXY } from "../../clients/https";
import { UserProject } from "../../clients/project";
import { containersOf } from "../../fixtures/data";
import { Outside } from "../../fixtures/outside";
import { inside } from "../../fixtures/prepared-droplet";
import { awaitingOnStock, provide } from "../../fixtures/public-images/images";
import type { Scenario } from "../../runner/scenario";
import type { OutputNode, World } from "../../runner/world";

const DOMAIN = "example.org";
/** How long requests are counted after a droplet has lost its power. The swarm has replaced its tasks by then. */
const AFTER_LOSS_MS = 60_000;

/** examples/shop as its README says, on droplets as DigitalOcean's Debian 13 makes them. */
export const FIRST_SHOP: Scenario = {
  name: "first hour: the shop goes from its folder to HTTPS behind a load balancer, and no request fails while it changes",
  account: "new",
  alone: true,
  async run(world) {
    await provide(world, "postgres", "17", /swarm-db/);
    await provideProxy(world);
    await ask(world, "POST", "domains", { name: DOMAIN });
    await Outside.with(world, outside =>
      UserProject.nodejs(world, "shop", project => story(world, outside, project)),
    );
    await ask(world, "DELETE", `domains/${DOMAIN}`);
  },
};

async function story(world: World, outside: Outside, project: UserProject): Promise<void> {
  project.env = outside.env;
  await project.addCloudInit(awaitingOnStock(...PROXY) + outside.trust);
  await project.insert("index.ts", /new SwarmCluster\(.*\{/, ` dockerMirror: "${world.lab.dockerMirror}",`);
  await project.insert("compose.yaml", /^ {2}db:$/m, await endpointForThisKernel());
  const started = await project.follow("Start it", {
    "YOUR.OWN.ADDRESS/32": "198.18.0.0/15",
    "YOUR.DOMAIN": DOMAIN,
    // The lab has no registry of DigitalOcean's.
    "registry YOUR-REGISTRY && docker login registry.digitalocean.com": `repository ${outside.repository}\npulumi config set --secret dockerConfig '${outside.dockerConfig()}'`,
  });
  assert.match(started, /shop_web serves https:\/\/shop.example.org/);
  const address = String((await project.outputs()).address);
  const ca = await labAuthority(world);
  const site = { name: `shop.${DOMAIN}`, address, ca };
  assert.equal((await outside.run(`getent hosts ${site.name}`)).split(" ")[0], address);
  assert.match(await pageOf(site), /Our books[^]*The Life of the Bee[^]*You are at 198\.18\.\d+\.1\./);
  const builds = async () => (await outside.calls()).filter(call => call === "buildx build").length;
  assert.equal(await builds(), 1);

  await project.shell("pulumi up --expect-no-changes");
  assert.deepEqual(await outside.calls(), []);
  const command = (line: string) => project.shell(`node ${cli().join(" ")} ${line}`);
  assert.match(await command("status"), /Nothing is wrong/);
  assert.match(await command("logs web"), /^(?=[^]*shop_web\.1\..*GET)(?=[^]*shop_web\.2\..*GET)/);
  await project.shell(`echo "INSERT INTO books VALUES ('Swarm')" >rows.sql`);
  await command("exec db psql --username postgres <rows.sql");
  await command("exec shop_db pg_dump --username postgres --format custom >shop.dump");
  assert.match(await command("exec db pg_restore --file - <shop.dump"), /^Swarm$/m);
  const dumps = async () => {
    await command("run dump");
    return (await command("volumes export shop_dumps | tar -t | sort")).match(/\S+\.dump/g) ?? [];
  };
  const [first] = await dumps();
  await command(`volumes export shop_dumps | tar -xO ${first} >shop.dump`);
  assert.match(await command("exec db pg_restore --file - <shop.dump"), /The Life of the Bee/);
  await assert.rejects(command("exec web false"), { exitCode: 1 });

  const edit = (change: string, file = "index.ts") =>
    project.shell(`sed -i '${change}' ${file} && pulumi up`);
  const failures = await failuresDuring(site, "a deployment", () => project.follow("Release a change"));
  assert.match(await pageOf(site), /Our finest books/);
  assert.equal(await builds(), 1);
  failures.push(...(await failuresDuring(site, "the old commit", () => edit("s/finest //", "app/shop.py"))));
  assert.match(await pageOf(site), /Our books/);
  assert.equal(await builds(), 0);

  // The database is down while its own node is updated, so only the managers are.
  const ofManagers = 's/count: 3,/& daemon: { raw: { "max-concurrent-downloads": 2 } },/';
  failures.push(...(await failuresDuring(site, "a rolling update", () => edit(ofManagers))));
  const replaced = 's/count: 3,/& nodes: { 0: { revision: "r2" } },/';
  failures.push(...(await failuresDuring(site, "the replacement of a manager", () => edit(replaced))));
  for (const [from, to] of [
    [3, 5],
    [5, 3],
  ]) {
    const scale = () => edit(`s/count: ${from},/count: ${to},/`);
    failures.push(...(await failuresDuring(site, `from ${from} to ${to} managers`, scale)));
  }

  const managers = (await project.outputs()).managers as OutputNode[];
  await edit("s/replicas: 2/replicas: 4/", "compose.yaml");
  const hosts = (await containersOf(world, "shop_web")).map(({ hostname }) => hostname);
  assert.ok(hosts.includes(managers[0]?.hostname ?? ""), "the node that has joined later runs no task");

  const lost = managers.slice(1).find(({ hostname }) => hosts.includes(hostname))?.hostname ?? "";
  await failuresDuring(site, "a droplet without power", async () => {
    await world.lab.act(lost, "power_off");
    await sleep(AFTER_LOSS_MS);
  });
  await world.eventually(120, "every request to be answered", async () => {
    for (let i = 0; i < 12; i++) await pageOf(site);
  });
  const inSwarm = (line: string) => inside(world, managers[0]?.hostname ?? "", line);
  assert.equal((await inSwarm("docker node ls")).code, 0, "two of three managers have no quorum");

  // Without a leader, the filter holds the engine's errors back, so Traefik keeps its routes.
  for (const { hostname } of managers.slice(1))
    if (hostname !== lost) await world.lab.act(hostname, "power_off");
  await world.eventually(120, "the swarm to have no leader", async () =>
    assert.match((await inSwarm("docker node ls")).stderr, /does not have a leader/),
  );
  const filter = "/var/lib/docker/volumes/ingress_questions/_data/filter";
  assert.match((await inSwarm(`curl -sS -m 30 --unix-socket ${filter} localhost/tasks`)).stderr, /timed out/);
  // The routes still include the dead manager's tasks, up to two of the four. A request whose three attempts all go to
  // those gets 504. A route that was dropped would give 404.
  await world.eventually(120, "most requests to be answered, and the others to time out", async () => {
    const errors: string[] = [];
    for (let i = 0; i < 12; i++) await pageOf(site).catch((error: unknown) => errors.push(String(error)));
    assert.ok(errors.length <= 4 && errors.every(error => error.endsWith("answered 504")), errors.join(", "));
  });
  for (const { hostname } of managers.slice(1)) await world.lab.act(hostname, "power_on");
  await world.eventually(180, "the cluster to be whole", () => command("status"));

  await project.follow("Replace the database's node");
  await world.eventually(180, "the database to have its rows", async () =>
    assert.match(await pageOf(site), /Swarm/),
  );
  await world.eventually(180, "a new dump beside the first", async () => {
    const all = await dumps();
    assert.ok(all.length > 1 && all[0] === first, all.join(", "));
  });
  await project.follow("Remove it");
  assert.deepEqual(failures, []);
}
