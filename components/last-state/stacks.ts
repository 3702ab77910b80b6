/** What the last state says about `SwarmStack`s. */
import { ofThisRun } from "../common/run";
import { lastState } from "./read";
import type { CommandOutputs } from "./swarm";

/** A stack of the last state. */
interface LastStack {
  /** Its name in the swarm. */
  readonly name: string;
  readonly removesVolumes: boolean;
}

/** What the last state says about a stack and its neighbours. */
export interface StackHistory {
  /** Whether the state could be read. */
  readonly isKnown: boolean;
  /** Whether no stack had its name in the swarm. */
  readonly isNew: boolean;
  /** The stacks whose names the program no longer has. One of them may be a new stack under its former name. */
  readonly removed: readonly LastStack[];
  /** The number of the next attempt to deploy. It rises if the last attempt has copied the scripts, and then failed. */
  readonly attempt: number;
  /** The triggers of the last deployment that succeeded. */
  readonly deployedFor?: readonly string[];
  /** The keys of the volumes that it has made of folders. */
  readonly folders: readonly string[];
}

const namesInProgram = ofThisRun(() => new Set<string>());

/**
 * Notes that the program has a stack, and returns its history. Stacks that the program makes at once are known by then.
 *
 * @param stem - The name of the `SwarmStack`.
 * @param name - Its name in the swarm.
 */
export async function historyOf(stem: string, name: string): Promise<StackHistory> {
  const present = namesInProgram().add(name);
  const state = await lastState();
  const last = state.all<CommandOutputs>("Command").flatMap(({ urn, outputs }): LastStack[] => {
    // The line is that of stack/removal.ts.
    const [, stack, volumes] = / bash -s (\S+) \d+ (keep|remove)-volumes /.exec(outputs.delete ?? "") ?? [];
    return stack && urn.includes(":SwarmStack$")
      ? [{ name: stack, removesVolumes: volumes === "remove" }]
      : [];
  });
  const [copiedFor = "#0"] =
    state.byName<CommandOutputs>("CopyToRemote").get(`${stem}-stack-scripts`)?.triggers ?? [];
  const deployedFor = state.byName<CommandOutputs>("Command").get(`${stem}-stack-deploy`)?.triggers;
  // The triggers are those of stack/deploy.ts.
  const settings = deployedFor?.[1] as { readonly versions?: { readonly folders?: object } } | undefined;
  return {
    isKnown: state.refusal === undefined,
    isNew: !last.some(one => one.name === name),
    removed: last.filter(one => !present.has(one.name)),
    attempt: Number(copiedFor.split("#")[1]) + (deployedFor?.includes(copiedFor) ? 0 : 1),
    deployedFor,
    folders: Object.keys(settings?.versions?.folders ?? {}),
  };
}
