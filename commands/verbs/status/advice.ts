/** The advice that several problems of `status` share. */
import type { Problem } from "../../../components/common/problem";
import { quote } from "../../../components/common/quote";

/** A problem, with the facts that the other checks of `status` need. The report has only the fields of `Problem`. */
export interface Finding extends Problem {
  readonly kind?: string;
  /** The node whose running Docker engine the advice restarts. See `withSafeRestarts` in quorum.ts. */
  readonly restarts?: string;
  /** Whether the advice is a reconcile. */
  readonly reconciles?: boolean;
}

export type Advice = Pick<Finding, "todo" | "restarts" | "reconciles">;

const RECONCILE = "Set `swarm.reconcile` to another value and deploy";
export const QUORUM_PROCEDURE = '"The quorum is lost" in docs/recovery.md';
export const STATUS_AGAIN = "run `digitalocean-swarm status` again";
export const WAIT = `Wait a minute, and ${STATUS_AGAIN}`;
export const UNLOCK = "`digitalocean-swarm unlock`";
export const CONSOLE = "the droplet's Recovery Console in DigitalOcean's control panel";
/** Follows the advice to restart a manager, if `status` could not check the quorum. */
export const CHECK_BEFORE_RESTART =
  "Before you restart a manager, run `docker node ls` in a manager's Recovery Console. Go on only if the swarm has no leader, or if all other managers are reachable";
/** systemd refuses to start a unit that has failed too often. */
export const START_DOCKER = "systemctl reset-failed; systemctl restart docker";

/** Returns the advice to reconcile. @param effect - What that deployment does, as in `which repairs the node`. */
export const reconcile = (effect: string): Advice => ({ todo: `${RECONCILE}, ${effect}`, reconciles: true });

/** Returns the command with which a user runs a shell command on a node, in backticks. */
export const onNode = (name: string, command: string): string =>
  `\`digitalocean-swarm ssh ${name} ${quote(command)}\``;

/** Returns the advice to restart an engine that runs. */
export const restartDocker = (name: string): Advice => ({
  todo: `Restart Docker, which also restarts that node's containers: ${onNode(name, START_DOCKER)}`,
  restarts: name,
});

/** Returns the advice for a problem that cannot be fixed until the problems of other subjects are fixed. */
export const fixFirst = (subjects: readonly string[]): string =>
  `First fix what is reported for ${subjects.join(" and ")}, and then ${STATUS_AGAIN}`;
