/** A site grows from one droplet to three managers behind a load balancer, and gives up the load balancer again. */
import * as assert from "node:assert/strict";
import { Resolver } from "node:dns/promises";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { ask } from "../../clients/account-api";
import { labAuthority, pageOf, provideProxy, PROXY, type Site } from "../../clients/https";
import { pageAt } from "../../clients/traffic";
import { DOMAIN } from "../../fixtures/ingress-app/app";
import { Outside } from "../../fixtures/outside";
import { awaiting, provide } from "../../fixtures/public-images/images";
import { say } from "../../runner/make-world";
import { ofItsOwnCluster, type Scenario } from "../../runner/scenario";
import { SLOWNESS } from "../../runner/slowness";
import type { World } from "../../runner/world";
import { managers } from "../cluster/configs";
import { killedWhen } from "../failures/kills";

const HOST = `shop.${DOMAIN}`;
const EVERY_MS = 500;
/** Most of it is the load balancer's two health checks, 5 s apart. */
const LONGEST_OUTAGE_SECONDS = 20 * SLOWNESS;

function shop(replicas: number): object {
  const services = {
    web: {
      image: "shop:1",
      entrypoint: ["python3", "/app.py"],
      configs: ["app.py"],
      environment: { VERSION: "1", DATABASE_URL: "postgres://postgres:a-long-password@db" },
      volumes: ["uploads:/uploads"],
      healthcheck: {
        test: `python3 -c 'import socket; socket.create_connection(("127.0.0.1", 8000))'`,
        interval: "5s",
        start_period: "5m",
      },
      "x-ports": [`${HOST}:8000/https`],
      deploy: { replicas },
    },
    db: {
      image: "postgres:17",
      environment: { POSTGRES_PASSWORD: "a-long-password" },
      volumes: ["rows:/var/lib/postgresql/data"],
      deploy: { endpoint_mode: "dnsrr" },
    },
  };
  const configs = {
    "app.py": { content: readFileSync(path.join(__dirname, "../../fixtures/gallery/web/app.py"), "utf8") },
  };
  return { shop: { compose: JSON.stringify({ services, configs, volumes: { rows: null, uploads: null } }) } };
}

/** A visitor without a DNS cache, who adds a row with each request, and retries none. */
class Visitor {
  private readonly resolver = new Resolver();
  private readonly acknowledged: string[] = [];
  private next = 0;

  public constructor(
    private readonly world: World,
    nameServer: string,
    private readonly ca: string,
  ) {
    this.resolver.setServers([nameServer]);
  }

  public async site(): Promise<Site> {
    const [address = ""] = await this.resolver.resolve4(HOST);
    return { name: HOST, address, ca: this.ca };
  }

  /** Writes rows during a change and until the site serves again, and checks all rows. Returns when the failed requests began. */
  public async during(title: string, change: () => Promise<unknown>): Promise<number[]> {
    const requests: Promise<unknown>[] = [];
    const failures: number[] = [];
    const timer = setInterval(() => {
      const at = new Date();
      const note = (error: unknown) => {
        failures.push(at.getTime());
        this.world.report(`${at.toISOString()} ${String(error)}`);
      };
      requests.push(this.write().catch(note));
    }, EVERY_MS);
    await change()
      .then(() => this.world.eventually(120, "the site to accept a row", () => this.write()))
      .finally(() => clearInterval(timer));
    await Promise.all(requests);
    const rows = new Set((await pageOf(await this.site())).split(" "));
    const lost = this.acknowledged.filter(row => !rows.has(row));
    say(
      `       ${title}: ${failures.length} of ${requests.length} requests failed (${secondsOf(failures)} s); ${lost.length} of ${this.acknowledged.length} rows lost`,
    );
    assert.deepEqual(lost, []);
    return failures;
  }

  private async write(): Promise<void> {
    const row = `row-${this.next++}`;
    const { address, ca } = await this.site();
    const headers = { host: HOST, "content-length": 0 };
    await pageAt(`https://${address}/${row}`, 10, { method: "POST", servername: HOST, ca, headers });
    this.acknowledged.push(row);
  }
}

const secondsOf = (failures: readonly number[]) => (failures.length * EVERY_MS) / 1000;

export const GROWTH: Scenario = {
  ...ofItsOwnCluster(
    "growth: one edit adds two managers and a load balancer, with a short outage",
    async world => {
      await provideProxy(world, /manager/);
      await provide(world, "postgres", "17", /manager-0/);
      await provide(world, "shop", "1", /manager-0/);
      await ask(world, "POST", "domains", { name: DOMAIN });
      await Outside.with(world, outside => story(world, outside));
      await world.destroy();
      await ask(world, "DELETE", `domains/${DOMAIN}`);
    },
  ),
  alone: true,
};

async function story(world: World, outside: Outside): Promise<void> {
  const env = await world.lab.visitorEnvironment();
  const names = { domains: [HOST], records: ["@"] };
  const small = {
    managers: managers(1),
    workers: {},
    firewall: { sshFrom: ["198.18.0.0/15"] },
    cloudInit: awaiting(...PROXY, "postgres:17", "shop:1"),
    ingress: { ...names, loadBalancer: false, letsEncrypt: outside.letsEncrypt },
    stacks: shop(1),
  };
  const grown = {
    ...small,
    managers: managers(3),
    cloudInit: awaiting(...PROXY),
    ingress: names,
    stacks: shop(2),
  };
  const back = { ...grown, ingress: small.ingress };
  const direct = { env: await outside.visitorEnvironment() };
  const preview = async (config: typeof grown) =>
    (await world.driver.preview(world.config(config), { env })).log;

  await world.up(small, direct);
  const authorities = `${await outside.root()}\n${await labAuthority(world)}`;
  const visitor = new Visitor(world, String(env.SWARM_LAB_NAME_SERVER), authorities);
  /** Applies a configuration, and asserts that the old address serves until the proxy is updated. */
  const switchTo = async (title: string, config: typeof grown, options = { env }) => {
    const failures = await visitor.during(title, () => world.up(config, options));
    const updated = await world.onControl(
      "docker service inspect --format '{{.UpdateStatus.StartedAt.UnixMilli}}' ingress_traefik",
    );
    // A request that was under way at that moment may fail too.
    assert.ok(Math.min(...failures) > Number(updated) - 2000, "requests failed before the proxy was updated");
    assert.equal((await visitor.site()).address, world.output("ingressAddress"));
    return secondsOf(failures);
  };

  assert.match(await preview(grown), /turning the load balancer on interrupts/);
  const seconds = await switchTo("three managers and a load balancer", grown);
  await world.unchanged(grown, { env });

  // The proxy must not get by with the certificate from before the growth.
  await world.onControl("rm /var/lib/docker/volumes/ingress_certificates/_data/acme.json");
  assert.match(await preview(back), /turning the load balancer off interrupts/);
  await switchTo("without the load balancer again", back, direct);

  const { address } = await visitor.site();
  const broken = { ...grown, ingress: { ...names, images: { traefik: "lab/workload:1" } } };
  await visitor.during("a switch whose proxy cannot start", async () =>
    assert.match(await world.upFails(broken, { env }), /rolled back/),
  );
  assert.equal((await visitor.site()).address, address);
  await switchTo("the next attempt", grown);

  await visitor.during("a switch that is killed and repeated", async () => {
    await killedWhen(world, back, async () => (await visitor.site()).address === address);
    await world.driver.cancel();
    await world.up(back, direct);
  });
  await world.unchanged(back, direct);
  assert.ok(seconds <= LONGEST_OUTAGE_SECONDS, `requests failed for ${seconds} s`);
}
