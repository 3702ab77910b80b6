/** Explains why no host responds to SSH. */
import { ALLOW_ACCESS } from "../../../components/common/advice";
import { type Finding, restarting, STATUS_AGAIN } from "./advice";
import type { Evidence } from "./evidence";
import { refusalOf } from "./hosts";

/**
 * Reports that no host responds to SSH. Returns an empty list if the account's problems already explain the
 * outage. Returns `undefined` if a host responds, or if the hosts fail for different reasons.
 */
export function sshOutageProblems({ inspection, account }: Evidence): Finding[] | undefined {
  const { hosts } = inspection;
  const { findings, running, blocked } = account;
  const errors = [...hosts].flatMap(([name, host]) =>
    "error" in host && host.kind !== "tooSlow" ? { name, ...host } : [],
  );
  // Quote one host's error, preferably from a droplet that DigitalOcean reports as running.
  const first = errors.find(({ name }) => running?.includes(name)) ?? errors[0];
  const isAnyHostReachable = errors.length < hosts.size;
  if (!first || isAnyHostReachable) return undefined;
  const isExplainedByAccount = (running?.length === 0 && findings.length > 0) || blocked?.includes("ssh");
  if (isExplainedByAccount) return [];

  const what = `this machine cannot connect to any node over SSH (${first.name}: ${first.error})`;
  const [refusal, ...otherKinds] = new Set(errors.map(refusalOf));
  if (otherKinds.length > 0 || (refusal && hosts.size === 1)) return undefined;
  if (refusal) {
    const firstStep = first.error.includes("Connection refused")
      ? "Check that this machine's network allows SSH. "
      : "";
    const advice = refusal.advice(first.name);
    const next = advice.restarts ? `${STATUS_AGAIN}, which says how to go on with` : "do the same for";
    const todo = `${firstStep}${advice.todo}. Then ${next} the other nodes`;
    return [{ about: "swarm", what, ...advice, todo }];
  }

  return [
    running?.length
      ? {
          about: "swarm",
          what: `${what}, although DigitalOcean reports that droplet as running`,
          ...restarting(
            first.name,
            `Otherwise reboot the droplet of ${first.name}; see docs/recovery.md`,
            ALLOW_ACCESS,
          ),
        }
      : {
          about: "swarm",
          what,
          todo: `${ALLOW_ACCESS}. Otherwise check that the droplets exist and are powered on`,
        },
  ];
}
