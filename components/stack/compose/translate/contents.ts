/** Reads the configs and secrets of a stack. */
import { gapsIn } from "../gaps";
import { KIB } from "../limits";
import type { ComposeFile } from "../table";
import type { Tree } from "../tree";
import type { Reading } from "./reading";

/** The sizes that a swarm refuses: https://github.com/moby/swarmkit/tree/v2.0.0/manager/controlapi */
export const TOO_LARGE = {
  configs: { bytes: 1000 * KIB, advice: "put it into the image" },
  secrets: { bytes: 500 * KIB, advice: "put it into the image" },
};
export type Kind = keyof typeof TOO_LARGE;

/** The configs or the secrets of a stack. */
export interface Contents {
  /** As the file for the swarm has them. */
  readonly declared: Tree;
  /** The contents of those that are not external, in base64. */
  readonly data: Record<string, string>;
}

/** Turns the old form `external: { name }` into the one that Docker takes today. */
export function withName(one: { readonly external?: boolean | object }): Tree {
  return typeof one.external === "object" ? { ...one, ...one.external, external: true } : one;
}

/** Reads the configs or the secrets that services use. */
export function readContents(
  kind: Kind,
  compose: ComposeFile,
  { disk, lookUp, complain }: Reading,
): Contents {
  const mounts = Object.values(compose.services ?? {}).flatMap(service => service[kind] ?? []);
  const used = new Set(mounts.map(({ source }) => source));
  const { declared, data }: Contents = { declared: {}, data: {} };
  for (const [name, { file, content, environment, ...rest }] of Object.entries(compose[kind] ?? {})) {
    if (!used.has(name)) continue;
    declared[name] = withName(rest);
    const at = `${kind}.${name}`;
    if (rest.driver && kind === "configs") complain(`${at}.driver`, "only a secret has a driver; remove it");
    // A secret with a driver has no data of its own.
    if (rest.driver && !rest.external) data[name] = "";
    if ([rest.external, rest.driver].some(Boolean)) continue;
    if ([file, content, environment].filter(one => one !== undefined).length > 1)
      complain(
        at,
        "takes only one of `file`, `content` and `environment`; remove the others, in an override by `!reset`",
      );
    const text = content ?? lookUp(environment ?? "") ?? "";
    for (const reason of gapsIn(text)) complain(at, reason);
    const bytes = file
      ? disk.read(file, reason => complain(`${at}.file`, reason), TOO_LARGE[kind])
      : Buffer.from(text);
    if (bytes?.length === 0)
      complain(
        at,
        environment
          ? `the variable ${environment} has no value; add it to \`variables\``
          : "is empty, which a swarm refuses; give it a `file` or an `environment` that is not",
      );
    if (bytes && bytes.length >= TOO_LARGE[kind].bytes)
      complain(
        at,
        `is too large: the limit is ${TOO_LARGE[kind].bytes / KIB} KiB; ${TOO_LARGE[kind].advice}`,
      );
    data[name] = bytes?.toString("base64") ?? "";
  }
  return { declared, data };
}
