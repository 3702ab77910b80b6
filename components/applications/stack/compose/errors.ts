/** Collects the validation errors in a stack's compose files, and attributes each error to the file that caused it. */
import type { ValidationError } from "../../../common/errors";
import { lookalikeAt } from "./lookalikes";
import { type AddError, type ErrorDetails, getOwnProperty, isTree, listOf, type Tree, treeOf } from "./tree";

/** A validation error in a stack's files. */
export type ComposeError = ValidationError & ErrorDetails;

/** Errors beyond this number are dropped, to keep the output readable. */
const MAX_ERRORS = 100;

/** Collects the validation errors of one stack. */
export class ErrorCollector {
  public readonly all: ComposeError[] = [];
  /** The contents of each compose file, in merge order. */
  public readonly layers: { readonly file: string; readonly tree: Tree }[] = [];
  /** The YAML documents of each compose file, as they are written. */
  public readonly documents = new Map<string, readonly unknown[]>();
  /** The source file and original index of each item in a service's lists. Merging files changes the indexes. */
  public readonly origins = new WeakMap<object, { readonly file: string; readonly index: number }>();
  /** The services after all compose files have been merged. */
  public services: Tree = {};

  /** The names of the jobs, which are translated as services. */
  public jobs: readonly string[] = [];

  /** @param howToSet - Returns the advice on how to give a variable a value. */
  public constructor(
    private readonly howToSet: (variable: string) => string = () => "add it to `variables`",
  ) {}

  /** Returns a key path as the user has written it: `jobs.dump.image` for `services.dump.image`. */
  public asWritten(at: string): string {
    return this.jobs.some(name => `${at}.`.startsWith(`services.${name}.`))
      ? at.replace("services", "jobs")
      : at;
  }

  /** Records an error at a key path of the merged compose files, such as `services.web.image`. */
  public readonly addError: AddError = (at, reason, details) => {
    if (this.all.length >= MAX_ERRORS) return;

    // Merging renumbers list items. For a path such as `services.web.ports[2]`, report the item's original file and
    // index.
    const [, service = "", key = "", index, rest] = /^services\.([^.]+)\.(\w+)\[(\d+)\](.*)$/.exec(at) ?? [];
    const item = listOf(getOwnProperty(treeOf(getOwnProperty(this.services, service)), key))[Number(index)];
    const origin = isTree(item) ? this.origins.get(item) : undefined;
    if (origin) this.add(origin.file, `services.${service}.${key}[${origin.index}]${rest}`, reason, details);
    else this.add(this.fileToBlame(this.asWritten(at)), at, reason, details);
  };

  /** Records an error at a key path or a line of the given file. */
  public add(file: string, at: string, symptom: string, details: ErrorDetails = {}): void {
    const { advice, isIndependent, ...facts } = details;
    // An error with a kind has a known cause.
    const documents = facts.kind ? [] : (this.documents.get(file) ?? []);
    const causes = documents.map(document => lookalikeAt(this.asWritten(at), document));
    const problem = causes.find(Boolean) ?? symptom;

    const path = [file, this.asWritten(at)].filter(Boolean).join(": ") || "compose";
    const reason =
      advice && facts.variable ? `${problem}; ${this.adviceFor(facts.variable, advice)}` : problem;

    // A second error at the same path is usually caused by the first, so it is dropped. Errors about unset variables
    // and missing files are always kept, because one value can refer to several variables or files.
    const isKept = isIndependent === true || facts.kind === "unset-variable" || facts.kind === "missing-file";
    const isDuplicate = this.all.some(error => error.path === path && (error.reason === reason || !isKept));
    if (!isDuplicate && this.all.length < MAX_ERRORS) this.all.push({ path, reason, ...facts });
  }

  private adviceFor(variable: string, advice: ErrorDetails["advice"]): string {
    const set = this.howToSet(variable);
    return advice === "set"
      ? set
      : `${set}, or write \${${variable}:-} if it may be empty, or "$$" for a dollar sign`;
  }

  /**
   * Returns the compose file to blame for an error at a key path, such as `services.web.image`: the file that defines
   * the most keys of that path. If several files tie, the last one is returned.
   */
  private fileToBlame(at: string): string {
    let best = { file: "", depth: 1 };
    for (const { file, tree } of this.layers) {
      const depth = countDefinedKeys(at, tree);
      if (depth >= best.depth) best = { file, depth };
    }
    return best.file;
  }
}

/**
 * Returns how many keys of the path `at` exist in `value`. For `services.web.image`, the result is 2 if the service
 * `web` exists but has no `image`. A key may itself contain a dot.
 */
function countDefinedKeys(at: string, value: unknown): number {
  const entry = Object.entries(treeOf(value)).find(
    ([key, child]) => child !== null && at.startsWith(key) && /^[.[]?$/.test(at.charAt(key.length)),
  );
  return entry ? 1 + countDefinedKeys(at.slice(entry[0].length + 1), entry[1]) : 0;
}
