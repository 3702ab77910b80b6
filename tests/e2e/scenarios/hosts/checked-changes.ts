/** Changes of running nodes that could leave a site down, or lose its files, although their scripts end well. */
import * as assert from "node:assert/strict";

import { ask } from "../../clients/account-api";
import { provideProxy, PROXY, type Site } from "../../clients/https";
import { must } from "../../faults/fault";
import { DOMAIN, fileOf, server, visit } from "../../fixtures/ingress-app/app";
import { Outside } from "../../fixtures/outside";
import { awaiting } from "../../fixtures/public-images/images";
import { SelectionPassed } from "../../runner/case-selection";
import { say } from "../../runner/make-world";
import { lastOfItsCluster } from "../../runner/scenario";
import { failing, type World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

const HOST = `shop.${DOMAIN}`;
const EVERYWHERE = ["198.18.0.0/15"];
const placed = (constraint: string) => ({ deploy: { placement: { constraints: [constraint] } } });
const SHOP = {
  web: server([HOST], placed("node.role == manager")),
  queue: server([], placed("node.labels.tier == web")),
};

function configOf(outside: Outside) {
  return {
    managers: managers(1),
    workers: workers(1),
    firewall: { sshFrom: EVERYWHERE },
    timeouts: { drain: 45 },
    cloudInit: awaiting(...PROXY) + outside.trust,
    ingress: { domain: DOMAIN, loadBalancer: false, letsEncrypt: outside.letsEncrypt },
    stacks: { shop: { compose: JSON.stringify(fileOf(SHOP)) } },
  };
}

interface Shop {
  readonly world: World;
  readonly config: ReturnType<typeof configOf>;
  readonly options: { readonly env: Record<string, string> };
  readonly site: Site;
}

const CASES: Record<string, (shop: Shop) => Promise<void>> = {
  async label({ world, config, options }) {
    const relabelled = { ...config, workers: workers(1, { labels: { tier: "batch" } }) };
    assert.match(
      await failing("preview", world.driver.preview(world.config(relabelled), options)),
      /services\.queue\.deploy\.placement\.constraints: needs the node label `tier: web`/,
    );
  },

  async "docker-api"({ world, config, options, site }) {
    const write = String.raw`mkdir /orders && printf "SQLite format 3\0%4096s" paid >/orders/shop.db`;
    await world.onControl(`docker exec $(docker ps --quiet --filter name=shop_web) sh -c '${write}'`);
    const firewall = { ...config.firewall, dockerApiFrom: EVERYWHERE };
    const { log } = await world.up({ ...config, firewall }, options);
    assert.match(await visit(site), /^200 shop_web/);
    const [archive] = /\/var\/backups\/\S+orders\S+\.tar/.exec(log) ?? assert.fail("no archive is named");
    assert.match(await world.onControl(`tar -xOf ${archive}`), /paid/);
  },

  async drain({ world, config, options }) {
    const worker = world.node("worker-0");
    // No other node can get this image, as with an expired login for its registry.
    await must(world, worker, "docker tag lab/workload:1 private/report:1");
    await world.onControl(
      "docker service create --quiet --no-resolve-image --init --name report --constraint node.role==worker" +
        " private/report:1 sleep infinity && docker service update --detach --constraint-rm node.role==worker report",
    );
    const drained = { ...config, workers: workers(1, { availability: "drain" }) };
    try {
      assert.match(await world.upFails(drained, options), /the drain was undone.* report runs 0 of 1 tasks/);
      await world.eventually(60, "the worker to run its task again", () =>
        must(world, worker, "docker ps --format '{{.Names}}' | grep '^report'"),
      );
    } finally {
      await world.onControl("docker service rm report");
    }
    assert.match((await world.up(drained, options)).log, /warning: shop_queue stops/);
  },

  async daemon({ world, config, options, site }) {
    const withPorts = (areOn: boolean) => ({
      ...config,
      daemon: { raw: { iptables: areOn, "userland-proxy": areOn } },
    });
    const error = await world.upFails(withPorts(false), options);
    assert.match(error, /manager-0: error: .* these URLs no longer work: https:\/\/shop\./);
    const untouched = await must(world, world.node("worker-0"), "cat /etc/docker/daemon.json");
    assert.doesNotMatch(untouched, /iptables/);

    await world.up(withPorts(true), options);
    assert.match(await visit(site), /^200 shop_web/);
  },
};

async function runCases(world: World, outside: Outside): Promise<void> {
  const config = configOf(outside);
  const options = { env: await outside.visitorEnvironment() };
  await world.up(config, options);
  const site = { name: HOST, address: world.output("ingressAddress"), ca: await outside.root() };

  for (const [name, run] of world.selection.cases(CASES))
    await run({ world, config, options, site }).then(
      () => say(`     ${name}: ok`),
      (error: unknown) => {
        say(`     ${name}: FAILS\n${world.explain(error)}`);
        world.selection.failed.push(`--case ${name}`);
      },
    );
  assert.deepEqual(world.selection.failed, []);
  if (world.selection.options.case) throw new SelectionPassed();
}

export const CHECKED_CHANGES = lastOfItsCluster({
  name: "nodes: a label, a drain, the Docker API and `daemon` take no site down unnoticed",
  account: "new",
  async run(world) {
    await provideProxy(world);
    await world.selection.once(DOMAIN, () => ask(world, "POST", "domains", { name: DOMAIN }));
    await Outside.with(world, outside => runCases(world, outside));
    await world.destroy();
    await ask(world, "DELETE", `domains/${DOMAIN}`);
  },
});
