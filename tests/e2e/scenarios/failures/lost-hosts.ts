import * as assert from "node:assert/strict";

import { lose, settled, wellFormed } from "../../clients/swarm";
import type { Scenario } from "../../runner/scenario";
import { BASE, managers, workers } from "../cluster/configs";

/** The nodes that are lost, one after the other, and whether each new one has the same address. */
const LOSSES = [
  ["manager-0", true],
  ["manager-0", false],
  ["manager-1", true],
  ["worker-0", false],
] as const;
const EVERYONE = { sshFrom: ["198.18.0.0/15"], publish: ["80/tcp", "443/tcp"] };
const WITH_API = { firewall: { ...EVERYONE, dockerApiFrom: ["198.18.0.0/15"] } };
/** All settings that have a Command of their own. */
const EVERYTHING = {
  ...WITH_API,
  swarm: {
    autolock: true,
    workerTokenRotation: 1,
    managerTokenRotation: 1,
    caRotation: 1,
    unlockKeyRotation: 1,
  },
};

/** Scenarios in which hosts are lost. Nothing dials them, and `up --refresh` is enough to replace each. */
export const LOST_HOSTS: readonly Scenario[] = [
  {
    name: "lost hosts, with all that has Commands: the new ones get the addresses of the lost ones, or fresh ones",
    async run(world) {
      const config = { managers: managers(3), workers: workers(1), ...EVERYTHING };
      await world.up(config);
      const clusterId = world.output("clusterId");
      for (const [victim, sameAddress] of LOSSES) {
        await world.lab.behave({ reuseAddresses: sameAddress });
        const { privateAddress } = world.node(victim);
        await lose(world, victim);
        await world.up(config, { refresh: true });
        const { privateAddress: now } = world.node(victim);
        assert.equal(now === privateAddress, sameAddress, `${victim} had ${privateAddress} and has ${now}`);
        await settled(world);
        await wellFormed(world, clusterId);
      }
      await world.unchanged(config);
      const { log } = await world.destroy();
      assert.doesNotMatch(log, /Dial \d+\/|left the swarm/, "destroy opened an SSH connection");
      assert.deepEqual(await world.lab.leftovers(), []);
    },
  },
];

/** The scenario that changes the configuration while a host is gone. */
export const LOST_WHILE_CHANGING: Scenario = {
  name: "a lost manager, and in the same up the Docker API is turned on, then off",
  async run(world) {
    await world.ensure(BASE);
    const clusterId = world.output("clusterId");
    for (const [victim, config] of [
      ["manager-0", { ...BASE, ...WITH_API }],
      ["manager-1", BASE],
    ] as const) {
      await lose(world, victim);
      await world.up(config, { refresh: true });
      await settled(world);
      await wellFormed(world, clusterId);
    }
  },
};
