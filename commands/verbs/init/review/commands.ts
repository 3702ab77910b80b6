/** Finds build stages, commands and code that start an application for development. */
import * as path from "node:path";

import { imageOf, stagesOf } from "../../../../components/stack/build/dockerfile";
import { isFile } from "../../../../components/stack/compose/load/files";
import type { Build } from "../../../../components/stack/compose/translate/builds";
import { isInside } from "../../../../components/stack/compose/translate/folders";
import type { Draft, ServiceView, View } from "../draft";
import { imagePorts } from "../fronts";
import {
  DELETES_DATA,
  DEVELOPMENT,
  DEVELOPMENT_SERVER,
  FINAL_STAGE,
  IN_SETTINGS,
  PRODUCTION,
  SETTINGS_FILE,
} from "../guesses";
import { codeOf, pathsIn, shown, textOf } from "../local-files";
import type { Finding } from "./finding";

export function* developmentBuilds({ services }: View, { override }: Draft): Generator<Finding> {
  for (const { name: where, keys, build, stage, declared } of services) {
    if (!build || !stage || !declared.build) continue;
    const file = "path" in build.dockerfile ? build.dockerfile.path : "";
    const [key, noun, current, better] = DEVELOPMENT.test(stage.name)
      ? ["target", "stage", stage.name, productionStage(stage.name, build)]
      : ["dockerfile", "file", file, productionFile(file, build)];
    const what = `is built from the ${noun} ${current}`;
    if (better)
      yield {
        where,
        what,
        todo: `Build it from ${better}`,
        apply: comment => override.set([...keys, "build", key], better, comment),
      };
    else if (DEVELOPMENT.test(current))
      yield { where, what, todo: `Set \`build.${key}\` to a ${noun} for production` };
  }
}

/** `api-dev` only leads to a stage such as `api-prod`, because one Dockerfile may build several services. */
function productionStage(current: string, build: Build): string | undefined {
  const names = stagesOf(build).map(({ name }) => name);
  const stem = (name: string, pattern: RegExp) =>
    name.replace(pattern, "").replaceAll(/[-_]|stage|envs?/g, "");
  const wanted = stem(current, DEVELOPMENT);
  const found = [PRODUCTION, FINAL_STAGE].flatMap(pattern =>
    names.filter(name => pattern.test(name) && stem(name, pattern) === wanted),
  );
  return found[0] ?? names.find(name => wanted && name === wanted);
}

function productionFile(current: string, build: Build): string | undefined {
  const names = DEVELOPMENT.test(current)
    ? [
        current.replace(DEVELOPMENT, "prod"),
        current.replace(DEVELOPMENT, "production"),
        current.replace(DEVELOPMENT, "\0").replace(/[._-]\0|\0[./_-]?/, ""),
      ]
    : [`${current}.prod`, `${current}.production`];
  return names.find(name => imageOf({ ...build, dockerfile: { path: name } }).base);
}

const lineOf = (command?: string | readonly string[]): string => [command ?? []].flat().join(" ");

/** Returns a command, followed by the package.json scripts and the local scripts that it runs. */
function withScripts(command: string, service: ServiceView, depth = 2): string {
  const { build, stage, declared } = service;
  if (!build || !stage || depth === 0) return command;
  const localFile = (word: string) => {
    const inImage = path.resolve(declared.working_dir ?? stage.workdir, word);
    const copied = stage.copies
      .filter(({ to }) => isInside(inImage, to))
      .map(({ from, to }) => path.join(from, path.relative(to, inImage)));
    const onPath = stage.copies.filter(({ to }) => to.endsWith(`bin/${word}`)).map(({ from }) => from);
    return [...copied.reverse(), ...onPath, path.join(build.context, word)].find(isFile) ?? "";
  };
  const scripts = [...command.matchAll(/\b(?:npm|yarn|pnpm|bun)(?: run)? ([\w:-]+)/g)].flatMap(
    ([, name]) =>
      new RegExp(`"${name}":\\s*"((?:\\\\.|[^"\\\\])*)"`).exec(textOf(localFile("package.json")))?.[1] ?? [],
  );
  const files = [...new Set(command.split(/[\s;"']+/))]
    .filter(word => /^[\w/.-]+$/.test(word) && ["", ".sh", ".py"].includes(path.extname(word)))
    .map(localFile)
    .filter(Boolean);
  return [
    command,
    ...[...scripts, ...files.map(codeOf)].map(text => withScripts(text, service, depth - 1)),
  ].join("\n");
}

const serverIn = (command: string, service: ServiceView): string | undefined =>
  DEVELOPMENT_SERVER.exec(withScripts(command, service))?.[0];

export function* developmentCommands({ services }: View, { override }: Draft): Generator<Finding> {
  for (const service of services) {
    const { name, keys, declared, written, build, stage } = service;
    const own = `${stage?.entrypoint ?? ""} ${stage?.command ?? ""}`.trim();
    const hasServer = stage?.command
      ? !/^(\/bin\/)?(ba)?sh$/.test(stage.command)
      : stage && !own && imagePorts(service).includes(80);
    // A worker that shares the site's image must not become a second site.
    const sharing = services.filter(other => JSON.stringify(other.build) === JSON.stringify(build));
    const isMain =
      sharing.length === 1 ||
      sharing.find(other => other.written.ports ?? other.written.expose ?? other.written["x-ports"])
        ?.written === written;
    const line = `${lineOf(declared.entrypoint)} ${lineOf(declared.command)}`.trim();
    const server = serverIn(line, service);
    if (!server || !hasServer || !isMain || serverIn(own, service)) continue;
    const hasSteps = /&&|;|\n/.test(line) || withScripts(line, service).includes("migrat");
    yield {
      where: name,
      what: `runs a development server (${server})`,
      todo: `Run the image's own command${hasSteps ? ". Other steps of the present command, such as a migration, then belong in `pre_start`" : ""}`,
      apply(comment) {
        for (const key of ["entrypoint", "command"])
          if (key in declared) override.remove([...keys, key], comment);
      },
    };
  }
}

/** Finds a port of a development server on which the production image does not listen. */
export function* movedPorts({ services }: View, draft: Draft): Generator<Finding> {
  const original = draft.unchanged().services;
  const startOf = (service?: ServiceView) =>
    JSON.stringify([service?.build, service?.declared.command, service?.declared.entrypoint]);
  for (const service of services) {
    const {
      name,
      keys,
      declared: { ports = [], command },
    } = service;
    const listening = imagePorts(service);
    const [[port], [target]] = [ports, listening];
    if (!port || !target || command || ports.some(other => listening.includes(other.target ?? 0))) continue;
    if (startOf(service) !== startOf(original.find(other => other.name === name)))
      yield {
        where: name,
        what: `port ${port.target} belongs to the development server`,
        todo: `Use the image's port ${target}`,
        apply: comment => draft.override.replace([...keys, "ports"], [{ ...port, target }], comment),
      };
  }
}

export const settingsFilesOf = ({ build }: ServiceView): string[] =>
  build ? pathsIn(build.context, 3).filter(file => SETTINGS_FILE.test(file)) : [];

/** Finds what only the user can change. */
export function* developmentCode({ services }: View): Generator<Finding> {
  for (const service of services) {
    const {
      name: where,
      declared: { entrypoint, command, healthcheck },
      stage,
    } = service;
    const line =
      `${lineOf(entrypoint ?? stage?.entrypoint)} ${lineOf(command ?? (entrypoint ? "" : stage?.command))}`.trim();
    const [server, deletion] = [serverIn(line, service), DELETES_DATA.exec(withScripts(line, service))?.[0]];
    if (server)
      yield {
        where,
        what: `runs a development server (${server})`,
        todo: "Give it a `command` for production",
      };
    if (deletion)
      yield {
        where,
        what: `its start script can DELETE DATA at each release (${deletion})`,
        todo: "Remove that step, or set another `entrypoint`",
      };
    if (/^(CMD\S* )?(\/bin\/)?true$/.test(lineOf(healthcheck?.test)))
      yield {
        where,
        what: "its health check always passes",
        todo: "Set a real `healthcheck.test`, so that a broken release is rolled back",
      };
  }
  for (const file of new Set(services.flatMap(settingsFilesOf))) {
    const variables = services.flatMap(({ environment }) => Object.keys(environment));
    const found = IN_SETTINGS.filter(([pattern, , variable]) => {
      const line = pattern.exec(textOf(file))?.[0];
      const isDefault = line !== undefined && /\(|: \w+ =/.test(line);
      return line && !(isDefault && variables.some(name => variable.test(name)));
    }).map(([, what]) => what);
    if (found.length > 0)
      yield {
        where: shown(file),
        what: `has ${found.join(", ")}`,
        todo: "Read these settings from the environment, and set them for production",
      };
  }
}
