/** Extracts from the managers' report what nodes-program/src/shared/repair.sh needs to know about one host. */
import type { RepairFacts } from "../commands/script";
import { hasMajority, type Survey, workingManagers } from "./ask-managers";
import { MAX_CLOCK_DIFFERENCE_SECONDS } from "./members";

export interface Host {
  /** The node's name in the program. */
  readonly name: string;
  readonly hostname: string;
  /** The `ip:port` that the host advertises. */
  readonly address: string;
}

/**
 * Returns the input of a host's repair. A host may have several entries in the node list, if it has rejoined before.
 * @param managers - How many managers the program has.
 */
export function repairFacts(
  survey: Survey,
  { name, hostname, address }: Host,
  managers: number,
): RepairFacts {
  const entries = survey.nodes.filter(
    node => node.hostname === hostname || node.name === name || node.address === address,
  );
  const states = entries.map(({ id, role, works }) => `${id}:${role}:${works ? "works" : "down"}`);
  const probed = entries.find(node => node.address === address && node.port !== "unchecked");

  return {
    LISTED: states.join(" ") || "nothing",
    IS_SPARE: entries.every(({ isSpare }) => isSpare) ? "true" : "",
    HAS_MAJORITY: hasMajority(survey, managers) ? "true" : "",
    PORT_FROM_MANAGER: probed?.port ?? "unchecked",
    WORKING_MANAGERS: workingManagers(survey)
      .filter(other => other !== address)
      .join(" "),
    EARLIEST_TIME: survey.time - MAX_CLOCK_DIFFERENCE_SECONDS,
    LATEST_TIME: survey.time + MAX_CLOCK_DIFFERENCE_SECONDS,
    UNLOCK_KEY: survey.unlockKey,
  };
}
