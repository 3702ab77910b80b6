/** What `init` finds and changes, as data. */
import type { Mount } from "../../../../components/applications/stack/compose/translate/folder-kinds";
import { type Port, portText } from "../../../../components/applications/stack/compose/translate/ports";

export { type Port, portText };

/** A key path in a compose file, such as `["services", "web"]`. */
export type Keys = readonly string[];

/** All paths of local files are absolute. */
export type Change =
  // In compose.swarm.yaml
  | { readonly kind: "set"; readonly keys: Keys; readonly value: unknown }
  | { readonly kind: "remove"; readonly keys: Keys }
  | { readonly kind: "add-mount" | "remove-mount"; readonly keys: Keys; readonly mount: Mount }
  | { readonly kind: "add-port" | "remove-port"; readonly keys: Keys; readonly port: Port }
  | { readonly kind: "add-route"; readonly keys: Keys; readonly url: string; readonly target: number }
  | { readonly kind: "mount-file"; readonly keys: Keys; readonly file: string; readonly target: string }
  | { readonly kind: "add-env-file"; readonly keys: Keys; readonly file: string }
  // Nowhere: it declares that a container no longer has an env file at `target`.
  | { readonly kind: "withhold-file"; readonly keys: Keys; readonly file: string; readonly target: string }
  // In the stack's configuration
  | { readonly kind: "profiles"; readonly profiles: readonly string[] }
  | { readonly kind: "variable"; readonly name: string; readonly value: string; readonly isSecret: boolean }
  | { readonly kind: "store-file"; readonly file: string; readonly text: string }
  | { readonly kind: "edit-line"; readonly file: string; readonly name: string; readonly text: string }
  // In .dockerignore. With `kept`, the path is a folder, of which only these files stay.
  | { readonly kind: "exclude"; readonly file: string; readonly kept?: readonly string[] };

/** A value that a service gets once a suggestion is applied. */
export interface NewValue {
  readonly service: string;
  /** The name of an environment variable, or a label such as `the build argument NAME`. */
  readonly label: string;
  readonly value: string;
}

export interface Edit {
  readonly changes: readonly Change[];
  /** The only values that the changes may alter, besides those that refer to a changed variable. */
  readonly values: readonly NewValue[];
}

/** A setting that does not suit production. Its texts never quote a value that may be secret. */
export interface Suggestion extends Partial<Edit> {
  /** The service or file that has the setting. */
  readonly where: string;
  readonly what: string;
  /** What the changes do, or else what the user should do. */
  readonly fix: string;
  /** Whether the changes supply what Docker Compose would need too: a profile, a missing variable or a missing file. */
  readonly isInput?: boolean;
}

export const titleOf = ({ where, what }: Suggestion): string => `${where}: ${what}`;

export const combine = (edits: readonly Edit[]): Edit => ({
  changes: edits.flatMap(({ changes }) => changes),
  values: edits.flatMap(({ values }) => values),
});

export const namesOf = (items: readonly { name: string }[]): string =>
  [...new Set(items.map(({ name }) => name))].join(", ");

export const mountText = ({ source, target }: Mount): string => [source, target].filter(Boolean).join(":");
