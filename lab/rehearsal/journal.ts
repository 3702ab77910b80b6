import { randomBytes } from "node:crypto";
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import * as path from "node:path";

import { isAlive } from "../engine/wait";
import type { Entry, Props } from "./entry";
import { decryptEntry, encryptEntry, KnownSecrets, Seal } from "./seal";

/** The stack's outputs, and the names of the secret ones. */
export interface StackOutputs {
  readonly values: Props;
  readonly secrets: readonly string[];
}

/** One JSON line of the journal, the append-only state file. */
type Line =
  | { readonly version: 1; readonly salt?: string; readonly check: unknown }
  | { readonly put: readonly Entry[] }
  | { readonly drop: number }
  | { readonly outputs: StackOutputs }
  | { readonly provider: Props };

/**
 * The rehearsal's state file, which records a stack's resources as JSON lines. Each step appends a line, so a killed run
 * loses only the steps that were in progress. Appending is synchronous, so lines are never interleaved.
 */
export class Journal {
  private readonly entries = new Map<number, Entry>();
  private readonly known = new KnownSecrets();
  private stored: StackOutputs = { values: {}, secrets: [] };
  private settings: Props = {};
  private next = 1;

  private constructor(
    private readonly dir: string,
    private readonly seal: Seal,
    private readonly salt: string | undefined,
  ) {}

  /**
   * Opens a stack's journal, or creates it, and takes the stack's lock.
   * @throws Error If another run holds the lock, or if the journal was encrypted with a different passphrase.
   */
  public static open(dir: string, passphrase = process.env.PULUMI_CONFIG_PASSPHRASE): Journal {
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    takeLock(path.join(dir, "lock"));
    const lines = readLines(path.join(dir, "journal.jsonl"));
    const head = lines[0] && "version" in lines[0] ? lines[0] : undefined;
    if (head?.salt && !passphrase)
      throw new Error(
        "the rehearsal's state file is encrypted with a passphrase: set PULUMI_CONFIG_PASSPHRASE",
      );
    const salt = head ? head.salt : passphrase ? randomBytes(16).toString("hex") : undefined;
    const seal = Seal.from(salt && passphrase ? { passphrase, salt } : keyFile(path.join(dir, "key")));
    try {
      seal.decrypt(head?.check);
    } catch {
      throw new Error(
        "the state file of the rehearsal (the stand-in for the Pulumi CLI) was encrypted with a different passphrase or key",
      );
    }
    const journal = new Journal(dir, seal, salt);
    for (const line of lines) journal.replay(line);
    journal.compact();
    return journal;
  }

  /** Returns all resources that exist, in order of creation. */
  public all(): Entry[] {
    return [...this.entries.values()].sort((a, b) => a.seq - b.seq);
  }

  /** Returns the current resource with this URN, ignoring those that were replaced. */
  public current(urn: string): Entry | undefined {
    for (const entry of this.entries.values()) if (entry.urn === urn && !entry.replaced) return entry;
    return undefined;
  }

  public newSeq(): number {
    return this.next++;
  }

  /** Adds or updates entries atomically, by appending a single line to the journal. */
  public put(...entries: readonly Entry[]): void {
    for (const entry of entries) this.entries.set(entry.seq, entry);
    this.append({ put: entries.map(entry => encryptEntry(entry, this.seal, this.known)) });
  }

  public drop(seq: number): void {
    this.entries.delete(seq);
    this.append({ drop: seq });
  }

  public get outputs(): StackOutputs {
    return this.stored;
  }

  public set outputs(outputs: StackOutputs) {
    this.stored = outputs;
    this.append({ outputs: this.encryptOutputs() });
  }

  /** The provider settings that the last `up` used. `refresh` and `down` use them when they get no configuration. */
  public get provider(): Props {
    return this.settings;
  }

  public set provider(settings: Props) {
    this.settings = settings;
    this.append({ provider: this.encryptProvider() });
  }

  /**
   * Rewrites the state file and releases the stack's lock. The rewrite encrypts any value that was saved in clear text earlier
   * in the run and has since turned out to contain a secret.
   */
  public close(): void {
    this.compact();
    rmSync(path.join(this.dir, "lock"), { force: true });
  }

  private compact(): void {
    // Collect the secrets of all entries before writing any, because an early entry may contain a later entry's secret.
    for (const entry of this.entries.values()) encryptEntry(entry, this.seal, this.known);
    const lines: Line[] = [
      { version: 1, ...(this.salt === undefined ? {} : { salt: this.salt }), check: this.seal.encrypt("ok") },
      ...this.all().map(entry => ({ put: [encryptEntry(entry, this.seal, this.known)] })),
      { outputs: this.encryptOutputs() },
      { provider: this.encryptProvider() },
    ];
    const file = path.join(this.dir, "journal.jsonl");
    writeFileSync(`${file}.new`, lines.map(line => `${JSON.stringify(line)}\n`).join(""), { mode: 0o600 });
    renameSync(`${file}.new`, file);
  }

  private append(line: Line): void {
    appendFileSync(path.join(this.dir, "journal.jsonl"), `${JSON.stringify(line)}\n`, { mode: 0o600 });
  }

  private replay(line: Line): void {
    if ("put" in line) {
      for (const entry of line.put) {
        this.entries.set(entry.seq, decryptEntry(entry, this.seal));
        this.next = Math.max(this.next, entry.seq + 1);
      }
    } else if ("drop" in line) this.entries.delete(line.drop);
    else if ("outputs" in line)
      this.stored = { ...line.outputs, values: this.decryptAll(line.outputs.values) };
    else if ("provider" in line) this.settings = this.decryptAll(line.provider);
  }

  private encryptOutputs(): StackOutputs {
    const { values, secrets } = this.stored;
    for (const key of secrets) this.known.add(values[key]);
    const encrypted = Object.entries(values).map(([key, value]) => [
      key,
      secrets.includes(key) || this.known.occurIn(value) ? this.seal.encrypt(value) : value,
    ]);
    return { values: Object.fromEntries(encrypted) as Props, secrets };
  }

  private encryptProvider(): Props {
    return "token" in this.settings
      ? { ...this.settings, token: this.seal.encrypt(this.settings.token) }
      : this.settings;
  }

  private decryptAll(props: Props): Props {
    return Object.fromEntries(Object.entries(props).map(([key, value]) => [key, this.seal.decrypt(value)]));
  }
}

/** Reads the lines of a journal. Ignores an incomplete last line, which a killed run may have left. */
function readLines(file: string): Line[] {
  if (!existsSync(file)) return [];
  const complete = readFileSync(file, "utf8").split("\n").slice(0, -1);
  return complete.map(line => JSON.parse(line) as Line);
}

function keyFile(file: string): Buffer {
  if (!existsSync(file)) writeFileSync(file, randomBytes(32).toString("hex"), { mode: 0o600, flag: "wx" });
  return Buffer.from(readFileSync(file, "utf8"), "hex");
}

/** Acquires the lock file that prevents concurrent runs. A lock whose process has exited is taken over. */
function takeLock(file: string): void {
  const holder = existsSync(file) ? Number(readFileSync(file, "utf8")) : 0;
  if (holder > 0 && holder !== process.pid && isAlive(holder))
    throw new Error(`the stack is currently locked by another run, process ${holder}`);
  rmSync(file, { force: true });
  writeFileSync(file, String(process.pid), { flag: "wx" });
}
