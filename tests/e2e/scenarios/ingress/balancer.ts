/** Changes of an ingress that could cut its load balancer off from the proxy, or take a name from its certificate. */
import * as assert from "node:assert/strict";

import { ask } from "../../clients/account-api";
import { startCommand, swarm } from "../../clients/commands";
import { type DirectStack, sideBySide } from "../../clients/direct-stack";
import type { Site } from "../../clients/https";
import { DOMAIN, fileOf, server, visit } from "../../fixtures/ingress-app/app";
import { operatorAddress } from "../../fixtures/test-hosts";
import { failing, type World } from "../../runner/world";

interface Ingress {
  readonly world: World;
  /** The configuration that is deployed. Its stack `shop` serves `shop.example.org`. */
  readonly config: Readonly<Record<string, unknown>> & { readonly ingress: object };
  readonly env: Readonly<Record<string, string>>;
  /** The ingress's address and authority. */
  readonly site: Site;
}

/** Runs the cases one after another. Each leaves the ingress as it was. */
export async function balancerCases(ingress: Ingress): Promise<void> {
  await sideBySide(ingress.world, { "partial-certificate": () => refusesPartialCertificate(ingress) });
  await sideBySide(ingress.world, { "balancer-allow-list": stack => servesWithAllowList(ingress, stack) });
}

const changed = ({ config }: Ingress, settings: object) => ({
  ...config,
  ingress: { ...config.ingress, ...settings },
});

async function refusesPartialCertificate(ingress: Ingress): Promise<void> {
  const { world, env } = ingress;
  const { certificate } = await ask<{ certificate: { id: string } }>(world, "POST", "certificates", {
    name: "own-partial",
    type: "lets_encrypt",
    dns_names: [DOMAIN],
  });
  try {
    const config = world.config(changed(ingress, { certificate: "own-partial" }));
    assert.match(
      await failing("preview", world.driver.preview(config, { env })),
      /the certificate own-partial covers example.org, but not shop.example.org; upload/,
    );

    // `deploy --yes` has no preview.
    const deploy = await startCommand(world, ["deploy", "--yes"], { env });
    assert.notEqual(deploy.exitCode, 0, deploy.all);
    assert.match(deploy.all, /keeps\s+its\s+certificate/);
    assert.match(await visit({ ...ingress.site, name: `shop.${DOMAIN}` }), /^200 shop_web/);
  } finally {
    await ask(world, "DELETE", `certificates/${certificate.id}`);
  }
}

async function servesWithAllowList(ingress: Ingress, office: DirectStack): Promise<void> {
  const { world, config, env } = ingress;
  const shop = { ...ingress.site, name: `shop.${DOMAIN}` };
  const labels = {
    "traefik.http.middlewares.office.ipallowlist.sourcerange": `${await operatorAddress(world.lab)}/32`,
    "traefik.http.routers.office_example_org.middlewares": "office",
  };
  const release = (more: object) =>
    office.deploy(fileOf({ web: server([`office.${DOMAIN}`], { deploy: { labels }, ...more }) }));
  await release({});

  // This machine is allowed, and the nodes are not.
  const allowList = "--entryPoints.http.http.middlewares=office@swarm";
  await world.up(changed(ingress, { flags: [allowList] }), { env });
  await world.eventually(60, "the shop to serve the office", async () =>
    assert.match(await visit(shop), /^200 shop_web/),
  );
  const fromWorker = `curl --silent --insecure --max-time 20 --header 'Host: ${shop.name}' https://${shop.address}/`;
  assert.equal((await world.inside(world.node("worker-0"), fromWorker)).stdout.trim(), "Forbidden");

  assert.match(await release({ working_dir: "/tmp" }), /note: https:\/\/office.example.org was not checked/);
  const status = await swarm(world, ["status"], { env });
  assert.equal(status.exitCode, 0, status.stdout);
  const proxyLog = await world.onControl("docker logs $(docker ps -qf name=ingress_traefik) 2>&1");
  assert.doesNotMatch(proxyLog, /TCP connection/);

  // The proxy serves every site with this flag, and only the load balancer shows the fault.
  const log = await world.upFails(changed(ingress, { flags: [allowList, "--ping=false"] }), { env });
  assert.match(log, /was rolled back[^]*shop.example.org at the load balancer does not reach shop_web/);
  assert.match(await visit(shop), /^200 shop_web/);

  await world.up(config, { env });
  assert.match((await world.inside(world.node("worker-0"), fromWorker)).stdout, /^shop_web/);
  await world.onControl(`docker service rm ${office.name}_web`);
}
