/** Selects the part of the merged compose files that is deployed, and validates that part. */
import { reportMarkers } from "./error-markers";
import type { ErrorCollector } from "./errors";
import { overridesBeside } from "./load/files";
import type { Loaded, Sources } from "./load/sources";
import { emptyOptionalVariables } from "./optional-variables";
import { type ComposeFile, FILE, type Service } from "./table";
import type { TranslationContext } from "./translate/context";
import { reportUnmatched } from "./translate/discarded";
import { withJobs } from "./translate/jobs";
import { withoutDots } from "./translate/service-names";
import { warnOfExtensions, warnOfTopLevelExtensions } from "./translate/warnings";
import { isTree, listOf, mapValues, type Tree, treeOf } from "./tree";

export interface Selected {
  /** The valid keys, with the services of the active profiles. */
  readonly file: ComposeFile;
  /** All keys of the services of all profiles. */
  readonly written: Tree;
  /** The valid keys of the services of all profiles. */
  readonly allServices: readonly Service[];
}

/** Adds the jobs to the services, leaves out the services of inactive profiles, and validates the rest. */
export function selectServices(
  sources: Sources,
  loaded: Loaded,
  collector: ErrorCollector,
  translation: TranslationContext,
): Selected {
  // `docker compose` loads compose.override.yaml automatically. It is skipped here, because it is usually meant for local
  // development.
  for (const overrideFile of overridesBeside(sources.files))
    translation.note(overrideFile, "is not read unless you list it in `overrides`");

  const { jobs, ...tree } = loaded.tree;
  collector.jobs = Object.keys(treeOf(jobs));
  if (jobs) tree.services = withJobs(treeOf(tree.services), jobs, translation);

  // Parse the services of all profiles, and ignore errors for now. Only the services in active profiles are validated
  // later.
  const allServices = FILE({ services: tree.services }, "", () => undefined)?.services ?? {};
  const written = treeOf(tree.services);
  if (isTree(tree.services))
    tree.services = collector.services = inActiveProfiles(tree.services, sources.profiles, translation);
  for (const [name, service] of Object.entries(treeOf(tree.services)))
    warnOfExtensions(name, treeOf(service), translation);
  warnOfTopLevelExtensions(tree, translation);
  reportUnmatched(loaded.files.removals, collector, translation);

  const file = withoutDots(validateFile(emptyOptionalVariables(tree, translation), translation), translation);
  if (Object.keys(file.services ?? {}).length === 0 && collector.all.length === 0)
    collector.addError(
      "services",
      "there is no service to deploy; add a service. If every service has a profile, list the profiles to deploy in the stack's `profiles`",
      {
        kind: "no-service",
      },
    );

  return { file, written, allServices: Object.values(allServices) };
}

/**
 * Returns the services that have no profile or an active one. If the stack sets no `profiles`, COMPOSE_PROFILES selects
 * them.
 */
function inActiveProfiles(
  services: Tree,
  requested: readonly string[],
  { lookUp, addError }: TranslationContext,
): Tree {
  const profilesOf = (service: unknown) => listOf(treeOf(service).profiles).map(String);
  const declaredProfiles = new Set(Object.values(services).flatMap(profilesOf));
  // Reject unknown profiles. Otherwise a misspelled profile name would silently remove that profile's services from the
  // swarm.
  for (const profile of requested)
    if (!declaredProfiles.has(profile) && profile !== "*")
      addError("profiles", `no service has the profile "${profile}"; correct or remove that name`);

  const profiles =
    requested.length > 0
      ? requested
      : (lookUp("COMPOSE_PROFILES") ?? "").split(",").map(profile => profile.trim());
  for (const profile of [...profiles, ...declaredProfiles]) reportMarkers(profile, "profiles", addError);

  const isActive = (profile: string) => profiles.includes(profile) || profiles.includes("*");
  return Object.fromEntries(
    Object.entries(services).filter(
      ([, service]) => profilesOf(service).length === 0 || profilesOf(service).some(isActive),
    ),
  );
}

/**
 * Validates the merged compose files. Errors in networks, volumes, configs and secrets that no deployed service uses are
 * ignored.
 */
function validateFile(tree: Tree, { addError }: TranslationContext): ComposeFile {
  const { services = {} } = FILE({ services: tree.services }, "", addError) ?? {};
  const used = new Set(["networks.default"]);
  for (const service of Object.values(services)) {
    for (const name of Object.keys(service.networks ?? {})) used.add(`networks.${name}`);
    for (const kind of ["volumes", "configs", "secrets"] as const)
      for (const { source } of service[kind] ?? []) used.add(`${kind}.${source}`);
  }

  const others = mapValues({ ...tree, services: null }, (objects: unknown, kind) => {
    if (!isTree(objects) || !["networks", "volumes", "configs", "secrets"].includes(kind)) return objects;

    const isUsedOrValid = ([name, declaration]: [string, unknown]) => {
      const errors: string[] = [];
      FILE({ [kind]: { [name]: declaration } }, "", at => errors.push(at));
      return used.has(`${kind}.${name}`) || errors.length === 0;
    };
    return Object.fromEntries(Object.entries(objects).filter(isUsedOrValid));
  });
  return { ...FILE(others, "", addError), services };
}
