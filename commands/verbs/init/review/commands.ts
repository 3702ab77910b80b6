/** Finds commands that start an application for development. */
import * as path from "node:path";

import { isFile } from "../../../../components/applications/stack/compose/load/files";
import { isInside } from "../../../../components/applications/stack/compose/translate/folders";
import type { Draft } from "../draft/draft";
import type { Suggestion } from "../draft/suggestion";
import type { ServiceView } from "../draft/view";
import { DELETES_DATA, DEVELOPMENT_SERVER, IDLE_COMMAND } from "../guesses";
import { readWithoutComments, textOf } from "../local-files";
import { imagePorts } from "../site/fronts";
import { describeDevelopmentBuild, productionBuildOf } from "./builds";

const lineOf = (command?: string | readonly string[]): string => [command ?? []].flat().join(" ");

/**
 * Returns a command, followed by the text of the package.json scripts that it runs.
 * @param readsFiles - Whether to append the shell and Python scripts that the command names too.
 * @param depth - How many levels of nested scripts to follow.
 */
function withScripts(command: string, service: ServiceView, readsFiles = true, depth = 2): string {
  const { build, stage, declared } = service;
  if (!build || !stage || depth === 0) return command;

  // Finds the local file that the Dockerfile copies to a path in the command, or returns "".
  const localFile = (word: string) => {
    const inImage = path.resolve(declared.working_dir ?? stage.workdir, word);
    const copied = stage.copies
      .filter(({ to }) => isInside(inImage, to))
      .map(({ from, to }) => path.join(from, path.relative(to, inImage)));
    const onPath = stage.copies.filter(({ to }) => to.endsWith(`bin/${word}`)).map(({ from }) => from);
    return [...copied.reverse(), ...onPath, path.join(build.context, word)].find(isFile) ?? "";
  };

  // For each `npm run NAME` or its equivalent, read the string at "NAME" in package.json.
  const scripts = [...command.matchAll(/\b(?:npm|yarn|pnpm|bun)(?: run)? ([\w:-]+)/g)].flatMap(
    ([, name]) =>
      new RegExp(`"${name}":\\s*"((?:\\\\.|[^"\\\\])*)"`).exec(textOf(localFile("package.json")))?.[1] ?? [],
  );
  const files = [...new Set(command.split(/[\s;"']+/))]
    .filter(word => readsFiles && /^[\w/.-]+$/.test(word) && ["", ".sh", ".py"].includes(path.extname(word)))
    .map(localFile)
    .filter(Boolean);

  return [
    command,
    ...[...scripts, ...files.map(readWithoutComments)].map(text =>
      withScripts(text, service, readsFiles, depth - 1),
    ),
  ].join("\n");
}

/**
 * Returns the development server that a command line starts, if any. A script file may mention a server
 * that it does not start, so only the files that `searched` runs are read.
 */
const developmentServerIn = (line: string, service: ServiceView, searched = ""): string | undefined =>
  DEVELOPMENT_SERVER.exec(`${withScripts(line, service, false)}\n${withScripts(searched, service)}`)?.[0];

/**
 * Returns the entrypoint and command with which a service's container starts, from the compose file or else
 * from the image.
 */
export function startLineOf({ declared: { entrypoint, command }, stage }: ServiceView): string {
  const start = [entrypoint ?? stage?.entrypoint, command ?? (entrypoint ? "" : stage?.command)];
  return start.map(lineOf).join(" ").trim();
}

/** Returns the command with which a service starts, followed by the scripts that it runs. */
export const startScriptOf = (service: ServiceView): string => withScripts(startLineOf(service), service);

/**
 * Suggests removing a `command` or `entrypoint` that starts a development server, if the image's default
 * command starts a production server.
 */
export function* developmentCommands(draft: Draft): Generator<Suggestion> {
  const { services } = draft.view;
  const originals = draft.original().view.services;

  for (const service of services) {
    const { name, keys, declared, build, stage } = service;
    const imageCommand = `${stage?.entrypoint ?? ""} ${stage?.command ?? ""}`.trim();
    const imageStartsServer = stage?.command
      ? !IDLE_COMMAND.test(stage.command)
      : stage && !imageCommand && imagePorts(service).includes(80);

    // A worker that shares the site's image must not become a second site.
    const servicesWithSameBuild = services.filter(
      other => JSON.stringify(other.build) === JSON.stringify(build),
    );
    const site = servicesWithSameBuild.find(
      ({ written }) => written.ports ?? written.expose ?? written["x-ports"],
    );
    const isImagesMainService = servicesWithSameBuild.length === 1 || site === service;

    const line = `${lineOf(declared.entrypoint)} ${lineOf(declared.command)}`.trim();
    // The command may be a script that only the image for development has.
    const original = originals.find(other => other.name === name) ?? service;
    const command = lineOf(declared.command ?? declared.entrypoint);
    const server =
      developmentServerIn(line, service, command) ?? developmentServerIn(line, original, command);
    if (
      !server ||
      !imageStartsServer ||
      !isImagesMainService ||
      developmentServerIn(imageCommand, service, stage?.command)
    )
      continue;

    const doesOtherWork = /&&|;|\n/.test(line) || withScripts(line, original).includes("migrat");
    yield {
      where: name,
      what: `runs a development server (${server})`,
      fix: `Run the image's own command${doesOtherWork ? ". Other steps of the present command, such as a migration, then belong in `pre_start`" : ""}`,
      changes: ["entrypoint", "command"]
        .filter(key => key in declared)
        .map(key => ({ kind: "remove", keys: [...keys, key] })),
    };
  }
}

/**
 * Suggests publishing the production image's port instead of the development server's port. Applies to each
 * service whose build or command `init` has changed, and that publishes no port on which its image listens.
 */
export function* suggestImagePorts(draft: Draft): Generator<Suggestion> {
  const original = draft.original().view.services;
  const buildAndCommandOf = (service?: ServiceView) =>
    JSON.stringify([service?.build, service?.declared.command, service?.declared.entrypoint]);

  for (const service of draft.view.services) {
    const { name, keys } = service;
    const { ports = [], command } = service.declared;
    const exposed = imagePorts(service);
    // Without an exposed port, use the image's PORT, unless the compose file overrides that variable.
    const listening =
      exposed.length > 0 || service.environment.PORT ? exposed : [Number(service.stage?.environment.PORT)];
    const [port] = ports;
    const [target] = listening;
    if (!port || !target || command || ports.some(other => listening.includes(other.target ?? 0))) continue;

    if (buildAndCommandOf(service) !== buildAndCommandOf(original.find(other => other.name === name)))
      yield {
        where: name,
        what: `port ${port.target} belongs to the development server`,
        fix: `Use the image's port ${target}`,
        changes: [
          { kind: "remove-port", keys, port },
          { kind: "add-port", keys, port: { ...port, target } },
        ],
      };
  }
}

/** Says why a service runs as in development, if it does. */
export function whyDevelopment(service: ServiceView): string | undefined {
  const line = startLineOf(service);
  const server = developmentServerIn(line, service);
  if (server) return `it runs a development server (${server})`;
  if (service.build && IDLE_COMMAND.test(line)) return "its command starts no application";

  const build = describeDevelopmentBuild(service);
  return build && `it is built from ${build}`;
}

/** Warns of each service that would still run as in development. */
export function* developmentMode({ view }: Draft): Generator<Suggestion> {
  for (const service of view.services) {
    const reason = whyDevelopment(service);
    if (reason && !productionBuildOf(service)?.needsChoice)
      yield {
        where: service.name,
        what: `has NO PRODUCTION MODE in these files: ${reason}`,
        fix: "Give the service a Dockerfile and a `command` for production, as its framework's guide to deployment describes. If production does not need the service, give it `profiles: [dev]`",
      };
  }
}

/** Warns of each service whose start script deletes data, for example by resetting a database. */
export function* dataDeletionWarnings({ view }: Draft): Generator<Suggestion> {
  for (const service of view.services) {
    const deletion = DELETES_DATA.exec(startScriptOf(service))?.[0];
    if (deletion)
      yield {
        where: service.name,
        what: `its start script can DELETE DATA at each release (${deletion})`,
        fix: "Remove that command from the script, or set a different `entrypoint`",
      };
  }
}
