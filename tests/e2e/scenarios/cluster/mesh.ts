/** Scenarios in which requests pass the routing mesh and virtual addresses. They share one small cluster. */
import * as assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { parse } from "yaml";

import { hasMesh } from "../../../../lab/engine/mesh";
import { fencesOf } from "../../../../tools/markdown";
import { ask, type Balancer, makeBalancer } from "../../clients/account-api";
import { command } from "../../clients/commands";
import { tryFromHere } from "../../clients/tcp";
import { pageAt, startTraffic } from "../../clients/traffic";
import { AppStack, newPassword } from "../../fixtures/app-stack";
import { containersOf, inContainer } from "../../fixtures/data";
import { loadImage, provideBusybox } from "../../fixtures/public-images/images";
import { shop } from "../../fixtures/shop";
import { stacks, WITH_STACKS } from "../../fixtures/with-stacks";
import { say } from "../../runner/make-world";
import { lastOfItsCluster, type Scenario, Skipped } from "../../runner/scenario";
import { SLOWNESS } from "../../runner/slowness";
import type { World } from "../../runner/world";
import { managers, workers } from "./configs";

/** The limit for each wait, in seconds. The kernel with IPVS may be that of an emulated machine. */
const SLOW = 600;
const IMAGE = "lab/workload:1";
const textOf = (file: string) => readFileSync(path.join(__dirname, "../../../..", file), "utf8");

/** Each check of health takes an emulated machine a second or more, so a healthy task is left alone. */
const UNTIL_HEALTHY = { interval: "1h", start_period: "10m", start_interval: "4s" };

/** Returns a web server that ends as soon as it is told to. Its page has its version and its container's name. */
const server = (port: number, replicas: number, version = 1) => ({
  image: IMAGE,
  init: true,
  command: ["sh", "-c", `cd /www; echo ${version} $$(hostname) >index.html; seq 200000 >big; exec httpd -f`],
  ports: [`${port}:80`],
  healthcheck: { test: "wget -q -O /dev/null http://127.0.0.1/", ...UNTIL_HEALTHY },
  deploy: { replicas },
});
const plain = (ports: unknown[], more: object = {}) => ({
  ...server(0, 1),
  healthcheck: undefined,
  ports,
  ...more,
});
/** The services that the cluster begins with. Some are silent, each for another cause. */
const SITE = {
  web: server(8080, 2),
  single: server(8082, 1),
  closed: plain(["9090:80"]),
  stopped: plain(["8086:80"], { deploy: { replicas: 0 } }),
  hosted: plain([{ published: 8083, target: 80, mode: "host" }], {
    deploy: { placement: { constraints: ["node.role == worker"] } },
  }),
  deaf: plain(["8084:8000"]),
  local: plain(["8085:80"], { command: "httpd -f -p 127.0.0.1:80" }),
};
/** The second version of the site, without the silent services. */
const UPDATED_SITE = { web: server(8080, 2, 2), single: server(8082, 1, 2) };

/** Returns the configuration of the cluster, with the stack `site`. */
const withSite = (services: object, more: object = {}, inbound: object[] = []) => ({
  managers: managers(1),
  workers: workers(2),
  firewall: { sshFrom: ["198.18.0.0/15"], publish: ["80", "8080", "8082-8086", "5000/udp"], inbound },
  timeouts: { drain: SLOW },
  ...stacks({ site: { compose: { services } } }),
  ...more,
});

/** Returns the URL of a port on each node. */
const onEachNode = (world: World, port: number, title = "") =>
  Object.fromEntries(
    world.nodes.map(node => [`${title}${node.name}`, `http://${node.publicAddress}:${port}/`]),
  );

/** Makes the cluster, and returns the log. */
async function create(world: World, config: Readonly<Record<string, unknown>>): Promise<string> {
  const { log } = await world.up(config);
  // A busy emulated node misses Docker's usual heartbeat of 5 s, and then loses its tasks.
  if (SLOWNESS > 1) await world.onControl("docker swarm update --dispatcher-heartbeat 30s");
  return log;
}

/** Makes the cluster, unless an earlier scenario has left it. */
async function withCluster(world: World, services: object = SITE): Promise<void> {
  if (!world.askedFor?.["app:stacks"]) await create(world, withSite(services));
}

function mesh(name: string, run: Scenario["run"]): Scenario {
  return {
    name: `mesh: ${name}`,
    alone: true,
    async run(world) {
      if (!(await hasMesh()))
        throw new Skipped("this machine's kernel has no IPVS, which the routing mesh needs");
      await world.use(WITH_STACKS);
      await run(world).catch(async (error: unknown) => {
        await showLostContacts(world);
        throw error;
      });
    },
  };
}

/** Prints what each engine has logged about losing contact with other nodes, which breaks the mesh for a while. */
async function showLostContacts(world: World): Promise<void> {
  const search =
    "journalctl --unit docker --output cat | grep -E 'memberlist: |NodeFailed|heartbeat' | tail -n 20";
  for (const { hostname } of await world.lab.droplets()) {
    const text = await world.lab
      .exec(hostname, ["sh", "-c", search], SLOW)
      .then(({ stdout }) => stdout, String);
    say(`${hostname}:\n${text}`.replaceAll(/^/gm, "     "));
  }
}

export const MESH: readonly Scenario[] = [
  mesh("a published port answers on every node, unless the firewall closes it; the guard holds", answers),
  mesh("`status` names the cause of a silent site", silentSites),
  mesh("a deployment loses no request, with one replica and with two", deployments),
  mesh("an application reaches PostgreSQL by its virtual address, and UDP is answered", application),
  lastOfItsCluster(mesh("behind a load balancer no request fails while nodes change", changes)),
];

async function answers(world: World): Promise<void> {
  await world.destroy();
  const log = await create(
    world,
    withSite(
      {},
      stacks({
        site: { compose: { services: SITE } },
        hello: { compose: parse(textOf("examples/hello/compose.yaml")) as object, variables: { IMAGE } },
      }),
    ),
  );
  assert.match(log, /services.closed publishes 9090\/tcp, which the cluster's firewall blocks/);
  assert.doesNotMatch(log, /services.web publishes/);
  const big = Array.from({ length: 200_000 }, (_, i) => `${i + 1}\n`).join("");
  const tasks = await containersOf(world, "site_web");
  assert.ok(world.nodes.some(node => tasks.every(({ hostname }) => hostname !== node.hostname)));
  for (const address of [...world.nodes.map(node => node.publicAddress), world.output("controlEndpoint")]) {
    assert.equal(await pageAt(`http://${address}/`), "Hello from your swarm");
    const pages = new Set<string>();
    for (let i = 0; i < 4; i++) pages.add(await pageAt(`http://${address}:8080/`));
    assert.deepEqual([...pages].sort(), tasks.map(({ id }) => `1 ${id}\n`).sort());
    assert.ok((await pageAt(`http://${address}:8080/big`)) === big, `${address} has changed a large answer`);
    assert.deepEqual(await tryFromHere([{ address, port: 9090 }]), ["dropped"]);
  }
  assert.match(await world.onControl("curl -fsS http://127.0.0.1:9090/"), /^1 /);

  const [virtual = ""] = (
    await world.onControl(
      "docker service inspect --format '{{(index .Endpoint.VirtualIPs 1).Addr}}' site_web",
    )
  ).split("/");
  for (const name of ["web", virtual])
    assert.equal(
      await inContainer(world, "site_closed", `wget -q -O - http://${name}/big | wc -l`),
      "200000",
    );

  const { privateAddress } = world.node("manager-0");
  const doors = [`${privateAddress} 2377`, `${privateAddress} 7946`, "169.254.169.254 80"];
  const tries = doors.map(door => `nc -w 10 ${door} </dev/null 2>&1 | grep -c 'timed out'`);
  assert.equal(await inContainer(world, "site_closed", tries.join("; ")), "1\n1\n1");
}

/**
 * Returns the pause between requests in ms: half a second, or longer if the machine is so slow that the requests
 * would take over a third of its time. The remaining time is left for the change that is being tested.
 */
async function pauseFor(urls: readonly string[]): Promise<number> {
  const began = performance.now();
  for (const url of urls) await pageAt(url);
  return Math.max(500, 3 * (performance.now() - began));
}

/** Requests each URL throughout a change, and returns the names of the URLs at which a request has failed. */
async function failingUrls(
  title: string,
  urls: Readonly<Record<string, string>>,
  change: () => Promise<unknown>,
  mostOpen?: number,
): Promise<string[]> {
  const pause = await pauseFor(Object.values(urls));
  const traffic = Object.entries(urls).map(([name, url]) =>
    startTraffic(`${title}, ${name}`, () => pageAt(url), pause, mostOpen),
  );
  const stop = () => Promise.all(traffic.map(requests => requests.stop()));
  await change().finally(stop);
  const failures = await stop();
  return Object.keys(urls).filter((_, index) => failures[index]?.length);
}

async function deployments(world: World): Promise<void> {
  const second = withSite(UPDATED_SITE);
  await withCluster(world);
  const urls = { ...onEachNode(world, 8082, "one replica, "), ...onEachNode(world, 8080, "two replicas, ") };
  assert.deepEqual(await failingUrls("a deployment", urls, () => world.up(second)), []);
  for (const url of Object.values(urls)) assert.match(await pageAt(url), /^2 /);
}

async function silentSites(world: World): Promise<void> {
  await withCluster(world);
  const said = await command(world, "status", 1);
  say(said.slice(said.indexOf("PORT ")).replaceAll(/^/gm, "     "));
  assert.match(said, /8080\/tcp +site_web +all nodes/);
  assert.match(said, /9090\/tcp of site_closed is closed in the firewall/);
  assert.match(said, /8086\/tcp of site_stopped does not respond, because the service has no running task/);
  assert.match(said, /8083\/tcp of site_hosted has `mode: host`, so it answers only on worker-\d/);
  assert.match(said, /8084\/tcp of site_deaf .* nothing listens.\s+The container listens on 80: .*"8084:80"/);
  assert.match(said, /8085\/tcp of site_local .* listens only on localhost/);
  assert.equal(said.match(/the port \d/g)?.length, 5);
  assert.doesNotMatch(said, /overlay networks|7946|NAT rules/);
}

const ECHO = `import socket
s = socket.socket(type=socket.SOCK_DGRAM)
s.bind(("", 5000))
while True:
    s.sendto(*s.recvfrom(2000))`;

async function application(world: World): Promise<void> {
  // The job that removes the stack's volumes runs this image.
  provideBusybox(world);
  await withCluster(world, UPDATED_SITE);
  // An earlier scenario may have left the stack `hello` on port 80, which the shop needs.
  await world.ensure(withSite(UPDATED_SITE));
  const pool = world.nodes.filter(({ name }) => name.startsWith("worker"));
  await Promise.all([loadImage(world, "postgres", "17", pool), loadImage(world, "shop", "1")]);
  const app = new AppStack(world);
  app.password = newPassword();
  const file = (version: number) => {
    const { services, ...others } = shop(String(version), version);
    const slowly = (name: string, more: object = {}) => {
      const { healthcheck } = services[name] as { healthcheck: object };
      return { ...services[name], healthcheck: { ...healthcheck, ...UNTIL_HEALTHY, timeout: "2m" }, ...more };
    };
    const ports = ["5000:5000/udp", "5001:5000/udp"];
    const echo = { image: "shop:1", init: true, entrypoint: ["python3", "-c", ECHO], ports };
    return {
      ...others,
      services: { ...services, postgres: slowly("postgres", { deploy: {} }), web: slowly("web"), echo },
    };
  };
  // The next scenario replaces a worker, which the database's volume would keep in the swarm.
  const deploy = (version: number) => app.up(file(version), { removeVolumes: true });
  assert.match((await deploy(1)).log, /services.echo publishes 5001\/udp, which the cluster's firewall/);
  const urls = onEachNode(world, 80);
  // A deployment slows an emulated machine down, and PostgreSQL would never catch up with a backlog of requests.
  // The price of this limit is that a short outage goes unnoticed while a request waits.
  const mostOpen = SLOWNESS > 1 ? 1 : Infinity;
  assert.deepEqual(await failingUrls("a release with a migration", urls, () => deploy(2), mostOpen), []);
  for (const url of Object.values(urls)) assert.equal(await pageAt(url), "2 ('Swarm', 5)");
  for (const { publicAddress } of world.nodes) {
    assert.equal(await echoOf(publicAddress, 5000), "hello");
    await assert.rejects(echoOf(publicAddress, 5001), /abort/);
  }
  await app.destroy();
}

async function echoOf(address: string, port: number): Promise<string> {
  const socket = createSocket("udp4");
  try {
    socket.send("hello", port, address);
    return String((await once(socket, "message", { signal: AbortSignal.timeout(10_000) }))[0]);
  } finally {
    socket.close();
  }
}

async function changes(world: World): Promise<void> {
  provideBusybox(world);
  const manual = fencesOf(textOf("docs/networking.md")).find(({ text }) => text.includes("in-service"));
  const { services } = parse(manual?.text ?? "") as { services: object };
  const site = { web: server(8080, 2, 2), ...services };
  await withCluster(world, site);
  const { id, ip } = await balancer(world);
  const config = (more: object) => withSite(site, more, [{ ports: "8081", loadBalancers: [id] }]);
  await world.up(config({}));
  const url = `http://${ip}/`;
  await world.eventually(SLOW, "the load balancer to answer", () => pageAt(url));

  const change = async (title: string, more: object, mayFail: readonly string[]) => {
    const urls = { "the load balancer": url, ...onEachNode(world, 8080) };
    const failing = await failingUrls(title, urls, () => world.up(config(more)));
    // The scenario ends at the first failure, while the affected nodes and their logs still exist.
    const unexpected = failing.filter(name => !mayFail.includes(name));
    assert.deepEqual(unexpected, [], `requests to ${unexpected.join(", ")} failed during ${title}`);
    // A new node serves as soon as `up` has ended.
    for (const one of Object.values(onEachNode(world, 8080))) assert.match(await pageAt(one), /^2 /);
  };
  const daemon = { raw: { "max-concurrent-downloads": 2 } };
  const replaced = { nodes: { 0: { revision: "r2" } } };
  await change("a new node", { workers: workers(3) }, []);
  await change("a replacement of worker-0", { workers: workers(3, replaced) }, ["worker-0"]);
  await change("a scale-in of worker-2", { workers: workers(2, replaced) }, ["worker-2"]);
  const all = ["manager-0", "worker-0-r2", "worker-1"];
  await change("a rolling update", { workers: workers(2, replaced), daemon }, all);
  await ask(world, "DELETE", `load_balancers/${id}`);
}

/** Makes the load balancer that docs/networking.md describes. */
function balancer(world: World): Promise<Balancer> {
  return makeBalancer(world, {
    name: "mesh",
    tag: world.output("tag"),
    health_check: {
      protocol: "tcp",
      port: 8081,
      check_interval_seconds: 5,
      healthy_threshold: 2,
      unhealthy_threshold: 3,
    },
  });
}
