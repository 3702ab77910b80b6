import type { Hazard } from "../../hazard";
import type { Disk } from "../load/disk";
import type { LookUp, Variables } from "../load/variables";
import type { AddError } from "../tree";

/** The context shared by the steps that translate merged compose files into a Swarm stack. */
export interface TranslationContext {
  /** The stack's name in the swarm. */
  readonly stack: string;
  /** The start of the stack's configuration keys. Empty for a stack in a program. */
  readonly settingPrefix: string;
  /** The folder of the stack's first compose file. */
  readonly project: string;
  readonly lookUp: LookUp;
  /** The stack's argument `variables`. */
  readonly variables: Variables;
  /** The stack's argument `environment`. */
  readonly environment: Readonly<Record<string, Variables>>;
  readonly disk: Disk;
  readonly addError: AddError;
  /** Adds an informational message to the preview about how a key was translated. */
  readonly note: (at: string, text: string) => void;
  /** Adds a warning to the preview about a key that may not do what the user expects. */
  readonly warn: (at: string, text: string) => void;
  /** Like `warn`, for a key that may be right as it is. A preview shows the warning only when it is new. */
  readonly advise: (at: string, text: string) => void;
  /** Adds a finding that refuses the deployment, unless it already runs. */
  readonly addHazard: (hazard: Hazard) => void;
}
