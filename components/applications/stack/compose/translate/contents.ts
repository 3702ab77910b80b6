/** Reads the configs and secrets of a stack. */
import { reportMarkers } from "../error-markers";
import { KIB } from "../limits";
import type { Disk, Report } from "../load/disk";
import type { ComposeFile } from "../table";
import type { Tree } from "../tree";
import type { TranslationContext } from "./context";

/** The sizes at which Swarm rejects a config or a secret: https://github.com/moby/swarmkit/tree/v2.0.0/manager/controlapi */
export const TOO_LARGE = {
  configs: { bytes: 1000 * KIB, advice: "put it into a volume, or into the image if it contains no secret" },
  secrets: { bytes: 500 * KIB, advice: "split it into smaller secrets" },
};
export type Kind = keyof typeof TOO_LARGE;

/** The configs or the secrets of a stack. */
export interface Contents {
  /** The top-level declarations, as they appear in the compose file that is sent to the swarm. */
  readonly declared: Tree;
  /** The base64 contents of the configs or secrets that are not external. */
  readonly data: Record<string, string>;
}

/** Converts the deprecated `external: { name }` to `external: true` with a separate `name`. */
export function withName(declaration: { readonly external?: boolean | object }): Tree {
  return typeof declaration.external === "object"
    ? { ...declaration, ...declaration.external, external: true }
    : declaration;
}

/**
 * Returns the contents of a config's or a secret's file. A file in `storedFiles` is secret, so a config cannot use
 * it.
 */
function readFile(kind: Kind, file: string, disk: Disk, report: Report): Buffer | undefined {
  if (kind === "secrets") return disk.readSecret(file, report, TOO_LARGE.secrets);
  if (!disk.stored.has(file)) return disk.read(file, report, TOO_LARGE.configs);

  report(
    `${disk.stored.settingOf(file)} is secret, but a config is not; move this entry and its mounts from \`configs\` to \`secrets\`, with the file's absolute path in the container as \`target\``,
  );
  return undefined;
}

/** Reads the configs or the secrets that services use. */
export function readContents(
  kind: Kind,
  compose: ComposeFile,
  { disk, lookUp, addError, warn }: TranslationContext,
): Contents {
  const mounts = Object.values(compose.services ?? {}).flatMap(service => service[kind] ?? []);
  const used = new Set(mounts.map(({ source }) => source));
  const declared: Tree = {};
  const data: Record<string, string> = {};
  for (const [name, { file, content, environment, ...rest }] of Object.entries(compose[kind] ?? {})) {
    if (!used.has(name)) continue;

    declared[name] = withName(rest);
    const at = `${kind}.${name}`;
    if (rest.driver && kind === "configs")
      addError(`${at}.driver`, "only secrets can have a driver; remove this key");
    if (rest.driver_opts && !rest.driver)
      warn(
        `${at}.driver_opts`,
        "is ignored, because only a secret with a `driver` has options; remove this key",
      );

    // A secret with a `driver` gets its value from that driver, so its data is left empty.
    if (rest.driver && !rest.external) data[name] = "";
    if ([rest.external, rest.driver].some(Boolean)) continue;

    if ([file, content, environment].filter(source => source !== undefined).length > 1)
      addError(
        at,
        "must have only one of `file`, `content` and `environment`; remove the others (in an override file, with `!reset`)",
      );

    const text = content ?? lookUp(environment ?? "") ?? "";
    reportMarkers(text, at, addError);
    const report: Report = (reason, details) => addError(`${at}.file`, reason, details);
    const bytes = file ? readFile(kind, file, disk, report) : Buffer.from(text);

    if (bytes?.length === 0 && environment)
      addError(at, `the variable ${environment} has no value`, {
        kind: "unset-variable",
        variable: environment,
        advice: "set",
      });
    else if (bytes?.length === 0)
      addError(at, "is empty, which Swarm does not allow; give it a non-empty `file` or `environment`");

    if (bytes && bytes.length >= TOO_LARGE[kind].bytes)
      addError(
        at,
        `is too large: the limit is ${TOO_LARGE[kind].bytes / KIB} KiB; ${TOO_LARGE[kind].advice}`,
      );
    data[name] = bytes?.toString("base64") ?? "";
  }
  return { declared, data };
}
