/** A draining task delays neither the verdict on a site, nor the site's rollback. */
import * as assert from "node:assert/strict";

import type { DirectStack } from "../../../clients/direct-stack";
import { failuresDuring, pageOf, type Site } from "../../../clients/https";
import { assertStatus, READY, routed, serving } from "../../../fixtures/small-apps";
import { APPLICATION, shell } from "../../../fixtures/workloads";

type Order = "start-first" | "stop-first";

/** The first worker runs a job until the file `finish` exists. Each worker notes its start and its signals. */
const WORKER = `
  trap 'echo "$V signal" >>/uploads/log; is_stopping=1' TERM
  echo "$V start" >>/uploads/log
  if mkdir /uploads/job; then
    until [ -e /uploads/finish ]; do sleep 1; done
    echo "$V job done" >>/uploads/log
  fi
  until [ "$is_stopping" ]; do sleep 1; done`;

function siteWithWorker(stack: DirectStack, V: number, order: Order): object {
  const volumes = ["uploads:/uploads"];
  const web = shell(serving(V === 1 ? 200 : 500), {
    ...routed(stack),
    volumes,
    deploy: { replicas: 2, update_config: { order: "start-first" }, labels: APPLICATION },
  });
  const worker = shell(WORKER, {
    environment: { V },
    volumes,
    depends_on: ["web"],
    stop_signal: undefined,
    stop_grace_period: "10m",
    deploy: { update_config: { order }, labels: APPLICATION },
  });
  return { services: { web, worker }, volumes: { uploads: null } };
}

/** The job ends only after the site has been restored, so a deployment that waits for the job first fails. */
export async function brokenSiteDuringJob(stack: DirectStack, site: Site, order: Order): Promise<void> {
  const { world, name } = stack;
  const uploads = `/var/lib/docker/volumes/${name}_uploads/_data`;
  await stack.deploy(siteWithWorker(stack, 1, order), READY);

  const siteIsRestored = async () => {
    const state = await world.onControl(`docker service inspect -f '{{.UpdateStatus.State}}' ${name}_web`);
    assert.equal(state, "rollback_completed");
  };
  const finishJob = () =>
    world
      .eventually(300, "the site to be restored", siteIsRestored)
      .finally(() => stack.onHost(`touch ${uploads}/finish`));
  const release = async () => {
    const log = await stack.fails(siteWithWorker(stack, 2, order), READY);
    assert.match(log, /The stack was rolled back[^]*responds with 500, but it worked before/);
    assert.doesNotMatch(log, /After the rollback|was killed/);
  };

  // A `stop-first` worker can be restored only after its job. Any other rollback ends before the job does.
  const failures = await failuresDuring(site, `a broken release with a ${order} worker`, () =>
    order === "stop-first" ? Promise.all([release(), finishJob()]) : release().then(finishJob),
  );
  assert.match(failures.join(), /answered 500/);
  await pageOf(site);

  await world.eventually(60, "the job to end", async () =>
    assert.match(await stack.onHost(`cat ${uploads}/log`), /1 job done/),
  );
  assert.equal(await stack.exec("worker", "echo $V"), "1");
  if (order === "stop-first")
    assert.equal(await stack.onHost(`cat ${uploads}/log`), "1 start\n1 signal\n1 job done\n1 start");
}

/** The site responds with 500 until `api` has its version. The old `api` stops first, and takes 30 s for that. */
export async function lateBackendWithoutDependsOn(stack: DirectStack): Promise<void> {
  const file = (V: number) => ({
    services: {
      web: shell(
        `while sleep 1; do wget -qO /dev/null -T 2 api:8000/${V} && echo 200 >/status.tmp; done & ${serving(500)}`,
        routed(stack),
      ),
      api: shell(
        `mkdir /api; touch /api/${V}; httpd -p 8000 -h /api; trap 'sleep 30; exit' TERM; while sleep 1; do :; done`,
        {
          stop_signal: undefined,
          stop_grace_period: "50s",
          deploy: { endpoint_mode: "dnsrr" },
        },
      ),
    },
  });
  await stack.deploy(file(1), READY);
  await stack.world.eventually(60, "the site to work", () => assertStatus(stack, "web", 200));
  await stack.deploy(file(2), READY);
  await assertStatus(stack, "web", 200);
}
