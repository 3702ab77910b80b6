/** What the comparisons of all resource types have in common. */
import { printable } from "../../../../components/common/advice";
import type { Api } from "../../../common/api";

export const REFRESH = "Run `pulumi up --refresh`";

/** What `status` probes: SSH, the overlay networks, the URLs of the ingress, or one published port, such as `80/tcp`. */
export type Path = "ssh" | "overlay" | "urls" | `port ${string}`;

/** How a resource in the account differs from Pulumi's state. */
export interface Difference {
  readonly what: string;
  readonly todo: string;
  /** The paths that the difference blocks. A failed probe of such a path is only a symptom. */
  readonly blocks: readonly Path[];
}

/** What a comparison needs besides its resource. */
export interface DriftContext {
  readonly api: Api;
  readonly sshPort: number;
  /** The IDs of the cluster's droplets that were deleted. */
  readonly deletedDroplets: readonly string[];
}

/**
 * Compares a resource in the account with its outputs in Pulumi's state.
 * @throws CommandFailed if DigitalOcean refuses a request.
 */
export type Comparison<Outputs> = (saved: Outputs, context: DriftContext) => Promise<Difference | undefined>;

/** The settings that only the state has, and the settings that only the account has, each in words. */
export interface Changes {
  readonly missing: readonly string[];
  readonly added: readonly string[];
}

/** Compares two lists of settings. Their order does not matter. */
export function changesBetween(saved: readonly string[], actual: readonly string[]): Changes {
  return {
    missing: saved.filter(setting => !actual.includes(setting)),
    added: actual.filter(setting => !saved.includes(setting)),
  };
}

/** Describes the changes of a resource, if there are any. */
export function changed(
  subject: string,
  { missing, added }: Changes,
  todo: string,
  blocks: readonly Path[] = [],
): Difference | undefined {
  if (missing.length + added.length === 0) return undefined;

  const sentence = (title: string, settings: readonly string[]) =>
    settings.length > 0 ? `. ${title}: ${printable(settings.join("; "))}` : "";
  return {
    what: `${subject} was changed outside of Pulumi${sentence("Missing", missing)}${sentence("Added", added)}`,
    todo,
    blocks,
  };
}

/** Describes a deleted resource. */
export function deleted(
  subject: string,
  blocks: readonly Path[],
  todo = `${REFRESH} to create it again`,
): Difference {
  return { what: `${subject} was deleted`, todo, blocks };
}
