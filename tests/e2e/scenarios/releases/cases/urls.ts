/** A URL that worked before a release must work after it. */
import * as assert from "node:assert/strict";

import { run } from "../../../clients/commands";
import { deployDirectly, type DirectStack } from "../../../clients/direct-stack";
import {
  assertStatus,
  forwardingTo,
  limit,
  READY,
  routed,
  serving,
  servingFrom,
} from "../../../fixtures/small-apps";
import { onNode, shell } from "../../../fixtures/workloads";

export async function serverError(stack: DirectStack): Promise<void> {
  const file = (script: string, more: object = {}) => ({
    services: { a: shell(script, { ...routed(stack), ...more }) },
  });
  await stack.deploy(file(serving(200)));

  const log = await stack.fails(file(serving(500)), limit(stack));
  assert.match(
    log,
    /The stack was rolled back[^]*responds with 500, but it worked before[^]*run:\n +digitalocean-swarm /,
  );
  assert.doesNotMatch(log, /After the rollback/);
  await assertStatus(stack, "a", 200);

  const warmingUp = `(sleep 15; echo 200 >/status.tmp) & ${serving(500)}`;
  await stack.deploy(file(warmingUp));
  await assertStatus(stack, "a", 200);
}

export async function allowedError(stack: DirectStack): Promise<void> {
  const file = (status: number, labels: object = {}) => ({
    services: { a: shell(serving(status), { ...routed(stack), deploy: { labels } }) },
  });
  await stack.deploy(file(200));
  await stack.deploy(file(500, { "digitalocean-swarm.allow-5xx": "true" }));
  // The site is failing now, which blocks neither a failed repair nor a good one.
  await stack.deploy(file(503));
  await stack.deploy(file(200));
}

/** The proxy's login responds with 401 whatever the service does. */
export async function errorBehindLogin(stack: DirectStack): Promise<void> {
  const labels = {
    [`traefik.http.routers.${stack.name}_example_org.middlewares`]: "login",
    "traefik.http.middlewares.login.basicauth.users": "me:{SHA}fEqNCco3Yq9h5ZUglD3CZJT4lBs=",
  };
  const file = (status: number) => ({
    services: { a: shell(serving(status), { ...routed(stack), deploy: { labels } }) },
  });
  await stack.deploy(file(200));
  assert.match(await stack.fails(file(500), limit(stack)), /responds with 500, but it worked/);
}

export async function stoppedBackend(stack: DirectStack): Promise<void> {
  const file = (replicas: number, V = 1) => ({
    services: {
      a: shell(forwardingTo("b"), routed(stack)),
      b: shell(serving(200), { deploy: { replicas } }),
      c: shell(serving(200), { environment: { V } }),
    },
  });
  await stack.deploy(file(1));
  assert.match(await stack.deploy(file(0)), /warning: https.* sets `replicas: 0` for \S+_b/);
  assert.match(await stack.deploy(file(0, 2)), /warning: https.* was already failing/);
  await stack.deploy(file(1, 2));

  // A stopped service that the site does not name excuses no broken one.
  const broken = {
    ...file(1, 2).services,
    b: shell(serving(500)),
    c: shell(serving(200), { deploy: { replicas: 0 } }),
  };
  assert.match(await stack.fails({ services: broken }, limit(stack)), /500, but it worked before/);

  const { a } = file(1).services;
  const { code, stderr } = await deployDirectly(stack.world, stack.name, { services: { a } }, limit(stack));
  assert.match(
    `${code} ${stderr}`,
    /^1 [^]*deployed, but does not work[^]*502, after the removal of \S+_b, \S+_c/,
  );
  await stack.deploy(file(1));
}

/** The step copies the site into a volume, so a rollback alone does not bring the old one back. */
export async function codeInVolume(stack: DirectStack): Promise<void> {
  const file = (status: number) => ({
    services: {
      a: shell(servingFrom("/shared/status"), {
        ...routed(stack),
        volumes: ["code:/shared"],
        pre_start: [{ command: `sh -c 'echo ${status} >/shared/status'` }],
      }),
    },
    volumes: { code: null },
  });
  await stack.deploy(file(200));
  assert.match(
    await stack.fails(file(500), limit(stack)),
    /was rolled back.\n.* ran once.*\n.*runs the `pre_start` of \S+_a again[^]*\nAfter the rollback, https\S+ still responds with 500.\n.*could write to \S+_code/,
  );

  assert.match(await stack.deploy(file(200)), /plan: run \S+-pre-start-1/);
  await assertStatus(stack, "a", 200);
  assert.match(await stack.deploy(file(200)), /no task changes/);
}

/** Like Laravel with its templates, the application keeps the newest version that it has compiled in a volume. */
export async function cacheInVolume(stack: DirectStack): Promise<void> {
  const file = (status: number) => ({
    services: {
      a: shell(`grep -q 500 /storage/view || echo ${status} >/storage/view ${servingFrom("/storage/view")}`, {
        ...routed(stack),
        volumes: ["storage:/storage"],
        labels: { "digitalocean-swarm.role": "application" },
      }),
      b: shell(serving(200), { volumes: ["rows:/rows"] }),
    },
    volumes: { storage: null, rows: null },
  });
  const args = { ...READY, ...limit(stack) };
  const explanation = /still responds with 500[^]*migrations were not rolled back.* write to \S+_storage\. /;
  await stack.deploy(file(200), args);

  const log = await stack.fails(file(500), args);
  assert.match(log, explanation);
  assert.doesNotMatch(log, /allow-5xx|warm up/);

  await stack.exec("a", "echo 200 >/storage/view");
  await stack.deploy(file(202), args);
  await stack.exec("a", "echo 500 >/storage/view");
  assert.match(await run(stack.world, `rollback ${stack.name} --yes`, 1), explanation);
}

/** The new version fails until 15 seconds after its first HEAD request, which only its own deployment sends. */
export async function reportedDowntime(stack: DirectStack): Promise<void> {
  const file = (script: string) => ({ services: { a: shell(script, routed(stack)) } });
  const warmingUp = (status: number) => `echo ${status} >/status.tmp
    (until [ -e /got-HEAD ]; do sleep 1; done; sleep 15; echo 200 >/status.tmp) &
    ${servingFrom("/status.tmp; touch /got-$REQUEST_METHOD")}`;
  assert.doesNotMatch(await stack.deploy(file(warmingUp(502))), /seen to fail/);

  for (const status of [500, 504])
    assert.match(await stack.deploy(file(warmingUp(status))), /note: https\S+ was seen to fail for \d+ s/);
  assert.doesNotMatch(await stack.deploy(file(warmingUp(504))), /seen to fail/);
}

/** Without an ingress, a published port is the URL. A kernel without IPVS has no routing mesh. */
export async function errorAtPort(stack: DirectStack): Promise<void> {
  const ports = [{ target: 8000, published: 80, mode: "host" }];
  const file = (status: number) => ({
    services: { a: shell(serving(status), { ports, ...onNode("worker-0") }) },
  });
  const args = { ...limit(stack), address: "192.0.2.1", http_ranges: [[80, 80]], rollback: false };
  await stack.deploy(file(200), args);
  assert.match(await stack.fails(file(500), args), /http:..192.0.2.1:80 responds with 500, but it worked/);

  const { code, stderr } = await deployDirectly(stack.world, stack.name, file(500), args);
  assert.match(`${code} ${stderr}`, /^1 [^]*responds with 500, as it has since an earlier release/);
  await stack.deploy(file(200), args);
  await stack.world.onControl(`docker service rm ${stack.name}_a`);
}

/** The home page sets a cookie, and redirects to a login that needs it. */
const behindLogin = (status: number) => `
  mkdir -p /site/cgi-bin
  echo '#!/bin/sh
  [ "$HTTP_COOKIE" ] && status=${status} || status=302
  printf "Status: $status X\\r\\nLocation: /cgi-bin/index.cgi\\r\\nSet-Cookie: a=1\\r\\nContent-Type: text/html\\r\\n\\r\\n"
  echo "<script src=/gone.js></script>"' >/site/cgi-bin/index.cgi
  chmod +x /site/cgi-bin/index.cgi; exec httpd -f -p 8000 -h /site`;

export async function brokenPages(stack: DirectStack): Promise<void> {
  const file = (status: number, labels: object = {}) => ({
    services: { a: shell(behindLogin(status), { ...routed(stack), deploy: { labels } }) },
  });
  const first = await stack.deploy(file(200), READY);
  for (const [status, error] of [
    [500, /redirects to \S+, which responds with 500, but it worked[^]*run:\n +digitalocean-swarm /],
    [302, /redirects in a loop, but it worked/],
    [403, /responds with 403, but it worked[^]*allow-4xx/],
  ] as const)
    assert.match(await stack.fails(file(status), READY), error);
  assert.match(first, /warning: \S+ fails to load 1 of 1 .*gone.js responds with 404/);

  assert.match(await stack.deploy(file(404)), /warning: .*404, but it showed a page before/);
  await stack.deploy(file(200), READY);
  assert.doesNotMatch(
    await stack.deploy(file(404, { "digitalocean-swarm.allow-4xx": "true" }), READY),
    /warning/,
  );
}

export async function addressFilter(stack: DirectStack): Promise<void> {
  const release = (middleware?: string) => {
    const labels = middleware && [
      `traefik.http.routers.${stack.name}_example_org.middlewares=guard`,
      `traefik.http.middlewares.guard.${middleware}`,
    ];
    return stack.deploy(
      { services: { a: shell(serving(200), { ...routed(stack), deploy: { labels } }) } },
      READY,
    );
  };
  await release();
  for (const middleware of ["ipallowlist.sourcerange=192.0.2.0/24", "ratelimit.average=1"])
    assert.doesNotMatch(await release(middleware), /warning/);
}
