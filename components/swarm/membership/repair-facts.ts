/** Extracts from the managers' report what scripts/shared/repair.sh needs to know about one host. */
import type { RepairFacts } from "../commands/script";
import type { Survey } from "./ask-managers";
import { MAX_CLOCK_DIFFERENCE_SECONDS } from "./members";

interface Host {
  /** The node's name in the program. */
  readonly name: string;
  readonly hostname: string;
  /** The `ip:port` that the host advertises. */
  readonly address: string;
}

/** Returns the addresses of the managers that are ready and reachable, as `ip:port`. */
export function workingManagers({ nodes }: Survey): string[] {
  return nodes.filter(({ role, works }) => role === "manager" && works).map(({ address }) => address);
}

/** Returns the input of a host's repair. A host may have several entries in the node list, if it has rejoined before. */
export function repairFacts(survey: Survey, { name, hostname, address }: Host): RepairFacts {
  const entries = survey.nodes.filter(node => node.hostname === hostname || node.name === name);
  const states = entries.map(({ id, role, works }) => `${id}:${role}:${works ? "works" : "down"}`);
  const probed = entries.find(node => node.address === address && node.port !== "unchecked");

  return {
    LISTED: states.join(" ") || "nothing",
    IS_SPARE: entries.every(({ isSpare }) => isSpare) ? "true" : "",
    PORT_FROM_MANAGER: probed?.port ?? "unchecked",
    WORKING_MANAGERS: workingManagers(survey)
      .filter(other => other !== address)
      .join(" "),
    EARLIEST_TIME: survey.time - MAX_CLOCK_DIFFERENCE_SECONDS,
    LATEST_TIME: survey.time + MAX_CLOCK_DIFFERENCE_SECONDS,
    UNLOCK_KEY: survey.unlockKey,
  };
}
