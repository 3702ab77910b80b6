/**
 * Gets each answer from its flag or environment variable, from the terminal, or from its default. No other file
 * knows whether the user can be prompted, so `--yes` gives the same answers as Enter.
 */
import type { Check } from "../../../components/account/checks";
import { CommandFailed, Interrupted } from "../../common/process";
import { prompt } from "../../common/prompt";
import { checksText } from "../doctor/check";

/** The flags of `init`, which usage/init.ts describes. */
export interface Flags {
  readonly compose?: string | readonly string[];
  readonly profile?: readonly string[];
  readonly envFile?: readonly string[];
  readonly applyChanges?: boolean;
  readonly volumes?: string;
  readonly dir: string;
  readonly name?: string;
  readonly stack?: string;
  readonly region?: string;
  readonly size?: string;
  readonly address?: string;
  readonly domain?: string;
  readonly service?: string;
  readonly loadBalancer?: boolean;
  readonly port?: string;
  readonly repository?: string;
  readonly registryUser?: string;
  readonly backupBucket?: string;
  readonly backupEndpoint?: string;
  readonly backupRegion?: string;
  readonly backupAccessKey?: string;
  readonly deletionProtection?: boolean;
  readonly state?: string;
  readonly yes?: boolean;
}

export interface Question<T> {
  readonly text: string;
  readonly flag?: keyof Flags;
  /** The environment variable that has the answer. */
  readonly variable?: string;
  readonly isSecret?: boolean;
  /** Whether the user makes up the secret. It is then typed twice, and keeps its spaces. */
  readonly isNew?: boolean;
  /** The answer to an empty line. Without one, the question must be answered. */
  readonly byDefault?: string;
  /** The error if the question must be answered, and the user cannot be prompted. By default it names the flag. */
  readonly unanswered?: string;
  /** Checks an answer, and returns what it means. @throws CommandFailed */
  readonly parse: (answer: string) => T | Promise<T>;
}

export const say = (line = ""): void => void process.stdout.write(`${line}\n`);

export const warn = (text: string): void => say(`warning: ${text}`);

/** Splits a typed list. */
export const itemsOf = (typed: string): string[] => typed.match(/[^\s,;"']+/g) ?? [];

export function refuse(reason: string): never {
  throw new CommandFailed(reason);
}

export function isYes(typed: string): boolean {
  if (/^(n|no|false)$/i.test(typed)) return false;
  return /^(y|yes|true)$/i.test(typed) || refuse("answer yes or no");
}

export const isNone = (typed: string): boolean => /^(none|no|n|skip|-|)$/i.test(typed);

const alternatives = (choices: readonly string[]): string =>
  `${choices.slice(0, -1).join(", ")} or ${choices.at(-1)}`;

/**
 * Returns the choice that the user has typed in full, or as an unambiguous prefix. Throws for any other
 * answer.
 */
function oneOf<Choice extends string>(choices: readonly Choice[], typed: string): Choice {
  const prefix = typed.toLowerCase();
  const [first, second] = choices.filter(choice => choice.startsWith(prefix));
  const match = second ? choices.find(choice => choice === prefix) : first;
  return match ?? refuse(`answer ${alternatives(choices)}`);
}

/** Prints the warnings among the checks. @throws CommandFailed if a check has failed. */
export function requirePassed(checks: readonly Check[]): void {
  const problems = checks.filter(({ todo }) => todo !== undefined);
  process.stdout.write(checksText(problems.filter(({ isWarning }) => isWarning)));
  const failed = problems.filter(({ isWarning }) => !isWarning);
  if (failed.length > 0) refuse(failed.map(({ what, todo }) => `${what}. ${todo}`).join("\n"));
}

export class Questions {
  public constructor(public readonly flags: Flags) {}

  private get isInteractive(): boolean {
    return process.stdin.isTTY && !this.flags.yes;
  }

  /** The flags that keep Pulumi from prompting if `init` does not prompt. */
  public get pulumiFlags(): string[] {
    return this.isInteractive ? [] : ["--non-interactive"];
  }

  /** Whether `init` proposes optional changes, which `--no-apply-changes` declines. */
  public get mayChange(): boolean {
    return this.flags.applyChanges !== false;
  }

  /** Prints a text that only helps the user to answer the next prompt. */
  public explain(text: string): void {
    if (this.isInteractive) say(text);
  }

  /**
   * Returns the parsed answer from the question's flag or environment variable, from the terminal, or from
   * its default.
   * @throws CommandFailed if the answer is missing or invalid, and the user cannot be prompted.
   */
  public async prompt<T>(question: Question<T>): Promise<T> {
    const { text, flag, variable = "", byDefault } = question;
    const preset = flag ? this.flags[flag]?.toString() : process.env[variable];
    if (preset === undefined && this.isInteractive) return promptUser(question);

    const source = flag ? `--${flag.replaceAll(/[A-Z]/g, "-$&").toLowerCase()}` : variable;
    if (!preset && byDefault === undefined)
      refuse(
        question.unanswered ??
          `"${text}" needs an answer: ${source ? `set ${source}, or ` : ""}run \`init\` in a terminal without --yes`,
      );
    if (!preset && byDefault) say(`${text}: ${byDefault}`);

    const answer = await parseAnswer(question, preset ?? "");
    if (!(answer instanceof CommandFailed)) return answer;
    if (!this.isInteractive) refuse(`${source || `"${text}"`}: ${answer.message}`);
    say(`${source}: ${answer.message}`);
    return promptUser(question);
  }

  /** Like `prompt`, but returns `undefined` if the question has no default, and the user cannot be prompted. */
  public async promptIfPossible<T>(question: Omit<Question<T>, "flag" | "variable">): Promise<T | undefined> {
    return this.isInteractive || question.byDefault !== undefined ? this.prompt(question) : undefined;
  }

  public confirm(text: string, byDefault: boolean, flag?: keyof Flags): Promise<boolean> {
    return this.prompt({ text, flag, byDefault: byDefault ? "yes" : "no", parse: isYes });
  }

  public choose<Choice extends string>(
    text: string,
    choices: readonly Choice[],
    byDefault: Choice,
  ): Promise<Choice> {
    return this.prompt({
      text: `${text}: ${alternatives(choices)}`,
      byDefault,
      parse: typed => oneOf(choices, typed),
    });
  }

  /**
   * Runs an action. In a terminal, offers to repeat a failed action, so that the user can fix the cause
   * without losing earlier answers.
   * @param skip - If given, the user may skip the action, and the result of `skip` is returned.
   */
  public async retry<T>(action: (isRepeated: boolean) => T | Promise<T>, skip?: () => T): Promise<T> {
    const choices = skip ? ["retry", "skip", "quit"] : ["retry", "quit"];
    for (let isRepeated = false; ; isRepeated = true)
      try {
        return await action(isRepeated);
      } catch (error) {
        if (!this.isInteractive || !(error instanceof CommandFailed) || error instanceof Interrupted)
          throw error;
        say(`  ${error.message}`);

        const answer = await promptUser({
          text: `Your answers are kept. Type ${skip ? "retry, skip (this check)" : "retry"} or quit`,
          byDefault: "retry",
          parse: typed => oneOf(choices, typed),
        });
        if (answer === "quit") throw error;
        if (skip && answer === "skip") return skip();
      }
  }

  /** Runs a check that may be mistaken. In a terminal, the user can repeat or skip it. */
  public async check(runCheck: (isRepeated: boolean) => unknown): Promise<void> {
    await this.retry(runCheck, () => undefined);
  }

  /**
   * Checks for something that only the first deployment needs. In a terminal, the user can repeat or skip the
   * check. Otherwise the problem is a warning.
   */
  public async checkEarly(findProblem: () => Promise<string | undefined>): Promise<void> {
    await this.check(async () => {
      const problem = await findProblem();
      if (problem) (this.isInteractive ? refuse : warn)(problem);
    });
  }
}

/** Prompts until the answer is valid. A new secret must be typed twice. */
async function promptUser<T>(question: Question<T>): Promise<T> {
  const { text, byDefault, isSecret, isNew } = question;
  for (;;) {
    const typed = await prompt(`${text}${byDefault ? ` [${byDefault}]` : ""}: `, isSecret);
    const answer = await parseAnswer(question, typed);
    if (answer instanceof CommandFailed) say(`  ${answer.message}`);
    else if (isNew && (await prompt("Type it again: ", true)) !== typed)
      say("  the two entries do not match. Try again");
    else return answer;
  }
}

/**
 * Parses an answer, or the default if the answer is empty. Returns a validation error instead of throwing
 * it.
 */
async function parseAnswer<T>(
  { byDefault, isNew, parse }: Question<T>,
  typed: string,
): Promise<T | CommandFailed> {
  try {
    const answer = (isNew ? typed : typed.trim()) || (byDefault ?? refuse("an answer is required"));
    return await parse(answer);
  } catch (error) {
    if (error instanceof CommandFailed) return error;
    throw error;
  }
}
