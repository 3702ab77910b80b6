/** The properties of a resource, by the names that they have in the program. */
export type Props = Readonly<Record<string, unknown>>;

/** A resource in the journal. */
export interface Entry {
  /** The number of the entry, in order of creation. A replaced resource has two entries until the old one is deleted. */
  readonly seq: number;
  readonly urn: string;
  readonly type: string;
  readonly name: string;
  /** The provider's id. */
  readonly id: string;
  readonly inputs: Props;
  /** The outputs, except those that only repeat an input. */
  readonly outputs: Props;
  /** The names of the secret inputs and outputs. */
  readonly secrets: readonly string[];
  /** Whether the rehearsal made up the input `name`. The name then stays the same as long as the resource lives. */
  readonly autoNamed: boolean;
  /** URNs of the resources that it depends on. They are deleted after it. */
  readonly dependencies: readonly string[];
  /** URN of another resource. If that one is deleted, this one needs no deletion of its own. */
  readonly deletedWith?: string;
  /** URNs of the resources that supply those of its inputs whose change replaces it. */
  readonly replacedBy?: readonly string[];
  /** If this value changes, the resource is replaced. */
  readonly replacementTrigger?: string;
  /** Whether another resource has taken its place. It is then deleted when the program is done. */
  readonly replaced?: boolean;
}

/** The id and the outputs of a new resource. */
export interface Made {
  readonly id: string;
  readonly outputs: Props;
}

/** Creates, changes and removes resources of one type. */
export interface Handler {
  /** The inputs whose change replaces the resource. */
  readonly replaceOn: readonly string[];
  /** Whether a missing `name` is made up, as the real provider's bridge does. */
  readonly autoName?: boolean;
  /** The outputs that are always secret. */
  readonly secretOutputs?: readonly string[];
  /** Whether a change of the inputs can change the outputs, so that a preview does not know them. */
  readonly volatile?: boolean;
  readonly create: (inputs: Props, name: string) => Promise<Made>;
  /** Changes a resource. Without this function every change replaces the resource. @returns The new outputs. */
  readonly update?: (old: Entry, inputs: Props) => Promise<Props>;
  /** Removes a resource. Without this function there is nothing to remove. */
  readonly delete?: (old: Entry) => Promise<unknown>;
  /** Reads a resource. @returns The inputs that differ in reality (`{}` if none does), or `undefined` if the resource is gone. */
  readonly read?: (old: Entry) => Promise<Props | undefined>;
}

/** Returns a value if it is a string, or else `undefined`. */
export function text(value: unknown): string | undefined {
  return typeof value === "string" ? value : undefined;
}

/** Returns the items of a list as strings. For anything else it returns an empty list. */
export function texts(value: unknown): string[] {
  return Array.isArray(value) ? value.map(String) : [];
}

/** Shortens a type: `digitalocean:index/droplet:Droplet` becomes `digitalocean:Droplet`. */
export function shortType(type: string): string {
  return type.replace(/:[^:]*:/, ":");
}
