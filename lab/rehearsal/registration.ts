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
  /** Whether the resource is deleted before its replacement is made. The resources that are replaced with it are deleted too. */
  readonly deleteBeforeReplace: boolean;
  /** The inputs whose change replaces the resource, in addition to the provider's own. */
  readonly replaceOnChanges: readonly string[];
  /** If this value changes, the resource is replaced. */
  readonly replacementTrigger?: string;
  /** URNs of the resources that each input comes from. */
  readonly origins: Readonly<Record<string, readonly string[]>>;
}

/** The answer that the program gets. In a preview, `id` is missing as long as it is unknown. */
export interface Registered {
  readonly id?: string;
  readonly state: Props;
  readonly secrets: readonly string[];
}
