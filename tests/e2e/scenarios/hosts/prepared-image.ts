import * as assert from "node:assert/strict";

import { swarm, withConfig } from "../../clients/commands";
import { wellFormed } from "../../clients/swarm";
import { must } from "../../faults/fault";
import type { Scenario } from "../../runner/scenario";
import { managers, workers } from "../cluster/configs";

/** The scenario of the command `image`. */
export const PREPARED_IMAGE: readonly Scenario[] = [
  {
    name: "commands: image makes an image with an engine, and leaves nothing else; its droplets install nothing",
    async run(world) {
      await world.up({ managers: managers(1), workers: {} });
      const { endpoint, token, dockerMirror } = world.lab;
      const before = await world.lab.leftovers();
      const provider = { "digitalocean:apiEndpoint": endpoint, "digitalocean:token": token };
      const options = [
        "--json",
        "--region",
        "fra1",
        "--from",
        "debian-13-x64",
        "--docker-mirror",
        dockerMirror,
      ];
      const made = await withConfig(world, provider, file =>
        swarm(world, ["image", "--config", file, ...options]),
      );
      assert.equal(made.exitCode, 0, made.stderr);
      const { id, name } = JSON.parse(made.stdout) as { id: string; name: string };
      assert.match(name, /^docker-[\d.]+-debian-13-x64$/);
      await world.eventually(60, "the droplet of the image to be gone", async () =>
        assert.deepEqual((await world.lab.leftovers()).sort(), [...before, `snapshot ${name}`].sort()),
      );

      await world.up({ managers: managers(1), workers: workers(2, { image: id }), dockerMirror });
      await wellFormed(world);
      const own = await Promise.all(
        ["worker-0", "worker-1"].map(async worker => {
          const node = world.node(worker);
          const log = await must(world, node, "cat /var/log/digitalocean-swarm-prepare.log");
          assert.match(log, /a fitting engine is there/);
          assert.doesNotMatch(log, /apt|Setting up/);
          const ids = "cat /etc/machine-id; docker info --format '{{.ID}}'";
          return (await must(world, node, ids)).split("\n");
        }),
      );
      // Nothing that tells hosts apart was part of the image.
      assert.equal(new Set(own.flat()).size, own.flat().length, own.flat().join("\n"));
    },
  },
];
