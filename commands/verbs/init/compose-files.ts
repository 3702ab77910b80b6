/** Chooses the compose files to deploy. */
import { existsSync } from "node:fs";
import * as path from "node:path";

import { inspectCompose } from "../../../components/applications/stack/compose/compose";
import { isFile, overridesBeside } from "../../../components/applications/stack/compose/load/files";
import { getOwnProperty, listOf, treeOf } from "../../../components/applications/stack/compose/tree";
import { offerComposeFile } from "./dockerfile";
import type { ComposeFiles } from "./draft/draft";
import { COMPOSE_FOLDER, DEVELOPMENT, PRODUCTION } from "./guesses";
import { displayPath, pathsIn, readWithoutComments } from "./local-files";
import { itemsOf, type Questions, refuse, say, warn } from "./questions";

/** In the order in which Docker Compose looks for them. */
const DEFAULT_NAMES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];

/**
 * Returns the compose files to deploy, from `--compose` or from the user's choice. Prints which files are
 * not used.
 */
export async function promptForFiles(questions: Questions): Promise<ComposeFiles> {
  const repositoryFiles = findFiles();
  const flagFiles = [questions.flags.compose ?? []].flat().map(displayPath);
  if (flagFiles.length > 0) warnOfLoneOverlay(flagFiles, repositoryFiles);

  const chosen = flagFiles.length > 0 ? { files: flagFiles } : await selectFiles(questions, repositoryFiles);

  // A file may be used through `include` or `extends`.
  const text = chosen.files.map(readWithoutComments).join("\n");
  const unused = repositoryFiles.filter(file => !chosen.files.includes(file) && !text.includes(file));
  if (unused.length > 0) say(`Not used: ${unused.join(", ")}.`);
  return chosen;
}

/**
 * Selects the compose files when `--compose` is absent: a generated file, the user's choice, or Docker
 * Compose's default file.
 */
async function selectFiles(questions: Questions, repositoryFiles: readonly string[]): Promise<ComposeFiles> {
  const defaultFile = DEFAULT_NAMES.find(name => existsSync(name));
  const production = repositoryFiles.find(isForProduction);
  const main = production ?? defaultFile;
  const generated = await offerComposeFile(
    questions,
    [...new Set([defaultFile ?? [], repositoryFiles].flat())],
    main ? withBase(main, repositoryFiles) : [],
  );
  if (generated) return generated;

  const onlyFile =
    repositoryFiles.length === 1 ? repositoryFiles.find(file => !DEVELOPMENT.test(file)) : undefined;
  const inFolder = repositoryFiles.find(
    file => DEFAULT_NAMES.includes(path.basename(file)) && COMPOSE_FOLDER.test(path.dirname(file)),
  );
  if (repositoryFiles.some(file => file !== defaultFile))
    return { files: await promptFromList(questions, repositoryFiles, main ?? onlyFile ?? inFolder) };

  if (defaultFile) return { files: [defaultFile] };

  const advice = isFile("Dockerfile")
    ? "Let `init` write one"
    : "Run `init` in the folder of your compose file or Dockerfile";
  return refuse(
    `${process.cwd()} has no compose.yaml or docker-compose.yml. ${advice}, or name the file with --compose`,
  );
}

const flagsFor = (files: readonly string[]): string => files.map(file => `--compose ${file}`).join(" ");

/** Returns the repository's compose files, those nearest to its root and with the shortest names first. */
function findFiles(): string[] {
  const hasComposeName = (name: string) =>
    /compose|stack/.test(name) || PRODUCTION.test(name) || DEVELOPMENT.test(name);
  const isGeneratedOverride = (file: string) =>
    file.endsWith("/compose.swarm.yaml") && existsSync(path.join(path.dirname(file), "Pulumi.yaml"));
  return pathsIn(".", 3)
    .filter(file => /\.ya?ml$/.test(file) && hasComposeName(file) && !isGeneratedOverride(file))
    .filter(
      file => /^(services:(?!\s*-)|include:)/m.test(readWithoutComments(file)) && !file.includes("gitlab"),
    )
    .sort((a, b) => a.split("/").length - b.split("/").length || a.length - b.length);
}

/**
 * Returns whether a compose file is named for production, and is in the root or in a folder such as
 * `deploy`.
 */
const isForProduction = (file: string): boolean =>
  PRODUCTION.test(file) &&
  !DEVELOPMENT.test(file) &&
  file
    .split("/")
    .slice(0, -1)
    .every(folder => COMPOSE_FOLDER.test(folder));

/**
 * Merges compose files. Returns the services' names, whether the files can be deployed without a further
 * file, and how many services have ports or labels.
 */
function summarizeServices(...files: string[]) {
  const { merged } = inspectCompose({ name: "app", files, variables: {}, profiles: [] });
  const services = Object.values(merged?.written ?? {}).map(treeOf);
  const names = Object.keys(merged?.written ?? {});
  const isUndeclaredVolume = ({ type, source }: Record<string, unknown>) =>
    type === "volume" &&
    typeof source === "string" &&
    !source.includes("\0") &&
    !getOwnProperty(merged?.file.volumes, source);

  const isDeployable = services.every(
    ({ image, build, depends_on, volumes }) =>
      (image ?? build) &&
      Object.keys(treeOf(depends_on)).every(name => names.includes(name)) &&
      !listOf(volumes).map(treeOf).some(isUndeclaredVolume),
  );
  const exposedServices = services.filter(
    service => service.ports ?? service["x-ports"] ?? service.expose ?? service.labels,
  );
  return { names, isDeployable, exposedCount: exposedServices.length };
}

/**
 * Guesses the compose file over which `file` is meant to be merged. Returns `undefined` if `file` stands
 * alone.
 */
function baseOf(file: string, repositoryFiles: readonly string[]): string | undefined {
  const folder = path.dirname(file);

  // The only candidate is a base.yaml or common.yaml in the same folder, or else a file with a default name.
  const base = [
    ...repositoryFiles.filter(
      other => path.dirname(other) === folder && /\b(base|common)\.ya?ml$/.test(other),
    ),
    ...DEFAULT_NAMES.map(name => path.join(folder, name)),
    ...DEFAULT_NAMES,
  ].find(other => repositoryFiles.includes(other));
  if (!base || base === file) return undefined;

  const inFile = summarizeServices(file);
  const inBase = summarizeServices(base);

  // A file that cannot be deployed alone is an overlay if the candidate completes it.
  if (!inFile.isDeployable) return summarizeServices(base, file).isDeployable ? base : undefined;

  // A file that names the candidate already includes or extends it. Override syntax marks an overlay.
  const text = readWithoutComments(file);
  if (text.includes(path.basename(base))) return undefined;
  if (file.includes(".override.") || /\s!(reset|override)\b/.test(text)) return base;

  // Otherwise an overlay adds no service, and either completes the candidate or relies on the candidate's
  // ports.
  const addsNoService = inFile.names.every(name => inBase.names.includes(name));
  return addsNoService && (!inBase.isDeployable || (inBase.exposedCount && !inFile.exposedCount))
    ? base
    : undefined;
}

const withBase = (file: string, repositoryFiles: readonly string[]): string[] =>
  [baseOf(file, repositoryFiles) ?? [], file].flat();

/**
 * Warns if the only chosen compose file seems to be meant for merging over another file of the repository.
 */
function warnOfLoneOverlay(
  [file = "", ...others]: readonly string[],
  repositoryFiles: readonly string[],
): void {
  const base = others.length === 0 && baseOf(file, repositoryFiles);
  if (base) warn(`${file} seems to be an overlay of ${base}. To deploy both, use ${flagsFor([base, file])}`);
}

/**
 * Returns the prompt's default: the proposed file, and the files that it needs. Returns `undefined` if the
 * user must decide.
 */
function defaultFiles(proposed: string, repositoryFiles: readonly string[]): string | undefined {
  const files = withBase(proposed, repositoryFiles);
  const withOverrides = [...files, ...overridesBeside(files)];
  const { isDeployable, exposedCount } = summarizeServices(...files);
  if (!isDeployable) return withOverrides.join(", ");

  // An override file that gives a service its only ports may be for development, or a needed part.
  return summarizeServices(...withOverrides).exposedCount > exposedCount ? undefined : files.join(", ");
}

/**
 * Lists the repository's compose files, and prompts for the files to deploy. Adds the base file of an
 * incomplete overlay.
 */
function promptFromList(
  questions: Questions,
  repositoryFiles: readonly string[],
  proposed?: string,
): Promise<string[]> {
  say("Compose files:");
  for (const [i, file] of repositoryFiles.entries()) {
    const base = baseOf(file, repositoryFiles);
    const note = base && overridesBeside([base]).includes(file) ? ", which `docker compose` would use" : "";
    say(`  ${i + 1}. ${file}${base ? ` (an overlay of ${base}${note})` : ""}`);
  }

  return questions.prompt({
    text: "Files to deploy, by name or number",
    unanswered: `\`init\` cannot tell which compose files are for production. Choose from ${repositoryFiles.join(", ")}, with --compose for each file`,
    byDefault: proposed && defaultFiles(proposed, repositoryFiles),
    parse(typed) {
      const names = typed.split(/\s*,\s*/).flatMap(part => (isFile(part) ? part : itemsOf(part)));
      const typedFiles = names.map(
        name =>
          repositoryFiles[Number(name) - 1] ??
          (isFile(name) ? displayPath(name) : refuse(`${name} is not a file, or a number in the list`)),
      );
      const [first = refuse("name at least one file")] = typedFiles;

      const chosen = summarizeServices(first).isDeployable
        ? typedFiles
        : [...new Set([...withBase(first, repositoryFiles), ...typedFiles])];
      warnOfLoneOverlay(chosen, repositoryFiles);
      return chosen;
    },
  });
}
