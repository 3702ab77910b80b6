/** The advice that several problems of `status` share. */
import type { Problem } from "../../../components/common/problem";
import { quote } from "../../../components/common/quote";

/** A problem, with the facts that the other checks of `status` need. The report has only the fields of `Problem`. */
export interface Finding extends Problem {
  readonly kind?: string;
  /** The node whose running Docker engine the advice restarts. See `withSafeRestarts` in quorum.ts. */
  readonly restarts?: string;
  /** The beginning of that advice, which restarts nothing, and so remains if the restart is withheld. */
  readonly harmlessStep?: string;
  /** Whether the advice is a reconcile. */
  readonly reconciles?: boolean;
}

export type Advice = Pick<Finding, "todo" | "restarts" | "harmlessStep" | "reconciles">;

const RECONCILE = "Set `swarm.reconcile` to another value and deploy";
export const QUORUM_PROCEDURE = '"The quorum is lost" in docs/recovery.md';
export const STATUS_AGAIN = "run `digitalocean-swarm status` again";
export const WAIT = `Wait a minute, and ${STATUS_AGAIN}`;
/**
 * The managers need time for two steps after their network has returned:
 * 1. The leader's connection resumes only at TCP's next retransmission, which Linux delays by up to two minutes. Docker
 *    sets no timeout that would replace the connection: see `dial` in
 *    https://github.com/moby/swarmkit/blob/5418507a43a2/manager/state/raft/transport/transport.go.
 * 2. The manager that was cut off has raised its term, so it then deposes the leader, and disturbs the election. Docker does
 *    not enable Raft's `PreVote`: see `DefaultNodeConfig` in
 *    https://github.com/moby/swarmkit/blob/5418507a43a2/manager/state/raft/raft.go.
 */
export const WAIT_FOR_MANAGERS = `After a failure of the network, the managers may need three minutes to reconnect and to elect a leader. Wait that long, and ${STATUS_AGAIN}`;
export const UNLOCK = "`digitalocean-swarm unlock`";
/** systemd refuses to start a unit that has failed too often. */
export const START_DOCKER = "systemctl reset-failed; systemctl restart docker";

/** Returns the advice to reconcile. @param effect - What that deployment does, as in `which repairs the node`. */
export const reconcile = (effect: string): Advice => ({ todo: `${RECONCILE}, ${effect}`, reconciles: true });

/** Returns the command with which a user runs a shell command on a node, in backticks. */
export const onNode = (name: string, command: string): string =>
  `\`digitalocean-swarm ssh ${name} ${quote(command)}\``;

/**
 * Returns advice that restarts a node's droplet or its running engine. Only `status` can check the quorum at the moment of
 * its advice, so alerts and deployments lead to `status` instead of advising a restart.
 * @param harmlessStep - What the user should try first.
 */
export const restarting = (name: string, step: string, harmlessStep?: string): Advice => ({
  todo: harmlessStep ? `${harmlessStep}. ${step}` : step,
  restarts: name,
  harmlessStep,
});

/** Returns the advice to restart an engine that runs. @param harmlessStep - What the user should try first. */
export const restartDocker = (name: string, harmlessStep?: string): Advice =>
  restarting(
    name,
    `${harmlessStep ? "If the problem remains, restart" : "Restart"} Docker, which also restarts that node's containers: ${onNode(name, START_DOCKER)}`,
    harmlessStep,
  );

/** Returns the advice for a problem that cannot be fixed until the problems of other subjects are fixed. */
export const fixFirst = (subjects: readonly string[]): string =>
  `First fix what is reported for ${subjects.join(" and ")}, and then ${STATUS_AGAIN}`;
