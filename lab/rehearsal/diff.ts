import { randomBytes } from "node:crypto";
import { isDeepStrictEqual } from "node:util";

import type { Entry, Handler, Props } from "./entry";
import { Unsupported } from "./unsupported";

/** The step that a run takes for one resource, and the changed inputs that cause it. */
export interface Decision {
  readonly op: "create" | "same" | "update" | "replace";
  readonly changed: readonly string[];
}

/** Chooses the operation for a resource by comparing its old and new inputs. `forced` replaces even an unchanged resource. */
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

/** Applies `ignoreChanges`: the inputs named in `ignored` keep their previous values. `*` means all inputs. */
export function withIgnored(wanted: Props, old: Props | undefined, ignored: readonly string[]): Props {
  if (!old || ignored.length === 0) return wanted;
  if (ignored.includes("*")) return old;
  const nested = ignored.find(path => /[.[]/.test(path));
  if (nested)
    throw new Unsupported(`supports only top-level inputs in ignoreChanges, not the path ${nested}`);
  const rest = Object.entries(wanted).filter(([key]) => !ignored.includes(key));
  const kept = Object.entries(old).filter(([key]) => ignored.includes(key));
  return Object.fromEntries([...rest, ...kept]);
}

/** Returns a name as Pulumi's auto-naming makes it: the resource's name and seven hexadecimal digits. */
export function autoName(name: string): string {
  return `${name}-${randomBytes(4).toString("hex").slice(0, 7)}`;
}

/** Returns a resource's predicted state for a preview. Outputs that are known only after the operation are omitted. */
export function previewEntry(
  op: Decision["op"],
  handler: Handler,
  old: Entry | undefined,
  declared: Omit<Entry, "seq" | "id" | "outputs">,
): Entry {
  if (!old || op === "create" || op === "replace") return { ...declared, seq: 0, id: "", outputs: {} };
  const outputs = op === "update" && handler.volatile ? {} : old.outputs;
  return { ...declared, seq: 0, id: old.id, outputs };
}
