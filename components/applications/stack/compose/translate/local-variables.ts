/** Compares production with the local env files that it does not read. Messages have names, and never values. */
import * as path from "node:path";

import { imageOf } from "../../build/dockerfile";
import { ErrorCollector } from "../errors";
import { Disk } from "../load/disk";
import { lenientEntries } from "../load/env-lines";
import type { ComposeFile } from "../table";
import { getOwnProperty, treeOf } from "../tree";
import type { TranslationContext } from "./context";
import type { DeployedService } from "./discarded";
import { mountedCopies, setValue } from "./stored-copies";

/** A name in a local file that production lacks: in a service, or else as a variable of the compose files. */
interface Missing {
  readonly file: string;
  readonly name: string;
  readonly service?: string;
}

export const NOT_READ = "production does not read this local file";

/**
 * Returns the entries of a local env file, ignoring errors. Production does not need the file, so the file may be
 * missing or invalid.
 */
export const readLocalEntries = (file: string): Map<string, string> =>
  lenientEntries(new Disk(new ErrorCollector(), false).text(file, () => undefined));

export const isLocalOnly = (name: string, compose: ComposeFile): boolean =>
  name.startsWith("COMPOSE_") || (compose["x-local-variables"] ?? []).includes(name);

export class LocalVariables {
  private readonly entries = new Map<string, Map<string, string>>();

  public constructor(
    private readonly services: readonly DeployedService[],
    private readonly compose: ComposeFile,
    private readonly translation: TranslationContext,
  ) {}

  /**
   * Warns about the variables that local env files have and production lacks, and about values that an override file
   * hides.
   * @param used - The names of the variables that the compose files refer to.
   * @param variableFiles - The env files that those variables are read from.
   * @returns The local env files that have got a warning.
   */
  public report(used: ReadonlySet<string>, variableFiles: readonly string[]): Set<string> {
    const missing = [
      ...this.services.flatMap(service => this.missingIn(service)),
      ...this.missingVariables(used, variableFiles),
    ];
    const files = new Set(missing.map(entry => entry.file));
    for (const file of files)
      this.warnOfMissing(
        file,
        missing.filter(entry => entry.file === file),
      );

    for (const service of this.services) this.warnOfHiddenEntries(service);
    return files;
  }

  /** Returns the entries of a local file, except those that are meant only for this machine. */
  private localEntries(file: string): Map<string, string> {
    const cached = this.entries.get(file);
    if (cached) return cached;

    const entries = new Map([...readLocalEntries(file)].filter(([name]) => !isLocalOnly(name, this.compose)));
    this.entries.set(file, entries);
    return entries;
  }

  /**
   * Returns the variables that a service gets from local env files under Docker Compose, but does not get in
   * production.
   */
  private missingIn(service: DeployedService): Missing[] {
    const { disk } = this.translation;
    const mounted = mountedCopies(service, this.compose, this.translation).filter(file =>
      disk.isEnvFile(file),
    );
    const listed = (service.declared.env_file ?? []).map(entry => path.resolve(entry.path ?? ""));
    const deployedNames = new Set([
      ...Object.keys(service.environment),
      ...Object.keys(service.declared.environment ?? {}),
      ...mounted.flatMap(file => [...disk.storedEntries(file).keys()]),
    ]);

    const missingFrom = (file: string): Missing[] =>
      [...this.localEntries(file).keys()]
        .filter(name => !deployedNames.has(name))
        .map(name => ({ file, name, service: service.name }));

    // Production does not read a local `env_file` that has a copy in `storedFiles`, or that an override file drops.
    const unread = [
      ...listed.filter(file => disk.stored.has(file)),
      ...discardedEnvFiles(service).filter(file => !listed.includes(file)),
    ];
    // An application that loads the file itself keeps the values of its image's `ENV`.
    const missingFromMounts = mounted
      .flatMap(missingFrom)
      .filter(({ name }) => !service.build || !Object.hasOwn(imageOf(service.build).environment, name));
    return [...unread.flatMap(missingFrom), ...missingFromMounts];
  }

  /**
   * Returns the variables that the compose files use, and that have a value only in a local file that production does
   * not read.
   */
  private missingVariables(used: ReadonlySet<string>, variableFiles: readonly string[]): Missing[] {
    const { disk, project, lookUp } = this.translation;
    const filesInUse = variableFiles.map(file => path.resolve(file));
    const leftOut = [path.resolve(project, ".env")].filter(file => !filesInUse.includes(file));

    return [...filesInUse.filter(file => disk.stored.has(file)), ...leftOut].flatMap(file => {
      const inCopy = filesInUse.includes(file) ? disk.storedEntries(file) : undefined;
      return [...this.localEntries(file).keys()]
        .filter(name => used.has(name) && !inCopy?.has(name) && lookUp(name) === undefined)
        .map(name => ({ file, name }));
    });
  }

  /** Logs one warning that lists the variables of a local file that production lacks. */
  private warnOfMissing(file: string, missing: readonly Missing[]): void {
    const names = [...new Set(missing.map(({ name }) => name))];
    const [first = ""] = names;
    const services = [
      ...new Set(missing.filter(({ name }) => name === first).flatMap(({ service }) => service ?? [])),
    ];

    this.translation.warn(
      path.relative(".", file),
      `${NOT_READ}, and lacks ${names.join(", ")}. To give ${first} a value, ${setValue(first, this.translation, services)}${names.length > 1 ? ". Do the same for the other names" : ""}. If production does not need a variable, list its name at the top level of a compose file: \`x-local-variables: [${names.join(", ")}]\``,
    );
  }

  /**
   * Warns if an override file replaces a service's `env_file` with `NAME: ${NAME}`, and so hides a value in an earlier
   * file's `environment`. That value used to take precedence over the `env_file`.
   */
  private warnOfHiddenEntries(service: DeployedService): void {
    const { variables, warn } = this.translation;
    const reset = service.discarded.find(({ key }) => key === "env_file");
    if (!reset) return;

    for (const [name, written] of Object.entries(treeOf(reset.earlier.environment))) {
      const value = getOwnProperty(service.environment, name);
      if (written === null || written === value) continue;

      // If services had different values, the variable is named SERVICE__NAME.
      const variable = Object.keys(variables).find(
        key => `__${key}`.endsWith(`__${name}`) && variables[key] === value,
      );
      if (variable && discardedEnvFiles(service).some(file => this.localEntries(file).has(name)))
        warn(
          `services.${service.name}.environment.${name}`,
          `\`${name}: \${${variable}}\` in ${reset.file} hides the value of an earlier compose file. To deploy that value, delete the line. Otherwise add \`x-local-variables: [${name}]\` at the top level`,
        );
    }
  }
}

/** Returns the absolute paths of the env files that an override file has discarded from a service. */
const discardedEnvFiles = ({ discarded }: DeployedService): string[] =>
  discarded.flatMap(({ key, item }) =>
    key === "env_file" && typeof item.path === "string" ? path.resolve(item.path) : [],
  );
