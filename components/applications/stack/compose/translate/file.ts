/** Translates a validated compose file into the file that is sent to a manager. */
import type { Sources } from "../load/sources";
import type { ComposeFile, Service } from "../table";
import { getOwnProperty, mapValues, type Tree } from "../tree";
import { type Build, buildsOf } from "./builds";
import { checkService } from "./checks";
import { type Contents, type Kind, readContents, withName } from "./contents";
import type { TranslationContext } from "./context";
import { FolderKinds } from "./folder-kinds";
import { type Awaited, awaitedIn, checkLifecycle } from "./lifecycle";
import { LocalMounts } from "./local-mounts";
import { reportLostLogins } from "./logins";
import { Routes } from "./routes";
import { translate } from "./service";
import { withLoopbackHostEntry } from "./service-names";
import { buildFor, reportFrozenCode, sourceMountsOf } from "./source-mounts";
import { Uploads } from "./uploads";
import { reportVariableNames } from "./variable-names";
import { warnOfHostMounts, warnOfPrivateFiles } from "./warnings";

/** The translation of one compose file. Translating a service adds to `contents`, `uploads`, `localMounts` and `routes`. */
export interface FileTranslation {
  readonly file: ComposeFile;
  readonly contents: Record<Kind, Contents>;
  readonly uploads: Uploads;
  readonly localMounts: LocalMounts;
  readonly routes: Routes;
  readonly builds: Record<string, Build>;
  readonly awaited: Awaited;
}

/**
 * Reads what the services of a file share, such as the configs, the secrets and the builds.
 * @param allServices - The services of all profiles.
 */
export function startFileTranslation(
  file: ComposeFile,
  allServices: readonly Service[],
  sources: Sources,
  translation: TranslationContext,
): FileTranslation {
  const contents = {
    configs: readContents("configs", file, translation),
    secrets: readContents("secrets", file, translation),
  };

  // Skip short secrets when searching uploaded files, because they would match almost any file by chance.
  const secrets = (sources.secrets ?? []).filter(value => value.length >= 6);
  const uploads = new Uploads(contents, secrets, translation);
  const deployed = Object.values(file.services ?? {});
  const kinds = new FolderKinds(translation, deployed, allServices, sources.folders ?? []);
  const localMounts = new LocalMounts(file, kinds, uploads, translation);
  const routes = new Routes(translation);
  const builds = sources.builds ? buildsOf(file, translation) : {};

  return { file, contents, uploads, localMounts, routes, builds, awaited: awaitedIn(file) };
}

/**
 * Checks and translates each service.
 * @param lastDeployed - The triggers of the last deployment as JSON. The first is its compose file, with secrets masked.
 */
export function translateServices(
  { file, builds, awaited, routes, localMounts }: FileTranslation,
  lastDeployed: string,
  translation: TranslationContext,
): Record<string, Tree> {
  const services = mapValues(file.services ?? {}, (service, name) => {
    if (!service.image && !getOwnProperty(builds, name))
      translation.addError(
        `services.${name}.image`,
        service.build
          ? "is missing; set `build.repository` on the stack, so that the image is built from the service's `build`"
          : "is missing; set an image, or give the service a `build`",
      );
    checkService(name, service, file, translation);
    checkLifecycle(name, service, awaited, translation);
    warnOfHostMounts(name, service, lastDeployed, translation);
    reportVariableNames(name, "environment", service.environment, translation);
    for (const [i, hook] of (service.pre_start ?? []).entries())
      reportVariableNames(name, `pre_start[${i}].environment`, hook.environment, translation);

    const build = buildFor(name, file, builds);
    const sourceMounts = sourceMountsOf(service, build, translation.project);
    reportFrozenCode(name, build, file, translation);
    const reachable = routes.of(name, withLoopbackHostEntry(name, service, translation));
    const mounted = localMounts.of(name, reachable, sourceMounts);
    warnOfPrivateFiles(name, mounted, translation);
    return translate(name, mounted, awaited.completed.has(name), translation);
  });

  reportLostLogins(services, lastDeployed, translation);
  return services;
}

/** Returns the top-level keys other than `services`. Call this function after the services have been translated. */
export function translateObjects({
  file,
  contents,
  routes,
  localMounts,
}: FileTranslation): Record<"networks" | "volumes" | Kind, Tree> {
  const folders = Object.fromEntries(localMounts.folders);
  return {
    // A bridge network cannot span nodes, so it becomes an overlay network.
    networks: {
      ...mapValues(file.networks ?? {}, network =>
        withName(network.driver === "bridge" ? { ...network, driver: "overlay" } : network),
      ),
      ...routes.networks,
    },
    volumes: { ...mapValues(file.volumes ?? {}, withName), ...mapValues(folders, () => ({})) },
    configs: contents.configs.declared,
    secrets: contents.secrets.declared,
  };
}
