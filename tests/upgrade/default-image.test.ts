/** The pools that releases have created without an `image` keep Ubuntu. preview.slow.test.ts shows that their droplets stay. */
import { Account } from "../../components/account/account";
import { ExistingCluster } from "../../components/account/existing-cluster";
import { clusterIn } from "../../components/last-state/cluster";
import { byUrn, type Exported, LastState } from "../../components/last-state/state";
import { defaultImageOf } from "../../components/nodes/default-image";
import { keptStates, versionOf } from "./kept-state";
import { isBefore } from "./released-program";

function imagesOf(resources: readonly Exported[]): string[] {
  const last = clusterIn(new LastState(byUrn(resources)), "swarm");
  const found = new ExistingCluster("swarm", new Account({}), last, []);
  return ["manager", "worker", "new"].map(name => defaultImageOf({ name, nodes: [] }, found));
}

// Since 0.13.0, a pool stores its default image.
test.each(keptStates().filter(([title]) => isBefore(versionOf(title), "0.13.0")))(
  "the pools of %s keep Ubuntu, even without droplets, and a new pool gets Debian",
  (_, kept) => {
    const { resources } = kept.state.deployment as { resources: Exported[] };
    const expected = ["ubuntu-24-04-x64", "ubuntu-24-04-x64", "debian-13-x64"];
    expect(imagesOf(resources)).toEqual(expected);
    expect(imagesOf(resources.filter(({ type }) => !type?.endsWith(":Droplet")))).toEqual(expected);
  },
);
