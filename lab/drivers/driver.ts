/**
 * A driver runs the Pulumi program against the lab. There are two drivers: one uses the Pulumi CLI, and the other uses the
 * rehearsal, a stand-in for machines without the CLI. The demo and the end-to-end scenarios use this common interface.
 */
import type { Changes } from "../rehearsal/stack";

export type { Changes };

/** A Pulumi stack's configuration. Keys include their namespace, as in `digitalocean-swarm:managers`. */
export type StackConfig = Readonly<Record<string, unknown>>;

/** A step of a run: one operation on one resource. Times are in ms since the epoch. */
export interface Step {
  readonly urn: string;
  /** Pulumi's name for the operation, such as `create`, `same` or `delete`. */
  readonly op: string;
  readonly started: number;
  readonly ended: number;
}

/** The result of a run. */
export interface RunResult {
  readonly changes: Changes;
  /** When the run began, in ms since the epoch. */
  readonly started: number;
  /** How long the run took, in seconds. */
  readonly seconds: number;
  /** The operations on resources, in the order in which they finished. Empty unless the run used the real Pulumi CLI. */
  readonly steps: readonly Step[];
  /** Everything that the run printed. */
  readonly log: string;
}

/** The result of `up`. */
export interface UpResult extends RunResult {
  /** The stack's outputs. Secrets are decrypted, so that tests can use them and search for leaks. */
  readonly outputs: Readonly<Record<string, unknown>>;
  /**
   * The names of the secret outputs. An output that is only partly secret, such as an object with one secret field, may be
   * listed by the rehearsal (the lab's stand-in for the Pulumi CLI), but is never listed by the real CLI.
   */
  readonly secretOutputs: readonly string[];
}

/** Thrown when a run fails. Completed steps are saved in the state, so the next run resumes from there. */
export class RunFailed extends Error {
  public constructor(
    message: string,
    /** Everything that the run printed. */
    public readonly log: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
    this.name = "RunFailed";
  }
}

/** Options of one `up` or `destroy`. */
export interface RunOptions {
  /** Whether to refresh the state from the actual resources first, like `pulumi up --refresh`. */
  readonly refresh?: boolean;
  /** How many steps may run in parallel. Only the CLI driver uses it. @default Pulumi's default, four per core */
  readonly parallel?: number;
  /** Receives the run's output while the run is in progress. */
  readonly onOutput?: (text: string) => void;
}

/** The time limit for one run, such as `up` or `destroy`, in seconds. A first `up` on an emulated machine can take half of it. */
export const LONGEST_RUN = 40 * 60;

/** Options of one `up`. */
export interface UpOptions extends RunOptions {
  /** Flags that only the Pulumi CLI has. A preview saves the file `plan`, and an update follows that file. */
  readonly flags?: {
    readonly plan?: string;
    readonly target?: string[];
    readonly targetDependents?: boolean;
    readonly exclude?: string[];
    readonly excludeDependents?: boolean;
  };
  /** Logical names of resources to replace even if they have not changed, like `pulumi up --replace`. */
  readonly replace?: readonly string[];
  /** Additional environment variables. */
  readonly env?: Readonly<Record<string, string>>;
  /** Aborting this signal kills the run immediately with SIGKILL. */
  readonly kill?: AbortSignal;
  /** Aborting this signal presses Ctrl-C twice, with a pause of a second. Only the CLI driver uses it. */
  readonly interrupt?: AbortSignal;
}

/** Runs Pulumi operations, such as `up` and `destroy`, on one Pulumi stack. */
export interface Driver {
  readonly kind: "cli" | "rehearsal";
  /** Creates or updates the cluster so that it matches `config`. @throws RunFailed */
  up(config: StackConfig, options?: UpOptions): Promise<UpResult>;
  /** Shows what `up` would do. @throws RunFailed */
  preview(config: StackConfig, options?: Pick<UpOptions, "env" | "flags">): Promise<RunResult>;
  /** Deletes all resources of the stack. @throws RunFailed */
  destroy(options?: RunOptions): Promise<RunResult>;
  /** Refreshes the state from the actual resources. The result's `changes` counts the resources that differed. */
  refresh(): Promise<RunResult>;
  /** Returns the raw text of the state file, so that tests can check it for unencrypted secrets. */
  storedState(): Promise<string>;
  /** Removes the lock that a killed run has left behind. */
  cancel(): Promise<void>;
}
