import * as assert from "node:assert/strict";

import { findSecrets } from "../../clients/secrets";
import { wellFormed } from "../../clients/swarm";
import { startingApp } from "../../fixtures/example-app";
import type { Scenario } from "../../runner/scenario";
import { FIRST_RELEASE } from "../releases/first-release";
import { TCP_SCAN } from "../security/security";

/** Scenarios of a cluster's life, from the first `up` to `destroy`. */
export const FORMS: readonly Scenario[] = [
  {
    name: "a cluster forms: every node Ready in its role, with its labels",
    core: true,
    async run(world) {
      const { changes } = await world.up();
      assert.equal(changes.same, 0);
      const seen = await wellFormed(world);
      assert.equal(seen.filter(node => node.role === "manager").length, 3);
      const workers = seen.filter(node => node.role === "worker");
      assert.equal(workers.length, 2);
      for (const worker of workers) assert.equal(worker.labels.tier, "web");
    },
  },
  {
    name: "up again changes nothing, and tokens and keys are in no plain output, log, state, ps or history",
    core: true,
    async run(world) {
      await world.ensure();
      const { secretOutputs, log, changes } = await world.up();
      assert.deepEqual({ ...changes, same: 0 }, { create: 0, update: 0, replace: 0, delete: 0, same: 0 });
      assert.deepEqual([...secretOutputs].sort(), ["managerToken", "sshPrivateKey", "workerToken"]);
      assert.deepEqual(await findSecrets(world, { "the log of up": log }), []);
    },
  },
  {
    name: "refresh: no difference",
    core: true,
    async run(world) {
      await world.ensure();
      const { changes } = await world.driver.refresh();
      assert.deepEqual({ ...changes, same: 0 }, { create: 0, update: 0, replace: 0, delete: 0, same: 0 });
      // A refresh takes the copied files and folders from the state, which must not make the next `up` change anything.
      await world.unchanged();
    },
  },
  {
    name: "a second project deploys a compose file through a StackReference, and removes it",
    core: true,
    skip: { rehearsal: "a StackReference needs a backend, which the mocks do not have" },
    async run(world) {
      await world.ensure();
      await startingApp(world, async app => {
        assert.deepEqual((await app.outputs()).services, [
          { name: "app_web", image: "busybox:1.37", replicas: 2, ports: ["80/tcp"], urls: [] },
        ]);
        await app.shell("pulumi up --expect-no-changes");
        await app.follow("Remove it");
      });
      assert.equal(await world.onControl("docker stack ls --format '{{.Name}}'"), "");
    },
  },
  FIRST_RELEASE,
  TCP_SCAN,
  {
    name: "destroy: nothing is left behind",
    core: true,
    async run(world) {
      if (!world.askedFor) await world.up();
      await world.destroy();
      const left = await world.lab.leftovers();
      assert.deepEqual(left, []);
    },
  },
];
