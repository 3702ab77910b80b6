/** Gives a Docker stack staging's values: in its variables, its stored files and its services' environment. */
import * as path from "node:path";
import { unescape } from "node:querystring";

import { linesIn, unquoted } from "../../../components/applications/stack/compose/load/env-lines";
import { referencedNames } from "../../../components/applications/stack/compose/load/variables";
import { isSecretName } from "../../../components/applications/stack/compose/secrecy";
import { getOwnProperty } from "../../../components/applications/stack/compose/tree";
import { SERVER_PASSWORD } from "../../../components/applications/stack/compose/weak-secrets";
import { isMounted, isParsed, isRaw, parsedLines, withLine, withValueAt } from "../../values/places";
import type { Values } from "../../values/values";
import { readView, type ServiceView } from "../init/draft/view";
import { textOf } from "../init/local-files";
import { warn } from "../init/questions";
import { hasPassword } from "../init/review/password-text";
import { isApplication, isDataStore } from "../init/site/fronts";
import { Kinds, type Setting } from "./kinds";
import type { Replacements } from "./replacements";

const REFERENCE = /(?<![$\\])\$(\{\w+\}|[A-Z_][A-Z\d_]*\b)/g;
const DEFAULT = /\$\{(\w+):?-([^{}$\n]+)\}/g;

/** A value, and how to write staging's value to the same place. */
interface Slot extends Setting {
  /** The value with its references to other variables, if it has any. */
  readonly template?: string;
  readonly write: (values: Values, value: string, isRewritten: boolean) => Values;
}

export class StagingValues {
  /** The names of production's private values that staging gets too. */
  public readonly copied = new Set<string>();
  private readonly services: readonly ServiceView[];
  private readonly kinds: Kinds;
  /** The committed passwords that an application seems to have in its code. */
  private readonly fixedPasswords = new Set<string>();

  /** @param start - Production's values, with a stored copy of each private file. */
  public constructor(
    private readonly start: Values,
    private readonly replacements: Replacements,
    siteHosts: readonly string[],
  ) {
    this.services = readView(start.sources).services;
    this.kinds = new Kinds(this.services, siteHosts);
  }

  public async make(): Promise<Values> {
    this.generatePasswords();
    const envFiles = Object.keys(this.start.sources.storedFiles ?? {}).filter(
      file => isParsed(file, this.start) || this.start.merged.disk.storedEntries(file).size > 0,
    );

    let values = await this.withOwnFiles(envFiles);
    values = await this.fill(values, [
      ...envFiles.flatMap(file => this.lineSlots(file)),
      ...this.variableSlots(),
      ...this.environmentSlots(),
    ]);
    values = this.withoutDefaults(values);
    // What the repository itself gives a service is known only once the variables are staging's.
    return this.fill(values, this.committedSlots(values));
  }

  /** Generates the passwords of the stack's data stores, and those in the addresses of its services. */
  private generatePasswords(): void {
    const inCommand = ({ declared }: ServiceView) =>
      /--requirepass ["']?([^\s"'$]+)/.exec([declared.command].flat().join(" "))?.slice(1) ?? [];
    const ofServers = this.services
      .filter(isDataStore)
      .flatMap(service => [
        ...Object.entries(service.environment).filter(([name, value]) => value && SERVER_PASSWORD.test(name)),
        ...inCommand(service).map(value => ["REDIS_PASSWORD", value] as const),
      ]);

    for (const [name, value] of ofServers)
      if (!this.isInCode(name, value)) this.replacements.generatePassword(name, value);
      else {
        this.fixedPasswords.add(value);
        warn(
          `staging keeps the committed ${name}, because no variable passes that password to the application. Pass it in a variable, and change it with \`digitalocean-swarm env set\``,
        );
      }

    for (const { name, value = "" } of this.start.entries) {
      const password = this.kinds.ownPasswordIn(value);
      if (!password || this.fixedPasswords.has(password)) continue;

      // A URL may or may not encode a password's special characters.
      const isAsWritten = ofServers.some(([, other]) => other === password);
      this.replacements.generatePassword(
        `the password in ${name}`,
        isAsWritten ? password : unescape(password),
        password,
      );
    }
  }

  /** Returns whether a data store's password is committed, and no application gets it from the stack. */
  private isInCode(name: string, password: string): boolean {
    const applications = this.services.filter(isApplication);
    const hasIt = ({ name: service, declared }: ServiceView) =>
      hasPassword([declared.command].flat().join(" "), password) ||
      this.start.entries.some(
        entry =>
          entry.service === service &&
          ((entry.value === password && isSecretName(entry.name)) ||
            hasPassword(entry.value ?? "", password)),
      );
    const isCommitted = this.start.named(name).every(({ source }) => !source.place);
    return isCommitted && !name.includes("ROOT") && applications.length > 0 && !applications.some(hasIt);
  }

  /** Returns the values with env files that have no comments, which may hold old secrets, and with other files replaced. */
  private async withOwnFiles(envFiles: readonly string[]): Promise<Values> {
    const storedFiles: Record<string, string> = {};
    for (const [file, text] of Object.entries(this.start.sources.storedFiles ?? {})) {
      const line = text.trim();
      if (envFiles.includes(file)) storedFiles[file] = this.withoutComments(file, text);
      else if (/\s|^[{[<]/.test(line)) storedFiles[file] = await this.replacements.replaceFile(file, text);
      else {
        const setting = { name: path.basename(file), value: line, isPrivate: true };
        const kind = setting.name === "master.key" || line.includes("://") ? "other" : "secret";
        storedFiles[file] = (line && (await this.replacements.replace(setting, kind))) || "\n";
      }
    }
    return this.start.with({ storedFiles });
  }

  private withoutComments(file: string, text: string): string {
    const prefix = isMounted(file, this.start) && /^export /m.test(text) ? "export " : "";
    return [...this.linesOf(file)].map(([name, written]) => `${prefix}${name}=${written}\n`).join("") || "\n";
  }

  /** Returns the values of a stored env file as they are written. */
  private linesOf(file: string): Map<string, string> {
    const { start } = this;
    if (!isParsed(file, start) || isMounted(file, start))
      return linesIn(start.sources.storedFiles?.[file] ?? "");
    return new Map(
      parsedLines(file, start).flatMap(([name, line]) =>
        isRaw(file, start) ? [[name, line.replace(/^[^=]*=?/, "")] as const] : [...linesIn(line)],
      ),
    );
  }

  private lineSlots(file: string): Slot[] {
    return [...this.linesOf(file)].map(([name, written]) => {
      const isLiteral = isRaw(file, this.start) || written.startsWith("'");
      const template = isRaw(file, this.start) ? written : unquoted(written);
      const own = template.replaceAll(REFERENCE, "").replaceAll(DEFAULT, "$2");
      // The parser has removed the escapes.
      const parsed = this.start
        .named(name)
        .find(({ source: { place } }) => place?.kind === "line" && place.file === file)?.value;
      return {
        name: this.mostTellingName(name),
        value: isLiteral || own === template ? (parsed ?? template) : own,
        template,
        isPrivate: true,
        write: (values, value, isRewritten) =>
          isRewritten
            ? withLine(values, { file, name }, this.replacements.rewrite(written))
            : withValueAt(values, { kind: "line", file, name }, value),
      };
    });
  }

  /** Returns the configured variables, and those that the repository supplies, also as a default. */
  private variableSlots(): Slot[] {
    const { sources, merged, compose } = this.start;
    const composeText = compose.composeFiles.map(textOf).join("\n");
    const defaults = new Map(
      [...composeText.matchAll(DEFAULT)].map(([, name = "", value = ""]) => [name, value]),
    );
    const isStored = (name: string) =>
      merged.variableFiles.some(file => merged.disk.storedEntries(file).has(name));
    // A build argument cannot be secret, so `committedSlots` changes only the services' environment.
    const inBuilds = referencedNames(JSON.stringify(this.services.map(({ templates }) => templates.build)));

    return [...new Set([...Object.keys(sources.variables), ...merged.used])].flatMap((name): Slot[] => {
      const own = getOwnProperty(sources.variables, name);
      const inEffect = merged.lookUp(name) ?? "";
      const value = inEffect || (defaults.get(name) ?? "");
      const isLeftAlone = inEffect ? isStored(name) : inBuilds.includes(name) && isSecretName(name);
      if (!value || (own === undefined && isLeftAlone)) return [];

      return [
        {
          name: this.mostTellingName(name),
          value,
          isPrivate: sources.secrets?.includes(value) ?? false,
          write: (values, changed) => withValueAt(values, { kind: "variable", name }, changed),
        },
      ];
    });
  }

  private environmentSlots(): Slot[] {
    return Object.entries(this.start.sources.environment ?? {}).flatMap(([service, environment]) =>
      Object.entries(environment).map(([name, value]) =>
        environmentSlot(service, { name, value, isPrivate: true }),
      ),
    );
  }

  /** Returns the services' values that come from the repository. */
  private committedSlots(values: Values): Slot[] {
    return values.entries.flatMap(({ service, name, value, source }) => {
      if (service === undefined || !value || source.place) return [];
      const rest = this.replacements.withoutNewValues(value);
      return { ...environmentSlot(service, { name, value: rest, isPrivate: false }), template: value };
    });
  }

  /** Keeps a variable that the user has left empty from selecting the default of `${NAME:-default}`. */
  private withoutDefaults(start: Values): Values {
    const isEmptied = (variable: string) =>
      start.merged.lookUp(variable) === "" && this.start.merged.lookUp(variable) !== "";
    return start.entries.reduce(
      (values, { service, name, value, variable }) =>
        service && value && variable && isEmptied(variable)
          ? withValueAt(values, { kind: "environment", service, name }, "")
          : values,
      start,
    );
  }

  /** Returns the name under which a service gets a variable as a secret, as in `DB_PASSWORD: ${LOGIN}`. */
  private mostTellingName(variable: string): string {
    if (isSecretName(variable)) return variable;
    return (
      this.start.entries.find(entry => entry.variable === variable && isSecretName(entry.name))?.name ??
      variable
    );
  }

  /** Replaces the secrets first, because the other values may contain them. */
  private async fill(start: Values, slots: readonly Slot[]): Promise<Values> {
    let values = start;
    const harmless: Slot[] = [];
    for (const slot of slots) {
      const kind = this.fixedPasswords.has(slot.value) ? "harmless" : this.kinds.of(slot);
      if (kind === "harmless") harmless.push(slot);
      else values = slot.write(values, await this.replacements.replace(slot, kind), false);
    }

    for (const { name, value, template = value, isPrivate, write } of harmless) {
      const rewritten = this.replacements.rewrite(template);
      if (rewritten !== template) values = write(values, rewritten, true);
      else if (isPrivate && value) this.copied.add(name);
    }
    return values;
  }
}

const environmentSlot = (service: string, setting: Setting): Slot => ({
  ...setting,
  write: (values, value) => withValueAt(values, { kind: "environment", service, name: setting.name }, value),
});
