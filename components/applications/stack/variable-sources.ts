/** Finds out where the values of a stack's variables are written. */
import * as path from "node:path";

import { inspectCompose } from "./compose/compose";
import { ErrorCollector } from "./compose/errors";
import { type EnvFile, within } from "./compose/load/disk";
import { isEnvFile, type Setting } from "./compose/load/env-file";
import { AS_WRITTEN } from "./compose/load/layer";
import { loadSources, type Sources } from "./compose/load/sources";
import { onlyVariable, referencedNames } from "./compose/load/variables";
import { isLocal } from "./compose/translate/folder-kinds";
import { deployedName } from "./compose/translate/service-names";
import { getOwnProperty, listOf, type Tree, treeOf } from "./compose/tree";

export interface Source {
  /** What messages call it. */
  readonly name: string;
  /** The absolute path, if the value is read from this machine's disk. */
  readonly file?: string;
  /** Set if the stack's settings have the value. */
  readonly place?: Place;
}

/** Where the stack's settings have a value. `file` is a key of `storedFiles`. */
export type Place =
  | { readonly kind: "variable"; readonly name: string }
  | { readonly kind: "line"; readonly name: string; readonly file: string }
  | { readonly kind: "environment"; readonly name: string; readonly service: string };

interface Definition {
  readonly source: Source;
  /** The variables that the value refers to. */
  readonly references: readonly string[];
  /** The variable that a compose file passes on as the whole value. */
  readonly variable?: string;
}

const inVariables = (name: string): Source => ({ name: "`variables`", place: { kind: "variable", name } });
const COMPOSE_FILE: Source = { name: "the compose file" };

/** Returns the variables that a service passes on to its processes or to its build, outside its `environment`. */
function passedOnBy(service: unknown): string[] {
  const settings: Tree = { ...treeOf(service), environment: undefined, [AS_WRITTEN]: undefined };

  // A build argument or a hook's variable without a value inherits the variable of the same name.
  const inherited = [
    treeOf(settings.build).args,
    ...listOf(settings.pre_start).map(hook => treeOf(hook).environment),
  ].flatMap(values =>
    Array.isArray(values)
      ? values.map(String).filter(item => !item.includes("="))
      : Object.keys(treeOf(values)).filter(name => treeOf(values)[name] === null),
  );
  return [...referencedNames(JSON.stringify(settings)), ...inherited];
}

/** Returns the variable from which a config or a secret gets its content, if there is one. */
function variableOfContent(declaration: unknown): string[] {
  const { environment } = treeOf(declaration);
  return typeof environment === "string" ? [environment] : [];
}

/** Returns the variables that were filled into a definition. Ignores the keys that an override has removed. */
function interpolatedIn(definition: unknown): string[] {
  const written = Object.entries(treeOf(treeOf(definition)[AS_WRITTEN]));
  const kept = written.filter(([key]) => key === "extends" || key in treeOf(definition));
  return referencedNames(JSON.stringify(kept));
}

export class VariableSources {
  private readonly loaded: ReturnType<typeof loadSources>;
  private readonly linesByFile = new Map<string, ReadonlyMap<string, Setting>>();
  private readonly services: ReadonlyMap<string, unknown>;

  /**
   * Loads the stack's files without interpolating the services' variables. Errors in the files are left for
   * `readCompose` to report.
   */
  public constructor(private readonly sources: Sources) {
    this.loaded = loadSources(sources, new ErrorCollector(), { keepsReferences: true });

    const { services, jobs } = this.loaded.tree;
    const definitions = Object.entries({ ...treeOf(services), ...treeOf(jobs) });
    this.services = new Map(definitions.map(([key, service]) => [deployedName(key), service]));
  }

  /**
   * Returns the places, such as an env file or the stack's `variables`, that supply the value of a service's
   * environment variable `name`: the place that defines the variable, and the places that define each `${OTHER}` in
   * its value.
   */
  public of(service: string, name: string): Source[] {
    const { source, references } = this.definitionOf(service, name);
    const referenced = this.sourcesOfVariables(references);

    // Omit the compose file if it takes the value from other variables, as in `PASSWORD: ${DB_PASSWORD}`.
    return source === COMPOSE_FILE && referenced.length > 0 ? referenced : [source, ...referenced];
  }

  /**
   * Returns where a service's environment variable is defined, without following references to other variables. The
   * stack's `environment` takes precedence over the service's `environment`, which takes precedence over `env_file`.
   */
  public definitionOf(service: string, name: string): Definition {
    if (getOwnProperty(getOwnProperty(this.sources.environment, service), name) !== undefined)
      return {
        source: { name: "the stack's `environment`", place: { kind: "environment", name, service } },
        references: [],
      };

    const { environment, env_file } = treeOf(this.services.get(service));
    const written = getOwnProperty(treeOf(environment), name);
    if (written === undefined)
      return (
        this.definitionIn(listOf(env_file) as EnvFile[], name) ?? { source: COMPOSE_FILE, references: [] }
      );

    const template = typeof written === "string" ? written : `\${${name}}`;
    return { source: COMPOSE_FILE, references: referencedNames(template), variable: onlyVariable(template) };
  }

  /** Returns what gives `${NAME}` its value in the compose files. */
  public ofVariable(name: string): Source | undefined {
    const files = this.loaded.files.variableFiles.map(file => ({ path: file }));
    return Object.hasOwn(this.sources.variables, name)
      ? inVariables(name)
      : this.definitionIn(files, name)?.source;
  }

  /**
   * Returns the variables that the compose files pass on outside a service's `environment`: in a command, a build
   * argument, a hook, a config or a secret.
   */
  public usedInSettings(): string[] {
    const { secrets, configs } = this.loaded.tree;
    const contents = [secrets, configs].flatMap(section => Object.values(treeOf(section)));
    return [...[...this.services.values()].flatMap(passedOnBy), ...contents.flatMap(variableOfContent)];
  }

  /** Returns the variables that a service's settings refer to outside its `environment`, with those of its configs and secrets. */
  public usedInSettingsOf(service: string): string[] {
    const definition = treeOf(this.services.get(service));
    const mounted = [
      ["configs", definition.configs],
      ["secrets", definition.secrets],
      ["secrets", treeOf(definition.build).secrets],
    ] as const;
    const contents = mounted.flatMap(([kind, mounts]) =>
      listOf(mounts).map(mount =>
        getOwnProperty(treeOf(this.loaded.tree[kind]), String(treeOf(mount).source ?? mount)),
      ),
    );

    return [
      ...passedOnBy(definition),
      ...contents.flatMap(variableOfContent),
      ...[definition, ...contents].flatMap(interpolatedIn),
      ...(definition.profiles && this.sources.profiles.length === 0 ? ["COMPOSE_PROFILES"] : []),
    ];
  }

  /** Returns the variables that give `${NAME}` its value through a line of `.env` or of `envFiles`. */
  public usedInVariable(name: string): readonly string[] {
    if (Object.hasOwn(this.sources.variables, name)) return [];
    return (
      this.definitionIn(
        this.loaded.files.variableFiles.map(file => ({ path: file })),
        name,
      )?.references ?? []
    );
  }

  /** Returns the `Source` that stands for a variable's line in an entry of `storedFiles`. */
  public ofStoredLine(file: string, name: string): Source {
    const { stored } = this.loaded.disk;
    return {
      name: stored.settingOf(file),
      place: { kind: "line", name, file: stored.keyOf(file) ?? file },
    };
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
        ...(secrets ?? []).flatMap(
          ({ source = "" }) => getOwnProperty(merged.file.secrets, source)?.file ?? [],
        ),
      ];
      return [...(env_file ?? []).flatMap(entry => entry.path ?? []), ...mounted.filter(isEnvFile)];
    });

    const interpolated = finder.sourcesOfVariables([...merged.used]).flatMap(({ file }) => file ?? []);
    return [...files, ...interpolated].filter(file => !disk.stored.has(file)).map(file => path.resolve(file));
  }

  private sourcesOfVariables(names: readonly string[]): Source[] {
    return names.flatMap(name => this.ofVariable(name) ?? []);
  }

  /** Returns the entries of an env file by name, ignoring errors. The result is cached. */
  private linesOf(file: Omit<EnvFile, "report">): ReadonlyMap<string, Setting> {
    const key = `${file.format} ${file.path}`;
    const lines =
      this.linesByFile.get(key) ??
      new Map(
        this.loaded.disk.settingsOf({ ...file, report: () => undefined }).map(line => [line.name, line]),
      );
    this.linesByFile.set(key, lines);
    return lines;
  }

  /**
   * Finds the last of the env files that sets the variable `name`. Returns the variables that the value refers to, and
   * the value's source: the local file, its copy in `storedFiles`, or the stack's `variables` if they override that
   * copy.
   */
  private definitionIn(files: readonly Omit<EnvFile, "report">[], name: string): Definition | undefined {
    const { disk } = this.loaded;
    for (const file of [...files].reverse()) {
      const line = this.linesOf(file).get(name);
      if (!line) continue;

      const references = line.isLiteral ? [] : referencedNames(line.value ?? `$${name}`);
      if (!disk.stored.has(file.path))
        return { source: { name: path.relative(".", file.path), file: path.resolve(file.path) }, references };
      const isReplaced = Object.hasOwn(this.sources.variables, name);
      return { source: isReplaced ? inVariables(name) : this.ofStoredLine(file.path, name), references };
    }
    return undefined;
  }
}
