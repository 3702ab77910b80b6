/** The ingress in its two forms, as real applications and two stacks use it. */
import * as assert from "node:assert/strict";
import { rm } from "node:fs/promises";
import * as path from "node:path";

import type { StatusReport } from "../../../../commands/verbs/status/report";
import { releasedProgram } from "../../../upgrade/released-program";
import { ask } from "../../clients/account-api";
import { swarm } from "../../clients/commands";
import { DirectStack, sideBySide } from "../../clients/direct-stack";
import { failuresDuring, labAuthority, provideProxy, PROXY, type Site } from "../../clients/https";
import { DOMAIN, fileOf, idleWebsocket, server, upload, visit } from "../../fixtures/ingress-app/app";
import { Outside } from "../../fixtures/outside";
import { awaiting } from "../../fixtures/public-images/images";
import { operatorAddress } from "../../fixtures/test-hosts";
import { say } from "../../runner/make-world";
import { lastOfItsCluster, needsRelease, type Scenario } from "../../runner/scenario";
import { failing, type World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";
import { balancerCases } from "./balancer";
import { casesOf, casesWithTraffic } from "./cases";
import { certificateCases, ON_WORKER } from "./certificates";
import { changesFlags } from "./flags";
import { pageWithoutDatabase } from "./maintenance-page";
import { editsRecords, OTHER, recordsWith } from "./records";

const SLOW_SECONDS = 90;

const stackOf = (services: object) => ({ compose: JSON.stringify(fileOf(services)) });
const SHOP = {
  web: server([`shop.${DOMAIN}`, `www.${DOMAIN}`, OTHER], ON_WORKER),
  api: server([`shop.${DOMAIN}/api`, `api.stage.${DOMAIN}`], ON_WORKER),
};
const INGRESS = { domain: DOMAIN, domains: [OTHER, `stage.${DOMAIN}`], accessLog: true };

function withDomains(name: string, run: Scenario["run"]): Scenario {
  return lastOfItsCluster({
    name,
    account: "new",
    async run(world) {
      await provideProxy(world);
      for (const domain of [DOMAIN, OTHER])
        await world.selection.once(domain, () => ask(world, "POST", "domains", { name: domain }));
      await run(world);
      const address = world.output("ingressAddress");
      await world.destroy();
      assert.deepEqual(await recordsWith(world, address), {});
      for (const domain of [DOMAIN, OTHER]) await ask(world, "DELETE", `domains/${domain}`);
    },
  });
}

export const INGRESS_SCENARIOS: readonly Scenario[] = [
  withDomains("ingress: behind a load balancer, each URL reaches its own service", behindBalancer),
  withDomains("ingress: without a load balancer, each URL reaches its own service", world =>
    Outside.with(world, outside => withoutBalancer(world, outside)),
  ),
  {
    ...withDomains(
      "ingress: that of 0.4.0 is upgraded, its proxy and stacks change, and no request fails",
      upgraded,
    ),
    alone: true,
  },
];

type Config = Record<string, unknown>;
type Env = Readonly<Record<string, string>>;

async function behindBalancer(world: World): Promise<void> {
  const env = await world.lab.visitorEnvironment();
  const shop = stackOf({ ...SHOP, any: server([`*.${DOMAIN}`]) });
  const config = {
    managers: managers(1),
    workers: workers(1),
    cloudInit: awaiting(...PROXY),
    ingress: INGRESS,
  };
  const preview = (more: Config) => world.driver.preview(world.config({ ...config, ...more }), { env });
  await world.selection.once("refusals", async () => {
    await world.lab.behave({ undelegated: [OTHER] });
    assert.match((await preview({})).log, /example.net has the name servers ns1.registrar.example/);
    await world.lab.behave({ undelegated: [], certificatesFail: true });
    assert.match(
      await failing("preview", preview({ stacks: { shop: stackOf({ web: server([`a.b.${DOMAIN}`]) }) } })),
      /but not a.b.example.org; add b.example.org to the `domains`/,
    );
    assert.match(await world.upFails(config, { env }), /unexpected state 'error'/);
    await world.lab.behaveAsUsual();
  });
  const { log } = await world.up({ ...config, stacks: { shop } }, { env });
  const site = { name: "", address: world.output("ingressAddress"), ca: await labAuthority(world) };
  await balancerCases({ world, config: { ...config, stacks: { shop } }, env, site });

  assert.match(log, /shop_any serves https:\/\/\*.example.org/);
  assert.match(await visit({ ...site, name: `anything.${DOMAIN}` }, "/api"), /^200 shop_any \/api/);
  await serves(world, { ...config, stacks: { shop } }, env, site, log);

  // A renewal fails, and the stack gets another name.
  await world.lab.behave({ certificatesFail: true });
  await world.lab.behaveAsUsual();
  const renamed = { ...config, stacks: { store: shop } };
  await world.up(renamed, { env });
  assert.match(await visit({ ...site, name: `shop.${DOMAIN}` }), /^200 store_web/);
  const { certificates } = await ask<{ certificates: { state: string }[] }>(world, "GET", "certificates");
  assert.deepEqual(
    certificates.map(({ state }) => state),
    ["verified"],
  );
  await world.unchanged(renamed, { env });

  // One update removes a domain from the certificate, and its name from the stack.
  const store = stackOf({ web: SHOP.web });
  await world.up({ ...config, ingress: { ...INGRESS, domains: [OTHER] }, stacks: { store } }, { env });
  assert.match(await visit({ ...site, name: `shop.${DOMAIN}` }), /^200 store_web/);
  await assert.rejects(visit({ ...site, name: `api.stage.${DOMAIN}` }), /altnames/);
}

async function withoutBalancer(world: World, outside: Outside): Promise<void> {
  const env = await outside.visitorEnvironment();
  const ingress = { ...INGRESS, loadBalancer: false, letsEncrypt: outside.letsEncrypt };
  const config = {
    managers: managers(1),
    workers: workers(1),
    firewall: { sshFrom: ["198.18.0.0/15"] },
    cloudInit: awaiting(...PROXY) + outside.trust,
    ingress,
    stacks: { shop: stackOf(SHOP) },
  };
  const wildcard = { ...config, stacks: { shop: stackOf({ web: server([`*.${DOMAIN}`]) }) } };
  assert.match(
    await failing("preview", world.driver.preview(world.config(wildcard), { env })),
    /needs a wildcard certificate, which requires a load balancer/,
  );
  const { log } = await world.up(config, { env });
  const site = { name: "", address: world.output("ingressAddress"), ca: await outside.root() };
  const shop = { ...site, name: `shop.${DOMAIN}` };
  await certificateCases({ world, outside, config, env, site: shop });
  await serves(world, config, env, site, log);
  const opens = async ({ publicAddress }: { publicAddress: string }) =>
    fetch(`http://${publicAddress}/`, { signal: AbortSignal.timeout(5000), redirect: "manual" }).then(
      () => true,
      () => false,
    );
  await world.inside(world.node("worker-0"), "systemd-run busybox httpd -f -p 80");
  assert.deepEqual(await Promise.all(world.nodes.map(opens)), [true, false]);
  await sideBySide(world, { flags: () => changesFlags(world, config, env, shop) });
  await editsRecords(world, config, env);

  // The proxy's tag gets a patch release in a private registry.
  const [manager = assert.fail()] = world.nodes;
  const image = `${outside.repository}:v3.7`;
  const release = async (patch: number) => {
    const { code, stderr } = await world.inside(
      manager,
      `set -e; mkdir -p /tmp/login; echo '${outside.dockerConfig("me", "lab")}' >/tmp/login/config.json
      docker commit --change 'ENV PATCH=${patch}' "$(docker create ${PROXY[0]})" ${image}
      docker --config /tmp/login push ${image}; docker rmi ${image}`,
    );
    assert.equal(code, 0, stderr);
  };
  const patch = () => world.onControl("docker exec $(docker ps -qf name=ingress_traefik) printenv PATCH");
  const own = {
    ...config,
    ingress: { ...ingress, images: { traefik: image }, dockerConfig: outside.dockerConfig() },
  };
  await release(1);
  await world.up(own, { env });
  await release(2);
  assert.equal(await patch(), "1");
  await world.up({ ...own, maintenance: "1", dockerMirror: world.lab.dockerMirror }, { env });
  assert.equal(await patch(), "2");
  await world.destroy();
}

/** Asserts what both forms promise. @param log - That of the `up` that has deployed `SHOP`. */
async function serves(world: World, config: Config, env: Env, site: Site, log: string): Promise<void> {
  const at = (name: string) => ({ ...site, name });
  const shop = at(`shop.${DOMAIN}`);
  for (const url of [`shop.${DOMAIN}`, `shop.${DOMAIN}/api`, OTHER, `api.stage.${DOMAIN}`])
    assert.ok(log.includes(` serves https://${url}\n`), `${url} is not served:\n${log}`);
  for (const [name, url, service] of [
    [shop.name, "/api", "api"],
    [shop.name, "/api/books", "api"],
    [shop.name, "/apiary", "web"],
    [OTHER, "/api", "web"],
    [`api.stage.${DOMAIN}`, "/", "api"],
  ] as const)
    assert.ok((await visit(at(name), url)).startsWith(`200 shop_${service} ${url}\n`), `${name}${url}`);

  const forged = { "X-Forwarded-For": "192.0.2.1", "X-Real-Ip": "192.0.2.1", Forwarded: "for=192.0.2.1" };
  const headers = (await visit(shop, "/", { ...forged, "X-Forwarded-Proto": "http" })).split("\n");
  const client = await operatorAddress(world.lab);
  for (const line of [`X-Forwarded-For: ${client}`, `X-Real-Ip: ${client}`, "X-Forwarded-Proto: https"])
    assert.ok(headers.includes(line), headers.join("\n"));
  assert.doesNotMatch(headers.join(), /192\.0\.2\.1/);

  await sideBySide(world, {
    "maintenance-needs-database": () => pageWithoutDatabase({ world, config, env, shop }),
  });

  const [uploaded, late] = await Promise.all([
    upload(shop, SLOW_SECONDS),
    visit(shop, `/silent/${SLOW_SECONDS}`),
    idleWebsocket(shop, SLOW_SECONDS),
    sideBySide(
      world,
      casesOf(host => at(`${host}.${DOMAIN}`)),
    ),
  ]);
  assert.deepEqual([uploaded, late], [`200 ${SLOW_SECONDS}000`, "200 late"]);
  assert.match(
    (await swarm(world, ["logs", "--tail", "all", "traefik"])).stdout,
    new RegExp(`${client} .*"GET /apiary `),
  );

  await ask(world, "POST", `domains/${DOMAIN}/records`, { type: "A", name: "www", data: "192.0.2.9" });
  const { log: stale } = await world.up(config, { env });
  assert.match(stale, /warning: www.example.org points to 192.0.2.9, not to the ingress/);
  assert.doesNotMatch(stale, /serves https:\/\/www/);
  const status = await swarm(world, ["status"], { env });
  world.report(status.stdout);
  assert.match(
    status.stdout,
    /^https:\/\/shop.example.org\/api +shop_api +200 +\d+ ms +\d{4}-\d\d-\d\d \(in \d+ days\)/m,
  );
  assert.match(status.stdout, /www.example.org points to 192.0.2.9/);
  assert.equal(status.exitCode, 0, status.stdout);
  await world.onControl("docker service update --detach --label-add traefik.enable=false slow_web");
  await world.eventually(60, "status to find the lost route", async () => {
    const { findings } = JSON.parse(
      (await swarm(world, ["status", "--json"], { env })).stdout,
    ) as StatusReport;
    assert.match(
      findings.map(({ what }) => what).join(),
      /^https:\/\/slow.example.org [^,]+(, and the request does not reach|than) slow_web$/,
    );
  });
  await world.onControl(
    "docker service ls --format '{{.Name}}' | grep -v '^ingress_\\|^shop_' | xargs docker service rm",
  );
}

async function upgraded(world: World): Promise<void> {
  const site = await world.selection.once("upgrade", () => upgradeAndChange(world));
  await sideBySide(
    world,
    casesWithTraffic(host => ({ ...site, name: `${host}.${DOMAIN}` })),
  );
}

async function upgradeAndChange(world: World): Promise<Site> {
  needsRelease("0.4.0");
  const env = await world.lab.visitorEnvironment();
  const fileFor = (host: string) => ({
    web: server([`${host}.${DOMAIN}`], {
      pre_start: [{ command: "true" }],
      deploy: { replicas: 2, endpoint_mode: "dnsrr" },
    }),
  });
  const config = (ingress: object = {}) => ({
    managers: managers(3),
    workers: {},
    cloudInit: awaiting(...PROXY),
    ingress: { domain: DOMAIN, ...ingress },
    stacks: { prod: stackOf(fileFor("prod")) },
  });
  const dir = path.join(world.dir, "released");
  try {
    await world.upgrade(releasedProgram("0.4.0", dir), config(), { env });
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
  const site = {
    name: `prod.${DOMAIN}`,
    address: world.output("ingressAddress"),
    ca: await labAuthority(world),
  };
  await world.eventually(60, "the load balancer to have all proxies", async () => {
    for (let i = 0; i < 6; i++) assert.match(await visit(site), /^200/);
  });
  const tasks = () => world.onControl("docker service ps --quiet --filter desired-state=running prod_web");
  const before = await tasks();
  const failures = await failuresDuring(site, "the upgrade", async () =>
    assert.match((await world.up(config(), { env })).log, /prod_web serves https:\/\/prod.example.org/),
  );
  assert.equal(await tasks(), before);
  assert.doesNotMatch(await visit(site, "/", { "X-Forwarded-For": "192.0.2.1" }), /192\.0\.2\.1/);
  await world.unchanged(config(), { env });

  // Nodes of earlier versions pull this image to be checked, and the lab has no Docker Hub.
  for (const node of world.nodes) await world.inside(node, "docker tag lab/workload:1 busybox:1.37");

  for (const node of world.nodes) await world.inside(node, `docker tag ${PROXY[0]} traefik:v3.7.1`);
  const patched = config({ images: { traefik: "traefik:v3.7.1" } });
  failures.push(
    ...(await failuresDuring(site, "another image for the proxy", () => world.up(patched, { env }))),
  );
  assert.match(
    await world.onControl("docker service ls --filter name=ingress_traefik"),
    /3\/3 +traefik:v3.7.1/,
  );

  // The service of 0.4.0 keeps its short name until another stack has a `web`, even one without a route.
  const again = { ...patched, stacks: { prod: { ...patched.stacks.prod, timeoutSeconds: 700 } } };
  assert.match((await world.up(again, { env })).log, /other stacks reach prod_web as `web` only until/);
  assert.equal(await tasks(), before);
  const stage = new DirectStack(world, "stage");
  const caller = server([`caller.${DOMAIN}`]);
  await stage.deploy(fileOf({ caller }));
  const call = () => stage.exec("caller", "wget -q -T 5 -O - web:8000 2>&1 | head -n 1");
  assert.equal(await call(), "prod_web /");
  const since = await world.onControl("date +%s");
  failures.push(
    ...(await failuresDuring(site, "the removal of the alias", async () => {
      const log = await stage.deploy(fileOf({ caller, web: server([], { deploy: { replicas: 0 } }) }));
      assert.match(log, /restart prod_web without the alias `web`[^]*create stage_web/);
    })),
  );
  say(`     a call to \`web\` from the second stack: ${await call()}`);
  assert.match(await call(), /bad address/);
  const events = `docker events --since ${since} --until 0s --filter type=service --format '{{.Actor.Attributes.name}}'`;
  assert.doesNotMatch(await world.onControl(events), /pre-start/);
  await world.onControl("docker service rm stage_caller stage_web");

  const renamed = { ...again, stacks: { store: again.stacks.prod } };
  failures.push(
    ...(await failuresDuring(site, "another name for a stack", () => world.up(renamed, { env }))),
  );
  assert.match(await visit(site), /^200 store_web/);
  assert.deepEqual(failures, []);
  return site;
}
