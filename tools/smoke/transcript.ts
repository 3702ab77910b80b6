/** The output of a smoke test's steps. It is shown and saved as it arrives, without secrets and this machine's paths. */
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import * as path from "node:path";
import { stripVTControlCharacters } from "node:util";

import { redactor } from "../../commands/common/redact";
import { ROOT } from "./root";

/** After this many seconds without output, the terminal shows that the step still runs. */
const SILENCE_SECONDS = 30;

export class Transcript {
  /** The redacted lines of the current step. */
  public lines: string[] = [];
  private readonly secrets: string[] = [];
  private redactSecrets = redactor([]);
  private steps = 0;
  private file = "";
  private heartbeat?: NodeJS.Timeout;
  private isInPrivateKey = false;

  /**
   * @param folder - Gets a file for each step.
   * @param say - Shows a line in the terminal.
   */
  public constructor(
    public readonly folder: string,
    private readonly say: (line: string) => void,
  ) {}

  /** Keeps these values out of everything that is shown or saved from now on. */
  public mask(...secrets: readonly string[]): void {
    this.secrets.push(...secrets);
    this.redactSecrets = redactor(this.secrets);
  }

  public redact(text: string): string {
    return this.redactSecrets(text).replaceAll(ROOT, ".").replaceAll(`${homedir()}/`, "~/");
  }

  /** Runs `act` as a step with its own file. */
  public async during<T>(title: string, act: () => Promise<T>): Promise<T> {
    const words = title.toLowerCase().replaceAll("'", "").match(/\w+/g) ?? [];
    this.file = `${[String(++this.steps).padStart(2, "0"), ...words].join("-")}.log`;
    this.lines = [];
    this.save(this.file, "");
    this.say(`${title} ...`);

    const start = Date.now();
    this.heartbeat = setInterval(
      () => this.say(`  (${title}: still running after ${Math.round((Date.now() - start) / 1000)} s)`),
      SILENCE_SECONDS * 1000,
    );
    try {
      return await act();
    } finally {
      clearInterval(this.heartbeat);
    }
  }

  /** Adds a line to the current step. */
  public add(printed: string): void {
    // The redactor recognizes a private key by its first line, and here gets one line at a time.
    if (this.isInPrivateKey && /^\s*[\w+/=]*\s*$/.test(printed)) return;
    this.isInPrivateKey = /-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----\s*$/.test(printed);

    const line = this.redact(stripVTControlCharacters(printed));
    this.lines.push(line);
    appendFileSync(path.join(this.folder, this.file), `${line}\n`);
    this.say(`  ${line}`);
    this.heartbeat?.refresh();
  }

  /** Saves a text beside the steps' files. */
  public save(file: string, text: string): void {
    mkdirSync(this.folder, { recursive: true, mode: 0o700 });
    writeFileSync(path.join(this.folder, file), this.redact(text));
  }
}
