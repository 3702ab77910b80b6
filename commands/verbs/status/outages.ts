/** Explains why no host responds to SSH. */
import { ALLOW_ACCESS } from "../../../components/common/advice";
import type { Problem } from "../../../components/common/problem";
import { CHECK_BEFORE_RESTART } from "./advice";
import type { Evidence } from "./evidence";
import { refusalOf } from "./hosts";

/**
 * Reports that no host responds to SSH. Returns an empty list if the account's problems already explain the
 * outage. Returns `undefined` if a host responds, or if the hosts fail for different reasons.
 */
export function sshOutageProblems({ inspection, account, managers }: Evidence): Problem[] | undefined {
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
    const todo = `${firstStep}${refusal.todo(first.name)}. Then do the same for the other nodes`;
    return [{ about: "swarm", what, todo }];
  }

  return [
    running?.length
      ? {
          about: "swarm",
          what: `${what}, although DigitalOcean reports that droplet as running`,
          todo: `${ALLOW_ACCESS}. Otherwise reboot the droplet; see docs/recovery.md${managers.length > 1 ? `. ${CHECK_BEFORE_RESTART}` : ""}`,
        }
      : {
          about: "swarm",
          what,
          todo: `${ALLOW_ACCESS}. Otherwise check that the droplets exist and are powered on`,
        },
  ];
}
