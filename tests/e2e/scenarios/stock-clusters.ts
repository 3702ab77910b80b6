import * as assert from "node:assert/strict";

import { versions } from "../prepared-droplet";
import { lastOfItsCluster, type Scenario } from "../scenario";
import { wellFormed } from "../swarm";
import { managers, workers } from "./configs";

const image = "debian-13-x64";

/** A whole cluster whose nodes come without an engine. */
export const STOCK_CLUSTERS: readonly Scenario[] = [
  lastOfItsCluster({
    name: `stock: a cluster of ${image} droplets forms, with the newest engine`,
    async run(world) {
      const { newest } = await versions(world);
      const config = {
        managers: managers(1, { image }),
        workers: workers(1, { image }),
        dockerVersion: "any",
        dockerMirror: world.lab.dockerMirror,
      };
      // Existing nodes would keep their images.
      await world.destroy();
      await world.up(config);
      await wellFormed(world);
      const engines = await world.onControl(
        "docker node inspect --format '{{.Description.Engine.EngineVersion}}' $(docker node ls --quiet)",
      );
      for (const engine of engines.split("\n"))
        assert.ok(engine.startsWith(newest), `the engine is ${engine}, not ${newest}`);
      await world.unchanged(config);
    },
  }),
];
