/** LEGACY: converts the Commands that earlier versions have left in a state. The readers in this folder call these functions. */

/** The outputs of a stored Command that tell its format. */
interface Stored {
  readonly update?: string;
  readonly delete?: string;
  readonly stdin?: string;
  readonly triggers?: readonly string[];
}

/** Versions 0.1.0 and 0.2.0 sent a script its values as `KEY='value'` lines, followed by the script itself. */
export function valuesInScript(stdin: string): Record<string, string | undefined> {
  // Reverse the lines, so that the first assignment of a key wins over any assignment in the script.
  const lines = [...stdin.matchAll(/^([A-Z_]+)='([^']*)'/gm)].reverse();
  const values = Object.fromEntries(lines.map(([, key = "", value]) => [key.toLowerCase(), value]));
  // Version 0.1.0 had another name for the managers' addresses.
  return { managers: values.peers, ...values };
}

/**
 * Returns the triggers of a join Command. Those of version 0.1.0 lack the trigger for `generation` and `reconcile`, so
 * the defaults are assumed: generation 0, and an empty `reconcile`.
 */
export function joinTriggersOf({ triggers = [] }: Stored): { identity?: string; rejoinTrigger: string } {
  const [identity, rejoinTrigger = "0 "] = triggers;
  return { identity, rejoinTrigger };
}

/** Returns whether a leave Command has its own script, as in versions 0.1.0 and 0.2.0. That script does not check for data. */
export function isUnguarded(leave?: Stored): boolean {
  return typeof leave?.delete === "string" && !leave.delete.includes("leave.py");
}

/** Returns the names of the rotation Commands of version 0.1.0. Unlike later Commands, they have no `update`. */
export function formerRotationsAmong(commandOf: (name: string) => Stored | undefined): string[] {
  return ["ca-rotation", "worker-token-rotated", "manager-token-rotated"].filter(name => {
    const rotation = commandOf(name);
    return rotation !== undefined && rotation.update === undefined;
  });
}

/** Returns whether the stored script that removes a stack obeys `deletionProtection`. Up to version 0.7.0, it does not. */
export function obeysProtection(removal: Stored): boolean {
  return String(removal.stdin).includes("digitalocean-swarm.data.protected");
}

/** Versions up to 0.10.0 upload a stack's scripts for each attempt, and record the attempt only in that upload's triggers. */
export function attemptInUpload(triggers?: readonly string[]): string | undefined {
  return triggers?.[0];
}
