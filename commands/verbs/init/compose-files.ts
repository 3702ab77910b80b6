/** Chooses the compose files to deploy. */
import { existsSync } from "node:fs";
import * as path from "node:path";

import { inspectCompose } from "../../../components/stack/compose/compose";
import { isFile, overridesBeside } from "../../../components/stack/compose/load/files";
import { listOf, getOwnProperty, treeOf } from "../../../components/stack/compose/tree";
import { offerComposeFile } from "./dockerfile";
import type { ComposeFiles } from "./draft/draft";
import { COMPOSE_FOLDER, DEVELOPMENT, PRODUCTION } from "./guesses";
import { codeOf, pathsIn, displayPath } from "./local-files";
import { itemsOf, type Questions, refuse, say, warn } from "./questions";

/** In the order in which Docker Compose looks for them. */
const DEFAULT_NAMES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];

export async function promptForFiles(questions: Questions): Promise<ComposeFiles> {
  const found = findFiles();
  const given = [questions.flags.compose ?? []].flat().map(displayPath);
  if (given.length > 0) warnOfLoneOverlay(given, found);
  const chosen = given.length > 0 ? { files: given } : await propose(questions, found);

  // A file may be used through `include` or `extends`.
  const text = chosen.files.map(codeOf).join("\n");
  const unused = found.filter(file => !chosen.files.includes(file) && !text.includes(file));
  if (unused.length > 0) say(`Not used: ${unused.join(", ")}.`);
  return chosen;
}

async function propose(questions: Questions, found: readonly string[]): Promise<ComposeFiles> {
  const usual = DEFAULT_NAMES.find(name => existsSync(name));
  const production = found.find(isForProduction);
  const main = production ?? usual;
  const written = await offerComposeFile(
    questions,
    [...new Set([usual ?? [], found].flat())],
    main ? withBase(main, found) : [],
  );
  if (written) return written;

  const only = found.length === 1 ? found.find(file => !DEVELOPMENT.test(file)) : undefined;
  if (questions.isInteractive && found.some(file => file !== usual))
    return { files: await choose(questions, found, main ?? only) };

  const flags = production && flagsFor(withBase(production, found));
  if (!usual) {
    const other = isFile("Dockerfile")
      ? "Have `init` write one with --apply-changes"
      : "Run `init` in the folder of your compose file or Dockerfile";
    const advice =
      found.length > 0
        ? `Choose from ${found.join(", ")} with ${flags ?? "--compose"}`
        : `${other}, or name the file with --compose`;
    refuse(`${process.cwd()} has no compose.yaml or docker-compose.yml. ${advice}`);
  }
  if (flags)
    warn(`${usual} is deployed, but ${production} seems to be for production. To deploy that, add ${flags}`);
  return { files: [usual] };
}

const flagsFor = (files: readonly string[]): string => files.map(file => `--compose ${file}`).join(" ");

/** Returns the repository's compose files, those nearest to its root and with the shortest names first. */
function findFiles(): string[] {
  const isNamed = (name: string) =>
    /compose|stack/.test(name) || PRODUCTION.test(name) || DEVELOPMENT.test(name);
  const isInProject = (file: string) =>
    file.endsWith("/compose.swarm.yaml") && existsSync(path.join(path.dirname(file), "Pulumi.yaml"));
  return pathsIn(".", 3)
    .filter(file => /\.ya?ml$/.test(file) && isNamed(file) && !isInProject(file))
    .filter(file => /^(services:(?!\s*-)|include:)/m.test(codeOf(file)) && !file.includes("gitlab"))
    .sort((a, b) => a.split("/").length - b.split("/").length || a.length - b.length);
}

const isForProduction = (file: string): boolean =>
  PRODUCTION.test(file) &&
  !DEVELOPMENT.test(file) &&
  file
    .split("/")
    .slice(0, -1)
    .every(folder => COMPOSE_FOLDER.test(folder));

function servicesIn(...files: string[]) {
  const { merged } = inspectCompose({ name: "app", files, variables: {}, profiles: [] });
  const services = Object.values(merged?.written ?? {}).map(treeOf);
  const names = Object.keys(merged?.written ?? {});
  const isUndeclared = ({ type, source }: Record<string, unknown>) =>
    type === "volume" &&
    typeof source === "string" &&
    !source.includes("\0") &&
    !getOwnProperty(merged?.file.volumes, source);
  const isWhole = services.every(
    ({ image, build, depends_on, volumes }) =>
      (image ?? build) &&
      Object.keys(treeOf(depends_on)).every(name => names.includes(name)) &&
      !listOf(volumes).map(treeOf).some(isUndeclared),
  );
  const withPorts = services.filter(keys => keys.ports ?? keys["x-ports"] ?? keys.expose ?? keys.labels);
  return { names, isWhole, withPorts: withPorts.length };
}

/** Returns the file that an overlay adds to, or `undefined` for a whole file. */
function baseOf(file: string, found: readonly string[]): string | undefined {
  const folder = path.dirname(file);
  const base = [
    ...found.filter(other => path.dirname(other) === folder && /\b(base|common)\.ya?ml$/.test(other)),
    ...DEFAULT_NAMES.map(name => path.join(folder, name)),
    ...DEFAULT_NAMES,
  ].find(other => found.includes(other));
  if (!base || base === file) return undefined;

  const alone = servicesIn(file);
  const below = servicesIn(base);
  if (!alone.isWhole) return servicesIn(base, file).isWhole ? base : undefined;
  const text = codeOf(file);
  if (text.includes(path.basename(base))) return undefined;
  if (file.includes(".override.") || /\s!(reset|override)\b/.test(text)) return base;
  const changesBase = alone.names.every(name => below.names.includes(name));
  return changesBase && (!below.isWhole || (below.withPorts && !alone.withPorts)) ? base : undefined;
}

const withBase = (file: string, found: readonly string[]): string[] =>
  [baseOf(file, found) ?? [], file].flat();

function warnOfLoneOverlay([file = "", ...others]: readonly string[], found: readonly string[]): void {
  const base = others.length === 0 && baseOf(file, found);
  if (base) warn(`${file} seems to be an overlay of ${base}. To deploy both, use ${flagsFor([base, file])}`);
}

function defaultFiles(proposed: string, found: readonly string[]): string | undefined {
  const files = withBase(proposed, found);
  const withOverrides = [...files, ...overridesBeside(files)];
  const { isWhole, withPorts } = servicesIn(...files);
  if (!isWhole) return withOverrides.join(", ");

  // An override file that gives a service its only ports may be for development, or a needed part.
  return servicesIn(...withOverrides).withPorts > withPorts ? undefined : files.join(", ");
}

function choose(questions: Questions, found: readonly string[], proposed?: string): Promise<string[]> {
  say("Compose files:");
  for (const [i, file] of found.entries()) {
    const base = baseOf(file, found);
    const note = base && overridesBeside([base]).includes(file) ? ", which `docker compose` would use" : "";
    say(`  ${i + 1}. ${file}${base ? ` (an overlay of ${base}${note})` : ""}`);
  }

  return questions.prompt({
    text: "Files to deploy, by name or number",
    byDefault: proposed && defaultFiles(proposed, found),
    parse(typed) {
      const names = typed.split(/\s*,\s*/).flatMap(part => (isFile(part) ? part : itemsOf(part)));
      const named = names.map(
        name =>
          found[Number(name) - 1] ??
          (isFile(name) ? displayPath(name) : refuse(`${name} is not a file, or a number of the list`)),
      );
      const [first = refuse("name at least one file")] = named;
      const chosen = servicesIn(first).isWhole ? named : [...new Set([...withBase(first, found), ...named])];
      warnOfLoneOverlay(chosen, found);
      return chosen;
    },
  });
}
