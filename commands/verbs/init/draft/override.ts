/** Writes compose.swarm.yaml, in which each change has a comment. */
import * as path from "node:path";

import { stringify } from "yaml";

import { keyOf, type Mount } from "../../../../components/applications/stack/compose/translate/folder-kinds";
import {
  type Change,
  type Keys,
  mountText,
  type Port,
  portText,
  type Suggestion,
  titleOf,
} from "./suggestion";

export const OVERRIDE_FILE = "compose.swarm.yaml";

const HEADER =
  "# Changes for production, merged over your compose files. Paths are relative to the first of those.";

/** A key's value, or an item of its list. */
interface Entry {
  readonly keys: Keys;
  readonly yaml: string;
  readonly isItem?: boolean;
  /** For the removal of a mount or port: the item to drop instead, if this file has added it. */
  readonly cancels?: Entry;
  readonly comment?: string;
}

/** YAML 1.1 also quotes words such as `no`. */
export const inline = (value: unknown): string =>
  stringify(value, { collectionStyle: "flow", lineWidth: 0, version: "1.1", blockQuote: false }).trim();

/** Keeps Compose from reading a "$" as the start of a variable. */
export const literal = (text: string): string => text.split("$").join("$$");

const item = (keys: Keys, value: unknown): Entry => ({ keys, yaml: literal(inline(value)), isItem: true });

/**
 * Returns the text of compose.swarm.yaml, or `undefined` if nothing is changed.
 * @param folder - The folder of the first compose file.
 */
export function overrideText(suggestions: readonly Suggestion[], folder: string): string | undefined {
  const entries: Entry[] = [];
  const secretForFile = secretNamer(folder);
  for (const suggestion of suggestions)
    for (const entry of (suggestion.changes ?? []).flatMap(change =>
      yamlEntriesOf(change, folder, secretForFile),
    )) {
      // The removal of a mount or port that an earlier entry has added only deletes that earlier entry.
      const { keys, yaml } = entry.cancels ?? {};
      const cancelledIndex = entries.findIndex(
        other => other.yaml === yaml && other.keys.join() === keys?.join(),
      );
      if (cancelledIndex >= 0) entries.splice(cancelledIndex, 1);
      else entries.push({ ...entry, comment: `${titleOf(suggestion)}.` });
    }

  return entries.length > 0 ? [HEADER, ...yamlLinesOf(entries), ""].join("\n") : undefined;
}

/** Returns the name of the secret that mounts a file, and the file's relative path. */
type SecretOf = (file: string) => { source: string; file: string };

/**
 * Returns a function that gives each file a unique secret name. If two paths, such as `a/.env` and `a-env`,
 * lead to the same name, the second name gets a number.
 */
function secretNamer(folder: string): SecretOf {
  const filesBySecret = new Map<string, string>();
  return absolute => {
    const file = path.relative(folder, absolute);
    const key = `stored-${keyOf(file.replaceAll("../", "parent/"))}`;
    let source = key;
    for (let number = 2; (filesBySecret.get(source) ?? file) !== file; number++) source = `${key}-${number}`;
    filesBySecret.set(source, file);
    return { source, file };
  };
}

/** Returns the YAML entries that express a change in compose.swarm.yaml. */
function yamlEntriesOf(change: Change, folder: string, secretForFile: SecretOf): Entry[] {
  switch (change.kind) {
    case "set":
      return [{ keys: change.keys, yaml: inline(change.value) }];
    case "remove":
      return [{ keys: change.keys, yaml: "!reset null" }];
    case "add-mount":
      return [item([...change.keys, "volumes"], shortMount(change.mount))];
    case "add-port":
      return [item([...change.keys, "ports"], shortPort(change.port))];
    case "add-route":
      return [item([...change.keys, "x-ports"], `${change.url}:${change.target}/https`)];
    case "add-env-file":
      return [item([...change.keys, "env_file"], path.relative(folder, change.file))];
    case "remove-mount": {
      const [cancels] = yamlEntriesOf({ ...change, kind: "add-mount" }, folder, secretForFile);
      return [{ ...item([...change.keys, "x-remove", "volumes"], mountText(change.mount)), cancels }];
    }
    case "remove-port": {
      const [cancels] = yamlEntriesOf({ ...change, kind: "add-port" }, folder, secretForFile);
      return [{ ...item([...change.keys, "x-remove", "ports"], portText(change.port)), cancels }];
    }
    case "mount-file": {
      const { source, file } = secretForFile(change.file);
      return [
        item([...change.keys, "secrets"], { source, target: change.target }),
        { keys: ["secrets", source, "file"], yaml: literal(inline(file)) },
      ];
    }
    default:
      return [];
  }
}

const shortPort = (port: Port): string | Port => ((port.host_ip ?? port.mode) ? port : portText(port));

/** Returns a mount in Compose's short syntax, unless the mount needs the long syntax. */
function shortMount(mount: Mount): string | Mount {
  const { type, source, target, read_only, ...options } = mount;
  if (type === "tmpfs" || Object.keys(options).length > 0) return mount;
  return [source, target, read_only && "ro"].filter(Boolean).join(":");
}

/** Formats entries as nested YAML. Consecutive entries with the same comment share that comment. */
function yamlLinesOf(entries: readonly Entry[]): string[] {
  let previousComment: string | undefined;
  const withComment = ({ comment = "" }: Entry, yaml: string) => {
    const comments = comment === previousComment ? [] : comment.split(/[\r\n]/).map(line => `# ${line}`);
    previousComment = comment;
    return [...comments, ...yaml.split("\n")];
  };

  // Group the entries by their first key. Each group becomes a single value, a list or a nested map.
  return [...new Set(entries.map(({ keys }) => keys[0]))].flatMap(key => {
    const children = entries
      .filter(({ keys }) => keys[0] === key)
      .map(entry => ({ ...entry, keys: entry.keys.slice(1) }));
    const value = children.findLast(({ keys, isItem }) => keys.length === 0 && !isItem);
    if (value) return withComment(value, `${inline(key)}: ${value.yaml}`);

    const isList = children.every(({ keys }) => keys.length === 0);
    const lines = isList
      ? children.flatMap(entry => withComment(entry, `- ${entry.yaml}`))
      : yamlLinesOf(children);
    return [`${inline(key)}:`, ...lines.map(line => `  ${line}`)];
  });
}
