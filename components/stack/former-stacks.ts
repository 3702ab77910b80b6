/** Finds the stacks that this `up` removes. One of them may be a new stack under its former name. */
import { lastOfType, ofThisRun } from "../common/last-state";

/** A stack of the last state. */
interface LastStack {
  /** Its name in the swarm. */
  readonly name: string;
  readonly removesVolumes: boolean;
}

/** What the last state says about a stack and its neighbours. */
export interface StackHistory {
  /** Whether no stack had its name in the swarm. */
  readonly isNew: boolean;
  /** The stacks whose names the program no longer has. */
  readonly removed: readonly LastStack[];
}

const namesInProgram = ofThisRun(() => new Set<string>());

/** Notes that the program has a stack, and returns its history. Stacks that the program makes at once are known by then. */
export async function historyOf(name: string): Promise<StackHistory> {
  const present = namesInProgram().add(name);
  const last = (await lastOfType<{ delete?: string }>("command:remote:Command")).flatMap(
    ({ urn, outputs }): LastStack[] => {
      // The line is that of removal.ts.
      const [, stack, volumes] = / bash -s (\S+) \d+ (keep|remove)-volumes /.exec(outputs.delete ?? "") ?? [];
      return stack && urn.includes(":SwarmStack$")
        ? [{ name: stack, removesVolumes: volumes === "remove" }]
        : [];
    },
  );
  return { isNew: !last.some(one => one.name === name), removed: last.filter(one => !present.has(one.name)) };
}
