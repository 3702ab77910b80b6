import * as assert from "node:assert/strict";

import { ask, type Vpc, vpcs, vpcsInUse } from "../../clients/account-api";
import { wellFormed } from "../../clients/swarm";
import type { Scenario } from "../../runner/scenario";
import { managers, workers } from "../cluster/configs";

const SMALL = { managers: managers(1), workers: workers(1) };
const ONE_NODE = { managers: managers(1), workers: {} };

/**
 * Scenarios about the account: VPCs, and other resources that the cluster shares with its other users. The first four each
 * create and destroy a cluster. The others share one.
 */
export const ACCOUNT: readonly Scenario[] = [
  {
    name: "in a new account, a VPC that could never be deleted is refused; after up and destroy only DigitalOcean's default VPC is left",
    account: "new",
    async run(world) {
      const log = await world.upFails({ ...SMALL, vpc: {} });
      assert.match(
        log,
        /SwarmCluster "swarm": 1 error in the arguments\s+- vpc: fra1 has no VPC yet: the first one/,
      );
      assert.deepEqual(await vpcs(world), []);
      assert.deepEqual(await world.lab.droplets(), []);
      await world.up(SMALL);
      await wellFormed(world);
      await world.unchanged(SMALL);
      await world.destroy();
      assert.deepEqual(await world.lab.leftovers(), []);
      assert.deepEqual(
        (await vpcs(world)).map(({ region, default: isDefault }) => [region, isDefault]),
        [["fra1", true]],
      );
    },
  },
  {
    name: "a cluster gets a VPC of its own beside the default one, and destroy waits for slow deletions",
    async run(world) {
      const before = (await vpcs(world)).map(({ id }) => id);
      await world.up({ ...ONE_NODE, vpc: {} });
      const added = (await vpcs(world)).filter(({ id }) => !before.includes(id));
      assert.deepEqual(
        await vpcsInUse(world),
        added.map(({ id }) => id),
      );
      // Both take longer than the provider's default timeouts: for the deletion of a droplet, and for a VPC to be empty.
      await world.lab.behave({ removalMs: 50_000, membersMs: 130_000 });
      await world.destroy();
      assert.deepEqual(await world.lab.leftovers(), []);
    },
  },
  {
    name: "a cluster's VPC that has become the region's default survives destroy",
    async run(world) {
      const config = { ...ONE_NODE, vpc: {} };
      await world.up(config);
      const [own] = await vpcsInUse(world);
      const defaults = async () =>
        (await vpcs(world)).filter(vpc => vpc.default && vpc.region === "fra1").map(({ id }) => id);
      const [usual] = await defaults();
      await ask(world, "PATCH", `vpcs/${own}`, { default: true });
      const { changes, log } = await world.up(config);
      assert.match(
        log,
        /has become the default VPC of fra1\. .* `destroy` will leave the VPC in your account/,
      );
      assert.deepEqual({ ...changes, same: 0 }, { create: 0, update: 0, replace: 0, delete: 0, same: 0 });
      await world.destroy();
      assert.deepEqual(await defaults(), [own]);
      await ask(world, "PATCH", `vpcs/${usual}`, { default: true });
      await world.eventually(60, "the VPC to be empty", () => ask(world, "DELETE", `vpcs/${own}`));
      assert.deepEqual(await world.lab.leftovers(), []);
    },
  },
  {
    name: "an existing VPC is used and survives destroy; a VPC of another region, an overlap with overlay networks and an unknown tag are refused",
    async run(world) {
      const create = async (region: string, range: string) =>
        (
          await ask<{ vpc: Vpc }>(world, "POST", "vpcs", {
            name: `theirs-${region}`,
            region,
            ip_range: range,
          })
        ).vpc;
      const [near, far] = [await create("fra1", "10.200.0.0/20"), await create("nyc3", "10.40.0.0/20")];
      const pools = { swarm: { addressPools: ["10.64.0.0/12"] } };
      const overlap = await world.upFails({ ...ONE_NODE, vpc: { id: near.id } });
      assert.match(
        overlap,
        /swarm\.addressPools\[0\]: 10\.192\.0\.0\/11 overlaps the VPC \(10\.200\.0\.0\/20\)/,
      );
      const elsewhere = await world.upFails({ ...ONE_NODE, ...pools, vpc: { id: far.id } });
      assert.match(elsewhere, /vpc\.id: is a VPC in nyc3, not in fra1/);
      assert.deepEqual(await world.lab.droplets(), []);
      const config = { ...ONE_NODE, ...pools, vpc: { id: near.id } };
      const inbound = [{ ports: "80/tcp", tags: ["ofice"] }];
      const log = await world.upFails({ ...config, firewall: { sshFrom: ["198.18.0.0/15"], inbound } });
      assert.match(log, /firewall\.inbound\[0\]\.tags: there is no tag "ofice": create it/);
      await world.up(config);
      await wellFormed(world);
      assert.deepEqual(await vpcsInUse(world), [near.id]);
      await world.destroy();
      assert.deepEqual(
        (await vpcs(world)).filter(({ id }) => [near.id, far.id].includes(id)),
        [near, far],
      );
      await ask(world, "DELETE", `vpcs/${far.id}`);
      await world.eventually(60, "the VPC to be empty", () => ask(world, "DELETE", `vpcs/${near.id}`));
    },
  },
  {
    name: "two stacks with the defaults run side by side, and neither touches the other",
    async run(world) {
      await world.ensure(ONE_NODE);
      const before = await world.lab.leftovers();
      const other = await world.beside("other");
      await other.up(ONE_NODE);
      assert.notEqual(world.output("clusterId"), other.output("clusterId"));
      await wellFormed(other);
      await world.unchanged(ONE_NODE);
      await other.destroy();
      await wellFormed(world);
      assert.deepEqual(await world.lab.leftovers(), before);
    },
  },
  {
    name: "if the deletion of a droplet takes too long, the next destroy finishes the job",
    async run(world) {
      await world.ensure(ONE_NODE);
      // This is longer than the provider waits for the last step of a droplet's deletion, whatever its timeouts are.
      await world.lab.behave({ removalMs: 75_000, membersMs: 3000 });
      const log = await world.destroyFails();
      assert.match(log, /timeout while waiting for state|waited 60 s for droplet/);
      await world.eventually(60, "the droplets to be gone", async () =>
        assert.deepEqual(await world.lab.droplets(), []),
      );
      await world.destroy({ refresh: true });
      assert.deepEqual(await world.lab.leftovers(), []);
    },
  },
];
