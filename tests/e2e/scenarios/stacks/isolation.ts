/** Two stacks of one file, whose services call each other by their short names. */
import * as assert from "node:assert/strict";

import { hasMesh } from "../../../../lab/engine/mesh";
import { DirectStack } from "../../clients/direct-stack";
import { provideProxy, PROXY } from "../../clients/https";
import { DOMAIN } from "../../fixtures/ingress-app/app";
import { awaiting } from "../../fixtures/public-images/images";
import { say } from "../../runner/make-world";
import { ofItsOwnCluster, type Scenario, Skipped } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

/** The limit for each wait, in seconds. The kernel with IPVS may be that of an emulated machine. */
const SLOW = 900;
/** For each stack, in each of the five phases. */
const CALLS = 200;
const STACKS = ["prod", "stage"] as const;

/** `web` notes each answer of `api`. The network between them is internal, so Docker prefers the one of the ingress. */
function fileOf(stack: string, mode: string, version = 1): object {
  const service = (name: string, script: string) => ({
    image: "lab/workload:1",
    init: true,
    command: ["sh", "-c", script],
    networks: ["back"],
    "x-ports": [`${name}-${stack}.${DOMAIN}:80`],
    deploy: { endpoint_mode: mode },
  });
  const call = "wget -q -T 1 -O - http://api/ 2>/dev/null || echo none";
  return {
    services: {
      web: service("web", `httpd; while sleep 0.02; do ${call}; done >/tmp/answers`),
      api: service(
        "api",
        `[ -z "$$CRASH" ] || exit 1; cd /www; echo ${stack} ${version} >index.html; exec httpd -f`,
      ),
    },
    networks: { back: { internal: true } },
  };
}

async function callsStayInside(world: World, mode: string): Promise<void> {
  await provideProxy(world);
  const ingress = { domain: DOMAIN, loadBalancer: false, dns: "elsewhere" };
  await world.up({ managers: managers(1), workers: workers(1), cloudInit: awaiting(...PROXY), ingress });
  const stacks = STACKS.map(name => new DirectStack(world, name));
  const deploy = (version: number) =>
    Promise.all(stacks.map(stack => stack.deploy(fileOf(stack.name, mode, version), { seconds: SLOW })));
  const answers = () =>
    Promise.all(stacks.map(async stack => (await stack.exec("web", "cat /tmp/answers")).split("\n")));
  /** Lets each stack make its calls during and after a change. */
  const phase = async (what: string, change: () => Promise<unknown>) => {
    await change();
    const before = await answers();
    await world.eventually(SLOW, `${CALLS} calls of each stack while ${what}`, async () =>
      assert.ok((await answers()).every((lines, i) => lines.length >= (before[i]?.length ?? 0) + CALLS)),
    );
  };
  await deploy(1);
  await phase("`api` is updated", () => deploy(2));
  const update = (stack: string, flags: string) =>
    world.onControl(`docker service update --detach --update-failure-action continue ${flags} ${stack}_api`);
  for (const stack of STACKS) {
    await phase(`${stack}_api is stopped`, () => update(stack, "--replicas 0"));
    await phase(`${stack}_api crashes`, () => update(stack, "--replicas 1 --env-add CRASH=1"));
    await update(stack, "--env-rm CRASH");
    await world.eventually(SLOW, `${stack}_api to answer the other stack by its full name`, async () => {
      const other = stacks.find(({ name }) => name !== stack);
      assert.equal(await other?.exec("web", `wget -q -T 5 -O - http://${stack}_api/`), `${stack} 2`);
    });
  }
  for (const [i, lines] of (await answers()).entries()) {
    const kinds = [...new Set(lines)].sort();
    say(
      `     ${STACKS[i]}: ${kinds.map(kind => `${lines.filter(line => line === kind).length} × ${kind}`).join(", ")}`,
    );
    assert.deepEqual(kinds, ["none", `${STACKS[i]} 1`, `${STACKS[i]} 2`]);
  }
  await world.onControl("docker service rm prod_web prod_api stage_web stage_api");
}

const PROMISE = "no call of a stack reaches its twin while `api` is updated, stopped and crashing";

export const ISOLATION: readonly Scenario[] = [
  ofItsOwnCluster(`isolation with dnsrr: ${PROMISE}`, world => callsStayInside(world, "dnsrr")),
  ofItsOwnCluster(`isolation with virtual IPs: ${PROMISE}`, async world => {
    if (!(await hasMesh())) throw new Skipped("this machine's kernel has no IPVS, which virtual IPs need");
    await callsStayInside(world, "vip");
  }),
];
