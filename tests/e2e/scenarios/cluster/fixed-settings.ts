import * as assert from "node:assert/strict";
import { rm } from "node:fs/promises";
import * as path from "node:path";

import { releasedProgram } from "../../../upgrade/released-program";
import { vpcs, vpcsInUse } from "../../clients/account-api";
import { command } from "../../clients/commands";
import { wellFormed } from "../../clients/swarm";
import { must } from "../../faults/fault";
import type { Scenario } from "../../runner/scenario";
import { failing, type World } from "../../runner/world";
import { managers, workers } from "./configs";

const SMALL = { managers: managers(1), workers: workers(1) };
const OWN_VPC = { ...SMALL, vpc: { range: "10.77.0.0/20" } };

const refusal = (world: World, edit: object) =>
  failing("preview", world.driver.preview(world.config({ ...SMALL, ...edit })));

/** Returns the program of 0.3.0, which lets these edits through. */
async function earlier(world: World): Promise<string> {
  const dir = path.join(world.dir, "0.3.0");
  await rm(dir, { recursive: true, force: true });
  return releasedProgram("0.3.0", dir);
}

/** What a running cluster cannot change. */
export const FIXED_SETTINGS: readonly Scenario[] = [
  {
    name: "fixed: another VPC or name is refused; another SSH port and user are accepted after the manual's steps",
    async run(world) {
      await world.up(SMALL);
      const [before, [home]] = [await world.lab.leftovers(), await vpcsInUse(world)];
      assert.match(
        await world.upFails(OWN_VPC),
        new RegExp(`vpc: asks for a new VPC, and the cluster runs in the VPC ${home}`),
      );
      assert.match(await refusal(world, { name: "prod" }), /name: is prod, and the running cluster is swarm/);
      assert.deepEqual(await world.lab.leftovers(), before);
      await world.unchanged({ ...SMALL, vpc: { id: home } });
      await changeSshByHand(world);
    },
  },
  {
    name: "fixed: another region is refused, and one that 0.3.0 has begun is taken back",
    gate: "long",
    async run(world) {
      const moved = { ...SMALL, region: "nyc3" };
      const program = await earlier(world);
      await world.upgrade(program, SMALL);
      const before = await world.lab.leftovers();
      const kept = world.output("controlEndpoint");
      await failing("up", world.upgrade(program, moved));
      assert.match(await world.upFails(moved), /region: is nyc3, and the running cluster has fra1/);
      assert.match(await world.upFails(SMALL), /has begun to replace the control endpoint.*take-back/);
      assert.match(await command(world, "take-back"), new RegExp(`The reserved IP ${kept} stays`));
      await world.up(SMALL);
      assert.equal(world.output("controlEndpoint"), kept);
      assert.equal((await world.lab.leftovers()).length, before.length);
    },
  },
  {
    name: "fixed: a VPC that 0.3.0 has added is taken back, with the node that it has cut off",
    async run(world) {
      const program = await earlier(world);
      await world.upgrade(program, SMALL);
      const before = await vpcs(world);
      await world.upgrade(program, { ...OWN_VPC, workers: workers(2) });
      const grown = { ...SMALL, workers: workers(2) };
      assert.match(await world.upFails({ ...grown, ...OWN_VPC }), /Remove `vpc`/);
      const { log } = await world.up(grown);
      assert.match(await command(world, "status", 1), /worker-1 is in a different VPC from the managers/);
      const [, advice = ""] = /Replace the node: `digitalocean-swarm (replace \S+)`/.exec(log) ?? [];
      await command(world, `${advice} --yes`);
      await world.up(grown);
      await wellFormed(world);
      assert.deepEqual(await vpcs(world), before);
    },
  },
];

async function changeSshByHand(world: World): Promise<void> {
  for (const node of world.nodes)
    await must(
      world,
      node,
      `useradd --create-home --shell /bin/bash --groups docker ops
        install -D --owner ops --mode 600 /root/.ssh/authorized_keys /home/ops/.ssh/authorized_keys
        echo 'ops ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/ops
        printf 'Port 22\\nPort 2222\\n' >/etc/ssh/sshd_config.d/00-port.conf
        systemctl daemon-reload && systemctl restart 'ssh.s*'`,
    );
  const ssh = { port: 2222, user: "ops" };
  await world.up({ ...SMALL, ssh: { ...ssh, formerPort: 22, formerUser: "root" } });
  assert.equal(await world.onControl("id --user --name"), "ops");
  await world.up({ ...SMALL, ssh, workers: workers(1, { revision: "r2" }) });
  await wellFormed(world);
  assert.match(await refusal(world, {}), /ssh\.port: is 22, and the running cluster has 2222/);
}
