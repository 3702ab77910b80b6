import * as pulumi from "@pulumi/pulumi";

import type { SwarmContext } from "../commands/context";
import { input, type Inputs } from "../commands/script";
import { snapshotValues } from "./snapshots";

/**
 * Turns scheduled backups and volume snapshots on or off. Each manager always has a Command whose input says `on` or `off`,
 * so turning backups off updates that Command. A delete script is not used for this, because it would also run when the
 * manager is removed, and would fail if the host no longer exists.
 *
 * @param change - Changing this value makes the Commands run again.
 * @param after - The resources that promote the hosts to managers.
 */
export function backUp(
  context: SwarmContext,
  clusterId: pulumi.Output<string>,
  change: pulumi.Output<string>,
  after: readonly pulumi.Resource[],
): void {
  const { backup, snapshots } = context.args;
  const snapshotInput = snapshots ? snapshotValues(snapshots, clusterId) : {};
  for (const node of context.managers) {
    const stdin = backup
      ? pulumi
          .all([change, clusterId, backup.schedule, backup.recipient, backup.storage, snapshotInput])
          .apply(([CHANGE, CLUSTER, SCHEDULE, RECIPIENT, STORAGE, snapshotParameters]) =>
            input({
              WANTED: "on",
              CHANGE,
              SCHEDULE,
              SETTINGS: input({ CLUSTER, RECIPIENT, STORAGE } satisfies Inputs["take-backup"]),
              ...snapshotParameters,
            } satisfies Inputs["backup"]),
          )
      : pulumi
          .all([change, snapshotInput])
          .apply(([CHANGE, snapshotParameters]) =>
            input({ WANTED: "off", CHANGE, ...snapshotParameters } satisfies Inputs["backup"]),
          );
    context.run(
      {
        name: `${node.name}-backup`,
        script: "backup",
        at: (backup ?? snapshots) ? "create" : "update",
        about: node.name,
        on: node,
        stdin,
        seconds: 600,
        triggers: [node.identity],
      },
      { dependsOn: [...after] },
    );
  }
}
