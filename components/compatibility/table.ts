/** Declares the configuration keys that only earlier releases had. */
import { SSH_FROM } from "../cluster/table";
import { type Keys, plain, string } from "../common/kinds";
import type { FormerSwarmOptions } from "./released-programs";

export const FORMER_SWARM = { rejoin: plain(string) } satisfies Keys<FormerSwarmOptions>;

/** The template of earlier releases has a program of its own, which reads these keys. */
export interface FormerTemplateSettings {
  readonly sshFrom: readonly string[];
}
export const FORMER_TEMPLATE = { sshFrom: SSH_FROM } satisfies Keys<FormerTemplateSettings>;
