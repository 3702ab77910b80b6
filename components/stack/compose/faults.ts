/** Collects the faults of a stack's files, and finds the file that each one comes from. */
import type { Fault } from "../../common/faults";
import { type Complain, isTree, listOf, own, type Tree, treeOf } from "./tree";

/** Nobody reads more. */
const MOST_FAULTS = 100;

/** The faults of one stack. */
export class Faults {
  public readonly all: Fault[] = [];
  /** What each file has said, in the order of the merge. */
  public readonly layers: { readonly file: string; readonly tree: Tree }[] = [];
  /** The file of each item of a service's lists, and its number there. A merge gives it another one. */
  public readonly places = new WeakMap<object, { readonly file: string; readonly index: number }>();
  /** The services, once all files are merged. */
  public services: Tree = {};

  /** Reports a fault at a path of the merged files. */
  public readonly complain: Complain = (at, reason) => {
    if (this.all.length >= MOST_FAULTS) return;
    const [, service = "", key = "", index, rest] = /^services\.([^.]+)\.(\w+)\[(\d+)\](.*)$/.exec(at) ?? [];
    const item = listOf(own(treeOf(own(this.services, service)), key))[Number(index)];
    const place = isTree(item) ? this.places.get(item) : undefined;
    if (place) this.add(place.file, `services.${service}.${key}[${place.index}]${rest}`, reason);
    else this.add(this.fileOf(at), at, reason);
  };

  /** Reports a fault at a path or a line of a file. */
  public add(file: string, at: string, reason: string): void {
    const path = [file, at].filter(Boolean).join(": ") || "compose";
    // A later fault at the same path mostly follows from the first one. But one key may lack several variables or files.
    const isOfItsOwn = /variable|does not exist$/.test(reason);
    const isKnown = this.all.some(one => one.path === path && (one.reason === reason || !isOfItsOwn));
    if (!isKnown && this.all.length < MOST_FAULTS) this.all.push({ path, reason });
  }

  /** Returns the last file that has the most of a path. */
  private fileOf(at: string): string {
    let best = { file: "", depth: 1 };
    for (const { file, tree } of this.layers) {
      const depth = depthOf(at, tree);
      if (depth >= best.depth) best = { file, depth };
    }
    return best.file;
  }
}

/** Returns how many keys of a path a value has. A key may itself have a dot. */
function depthOf(at: string, value: unknown): number {
  const found = Object.entries(treeOf(value)).find(
    ([key, one]) => one !== null && at.startsWith(key) && /^[.[]?$/.test(at.charAt(key.length)),
  );
  return found ? 1 + depthOf(at.slice(found[0].length + 1), found[1]) : 0;
}
