import { runTables } from "../../../fixtures/status-cases";
import { lastOfItsCluster, ofItsOwnCluster, type Scenario } from "../../../runner/scenario";
import { BROKEN_NODES } from "./broken-nodes";
import { clusterWithData, DATA, isolated } from "./cluster";
import { swarmPaths } from "./damage";
import { damageDatabases } from "./databases";
import { FILES_OUTSIDE_VOLUMES } from "./files";
import { CUT_OFF_MANAGER } from "./networks";
import { LOST_QUORUM } from "./quorum";
import { runDamages } from "./random-damages";
import { ROTATED_CA, TOKENS } from "./tokens";

/** These scenarios break a cluster, and repair it by following the advice of `status`. The first two share a cluster. */
export const REPAIR: readonly Scenario[] = [
  {
    name: "repair: after random damage to a node's swarm folder, the advice brings the node back with its data",
    random: true,
    run: async world =>
      runDamages(await clusterWithData(world), { nodes: Object.keys(DATA), pathsOf: swarmPaths }),
  },
  lastOfItsCluster({
    name: "repair: known failures of nodes, networks and tokens end with a clean status, and nothing gets worse",
    async run(world) {
      await runTables(await clusterWithData(world), {
        nodes: isolated(BROKEN_NODES),
        files: isolated(FILES_OUTSIDE_VOLUMES),
        tokens: isolated(TOKENS),
        "cut-off-manager": isolated(CUT_OFF_MANAGER),
        "rotated-ca": isolated(ROTATED_CA),
        quorum: isolated(LOST_QUORUM),
      });
    },
  }),
  {
    ...ofItsOwnCluster(
      "repair: after damage to Docker's other databases on the only droplet, the advice brings back the data",
      world => damageDatabases(world, "manager-0"),
    ),
    random: true,
  },
  {
    ...ofItsOwnCluster(
      "repair: after damage to Docker's other databases on a worker, the advice brings back the data",
      world => damageDatabases(world, "worker-0"),
    ),
    random: true,
  },
];
