import { runTables } from "../../../fixtures/status-cases";
import { lastOfItsCluster, type Scenario } from "../../../runner/scenario";
import { BROKEN_NODES } from "./broken-nodes";
import { clusterWithData, isolated } from "./cluster";
import { FILES_OUTSIDE_VOLUMES } from "./files";
import { CUT_OFF_MANAGER } from "./networks";
import { LOST_QUORUM } from "./quorum";
import { runDamages } from "./random-damages";
import { ROTATED_CA, TOKENS } from "./tokens";

/** Both scenarios break the same cluster, and repair it by following the advice of `status`. */
export const REPAIR: readonly Scenario[] = [
  {
    name: "repair: after random damage to a node's swarm folder, the advice brings the node back with its data",
    run: async world => runDamages(await clusterWithData(world)),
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
];
