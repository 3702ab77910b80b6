/** Decides which updates must run on hosts that have already joined, and which hosts need a copy of the scripts for them. */
import * as pulumi from "@pulumi/pulumi";

import { known } from "../../common/run";
import { lastSwarm } from "../../last-state/swarm";
import type { SwarmNode } from "../../nodes/node";
import type { CopyOf } from "../commands/context";
import { COPY as REMOTE_ARCHIVE_PATH, VERSION_FOLDER } from "../commands/script-archive";
import { rejoinTriggerOf } from "../resolve";
import type { ResolvedSwarmArgs } from "../resolved";
import { type PlannedSetting, planSetting } from "./node-settings";
import { saveSoftwareChange, type SoftwareChange } from "./software";
import { timerSettings } from "./timers";
import { tunnelSetting } from "./tunnel";

/** The changes that this `pulumi up` makes to running hosts. */
export interface UpdatePlan {
  /** The software change, if the program requests one. */
  readonly software?: SoftwareChange;
  readonly tunnel: PlannedSetting;
  readonly timers: readonly PlannedSetting[];
  /**
   * Uploads the scripts to a node if it needs them. Managers get every new version of the scripts. Workers get a new
   * version only when a script has to run on them, so that an unreachable worker does not block an update.
   */
  readonly copyOf: CopyOf;
}

/**
 * Compares the swarm's arguments with the last Pulumi state. Returns the software change, the settings to
 * apply, and a function (`copyOf`) that uploads the scripts to a node if necessary.
 */
export function planUpdates(
  namePrefix: string,
  args: ResolvedSwarmArgs,
  parent: pulumi.Resource,
): UpdatePlan {
  const last = lastSwarm(namePrefix);
  const software = saveSoftwareChange(namePrefix, args, last, parent);
  const tunnel = planSetting(tunnelSetting(args), args, last, parent);
  const timers = timerSettings(namePrefix, args, parent).map(timer => planSetting(timer, args, last, parent));
  const rejoinTrigger = rejoinTriggerOf(args.settings);
  // The scripts are stored in the SSH user's home folder, so a different user needs a new copy.
  const userTrigger = args.ssh.user === "root" ? [] : [args.ssh.user];
  const { id, isApplied = false } = software ?? {};
  const softwareTrigger = id ? [id] : [];

  // A worker keeps its older scripts unless it must join again, update its software or change a setting.
  const workerNeedsUpload = async (node: SwarmNode): Promise<boolean> => {
    const { join, copiedTo, updatedFor } = (await last).node(node.name);

    // A new worker needs the upload. An existing upload of the current scripts stays registered.
    if (!join || copiedTo === REMOTE_ARCHIVE_PATH) return true;

    const settingCommands = await Promise.all(
      [tunnel, ...timers].map(async ({ neededCommands }) => neededCommands.get(node)),
    );
    const isJoined = join.identity === (await known(node.identity)) && join.rejoinTrigger === rejoinTrigger;
    const isUpdated =
      !id || (await known(isApplied)) === true || updatedFor.includes((await known(id)) ?? "");
    return !isJoined || !isUpdated || settingCommands.some(command => command?.runs);
  };
  // `upload` registers an upload that is repeated when a trigger changes. Each version of the scripts has a different
  // `VERSION_FOLDER`, so managers get every version.
  const copyOf: CopyOf = (node, upload) =>
    node.role === "manager"
      ? pulumi.output([upload([node.identity, rejoinTrigger, VERSION_FOLDER, ...userTrigger])])
      : pulumi.output(
          workerNeedsUpload(node).then(isNeeded =>
            isNeeded ? [upload([node.identity, rejoinTrigger, ...softwareTrigger, ...userTrigger])] : [],
          ),
        );
  return { software, tunnel, timers, copyOf };
}
