/** Generates or asks for staging's own values. Whatever is equal in production stays equal in staging. */
import { isOrdinaryText } from "../../../components/applications/stack/compose/ordinary-text";
import { readFileOrStdin } from "../../pulumi/cli";
import { type Question, type Questions, refuse } from "../init/questions";
import { hasPassword, replacePassword } from "../init/review/password-text";
import { PASSWORD_BYTES } from "../init/review/passwords";
import { randomKeyFor, randomSecret } from "../init/review/secrets";
import type { Kind, Setting } from "./kinds";

const RANDOM = "random";
export const NONE = "none";
/** A shorter text may occur in another value by chance. */
const MIN_DISTINCT_LENGTH = 8;

/** Returns the environment variable that answers the question for a name. */
export const answerVariable = (name: string): string =>
  `STAGING_${name.replaceAll(/\W+/g, "_").replace(/^_/, "").toUpperCase()}`;

export type Origin = "generated" | "random" | "given" | "empty";

interface Replacement {
  readonly name: string;
  readonly value: string;
  readonly origin: Origin;
}

export class Replacements {
  /** By production's value. */
  private readonly byOldValue = new Map<string, Replacement>();
  /** By their names: files, and values such as a bucket's name, which may equal an unrelated value. */
  private readonly byName = new Map<string, Replacement>();
  /** Production's addresses of data stores. */
  private readonly addresses = new Set<string>();

  public constructor(
    private readonly questions: Questions,
    /** Replaces production's host names and node names. */
    public readonly rename: (text: string) => string,
  ) {}

  public get all(): Replacement[] {
    return [...this.byOldValue.values(), ...this.byName.values()];
  }

  /**
   * Generates the successor of a password that only the stack's own services check.
   * @param spelling - How a URL has the password.
   */
  public generatePassword(name: string, old: string, spelling = old): void {
    const replacement = this.byOldValue.get(old) ?? {
      name,
      value: randomSecret(PASSWORD_BYTES),
      origin: "generated",
    };
    this.byOldValue.set(old, replacement).set(spelling, replacement);
  }

  /** Returns staging's value for a setting that is not harmless. */
  public async replace({ name, value: old }: Setting, kind: Exclude<Kind, "harmless">): Promise<string> {
    if (kind === "data-store") this.addresses.add(old);
    const isWord = kind === "other" && isOrdinaryText(old);
    const known = isWord ? this.byName : this.byOldValue;
    const key = isWord ? `${name}=${old}` : old;

    const replacement =
      known.get(key) ??
      (kind === "signing-key"
        ? { name, value: randomKeyFor(name, old), origin: "generated" as const }
        : await this.prompt(name, old, kind));
    known.set(key, replacement);
    return replacement.value;
  }

  /** Returns the text of staging's own copy of a secret file. */
  public async replaceFile(file: string, old: string): Promise<string> {
    const { text } = await this.promptForFile(file, old);
    // Swarm refuses an empty secret.
    return text || "\n";
  }

  /** Returns the path and the text of staging's file in place of one of production's. Both are empty if it gets none. */
  public async promptForFile(file: string, old: string): Promise<{ file: string; text: string }> {
    const answer = await this.questions.prompt({
      text: `Path of a file in place of ${file}`,
      variable: answerVariable(file),
      byDefault: NONE,
      async parse(typed) {
        const text = typed === NONE ? "" : await readFileOrStdin(typed);
        if (text !== "" && text.trim() === old.trim()) refuse("that is production's file");
        return { file: text && typed, text };
      },
    });
    this.byName.set(file, { name: file, value: answer.text, origin: answer.text ? "given" : "empty" });
    return answer;
  }

  /** Returns a text with staging's secrets and names in place of production's. */
  public rewrite(text: string): string {
    const longestFirst = [...this.byOldValue].sort(([a], [b]) => b.length - a.length);
    const replaced = longestFirst.reduce((result, [old, { value }]) => {
      const inUrls = result.replaceAll(
        `:${encodeURIComponent(old)}@`,
        () => `:${encodeURIComponent(value)}@`,
      );
      return this.isDistinct(old) ? inUrls.replaceAll(old, () => value) : replacePassword(inUrls, old, value);
    }, text);
    return this.rename(replaced);
  }

  /** Returns a text without the values that staging has got, which need no second look. */
  public withoutNewValues(text: string): string {
    return this.all.reduce(
      (rest, { value }) =>
        value === rest || value.length >= MIN_DISTINCT_LENGTH ? rest.replaceAll(value, "") : rest,
      text,
    );
  }

  /** Returns the names of production's values that a text still contains. */
  public remainingIn(text: string): string[] {
    return [...this.byOldValue]
      .filter(([old]) => (this.isDistinct(old) ? text.includes(old) : hasPassword(text, old)))
      .map(([, { name }]) => name);
  }

  /** Returns whether every occurrence of one of production's values is that value. */
  private isDistinct(old: string): boolean {
    return this.addresses.has(old) || (old.length >= MIN_DISTINCT_LENGTH && !isOrdinaryText(old));
  }

  private prompt(name: string, old: string, kind: Kind): Promise<Replacement> {
    const variable = answerVariable(name);
    const parse: Question<Replacement>["parse"] = typed => {
      if (typed === NONE) return { name, value: "", origin: "empty" };
      if (typed === RANDOM) return { name, value: randomKeyFor(name, old), origin: "random" };
      if (typed === old.trim() || this.byOldValue.has(typed))
        refuse("that is production's value, and staging needs its own");
      return { name, value: typed, origin: "given" };
    };

    return this.questions.prompt({
      text: kind === "data-store" ? `${name}, which must not lead to production's data` : name,
      variable,
      isSecret: true,
      byDefault: kind === "data-store" ? undefined : kind === "secret" ? RANDOM : NONE,
      unanswered: `${name} leads to data outside the stack, which staging must not share. Set ${variable} to staging's own address or to "${NONE}", or run this command in a terminal without --yes`,
      parse,
    });
  }
}
