/** Explains why a host that answers cannot be used: it refuses the login, or its Docker engine cannot start. */
import type { Problem } from "../../../components/common/problem";
import { quote } from "../../../components/common/quote";
import { COMMAND_REFUSED, type HostView } from "../../inspect/host";
import type { ClusterView } from "../../inspect/inspect";

const CONSOLE = "the droplet's Recovery Console in DigitalOcean's control panel";
/** systemd refuses to start a unit that has failed too often. */
const START_DOCKER = "systemctl reset-failed; systemctl restart docker";
/** The errors with which bbolt refuses to open a file. The swarm's only bbolt file is tasks.db. */
const UNREADABLE_DATABASE = /\b(invalid database|checksum error|file size too small)/;

/** An SSH error that proves that a host is up. */
interface Refusal {
  readonly error: RegExp;
  readonly todo: (name: string) => string;
}

/** The first match counts. Through a bastion, ssh calls a host that does not answer `UNKNOWN`. */
const REFUSALS: readonly Refusal[] = [
  {
    error: /password change required|password (has|is) expired/i,
    todo: name =>
      `Log in with \`digitalocean-swarm ssh ${name}\`, and change the password. After "Reset root password", the current password is in DigitalOcean's email`,
  },
  {
    error: new RegExp(`^${COMMAND_REFUSED}`),
    todo: name =>
      `Log in with \`digitalocean-swarm ssh ${name}\`, and fix that error. If you get no shell, use ${CONSOLE}`,
  },
  {
    error: /Permission denied|Too many authentication failures/,
    todo: () =>
      `Open ${CONSOLE}, and check that \`~/.ssh/authorized_keys\` of the SSH user still has the cluster's key. \`journalctl -u ssh\` there shows why the login was refused`,
  },
  {
    error: /Host key verification failed/,
    todo: () =>
      'Another SSH server answers at its address. If a service publishes the SSH port, see "SSH leads into a container" in docs/troubleshooting.md. If the droplet was rebuilt, replace the node',
  },
  {
    error: /^ssh: connect to host .*Connection refused|Connection (closed|reset) by (?!UNKNOWN)\S+ port/,
    todo: () =>
      `If the droplet has just started, wait a minute. Otherwise open ${CONSOLE}, and run \`systemctl restart ssh\`. \`journalctl -u ssh\` there shows the errors of sshd`,
  },
];

/** Returns the kind of an SSH error that comes from the host itself. */
export const refusalOf = (error: string): Refusal | undefined =>
  REFUSALS.find(refusal => refusal.error.test(error));

/** Returns the command with which a user runs a shell command on a node, in backticks. */
const onNode = (name: string, command: string): string =>
  `\`digitalocean-swarm ssh ${name} ${quote(command)}\``;

/** Finds the hosts that refuse the login, and the hosts whose Docker engine cannot start. */
export function unusableHostProblems({ hosts }: ClusterView): Problem[] {
  return [...hosts].flatMap(([name, host]) =>
    "error" in host ? refusalProblems(name, host.error) : engineProblems(name, host.view),
  );
}

function refusalProblems(name: string, error: string): Problem[] {
  const refusal = refusalOf(error);
  if (!refusal) return [];

  const what = `${name} is up, but cannot be used over SSH (${error.replace(/\.$/, "")})`;
  return [{ about: name, what, todo: refusal.todo(name) }];
}

function engineProblems(
  name: string,
  { engine, engineUnit, dataRoot = "/var/lib/docker" }: HostView,
): Problem[] {
  const problem = (what: string, todo: string): Problem[] => [{ about: name, what, todo }];
  const database = quote(`${dataRoot}/swarm/worker/tasks.db`);
  const replaceDatabase = `Its task database is damaged. Docker rebuilds that file, and keeps the volumes: ${onNode(name, `mv ${database} ${database}.damaged; ${START_DOCKER}`)}`;

  const { LocalNodeState: state, Error: swarmError = "" } = engine?.Swarm ?? {};
  if (state === "error" && UNREADABLE_DATABASE.test(swarmError))
    return problem(`Docker cannot start the swarm on ${name}: ${swarmError}`, replaceDatabase);
  if (!engineUnit) return [];

  if (engineUnit.state === "masked")
    return problem(
      `Docker cannot start on ${name}, because somebody has masked its systemd unit`,
      `Unmask and start the unit: ${onNode(name, `systemctl unmask docker.service docker.socket; ${START_DOCKER}`)}`,
    );

  const isInDatabase = /bbolt.*swarmkit/.test(engineUnit.stack);
  return problem(
    `Docker has failed on ${name}: ${engineUnit.error.replace(/\.$/, "")}`,
    isInDatabase
      ? replaceDatabase
      : `Fix the cause of that error, and then start Docker: ${onNode(name, START_DOCKER)}. \`journalctl -u docker\` on that node shows more`,
  );
}

/** Returns the problem of a host whose containers cannot connect to the outside, because Docker's settings are lost. */
export function lostRulesProblem(
  name: string,
  lostRules: NonNullable<HostView["lostRules"]>,
  isUnguarded: boolean,
): Problem {
  const lost = {
    forwarding: `IP forwarding is off on ${name} (net.ipv4.ip_forward is 0)`,
    nat: `Docker's NAT rules are missing from iptables on ${name}`,
    filter: `Docker's FORWARD rules are missing from iptables on ${name}`,
  }[lostRules];
  // `nft flush ruleset` also removes the rules that keep containers from the swarm's ports.
  const units = isUnguarded ? "digitalocean-swarm-guard docker" : "docker";

  return {
    about: name,
    what: `${lost}, so its containers may neither reach the internet nor be reached on published ports`,
    todo: `Docker restores its settings when it restarts, which also restarts that node's containers: ${onNode(name, `systemctl restart ${units}`)}. Restart a manager only while all other managers are reachable`,
  };
}

/** Returns the problem of a node that lacks the tunnel of `swarm.encryptedOverlays`, or a part of that tunnel. */
export function missingTunnelProblem(name: string): Problem {
  return {
    about: name,
    what: `the tunnel for encrypted networks is missing or incomplete on ${name}, so those networks may not reach that node`,
    todo: "Set `swarm.reconcile` to another value and deploy, which sets the tunnel up again or reports why it cannot",
  };
}
