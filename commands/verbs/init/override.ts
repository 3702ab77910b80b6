/** Builds compose.swarm.yaml, in which each change has a comment. */
import { stringify } from "yaml";

export const OVERRIDE_FILE = "compose.swarm.yaml";

const HEADER =
  "# Changes for production, merged over your compose files. Paths are relative to the first of those.\n";

interface Entry {
  readonly yaml: string;
  readonly comment: string;
}
type Mapping = Map<string, Mapping | Entry>;

/** YAML 1.1 also quotes words such as `no`. */
const inline = (value: unknown): string =>
  stringify(value, { collectionStyle: "flow", lineWidth: 0, version: "1.1", blockQuote: false }).trim();

export class Override {
  private readonly root: Mapping = new Map();

  /** The file's contents; `undefined` if nothing is changed. */
  public get text(): string | undefined {
    return this.root.size > 0 ? `${HEADER}${linesOf(this.root).join("\n")}\n` : undefined;
  }

  /** Merges a value, which may refer to variables, into that of the compose files. */
  public set(keys: readonly string[], value: unknown, comment: string): void {
    this.put(keys, { yaml: inline(value), comment });
  }

  /** Replaces a list with literal items. */
  public replace(keys: readonly string[], items: readonly unknown[], comment: string): void {
    const yaml = `!override${items.map(item => `\n  - ${inline(item).split("$").join("$$")}`).join("") || " []"}`;
    this.put(keys, { yaml, comment });
  }

  public remove(keys: readonly string[], comment: string): void {
    this.put(keys, { yaml: "!reset null", comment });
  }

  private put([key = "", ...rest]: readonly string[], entry: Entry, mapping = this.root): void {
    const inner = rest.length === 0 ? entry : (mapping.get(key) ?? new Map<string, Entry>());
    mapping.set(key, inner);
    if (inner instanceof Map) this.put(rest, entry, inner);
  }
}

function linesOf(mapping: Mapping): string[] {
  let last = "";
  return [...mapping].flatMap(([key, value]) => {
    if (value instanceof Map) return [`${inline(key)}:`, ...linesOf(value).map(line => `  ${line}`)];
    const comment = value.comment === last ? [] : value.comment.split("\n").map(line => `# ${line}`);
    last = value.comment;
    return [...comment, ...`${inline(key)}: ${value.yaml}`.split("\n")];
  });
}
