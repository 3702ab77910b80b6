/** The maintenance page of a stack that shares a host name with the stack `shop`, and migrates in `pre_start`. */
import * as assert from "node:assert/strict";

import type { StatusReport } from "../../../../commands/verbs/status/report";
import { passIn } from "../../../../components/network/maintenance-page";
import { command, pulumi } from "../../clients/commands";
import { DirectStack } from "../../clients/direct-stack";
import type { Site } from "../../clients/https";
import { type Ping, withHeartbeat } from "../../fixtures/heartbeat";
import { DOMAIN, visit } from "../../fixtures/ingress-app/app";
import { forwardingTo, serving } from "../../fixtures/small-apps";
import { shell } from "../../fixtures/workloads";
import type { World } from "../../runner/world";
import { Receiver } from "../commands/truthful-alerts";

const PAGE = /^503 <!doctype html>.*Down for maintenance/;
const IS_ON = /the maintenance page of ledger is on, so visitors get 503/;
const PAGE_SERVICES = "docker service ls --quiet --filter name=digitalocean-swarm-maintenance-page";

interface Setup {
  readonly world: World;
  readonly config: Record<string, unknown>;
  readonly env: Readonly<Record<string, string>>;
  /** The site of `shop`. */
  readonly shop: Site;
}

interface Release {
  readonly script?: string;
  readonly hosts?: readonly string[];
  readonly replicas?: number;
}

const fileOf = ({ script = forwardingTo("db"), hosts = ["ledger"], replicas = 1 }: Release = {}) => ({
  services: {
    db: shell(serving(200), { deploy: { endpoint_mode: "dnsrr" } }),
    web: shell(script, {
      "x-ports": [...hosts.map(host => `${host}.${DOMAIN}:8000`), `shop.${DOMAIN}/ledger:8000`],
      pre_start: [{ command: "wget -qO- db:8000" }],
      depends_on: ["db"],
      deploy: { replicas },
    }),
  },
});

export const pageWithoutDatabase = (setup: Setup): Promise<void> =>
  withHeartbeat(setup.world, (url, pings) => showsPage(setup, url, pings));

async function showsPage({ world, config, env, shop }: Setup, url: string, pings: Ping[]): Promise<void> {
  const stack = new DirectStack(world, "ledger");
  const site = { ...shop, name: `ledger.${DOMAIN}` };
  const configOf = (release?: Release) => ({
    ...config,
    alerts: { url },
    stacks: { ...(config.stacks as object), ledger: { compose: JSON.stringify(fileOf(release)) } },
  });
  const up = async (release?: Release) => (await world.up(configOf(release), { env })).log;
  const shows = (at: Site, page: RegExp) =>
    world.eventually(120, `${String(page)} at ${at.name}`, async () => assert.match(await visit(at), page));
  await up();
  await shows(site, /^200/);

  // The database refuses the application, so no release can pass its migration.
  await stack.exec("db", "echo 500 >/status.tmp");
  const before = await stack.container("web");
  assert.match(await command(world, "maintenance-page on", 2), /name one of ledger, shop/);
  assert.match(
    await command(world, "maintenance-page on ledger"),
    /^Done: the maintenance page of ledger is on.*\n?$/,
  );
  assert.match(await visit(site), PAGE);
  assert.match(await visit(shop, "/ledger"), PAGE);
  assert.match(await visit(shop), /^200 shop_web/);
  assert.deepEqual(await stack.container("web"), before);
  assert.match(await command(world, "status", 1, { env }), /ledger.example.org responds with 500/);
  await stack.exec("db", "echo 200 >/status.tmp");

  // A release behind the page is judged.
  const failed = await world.upFails(configOf({ script: serving(500) }), { env });
  assert.match(failed, /rolled back[^]*ledger.example.org responds with 500, but it worked before/);
  assert.match(await visit(site), PAGE);

  // A new host name gets the page, and a certificate.
  const twoHosts = { hosts: ["ledger", "books"] };
  const added = await up(twoHosts);
  assert.match(added, /ledger_web serves https:\/\/books.example.org/);
  assert.match(added, IS_ON);
  await shows({ ...site, name: `books.${DOMAIN}` }, PAGE);
  const unchanged = await up(twoHosts);
  assert.match(unchanged, IS_ON);

  // `status` and the alerts see the application.
  const status = await command(world, "status --json", 0, { env });
  const { maintenancePages, urls } = JSON.parse(status) as StatusReport;
  assert.deepEqual(maintenancePages, ["ledger"]);
  assert.equal(urls.find(({ url }) => url === `https://${site.name}`)?.status, 200);
  pings.length = 0;
  assert.match(await new Receiver(world, pings).staysQuiet(), /\d+ URLs/);

  const labels = await world.onControl(
    `docker service inspect --format '{{json .Spec.Labels}}' $(${PAGE_SERVICES})`,
  );
  const pass = passIn(JSON.parse(labels) as Record<string, string>) ?? assert.fail(labels);
  const proxyLog = await command(world, "logs --tail all traefik");
  for (const text of [failed, added, unchanged, status, proxyLog, await pulumi(world, ["stack", "export"])])
    assert.ok(!text.includes(pass), text);

  // The page outlasts the stack's tasks, and the proxy's.
  await up({ ...twoHosts, replicas: 0 });
  await world.onControl("docker service update --quiet --force ingress_traefik");
  await shows(site, PAGE);
  await shows(shop, /^200 shop_web/);

  // The switch needs no lock, so it works during a deployment.
  await command(world, "maintenance-page off");
  assert.doesNotMatch(await visit(site), PAGE);
  const deployed = up({ script: `until [ -e /go ]; do sleep 1; done; ${serving(200)}` });
  const switched = async () => {
    await stack.container("web");
    await command(world, "maintenance-page on ledger").finally(() => stack.exec("web", "touch /go"));
  };
  assert.match((await Promise.all([deployed, switched()]))[0], IS_ON);
  assert.match(await visit(site), PAGE);
  await command(world, "maintenance-page off");
  assert.match(await visit(site), /^200/);

  await command(world, "maintenance-page on ledger");
  await world.up(config, { env });
  assert.equal(await world.onControl(PAGE_SERVICES), "");
}
