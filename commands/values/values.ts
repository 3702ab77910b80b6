/** The values that a stack's services get, as a deployment would read them, and where each is written. */
import { isDeepStrictEqual } from "node:util";

import {
  type Compose,
  inspectCompose,
  type Merged,
  type Sources,
} from "../../components/applications/stack/compose/compose";
import { hasErrorMarker } from "../../components/applications/stack/compose/error-markers";
import { type ComposeError, ErrorCollector } from "../../components/applications/stack/compose/errors";
import { COMMIT_VARIABLE, loadSources } from "../../components/applications/stack/compose/load/sources";
import { deployedName } from "../../components/applications/stack/compose/translate/service-names";
import { getOwnProperty, listOf, treeOf } from "../../components/applications/stack/compose/tree";
import { type Source, VariableSources } from "../../components/applications/stack/variable-sources";
import { CommandFailed } from "../common/process";
import { byName } from "./by-name";

export interface Entry {
  readonly name: string;
  /** Missing for a variable that only fills in `${NAME}`, or that nothing uses. */
  readonly service?: string;
  /** Missing if a compose file asks for a variable that has no value. */
  readonly value?: string;
  readonly source: Source;
  /** The variable whose whole value this is. */
  readonly variable?: string;
}

const BUILT_IN = ["COMPOSE_PROJECT_NAME", "COMPOSE_PROFILES", COMMIT_VARIABLE];
const NOT_SET: Source = { name: "not set" };

const resolvedText = (value: unknown): string | undefined =>
  typeof value === "string" && !hasErrorMarker(value) ? value : undefined;

/**
 * An immutable view of the variables that a stack's services get. To try a change, create a new instance
 * and compare the two.
 */
export class Values {
  public readonly compose: Compose;
  public readonly merged: Merged;
  public readonly entries: readonly Entry[];
  private readonly origins: VariableSources;
  private readonly entriesByName: ReadonlyMap<string, Entry[]>;
  private users?: Map<string, string[]>;

  public constructor(public readonly sources: Sources) {
    const { compose, merged } = inspectCompose(sources);
    if (!merged) throw new CommandFailed(compose.errors.map(({ reason }) => reason).join("\n"));
    this.compose = compose;
    this.merged = merged;
    this.origins = new VariableSources(sources);

    const serviceEntries = this.services.flatMap(service => this.entriesOf(service));
    this.entries = [...serviceEntries, ...this.stackVariableEntries(serviceEntries)];
    this.entriesByName = byName(this.entries);
  }

  public get services(): string[] {
    return Object.keys(this.compose.file.services);
  }

  public with(changes: Partial<Sources>): Values {
    return new Values({ ...this.sources, ...changes });
  }

  public named(name: string): Entry[] {
    return this.entriesByName.get(name) ?? [];
  }

  public find({ name, service }: Pick<Entry, "name" | "service">): Entry | undefined {
    return this.named(name).find(entry => entry.service === service);
  }

  /** Returns the services that use an entry. */
  public servicesOf({ name, service }: Entry): string[] {
    if (service !== undefined) return [service];
    if (!this.merged.used.has(name)) return [];

    this.users ??= this.servicesByVariable();
    return this.users.get(name) ?? [];
  }

  /** Returns whether an entry affects neither a service nor any other part of the compose files. */
  public isUnused(entry: Entry): boolean {
    if (this.servicesOf(entry).length > 0) return false;
    // A variable counts as used if it outranks a line of `.env`, even if services only mount that file.
    const mounted = this.services.flatMap(service => this.mountedLines(service));
    return !this.merged.used.has(entry.name) || mounted.some(({ name }) => name === entry.name);
  }

  /** Returns the lines of the stored env files that a service mounts. */
  public mountedLines(service: string): Entry[] {
    return (getOwnProperty(this.merged.mountedCopies, service) ?? []).flatMap(file =>
      [...this.merged.disk.storedEntries(file)].map(([name, value]) => ({
        name,
        service,
        value,
        source: this.origins.ofStoredLine(file, name),
      })),
    );
  }

  /** Returns the services that would get other values or settings. @param ignored - A name whose value may differ. */
  public changedServices(other: Values, ignored?: string): string[] {
    return [...new Set([...this.services, ...other.services])].filter(
      service =>
        !isDeepStrictEqual(
          this.deployedSettingsOf(service, ignored),
          other.deployedSettingsOf(service, ignored),
        ),
    );
  }

  /** Returns the errors that only `other` has. */
  public newErrors(other: Values): ComposeError[] {
    const old = new Set(this.compose.errors.map(error => JSON.stringify(error)));
    return other.compose.errors.filter(error => !old.has(JSON.stringify(error)));
  }

  /**
   * Returns whether `other` deploys the same stack, without new errors.
   * @param ignored - A variable whose value may differ.
   */
  public isEquivalent(other: Values, ignored?: string): boolean {
    const topLevelOf = ({ compose }: Values) => ({ ...compose.file, services: undefined });
    return (
      this.changedServices(other, ignored).length === 0 &&
      this.newErrors(other).length === 0 &&
      isDeepStrictEqual(topLevelOf(this), topLevelOf(other))
    );
  }

  /** Returns `changed` if deploying it would have the same effect as deploying these values. Otherwise returns these values. */
  public replaceIfEquivalent(changed: Values): Values {
    return this.isEquivalent(changed) ? changed : this;
  }

  /** Maps each variable to the services that refer to it, directly or through other variables. */
  private servicesByVariable(): Map<string, string[]> {
    const variablesByService = new Map(
      this.services.map(service => [service, new Set(this.origins.usedInSettingsOf(service))]),
    );
    for (const { name, service } of this.entries) {
      if (service === undefined) continue;
      const { source, references } = this.origins.definitionOf(service, name);
      // A variable outranks the stored line of the same name.
      const isStoredLine = source.place !== undefined && source.place.kind !== "environment";
      for (const variable of [...references, ...(isStoredLine ? [name] : [])])
        variablesByService.get(service)?.add(variable);
    }

    const users = new Map<string, string[]>();
    for (const [service, variables] of variablesByService)
      // The loop also visits the variables that it adds.
      for (const variable of variables) {
        users.set(variable, [...(users.get(variable) ?? []), service]);
        for (const other of this.origins.usedInVariable(variable)) variables.add(other);
      }
    return users;
  }

  /**
   * Returns everything that a service is deployed with, for comparisons.
   * @param ignored - A variable to leave out.
   */
  private deployedSettingsOf(service: string, ignored?: string): unknown {
    const { file, builds, contents, release } = this.compose;
    const settings = getOwnProperty(file.services, service);
    const values = this.entries.filter(entry => entry.service === service && entry.name !== ignored);

    // The lines of a stored file are among the values.
    const storedContents = Object.values(this.sources.storedFiles ?? {}).map(text =>
      Buffer.from(text).toString("base64"),
    );
    const mountedContents = (["configs", "secrets"] as const)
      .flatMap(kind =>
        listOf(settings?.[kind]).map(mount => contents[kind][String(treeOf(mount).source)] ?? ""),
      )
      .filter(data => !storedContents.includes(data));

    const environment = new Map(values.map(({ name, value }) => [name, value]));
    return [
      { ...settings, environment },
      mountedContents,
      getOwnProperty(builds, service),
      getOwnProperty(release, service),
    ];
  }

  /** Returns a service's variables, from its environment and from the stored env files that it mounts. */
  private entriesOf(service: string): Entry[] {
    const environment = treeOf(this.compose.file.services[service]?.environment);
    const declared = treeOf(
      Object.entries(this.merged.written).find(([key]) => deployedName(key) === service)?.[1],
    );

    // A value that is exactly `${NAME}` has the source of the variable NAME.
    const inEnvironment = Object.keys({ ...treeOf(declared.environment), ...environment }).map(
      (name): Entry => {
        const { source, variable } = this.origins.definitionOf(service, name);
        const value = resolvedText(getOwnProperty(environment, name));
        const variableSource = variable === undefined ? undefined : this.origins.ofVariable(variable);
        return {
          name,
          service,
          value,
          variable,
          source: variableSource ?? (variable && value === undefined ? NOT_SET : source),
        };
      },
    );

    // Libraries that load env files leave the variables alone that are already set.
    const unset = inEnvironment.filter(({ value }) => value === undefined);
    const byRisingPrecedence = [
      ...unset,
      ...this.mountedLines(service),
      ...inEnvironment.filter(({ value }) => value !== undefined),
    ];
    return [...new Map(byRisingPrecedence.map(entry => [entry.name, entry])).values()];
  }

  /**
   * Returns an entry for each stack variable that the services' `entries` do not already show, or that is
   * also used outside a service's environment.
   */
  private stackVariableEntries(entries: readonly Entry[]): Entry[] {
    const { disk, lookUp } = this.merged;
    // `merged.used` also has the text after each "$" in an env file, which may be part of a password.
    const { used, files } = loadSources(this.sources, new ErrorCollector());
    const inSettings = new Set(this.origins.usedInSettings());
    const referenced = [...used, ...inSettings];
    const composeText =
      files.composeFiles.map(name => disk.text(name, () => undefined)).join() + this.sources.files.join();

    const words = new Set(composeText.match(/\w+/g));

    // The candidates are the configured variables, the lines of stored files, and the references in compose
    // files.
    const names = new Set([
      ...Object.keys(this.sources.variables),
      ...files.variableFiles.flatMap(name => [...disk.storedEntries(name).keys()]),
      ...referenced.filter(name => words.has(name) && !BUILT_IN.includes(name)),
    ]);

    const entriesByName = byName(entries);
    return [...names].flatMap(name => {
      const source = this.origins.ofVariable(name) ?? NOT_SET;
      const isListed = entriesByName
        .get(name)
        ?.some(entry => entry.variable === name || (source.place && isDeepStrictEqual(entry.source, source)));
      return isListed && !inSettings.has(name)
        ? []
        : { name, value: resolvedText(lookUp(name)), source, variable: name };
    });
  }
}
