import { randomBytes } from "node:crypto";
import { isDeepStrictEqual } from "node:util";

import type { Entry, Handler, Props } from "./entry";
import { Unsupported } from "./unsupported";

/** The step that a run takes for one resource, and the changed inputs that cause it. */
export interface Decision {
  readonly op: "create" | "same" | "update" | "replace";
  readonly changed: readonly string[];
}

/** Compares a resource with its wanted inputs. If `forced` is set, it is replaced even if nothing differs. */
export function decide(
  handler: Pick<Handler, "replaceOn" | "update">,
  old: Pick<Entry, "inputs"> | undefined,
  wanted: Props,
  forced = false,
): Decision {
  if (!old) return { op: "create", changed: [] };
  const keys = new Set([...Object.keys(old.inputs), ...Object.keys(wanted)]);
  const changed = [...keys].filter(key => !isDeepStrictEqual(old.inputs[key], wanted[key]));
  if (forced || changed.some(key => handler.replaceOn.includes(key))) return { op: "replace", changed };
  if (changed.length === 0) return { op: "same", changed };
  return { op: handler.update ? "update" : "replace", changed };
}

/** Applies `ignoreChanges`: these inputs keep their values from the journal. `*` means all inputs. */
export function withIgnored(wanted: Props, old: Props | undefined, ignored: readonly string[]): Props {
  if (!old || ignored.length === 0) return wanted;
  if (ignored.includes("*")) return old;
  const nested = ignored.find(path => /[.[]/.test(path));
  if (nested) throw new Unsupported(`ignores changes of whole inputs only, not of ${nested}`);
  const rest = Object.entries(wanted).filter(([key]) => !ignored.includes(key));
  const kept = Object.entries(old).filter(([key]) => ignored.includes(key));
  return Object.fromEntries([...rest, ...kept]);
}

/** Returns a name as Pulumi's auto-naming makes it: the resource's name and seven hexadecimal digits. */
export function autoName(name: string): string {
  return `${name}-${randomBytes(4).toString("hex").slice(0, 7)}`;
}

/** Returns the entry that a preview can foresee. Outputs that only the real resource would have are missing, and so unknown. */
export function foreseen(
  op: Decision["op"],
  handler: Handler,
  old: Entry | undefined,
  about: Omit<Entry, "seq" | "id" | "outputs">,
): Entry {
  if (!old || op === "create" || op === "replace") return { ...about, seq: 0, id: "", outputs: {} };
  const outputs = op === "update" && handler.volatile ? {} : old.outputs;
  return { ...about, seq: 0, id: old.id, outputs };
}
