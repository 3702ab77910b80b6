/** Replays a sequence from the texts of its steps, and shrinks one that has a violation. */
import { withCleanup } from "../../lab/with-lab";
import { say } from "../e2e/runner/make-world";
import { shrink } from "../walk/shrink";
import { findEdit } from "./edits";
import { Violation } from "./oracle/violation";
import { parseNodeStep } from "./plan";
import { Sequence } from "./sequence";
import type { Swarm } from "./swarm";

export interface Finding {
  readonly violation: Violation;
  /** The steps after the first deployment, up to the one with the violation. */
  readonly steps: readonly string[];
  /** What the scripts printed in the last step. */
  readonly transcript: string;
}

export const hasNodeSteps = (steps: readonly string[]): boolean => steps.some(text => parseNodeStep(text));

/**
 * Runs steps up to the first violation. It skips those that are not possible. Nothing else may run on the swarm if there are
 * node steps.
 */
export async function replay(
  swarm: Swarm,
  texts: readonly string[],
  { log, keep = false }: { readonly log?: (line: string) => void; readonly keep?: boolean } = {},
): Promise<Finding | undefined> {
  const sequence = await Sequence.create(swarm);
  const steps: string[] = [];
  const run = async () => {
    try {
      await sequence.start();
      for (const text of texts) {
        const act = actionOf(swarm, sequence, text);
        if (act) steps.push(text);
        const outcome = act ? await act() : "skipped, as it is not possible";
        log?.(`${text} -> ${outcome}\n${act ? sequence.transcript : ""}`);
      }
      return undefined;
    } catch (error) {
      if (!(error instanceof Violation)) throw error;
      return { violation: error, steps, transcript: sequence.transcript };
    }
  };
  const cleanUp = async () => {
    if (keep) return;
    await sequence.remove();
    if (hasNodeSteps(texts)) await swarm.perform({ action: "activate", node: "" });
  };
  return withCleanup(run, cleanUp, say);
}

function actionOf(swarm: Swarm, sequence: Sequence, text: string): (() => Promise<string>) | undefined {
  const step = parseNodeStep(text);
  if (!step) {
    const edit = findEdit(sequence.situation, text);
    return edit && (() => sequence.apply(edit));
  }
  const node = resolveNode(swarm, sequence, step.node);
  if (node === undefined) return undefined;
  return async () => {
    await swarm.perform({ ...step, node });
    await sequence.checkNodeStep();
    return "settled";
  };
}

/** Returns the node that a step means, if there is one. */
function resolveNode(swarm: Swarm, sequence: Sequence, text: string): string | undefined {
  if (text === "a free node") return swarm.nodes.findLast(node => sequence.servicesOn(node).length === 0);
  const service = /^the node of (\S+)$/.exec(text)?.[1];
  return service ? sequence.situation.nodeOf(service) : text;
}

/** Returns the shortest sequence that was found to have a violation of the same kind, by the deadline. */
export async function shrinkFinding(swarm: Swarm, finding: Finding, deadline: number): Promise<Finding> {
  let shortest = finding;
  await shrink(
    // `shrink` tells items apart by their identity, and a text may occur twice.
    finding.steps.map(text => ({ text })),
    async candidate => {
      const found = await replay(
        swarm,
        candidate.map(({ text }) => text),
      );
      if (found?.violation.kind !== finding.violation.kind) return false;
      if (found.steps.length < shortest.steps.length) shortest = found;
      return true;
    },
    () => Date.now() < deadline,
  );
  return shortest;
}

/** Shrinks findings: first those that need no node steps, side by side, and then the others in turn. */
export async function shrinkAll(
  swarm: Swarm,
  findings: readonly Finding[],
  minutes: number,
): Promise<Finding[]> {
  const deadline = Date.now() + minutes * 60_000;
  const shrunk = await Promise.all(
    findings.map(async finding => {
      const edits = finding.steps.filter(text => !parseNodeStep(text));
      if (hasNodeSteps(finding.steps.slice(-1))) return finding;
      const found = hasNodeSteps(finding.steps) ? await replay(swarm, edits) : finding;
      return found?.violation.kind === finding.violation.kind
        ? shrinkFinding(swarm, found, deadline)
        : finding;
    }),
  );
  for (const [i, finding] of shrunk.entries())
    if (hasNodeSteps(finding.steps)) shrunk[i] = await shrinkFinding(swarm, finding, deadline);
  return shrunk;
}

/** Describes a finding, with the command that replays it. */
export function describeFinding({ violation, steps, transcript }: Finding, commit?: string): string {
  const flags = [...(commit ? ["--commit", commit] : []), "--replay", `"${steps.join("; ")}"`];
  return [
    violation.message,
    ...steps.map((text, i) => `  ${i + 1}. ${text}`),
    ...quoted(transcript),
    `  npm run edits -- ${flags.join(" ")}`,
  ].join("\n");
}

/** Returns the lines of a transcript, indented. */
export function quoted(transcript: string): string[] {
  return transcript
    .split("\n")
    .filter(Boolean)
    .map(line => `    | ${line}`);
}
