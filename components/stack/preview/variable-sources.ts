/** Finds out where the values of a stack's variables are written. */
import * as path from "node:path";

import { inspectCompose } from "../compose/compose";
import { ErrorCollector } from "../compose/errors";
import { type EnvFile, within } from "../compose/load/disk";
import { isEnvFile } from "../compose/load/env-file";
import { loadSources, type Sources } from "../compose/load/sources";
import { referencedNames } from "../compose/load/variables";
import { isLocal } from "../compose/translate/folder-kinds";
import { deployedName } from "../compose/translate/service-names";
import { listOf, own, treeOf } from "../compose/tree";

export interface Source {
  /** What messages call it. */
  readonly name: string;
  /** The absolute path, if the value is read from this machine's disk. */
  readonly file?: string;
}

const VARIABLES: Source = { name: "`variables`" };
const COMPOSE_FILE: Source = { name: "the compose file" };

export class VariableSources {
  private readonly loaded: ReturnType<typeof loadSources>;

  /** Errors in the files are left for `readCompose` to report. */
  public constructor(private readonly sources: Sources) {
    this.loaded = loadSources(sources, new ErrorCollector(), { keepsReferences: true });
  }

  /** Returns the sources of a variable in a service's environment. */
  public of(service: string, variable: string): Source[] {
    const { services, jobs } = this.loaded.tree;
    const all = Object.entries({ ...treeOf(services), ...treeOf(jobs) });
    const { environment, env_file } = treeOf(all.find(([key]) => deployedName(key) === service)?.[1]);

    const written = own(treeOf(environment), variable);
    const found =
      written === undefined
        ? this.inFiles(listOf(env_file) as EnvFile[], variable)
        : this.ofReferences(typeof written === "string" ? referencedNames(written) : [variable]);
    return found.length > 0 ? found : [COMPOSE_FILE];
  }

  /** Returns the absolute paths of the local env files from which a value can reach a service. */
  public static localFiles(sources: Sources): string[] {
    const { merged } = inspectCompose(sources);
    if (!merged) return [];

    const finder = new VariableSources(sources);
    const { project, disk } = finder.loaded;
    const files = Object.values(merged.file.services ?? {}).flatMap(({ env_file, volumes, secrets }) => {
      const mounted = [
        ...(volumes ?? []).filter(isLocal).map(({ source = "" }) => within(project, source)),
        ...(secrets ?? []).flatMap(({ source = "" }) => own(merged.file.secrets, source)?.file ?? []),
      ];
      return [...(env_file ?? []).flatMap(entry => entry.path ?? []), ...mounted.filter(isEnvFile)];
    });
    const interpolated = finder.ofReferences([...merged.used]).flatMap(({ file }) => file ?? []);
    return [...files, ...interpolated].filter(file => !disk.stored.has(file)).map(file => path.resolve(file));
  }

  private ofReferences(names: readonly string[]): Source[] {
    const files = this.loaded.files.variableFiles.map(file => ({ path: file }));
    return names.flatMap(name =>
      Object.hasOwn(this.sources.variables, name) ? VARIABLES : (this.lineOf(files, name)?.source ?? []),
    );
  }

  private inFiles(files: readonly Omit<EnvFile, "report">[], name: string): Source[] {
    const line = this.lineOf(files, name);
    return line ? [line.source, ...this.ofReferences(line.references)] : [];
  }

  /** Finds the last line that sets a variable. */
  private lineOf(
    files: readonly Omit<EnvFile, "report">[],
    name: string,
  ): { source: Source; references: string[] } | undefined {
    const { disk } = this.loaded;
    for (const file of [...files].reverse()) {
      const line = disk.settingsOf({ ...file, report: () => undefined }).findLast(line => line.name === name);
      if (!line) continue;

      const references = line.isLiteral ? [] : referencedNames(line.value ?? `$${name}`);
      if (!disk.stored.has(file.path))
        return { source: { name: path.relative(".", file.path), file: path.resolve(file.path) }, references };
      const isReplaced = Object.hasOwn(this.sources.variables, name);
      return { source: isReplaced ? VARIABLES : { name: disk.stored.settingOf(file.path) }, references };
    }
    return undefined;
  }
}
