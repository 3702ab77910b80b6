/** Proposes the label `assets` for a folder into which a Dockerfile builds scripts and styles. */
import * as path from "node:path";

import type { Stage } from "../../../../components/applications/stack/build/dockerfile";
import { isFile } from "../../../../components/applications/stack/compose/load/files";
import type { Build } from "../../../../components/applications/stack/compose/translate/builds";
import { isInside } from "../../../../components/applications/stack/compose/translate/folders";
import { valuesOfLabel } from "../../../../components/applications/stack/compose/translate/labels";
import type { Draft } from "../draft/draft";
import type { Suggestion } from "../draft/suggestion";
import type { ServiceView, View } from "../draft/view";
import { textOf } from "../local-files";
import { startScriptOf } from "./commands";
import { hasPorts, isBackgroundService } from "./workers";

export const ASSETS_LABEL = "digitalocean-swarm.assets";

interface Bundler {
  /** Matches the `RUN` instruction that builds the assets. */
  readonly command: RegExp;
  /** The assets' folder, relative to the project's folder. */
  readonly folder: string;
  readonly isUsedIn: (project: string) => boolean;
}

/** Returns whether a project has a tool's configuration file, and that file does not match `ownFolder`. */
function usesDefaultFolder(project: string, name: string, ownFolder: RegExp): boolean {
  const file = ["js", "mjs", "ts", "mts"].map(suffix => path.join(project, `${name}.${suffix}`)).find(isFile);
  return file !== undefined && !ownFolder.test(textOf(file));
}

/** In a workspace, an option may come first, as in `pnpm --filter web build` or `yarn workspace web build`. */
const NODE_BUILD = /\b(npm|yarn|pnpm|bun|next|vite|turbo)( run| (workspace|-\S+)( [^\s-]\S*)?)* build\b/;
/** `turbo prune --docker` copies the workspace into this folder: https://turborepo.com/docs/reference/prune */
const PRUNED_WORKSPACE = "out/full";

const BUNDLERS: readonly Bundler[] = [
  { command: /\bassets:precompile\b/, folder: "public/assets", isUsedIn: () => true },
  {
    command: NODE_BUILD,
    folder: ".next/static",
    isUsedIn: project => usesDefaultFolder(project, "next.config", /distDir/),
  },
  {
    command: NODE_BUILD,
    folder: "dist/assets",
    // Without index.html, Vite builds for a framework that has its own folders.
    isUsedIn: project =>
      isFile(path.join(project, "index.html")) &&
      usesDefaultFolder(project, "vite.config", /outDir|assetsDir/),
  },
];

const WEB_SERVER = /\b(server?|start|puma|unicorn|falcon|passenger|thrust|nginx|caddy)\b/;
/** The label makes the folder read-only, so it does not suit a service that starts with such a command. */
const CHANGES_FILES = /\b(assets:precompile|chown|chmod|sed|envsubst|cp|rsync)\b/;
/** nginx's image runs the scripts in this folder, which often write settings into the built scripts. */
const NGINX_START_SCRIPTS = "/docker-entrypoint.d";

export function* assetFolders({ view }: Draft): Generator<Suggestion> {
  for (const service of view.services.filter(other => mayServeBuiltAssets(other, view))) {
    const { name, keys } = service;
    const overlapsMount = (folder: string) =>
      mountTargetsOf(service).some(target => isInside(folder, target) || isInside(target, folder));
    const folder = builtFolderOf(service);
    if (!folder || overlapsMount(folder)) continue;

    yield {
      where: name,
      what: `each release replaces the scripts and styles in ${folder}, which open pages still need`,
      fix: "Serve the files of both versions, from a read-only folder",
      changes: [{ kind: "set", keys: [...keys, "deploy", "labels", ASSETS_LABEL], value: folder }],
    };
  }
}

/** A background service often has the image of the site, with another command and without ports. */
function mayServeBuiltAssets(service: ServiceView, view: View): boolean {
  const { keys, declared } = service;
  const command = [declared.command ?? []].flat().join(" ");
  const mayBeSite = (!command || WEB_SERVER.test(command)) && !isBackgroundService(service, view);
  return (
    keys[0] === "services" &&
    (hasPorts(service) || mayBeSite) &&
    !mayChangeFilesAtStart(service) &&
    valuesOfLabel(declared, "assets").length === 0
  );
}

function mayChangeFilesAtStart(service: ServiceView): boolean {
  const { copies = [], runs = [] } = service.stage ?? {};
  const paths = [
    ...copies.map(({ to }) => to),
    ...runs.flatMap(({ words }) => words),
    ...mountTargetsOf(service),
  ];
  const startScript = startScriptOf(service);
  return (
    CHANGES_FILES.test(startScript) ||
    NODE_BUILD.test(startScript) ||
    paths.some(text => text.includes(NGINX_START_SCRIPTS))
  );
}

const mountTargetsOf = ({ declared: { volumes = [], configs = [], secrets = [] } }: ServiceView): string[] =>
  [...volumes, ...configs, ...secrets].flatMap(({ target }) => target ?? []);

/** Returns the path in a service's image at which the built assets end up, if a bundler is recognized. */
function builtFolderOf({ build, stage }: ServiceView): string | undefined {
  if (!build || !stage) return undefined;

  const bundlers = BUNDLERS.filter(({ command }) =>
    stage.runs.some(({ words }) => command.test(words.join(" "))),
  );
  const pruned = path.join(build.context, PRUNED_WORKSPACE);
  const copies = stage.copies.map(({ from, to }) => ({
    from: isInside(from, pruned) ? path.join(build.context, path.relative(pruned, from)) : from,
    to,
  }));

  const folders = bundlers.flatMap(({ folder, isUsedIn }) =>
    projectsOf(build, { ...stage, copies }, folder)
      .filter(isUsedIn)
      .flatMap(project => {
        // The build writes the folder among the project's files, so it moves with those files between stages.
        const local = path.join(project, folder);
        const copy = copies.findLast(({ from }) => isInside(local, from));
        return copy ? path.join(copy.to, path.relative(copy.from, local)) : [];
      }),
  );
  return folders[0];
}

/**
 * Returns the local folders that may have the project which an image serves, the most likely first. An image may contain
 * a whole workspace, so it is not enough that a front end is among its files.
 * @param assets - The folder of the assets, relative to a project.
 */
function projectsOf({ context, dockerfile }: Build, { copies, workdir }: Stage, assets: string): string[] {
  const withCopiedOutput = copies.flatMap(({ from }) =>
    [assets, path.dirname(assets)]
      .map(output => path.normalize(`/${output}`))
      .filter(output => from.endsWith(output))
      .map(output => from.slice(0, -output.length)),
  );
  const inWorkdir = copies
    .filter(({ to }) => isInside(workdir, to))
    .map(({ from, to }) => path.join(from, path.relative(to, workdir)));
  const withDockerfile = "path" in dockerfile ? [path.dirname(path.resolve(context, dockerfile.path))] : [];
  return [...withCopiedOutput, ...inWorkdir, context, ...withDockerfile];
}
