/** Updates that fail or are interrupted, and are then reverted. The cases share a cluster of one manager and one worker. */
import * as assert from "node:assert/strict";

import { ask } from "../../clients/account-api";
import { asAsked } from "../../clients/asked";
import { command, pulumi } from "../../clients/commands";
import { members, wellFormed } from "../../clients/swarm";
import { containerOf, hasFile, write } from "../../fixtures/data";
import { authorize, newKeyPair } from "../../fixtures/login-keys";
import { stacks, withStacks } from "../../fixtures/with-stacks";
import { SelectionPassed } from "../../runner/case-selection";
import { say } from "../../runner/make-world";
import type { World } from "../../runner/world";
import { HOLDS_JOIN, killedWhen } from "./kills";

const SMALL = { managers: { count: 1 }, workers: { web: { count: 1 } }, timeouts: { ssh: 60 } };
const NEW_MANAGER = { ...SMALL, managers: { count: 1, revision: "r2" } };
const DATABASE = {
  image: "lab/workload:1",
  init: true,
  command: "sleep 99999",
  volumes: ["rows:/data"],
  deploy: { placement: { constraints: ["node.role==worker"] } },
};
/** A task finishes its job for 60 s after SIGTERM. */
const QUEUE = {
  image: "lab/workload:1",
  command: ["sh", "-c", "trap 'sleep 60; exit 0' TERM; while :; do sleep 1; done"],
  stop_grace_period: "100s",
  deploy: { replicas: 2 },
};

const CASES: Readonly<Record<string, (world: World) => Promise<void>>> = {
  "new-key-refused": newKeyRefused,
  "lost-response": lostResponse,
  "interrupted-scale-in": interruptedScaleIn,
  "reverted-rename": revertedRename,
  "unrecorded-join": unrecordedJoin,
  "reverted-manager-replacement": revertedManagerReplacement,
  "reverted-key": revertedKey,
  "new-key-and-new-manager": newKeyAndNewManager,
};

export const REVERTS = withStacks(
  "reverts: no droplet is deleted on a guess, and a failed update can be repeated or reverted",
  async world => {
    const selected = world.selection.cases(CASES);
    for (const [name, run] of selected) {
      say(`     ${name}`);
      await run(world);
      await asAsked(world);
    }
    if (world.selection.options.case && selected.length > 0) throw new SelectionPassed();
  },
);

const hostnames = async (world: World) => (await world.lab.droplets()).map(({ hostname }) => hostname).sort();

async function newKeyRefused(world: World): Promise<void> {
  // The droplets wait for the firewall, which is refused for as long as the cluster's tag is new.
  await world.lab.behave({ newKeyLagMs: 45_000, newResourceLagMs: 15_000 });
  const { log } = await world.up(SMALL);
  await world.lab.behaveAsUsual();

  assert.match(log, /does not know a new resource yet/);
  const requests = (await world.lab.requests(500)).join("\n");
  assert.match(requests, /422 POST \/v2\/firewalls/);
  assert.match(requests, /422 POST \/v2\/droplets/);
  assert.equal((await hostnames(world)).length, 2);
}

async function lostResponse(world: World): Promise<void> {
  const withoutWorker = { ...SMALL, workers: { web: { count: 0 } } };
  await world.ensure(withoutWorker);
  await world.lab.setFault({ method: "POST", path: "^/v2/droplets$", status: 504, executed: true });
  const { log } = await world.up(SMALL);

  const { hostname, publicAddress } = world.node("web-0");
  const twin = (await world.lab.droplets()).find(
    droplet => droplet.hostname === hostname && droplet.publicAddress !== publicAddress,
  );
  const warning = new RegExp(`warning: the droplet ${hostname} with the ID ${twin?.id} is billed`);
  assert.match(log, warning);
  assert.match((await world.up(SMALL)).log, warning);

  assert.ok((await command(world, "orphans", 1)).includes(`/v2/droplets/${twin?.id}`));
  await ask(world, "DELETE", `droplets/${twin?.id}`);
  await world.eventually(60, "the twin to be gone", async () =>
    assert.equal((await hostnames(world)).length, 2),
  );
  assert.doesNotMatch((await world.up(SMALL)).log, /is billed/);
}

async function revertedRename(world: World): Promise<void> {
  const shop = { compose: { services: { db: DATABASE }, volumes: { rows: null } } };
  const withData = { ...SMALL, ...stacks({ shop }) };
  await world.up(withData);
  await write(world, "shop_db");
  const before = await hostnames(world);

  await world.lab.setFault({ method: "POST", path: "^/v2/droplets$", status: 503, times: 50 });
  await world.upFails({ ...withData, workers: { app: { count: 2, formerName: "web" } } });
  await world.lab.clearFaults();
  assert.match(await world.upFails(withData), /workers\.web.*give the pool `formerName: app`/);
  // The node still has its former name in the swarm, and its removal is checked all the same.
  const withoutPool = await world.upFails({ ...withData, workers: {} });
  assert.match(withoutPool, /app-0: error: stays in the swarm, as it has data/);

  await world.up({ ...withData, workers: { web: { count: 1, formerName: "app" } } });
  assert.deepEqual(await hostnames(world), before);
  await hasFile(world, "shop_db");
  await world.up(SMALL);
}

async function interruptedScaleIn(world: World): Promise<void> {
  const withQueue = { ...SMALL, ...stacks({ jobs: { compose: { services: { queue: QUEUE } } } }) };
  await world.up(withQueue);
  const interrupt = new AbortController();
  await world.upFails(
    { ...withQueue, workers: { web: { count: 0 } } },
    {
      interrupt: interrupt.signal,
      onOutput: text => (text.includes("more for its tasks to stop") ? interrupt.abort() : undefined),
    },
  );
  await world.driver.cancel();

  await world.up(withQueue);
  await world.eventually(120, "the removal's script to end", async () =>
    assert.equal(await world.onControl("pgrep --full 'python3 -ES [l]eave.py' || true"), ""),
  );
  await wellFormed(world);
  await asAsked(world);
  await world.up(SMALL);
}

/** The droplet has no `leave` Command, although it is a member and has data on its own disk. */
async function unrecordedJoin(world: World): Promise<void> {
  await world.ensure(SMALL);
  const withExtra = (revision: string) => ({
    ...SMALL,
    workers: { ...SMALL.workers, extra: { count: 1, revision, volumes: { disk: { size: 1 } } } },
  });
  const newcomer = async () => (await members(world)).find(({ hostname }) => hostname.includes("-extra-"));
  await killedWhen(
    world,
    { ...withExtra("a"), cloudInit: HOLDS_JOIN },
    async () => (await newcomer())?.state === "ready",
  );
  await world.driver.cancel();

  const { hostname } = (await newcomer()) ?? assert.fail();
  await world.onControl(
    `docker service create --quiet --no-resolve-image --init --name notes --constraint node.hostname==${hostname} ` +
      "--mount source=notes,target=/data lab/workload:1 sleep 99999",
  );
  await write(world, "notes");

  const refusal = /stays in the swarm, as it has data that would be lost/;
  assert.match(await world.upFails(withExtra("b")), refusal);
  assert.match(await world.upFails({ ...SMALL, deleteData: ["extra-0-disk"] }), refusal);
  for (const flag of ["--continue-on-error", "--exclude=**::*-record-placement"])
    await assert.rejects(pulumi(world, ["up", "--yes", "--skip-preview", flag]), /has not checked/);
  assert.equal((await containerOf(world, "notes")).hostname, hostname);

  await world.onControl("docker service rm notes");
  await world.up({ ...SMALL, deleteData: ["extra-0-disk", "notes"] });
  assert.equal((await hostnames(world)).length, 2);
}

async function revertedManagerReplacement(world: World): Promise<void> {
  await world.ensure(SMALL);
  const old = world.node("manager-0");
  const isDemoted = async () =>
    (await world.inside(old, "docker info --format '{{.Swarm.ControlAvailable}}'")).stdout === "false\n";
  await killedWhen(world, NEW_MANAGER, isDemoted);
  await world.driver.cancel();

  const log = await world.upFails(SMALL);
  assert.match(log, /restore that update's edit, such as its `revision`, and finish the update first/);
  assert.match(await world.onControl("hostname"), /-manager-0-r2-/);

  // A repair is the other way back. It must ask the new manager, which is the leader.
  await world.up({ ...SMALL, swarm: { reconcile: "1" } });
  assert.equal(await world.onControl("hostname"), old.hostname);
}

async function revertedKey(world: World): Promise<void> {
  await world.ensure(SMALL);
  const ssh = newKeyPair();
  await authorize(world, ssh.publicKey);
  await world.lab.setFault({ method: "POST", path: "^/v2/droplets$", status: 422 });
  await world.upFails({ ...SMALL, ssh, workers: { web: { count: 2 } } });

  const [, id] =
    /doctl compute ssh-key delete (\d+)/.exec(await world.upFails(SMALL)) ?? assert.fail("no advice");
  await ask(world, "DELETE", `account/keys/${id}`);
  await world.up(SMALL, { refresh: true });
  await world.unchanged(SMALL);
}

async function newKeyAndNewManager(world: World): Promise<void> {
  await world.ensure(SMALL);
  const before = await hostnames(world);
  const ssh = newKeyPair();
  await authorize(world, ssh.publicKey);

  assert.match(
    await world.upFails({ ...NEW_MANAGER, ssh }),
    /nothing was changed\. First restore the SSH key/,
  );
  assert.deepEqual(await hostnames(world), before);
  await world.up(NEW_MANAGER);
  await authorize(world, ssh.publicKey);
  await world.up({ ...NEW_MANAGER, ssh });
  assert.match(await world.upFails(NEW_MANAGER), /would generate an SSH key that no droplet accepts/);
}
