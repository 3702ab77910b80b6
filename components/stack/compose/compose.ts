/** Turns compose files as teams have them into the one file that `docker stack deploy` takes. */
import type { Fault } from "../../common/faults";
import { Files } from "./files";
import { type Release, releaseOf } from "./release";
import { translate } from "./service";
import { type ComposeFile, type Content, FILE } from "./table";
import { isTree, listOf, mapValues, type Tree, treeOf } from "./tree";
import { plainValues, type Variables } from "./variables";

/** The sizes that a swarm refuses, in KiB: https://github.com/moby/swarmkit/tree/v2.0.0/manager/controlapi */
const TOO_LARGE = { configs: 1000, secrets: 500 };
type Kind = keyof typeof TOO_LARGE;

/** The sources of a stack. */
export interface Sources {
  readonly name: string;
  /** Paths or texts. */
  readonly files: readonly string[];
  readonly variables: Variables;
  readonly profiles: readonly string[];
  /** Whether the values of `.env` and each `env_file` are hidden. @default false */
  readonly hides?: boolean;
}

/** A stack as a manager gets it. It is sound only if it has no faults. */
export interface Compose {
  readonly file: { readonly services: Record<string, Tree>; readonly volumes: Record<string, unknown> };
  /** The contents of the configs and secrets that are not external, in base64. */
  readonly contents: Record<Kind, Record<string, string>>;
  /** Values that no message may show. */
  readonly hidden: string[];
  /** Those of them that messages show all the same, as they are no secrets. */
  readonly plain: string[];
  readonly release: Record<string, Release>;
  readonly faults: Fault[];
}

/** Reads the sources of a stack, and finds all their faults. */
export function readCompose({
  name,
  files: sources,
  variables: given,
  profiles,
  hides = false,
}: Sources): Compose {
  const files = new Files(hides);
  const { tree, variables } = files.load(sources, { COMPOSE_PROJECT_NAME: name, ...given });
  if (isTree(tree.services)) tree.services = inProfiles(tree.services, profiles, files);
  const file = FILE(tree, "", files.complain) ?? {};
  const services = mapValues(file.services ?? {}, (_, service) => {
    if (!/^[\w-]{1,62}[a-z\d]$/i.test(`${name}_${service}`))
      files.complain(
        `services.${service}`,
        'a swarm takes names of letters, digits, "-" and "_", at most 63 with the stack\'s name; rename it',
      );
    return translate(service, file, variables, files);
  });
  if (Object.keys(services).length === 0 && files.faults.length === 0)
    files.complain("services", "there is no service to deploy; add one, or name its profile in `profiles`");
  const configs = readContents("configs", file, variables, files);
  const secrets = readContents("secrets", file, variables, files);
  const forSwarm = {
    services,
    // A bridge ends at its node.
    networks: mapValues(file.networks ?? {}, one =>
      withName(one.driver === "bridge" ? { ...one, driver: "overlay" } : one),
    ),
    volumes: mapValues(file.volumes ?? {}, withName),
    configs: configs.declared,
    secrets: secrets.declared,
  };
  const faults = files.faults.map(({ file: source, path, reason }) => ({
    path: [source, path].filter(Boolean).join(": ") || "compose",
    reason,
  }));
  return {
    file: forSwarm,
    contents: { configs: configs.contents, secrets: secrets.contents },
    hidden: files.values.map(([, value]) => value),
    plain: plainValues(files.values),
    release: releaseOf(file),
    // A later fault at the same path mostly follows from the first one.
    faults: faults.filter(
      (fault, i) =>
        faults.findIndex(
          ({ path, reason }) => path === fault.path && (reason === fault.reason || !isOfItsOwn(fault)),
        ) === i,
    ),
  };
}

/** Returns whether a fault is a missing variable or file. One key may have several of these. */
const isOfItsOwn = ({ reason }: Fault): boolean => /variable|does not exist$/.test(reason);

/** Returns the services that have no profile, or one of these. */
function inProfiles(services: Tree, profiles: readonly string[], files: Files): Tree {
  const of = (service: unknown) => listOf(treeOf(service).profiles);
  const known = Object.values(services).flatMap(of);
  // A slip would remove the profile's services.
  for (const profile of profiles)
    if (!known.includes(profile)) files.complain("profiles", `no service has the profile "${profile}"`);
  return Object.fromEntries(
    Object.entries(services).filter(
      ([, one]) => of(one).length === 0 || profiles.some(profile => of(one).includes(profile)),
    ),
  );
}

/** Turns the old form `external: { name }` into the one that Docker takes today. */
function withName(one: Pick<Content, "external">): Tree {
  return typeof one.external === "object" ? { ...one, ...one.external, external: true } : one;
}

/** Reads the configs or the secrets that services use. */
function readContents(
  kind: Kind,
  compose: ComposeFile,
  variables: Variables,
  files: Files,
): { declared: Tree; contents: Record<string, string> } {
  const used = Object.values(compose.services ?? {}).flatMap(service => service[kind] ?? []);
  const declared: Tree = {};
  const contents: Record<string, string> = {};
  for (const [name, { file, content, environment, ...rest }] of Object.entries(compose[kind] ?? {})) {
    if (!used.some(({ source }) => source === name)) continue;
    declared[name] = withName(rest);
    if (rest.external) continue;
    const at = `${kind}.${name}`;
    const data = file
      ? files.read(file, `${at}.file`)
      : Buffer.from(content ?? variables[environment ?? ""] ?? "");
    if (data?.length === 0)
      files.complain(
        at,
        environment
          ? `the variable ${environment} has no value; add it to \`variables\``
          : "is empty, which a swarm refuses; give it a `file` or an `environment` that is not",
      );
    if (data && data.length >= TOO_LARGE[kind] * 1024)
      files.complain(
        at,
        `is too large: a swarm takes less than ${TOO_LARGE[kind]} KiB; put it into the image`,
      );
    contents[name] = data?.toString("base64") ?? "";
  }
  return { declared, contents };
}
