/** Explains the failed connections between a node and the managers. */
import type { NodeOutput } from "../../../components/nodes/node";
import { isStarting, listingOf, runsAsManager } from "../../inspect/membership";
import { fixFirst, onNode, STATUS_AGAIN } from "./advice";
import type { Evidence } from "./evidence";

const SHOW_NETWORK = "ip -statistics link; iptables -S; nft list ruleset";

/** What has failed, as a sentence, and the advice. */
export interface NetworkFailure {
  readonly what: string;
  readonly todo: string;
  /** Whether the evidence points to another node's network. */
  readonly isElsewhere?: boolean;
}

/** Returns a failure if a node does not reach a manager, or if the managers do not reach a manager. */
export function networkFailure(evidence: Evidence, node: NodeOutput): NetworkFailure | undefined {
  const { name } = node;
  const { reached = [], unreached = [] } = evidence.inspection.probes?.get(name) ?? {};

  if (unreached[0]) {
    const managers = unreached.map(manager => manager.name);
    const targets = unreached.map(manager => `${manager.name} (${manager.address})`).join(" and ");
    const what = `connections from ${name} to ${targets} fail or lose packets`;
    // The swarm lists a manager as working for some seconds after that manager has failed.
    const failed = managers.filter(manager => hasFailed(evidence, manager));
    if (failed.length > 0) return { what, todo: fixFirst(failed) };

    const { address } = unreached[0];
    if (reached[0])
      return {
        what: `connections to ${targets} fail or lose packets when they come from ${name}, which does reach ${reached[0].name}`,
        todo: networkAdvice(evidence, managers, address),
        isElsewhere: true,
      };
    // A single path may fail at either end.
    return {
      what,
      todo: networkAdvice(evidence, unreached.length > 1 ? [name] : [name, ...managers], address),
    };
  }

  const { port, address = "" } = listingOf(node, evidence.swarm) ?? {};
  // `is_cut_off` in nodes-program/src/shared/repair.sh has the same rule.
  const host = evidence.host(name);
  if (port === "silent" || (port === "closed" && runsAsManager(host) && !isStarting(host)))
    return {
      what: `the other managers cannot connect to ${name} at ${address}`,
      todo: networkAdvice(evidence, [name], address),
    };
  return undefined;
}

function hasFailed(evidence: Evidence, manager: string): boolean {
  const fault = evidence.fault(manager);
  return fault !== undefined && fault !== "slow" && !runsAsManager(evidence.host(manager));
}

function networkAdvice({ account }: Evidence, suspects: readonly string[], address: string): string {
  const port = address.slice(address.lastIndexOf(":") + 1);
  if (account.blocked?.some(path => path === "overlay" || path === `port ${port}/tcp`))
    return fixFirst(["the firewall"]);

  const commands = suspects.map(name => onNode(name, SHOW_NETWORK)).join(" and ");
  return `Check the network of ${suspects.join(" and ")}: ${commands}. Remove any firewall rule that drops packets between the nodes, and bring up any interface that is down. If you find no cause, ask DigitalOcean's support to check the VPC. Then ${STATUS_AGAIN}`;
}
