/** Finds the problems of a host itself: its logins, disks, firewall rules, provisioning, memory and certificate. */
import { quote } from "../../../components/common/quote";
import { hasLessFreeThan, percentUsed } from "../../inspect/facts";
import type { HostView } from "../../inspect/host";
import type { Failure } from "../../inspect/swarm";
import {
  type Advice,
  type Finding,
  onNode,
  reconcile,
  restartDocker,
  restarting,
  STATUS_AGAIN,
} from "./advice";
import type { Evidence } from "./evidence";

/**
 * The thresholds for reporting a problem: the minimum free fraction of each resource, and the minimum remaining fraction of
 * a certificate's lifetime.
 */
const MIN_FRACTION = { memory: 0.05, certificate: 0.1 } as const;

/** A failure that proves that a host is up. */
interface Refusal {
  readonly matches: (failure: Failure) => boolean;
  readonly advice: (name: string) => Advice;
}

/**
 * Returns advice that needs the Recovery Console. The console asks for the root password, which a node gets only with a
 * reboot.
 */
const inConsole = (name: string, opening: string, step: string, harmlessStep?: string): Advice =>
  restarting(
    name,
    `${opening} the Recovery Console of ${name} in DigitalOcean's control panel, and ${step}. The console needs a root password, and "Reset root password" reboots that droplet`,
    harmlessStep,
  );

/** Matches a text of `ssh`, or of the host's login. */
const says = (pattern: RegExp) => (failure: Failure) => pattern.test(failure.error);

/** The first match counts. Through a bastion, ssh calls a host that does not answer `UNKNOWN`. */
const REFUSALS: readonly Refusal[] = [
  {
    matches: says(/password change required|password (has|is) expired/i),
    advice: name => ({
      todo: `Log in with \`digitalocean-swarm ssh ${name}\`, and change the password. After "Reset root password", the current password is in DigitalOcean's email`,
    }),
  },
  {
    matches: ({ kind }) => kind === "commandRefused",
    advice: name =>
      inConsole(
        name,
        "If you get no shell, open",
        "fix the error there",
        `Log in with \`digitalocean-swarm ssh ${name}\`, and fix that error`,
      ),
  },
  {
    matches: says(/Permission denied|Too many authentication failures/),
    advice: name =>
      inConsole(
        name,
        "Open",
        "check that `~/.ssh/authorized_keys` of the SSH user still has the cluster's key. `journalctl -u ssh` there shows why the login was refused",
      ),
  },
  {
    matches: says(/Host key verification failed/),
    advice: () => ({
      todo: 'Another SSH server answers at its address. If a service publishes the SSH port, see "SSH leads into a container" in docs/troubleshooting.md. If the droplet was rebuilt, replace the node',
    }),
  },
  {
    matches: says(
      /^ssh: connect to host .*Connection refused|Connection (closed|reset) by (?!UNKNOWN)\S+ port/,
    ),
    advice: name =>
      inConsole(
        name,
        "Otherwise open",
        "run `systemctl restart ssh`. `journalctl -u ssh` there shows the errors of sshd",
        "If the droplet has just started, wait a minute",
      ),
  },
];

/** Returns the refusal that a failure stands for, if the failure comes from the host itself. */
export const refusalOf = (failure: Failure | undefined): Refusal | undefined =>
  failure && REFUSALS.find(refusal => refusal.matches(failure));

/** Returns the problems of a host's disks and backups. The host's script leaves the advice that restarts to `status`. */
export function diskProblems(name: string, { problems, dataRoot = "/var/lib/docker" }: HostView): Finding[] {
  return problems.map(problem => {
    if (problem.kind === "mount")
      return {
        ...problem,
        ...restarting(
          name,
          `Then reboot the droplet of ${name}. Docker starts after the volume is mounted`,
          "Attach the volume if it was detached",
        ),
      };
    if (problem.kind !== "stuck") return problem;

    // nodes-program/src/shared/reserve.py creates the reserve file.
    const reserve = quote(`${dataRoot}/digitalocean-swarm-reserve`);
    const free = `rm -f ${reserve}; apt-get clean; journalctl --vacuum-size=50M`;
    return {
      ...problem,
      kind: "space",
      ...restarting(
        name,
        `This deletes a reserve file and old system logs, and starts Docker: ${onNode(name, `${free}; systemctl reset-failed; systemctl restart containerd docker`)}. Then ${STATUS_AGAIN}`,
      ),
    };
  });
}

/** Returns the problems with a host's firewall rules, provisioning, tunnel, memory and certificate. */
export function hostProblems(evidence: Evidence, name: string, host: HostView, now: Date): Finding[] {
  const { memory, lacking, lostRules, isUnguarded = false } = host;
  const problems: Finding[] = [];

  if (lostRules) problems.push(lostRulesProblem(name, lostRules, isUnguarded));
  if (lacking !== "" && !(lostRules && isUnguarded))
    problems.push({
      about: name,
      what: `${name} ${lacking}`,
      ...reconcile("which completes the node's setup or reports why it cannot"),
    });
  if (evidence.swarm?.hasTunnel && !host.hasTunnel)
    problems.push({
      about: name,
      what: `the tunnel for encrypted networks is missing or incomplete on ${name}, so those networks may not reach that node`,
      ...reconcile("which sets the tunnel up again or reports why it cannot"),
    });
  if (host.isDisabled && !host.engineUnit)
    problems.push({
      about: name,
      what: `Docker's systemd unit is disabled on ${name}, so that node will be down after its next reboot`,
      todo: `Enable the unit: ${onNode(name, "systemctl enable docker")}`,
    });
  if (hasLessFreeThan(memory, MIN_FRACTION.memory))
    problems.push({
      about: name,
      what: `the memory of ${name} is ${percentUsed(memory)} full`,
      todo: `Set memory limits on the services, or raise the pool's \`size\` and run \`digitalocean-swarm replace ${name}\``,
    });

  // A node cannot renew its certificate while it does not work, or while the swarm has no leader.
  const couldRenew = evidence.swarm !== undefined && !evidence.fault(name);
  return couldRenew ? [...problems, ...certificateProblems(name, host, now)] : problems;
}

/** Reports a node certificate that is close to expiry, because Docker should have renewed it long before. */
function certificateProblems(name: string, { certificate }: HostView, now: Date): Finding[] {
  if (!certificate) return [];
  const remainingMs = certificate.to.getTime() - now.getTime();
  if (remainingMs >= MIN_FRACTION.certificate * (certificate.to.getTime() - certificate.from.getTime()))
    return [];

  const restart = restartDocker(name);
  return [
    {
      about: name,
      what: `the certificate of ${name} ${remainingMs < 0 ? "has expired" : "is about to expire"} and was not renewed`,
      ...restart,
      todo: `${restart.todo}. Then ${STATUS_AGAIN}. \`journalctl -u docker\` on that node shows why a renewal fails`,
    },
  ];
}

/** Returns the problem of a host whose containers cannot connect to the outside, because Docker's settings are lost. */
function lostRulesProblem(
  name: string,
  lostRules: NonNullable<HostView["lostRules"]>,
  isUnguarded: boolean,
): Finding {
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
    ...restarting(
      name,
      `Docker restores its settings when it restarts, which also restarts that node's containers: ${onNode(name, `systemctl restart ${units}`)}`,
    ),
  };
}
