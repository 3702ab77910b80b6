/** Releases of background workers, which have no port and no health check. */
import * as assert from "node:assert/strict";

import type { DirectStack } from "../../../clients/direct-stack";
import { FOREVER, healthcheck, shell } from "../../../fixtures/workloads";

/** Like Flower for Celery, `monitor` listens only once the worker works. */
export const workerWithMonitor = (isBroken: boolean) => ({
  worker: shell(`sleep 2; ${isBroken ? 'echo "cannot import a module"; exit 1' : FOREVER}`),
  monitor: shell(isBroken ? 'while sleep 2; do echo "no worker yet"; done' : "exec httpd -f -p 5555"),
});

async function crashingWorker(stack: DirectStack): Promise<void> {
  await stack.deploy({ services: workerWithMonitor(false) });
  const log = await stack.fails({ services: workerWithMonitor(true) });

  assert.match(
    log,
    /was rolled back\.\n\S+_worker has kept crashing for 45 s.*\n +\| cannot import a module/,
  );
  assert.doesNotMatch(log, /timeoutSeconds/);
  const waits = log.match(/waits for .*/g) ?? [];
  assert.deepEqual(waits, [...new Set(waits)]);
}

async function slowDatabase(stack: DirectStack): Promise<void> {
  const services = {
    db: shell("sleep 180; echo ready >/data/index.html; exec httpd -f -p 5432 -h /data", {
      volumes: ["rows:/data"],
      healthcheck: healthcheck("wget -qO- 127.0.0.1:5432"),
      // Without IPVS, a virtual IP leads nowhere.
      deploy: { endpoint_mode: "dnsrr" },
    }),
    worker: shell(`wget -qO /answer -T 2 db:5432 && ${FOREVER}`),
  };
  await stack.deploy({ services, volumes: { rows: null } }, { seconds: 600 });
  assert.equal(await stack.exec("worker", "cat /answer"), "ready");
}

async function workerBeforeMigration(stack: DirectStack): Promise<void> {
  const release = (SCHEMA: number, more: object = {}) => {
    const web = shell(FOREVER, {
      environment: { SCHEMA },
      volumes: ["rows:/data"],
      pre_start: [{ command: ["sh", "-c", "sleep 10; echo $$SCHEMA >/data/schema"] }],
    });
    const worker = shell(`cp /data/schema /schema; ${FOREVER}`, {
      environment: { SCHEMA },
      volumes: ["rows:/data:ro"],
      ...more,
    });
    return stack.deploy({ services: { web, worker }, volumes: { rows: null } });
  };

  await release(1);
  assert.match(
    await release(2),
    /note: the `pre_start` of services.web .* add web to the `depends_on` of worker/,
  );
  assert.doesNotMatch(await release(3, { depends_on: ["web"] }), /`pre_start`/);
  assert.equal(await stack.exec("worker", "cat /schema"), "3");
}

async function raisedGracePeriod(stack: DirectStack): Promise<void> {
  const script = 'trap "sleep 30; exit" TERM; while sleep 1; do :; done';
  const release = (more: object = {}) =>
    stack.deploy({ services: { worker: shell(script, { stop_signal: undefined, ...more }) } });

  await release();
  const log = await release({ stop_grace_period: "1m" });
  assert.match(log, /warning: .*work may be lost.*applies from the next release on/);
  assert.doesNotMatch(log, /init: true|set the service's/);
}

export const WORKERS = {
  "slow-database": slowDatabase,
  "crashing-worker": crashingWorker,
  "early-worker": workerBeforeMigration,
  "raised-grace": raisedGracePeriod,
};
