/** Reads what deploy-stack.py has printed. */
import type { SshResult } from "../../lab/ssh";

const REFUSED = "the swarm cannot run this stack, and nothing was changed:";
const FAILED = /the deployment failed\.|has stopped this deployment/;

/** A line of a refusal, by the advice that it gives. */
export type Reason = { readonly line: string } & (
  | { readonly kind: "unmount"; readonly service: string; readonly names: readonly string[] }
  | { readonly kind: "move"; readonly name: string; readonly hostname: string }
  | { readonly kind: "owner" | "absent"; readonly volume: string }
  | { readonly kind: "excluded" | "crowded" | "full" | "database" | "spread"; readonly service: string }
  | { readonly kind: "other" }
);

export interface Outcome {
  /** `crashed` is any end that the script's interface does not have. */
  readonly status: "green" | "refused" | "failed" | "crashed";
  readonly warnings: readonly string[];
  readonly reasons: readonly Reason[];
}

export function readOutcome({ code, stderr }: SshResult): Outcome {
  const warnings = [...stderr.matchAll(/^stack \S+: warning: (.*)/gm)].map(([, text = ""]) => text);
  const reasons = [...(stderr.split(REFUSED)[1] ?? "").matchAll(/^ {2}- (.*)/gm)].map(([, line = ""]) =>
    readReason(line),
  );
  if (code === 0) return { status: "green", warnings, reasons };
  if (code === 1 && reasons.length > 0) return { status: "refused", warnings, reasons };
  return { status: code === 1 && FAILED.test(stderr) ? "failed" : "crashed", warnings, reasons };
}

function readReason(line: string): Reason {
  const service = /^services\.(\w+)/.exec(line)?.[1];
  const volume = /^volumes\.(\w+)/.exec(line)?.[1];
  const names = /add the label `digitalocean-swarm\.unmount: ([^`]+)`/.exec(line)?.[1];
  // Hostnames are in lower case, unlike the placeholder NODE.
  const [, name, hostname] = /digitalocean-swarm volumes move ([\w/-]+) ([a-z][a-z\d-]*)/.exec(line) ?? [];
  if (service && names) return { line, kind: "unmount", service, names: names.split(/, ?/) };
  if (service && line.includes("may be a database")) return { line, kind: "database", service };
  if (service && line.includes("spreads its replicas")) return { line, kind: "spread", service };
  if (service && line.includes("which its constraints exclude")) return { line, kind: "excluded", service };
  if (service && line.includes("do not fit on one node")) return { line, kind: "crowded", service };
  if (service && line.includes("there is no room on")) return { line, kind: "full", service };
  if (volume && line.includes("is external, but no node has")) return { line, kind: "absent", volume };
  // Released commits, which `--commit` tests, say "mark it".
  if (volume && /mark (it|the volume) `external: true`/.test(line)) return { line, kind: "owner", volume };
  if (name && hostname) return { line, kind: "move", name, hostname };
  return { line, kind: "other" };
}

/** Returns whether one warning has all of these words. `web` is found in `services.web` and in `shop_web`. */
export function warnsOf(warnings: readonly string[], ...words: readonly string[]): boolean {
  return warnings.some(warning =>
    words.every(word => new RegExp(`(?<![a-z])${word}(?![a-z])`).test(warning)),
  );
}
