/** Reads the Commands in a state, without Pulumi's SDK. */
import { obeysProtection, valuesInScript } from "./legacy";
import type { LastState } from "./state";

/** The outputs of a `Command` or `CopyToRemote` resource. */
export interface CommandOutputs {
  readonly create: string;
  readonly update: string;
  readonly delete: string;
  readonly stdin: string;
  readonly stdout: string;
  readonly triggers: readonly string[];
  readonly connection: {
    readonly host?: string;
    readonly port?: number;
    readonly user?: string;
    readonly hostKey?: string;
    /** Secret. */
    readonly privateKey?: string;
  };
  readonly remotePath: string;
}

/** The connection of a stack's Commands. It also has the keys, and any bastion. */
export type LastLogin = CommandOutputs["connection"] & { readonly host: string };

/** A Docker stack that is recorded in the last Pulumi state. */
export interface LastStack {
  /** The Docker stack's name in the swarm. */
  readonly name: string;
  /** The Pulumi name of the `SwarmStack`. */
  readonly namePrefix: string;
  /** The SSH host key of its cluster's managers. */
  readonly hostKey?: string;
  readonly login?: LastLogin;
  readonly removesVolumes: boolean;
  /** Whether the stored script for its removal obeys `deletionProtection`. */
  readonly obeysProtection: boolean;
}

/** Returns the Docker stacks in a state, including those whose deployment has failed. */
export function stacksIn(state: LastState): LastStack[] {
  return state.all<CommandOutputs>("Command").flatMap(({ urn, name: command, outputs }) => {
    // Parses the delete command that applications/stack/removal.ts generates.
    const [, name, volumes] = / bash -s (\S+) \d+ (keep|remove)-volumes /.exec(outputs.delete ?? "") ?? [];
    if (!name || !urn.includes(":SwarmStack$")) return [];

    return {
      name,
      namePrefix: command.replace(/-stack-remove.*$/, ""),
      hostKey: outputs.connection?.hostKey,
      login: outputs.connection?.host ? { ...outputs.connection, host: outputs.connection.host } : undefined,
      removesVolumes: volumes === "remove",
      obeysProtection: obeysProtection(outputs),
    };
  });
}

/** Parses the values that a script received on stdin. */
export function valuesIn(stdin: unknown): Readonly<Record<string, string | number | undefined>> {
  // The CLI commands read the state without decrypting its secrets, so `stdin` may be an encrypted object.
  if (typeof stdin !== "string") return {};
  return stdin.startsWith("{")
    ? (JSON.parse(stdin) as Record<string, string | number>)
    : valuesInScript(stdin);
}
