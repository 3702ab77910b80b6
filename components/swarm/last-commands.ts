import { lastResources } from "../common/last-state";

/** A Command as it was in the last `up`. */
export interface LastCommand {
  readonly create?: string;
  readonly update?: string;
  readonly delete?: string;
  readonly stdin?: string;
  readonly triggers?: readonly string[];
  /** Target folder, if the Command copies files. */
  readonly remotePath?: string;
}

/** Finds a Command of the last `up` by its name, without the swarm's name that it begins with. `undefined` if there was none. */
export type FindLast = (
  name: string,
  kind?: "remote:Command" | "remote:CopyToRemote" | "local:Command",
) => Promise<LastCommand | undefined>;

/** Returns a function that finds the Commands of the last `up`. */
export function lastCommands(stem: string): FindLast {
  const last = lastResources();
  return async (name, kind = "remote:Command") => (await last)(`command:${kind}`, `${stem}-${name}`);
}
