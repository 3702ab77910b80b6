/** The stack that `init` is about to write: the user's compose files, and the accepted changes. It is immutable. */
import * as path from "node:path";

import type { Sources } from "../../../../components/applications/stack/compose/compose";
import { replaceLines } from "../../../../components/applications/stack/compose/load/env-lines";
import { folderOf, isFile } from "../../../../components/applications/stack/compose/load/files";
import { withSingleDefinitions } from "../../../values/layout";
import { Values } from "../../../values/values";
import { exactTextOf, textOf } from "../local-files";
import type { Flags } from "../questions";
import { overrideText } from "./override";
import type { Change, Suggestion } from "./suggestion";
import { readView, type View } from "./view";

export interface ComposeFiles {
  /** In the order in which they are merged. */
  readonly files: readonly string[];
  /** One of `files`, which `init` has yet to write. */
  readonly newFile?: { readonly name: string; readonly text: string };
}

export interface Application extends ComposeFiles {
  readonly name: string;
  /** The files that give values to `${NAME}`, as absolute paths. */
  readonly envFiles: readonly string[];
  readonly flags: Flags;
}

export class Draft {
  private cachedView?: View;
  private cachedValues?: Values;

  public constructor(
    public readonly application: Application,
    public readonly applied: readonly Suggestion[] = [],
  ) {}

  /**
   * Returns a draft with these suggestions applied, without a check. `apply` in verify.ts checks a
   * suggestion.
   */
  public with(...suggestions: Suggestion[]): Draft {
    return new Draft(this.application, [...this.applied, ...suggestions]);
  }

  /** Returns the application as Docker Compose would run it. */
  public original(): Draft {
    const inputs = this.applied.filter(({ isInput }) => isInput);
    return new Draft(this.application, inputs);
  }

  /** Returns the applied changes of one kind, in order. */
  public changes<Kind extends Change["kind"]>(kind: Kind): (Change & { kind: Kind })[] {
    return this.applied
      .flatMap(({ changes = [] }) => changes)
      .filter((change): change is Change & { kind: Kind } => change.kind === kind);
  }

  public get flags(): Flags {
    return this.application.flags;
  }

  /** The folder to which the compose files' paths are relative. */
  public get folder(): string {
    return path.resolve(folderOf(this.application.files));
  }

  public get profiles(): readonly string[] {
    const given = (this.flags.profile ?? []).flatMap(profile => profile.split(","));
    return this.changes("profiles").at(-1)?.profiles ?? given;
  }

  public get variables(): Map<string, { value: string; isSecret: boolean }> {
    return new Map(this.changes("variable").map(variable => [variable.name, variable]));
  }

  /** The env files that the configuration will store: their texts after all edits, by path. */
  public get storedFiles(): Map<string, string> {
    const edits = this.changes("edit-line");
    return new Map(
      this.changes("store-file").map(({ file, text }) => [
        file,
        replaceLines(text, name => edits.findLast(edit => edit.file === file && edit.name === name)?.text),
      ]),
    );
  }

  /** The files that give values to `${NAME}`, including a `.env` that was made from its sample. */
  public get envFiles(): readonly string[] {
    const dotEnv = path.join(this.folder, ".env");
    const isFromSample = !this.flags.envFile && this.has(dotEnv) && !isFile(dotEnv);
    return isFromSample ? [dotEnv] : this.application.envFiles;
  }

  public get override(): string | undefined {
    return overrideText(this.applied, this.folder);
  }

  /** The input with which the compose parser reads this draft. */
  public get sources(): Sources {
    const { name, files, newFile } = this.application;
    return {
      name,
      files: [files.map(file => (file === newFile?.name ? newFile.text : file)), this.override ?? []].flat(),
      variables: Object.fromEntries([...this.variables].map(([key, { value }]) => [key, value])),
      storedFiles: Object.fromEntries(this.storedFiles),
      profiles: this.profiles,
      envFiles: this.envFiles,
      builds: true,
      settingPrefix: `stacks.${name}.`,
    };
  }

  public get view(): View {
    return (this.cachedView ??= readView(this.sources));
  }

  /** The names that occur in the messages of a release. */
  public get names(): string[] {
    return [this.application.name, ...this.view.services.flatMap(({ name, software }) => [name, software])];
  }

  /** The values as the configuration gets them, each in one place. */
  public get values(): Values {
    return (this.cachedValues ??= withSingleDefinitions(new Values(this.sources)));
  }

  /** Returns either the secret or the plain variables, except those that were moved into a stored env file. */
  public variablesOutsideFiles(areSecret: boolean): [name: string, value: string][] {
    return Object.entries(this.values.sources.variables).filter(
      ([name]) => this.variables.get(name)?.isSecret === areSecret,
    );
  }

  public isStored(file?: string): boolean {
    return this.changes("store-file").some(stored => stored.file === file);
  }

  /** Returns whether a file exists, on this machine or as a stored copy. */
  public has(file: string): boolean {
    return this.isStored(file) || isFile(file);
  }

  public textOf(file: string): string {
    return this.storedFiles.get(file) ?? exactTextOf(file) ?? textOf(file);
  }
}
