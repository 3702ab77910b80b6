import { ask } from "../../../clients/account-api";
import { hasFile } from "../../../fixtures/data";
import { DOMAIN } from "../../../fixtures/ingress-app/app";
import { runTables } from "../../../fixtures/status-cases";
import { Cluster } from "../../../fixtures/status-cluster";
import { lastOfItsCluster } from "../../../runner/scenario";
import { ACCOUNT_FAULTS, LOST_MANAGER } from "./account-faults";
import { FALSE_ALARMS, grow } from "./false-alarms";
import { HOST_FAULTS } from "./host-faults";

export const STATUS = lastOfItsCluster({
  name: "status: each fault is named, its advice works, and there is no false alarm",
  account: "new",
  async run(world) {
    const cluster = await Cluster.create(world);
    await world.selection.once("growth", () => grow(cluster));

    await runTables(cluster, {
      quiet: FALSE_ALARMS,
      account: ACCOUNT_FAULTS,
      hosts: HOST_FAULTS,
      recovery: LOST_MANAGER,
    });
    await hasFile(world, "shop_db");

    await world.destroy();
    await ask(world, "DELETE", `domains/${DOMAIN}`);
  },
});
