import type { Props } from "./entry";

/** A resource as the program registers it. */
export interface Registration {
  readonly urn: string;
  readonly type: string;
  readonly name: string;
  readonly inputs: Props;
  /** The names of the inputs and outputs that the program declares as secret. */
  readonly secrets: readonly string[];
  readonly dependencies: readonly string[];
  readonly deletedWith?: string;
  readonly ignoreChanges: readonly string[];
  /** Whether to delete the resource, and the dependents that are replaced with it, before creating its replacement. */
  readonly deleteBeforeReplace: boolean;
  /** The inputs whose change replaces the resource, in addition to the inputs that the provider replaces on. */
  readonly replaceOnChanges: readonly string[];
  /** If this value changes, the resource is replaced. */
  readonly replacementTrigger?: string;
  /** URNs of the resources that each input comes from. */
  readonly origins: Readonly<Record<string, readonly string[]>>;
}

/** The result of registering a resource, which is returned to the program. In a preview, an unknown `id` is omitted. */
export interface Registered {
  readonly id?: string;
  readonly state: Props;
  readonly secrets: readonly string[];
}
