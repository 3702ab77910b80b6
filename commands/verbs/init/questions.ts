/** Gets each answer from its flag or environment variable, from the terminal, or from its default. */
import type { Check } from "../../../components/account/checks";
import { CommandFailed } from "../../common/process";
import { prompt } from "../../common/prompt";
import { checksText } from "../doctor/check";

/** The flags of `init`, which command.ts describes. */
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

export interface Question {
  readonly text: string;
  readonly flag?: keyof Flags;
  /** The environment variable that has the answer. */
  readonly variable?: string;
  readonly isSecret?: boolean;
  /** Whether the user makes up the secret. It is then typed twice, and keeps its spaces. */
  readonly isNew?: boolean;
  /** The answer to an empty line. Without one, the question must be answered. */
  readonly byDefault?: string;
  /** Checks an answer that is not empty, and returns it in its normal form. @throws CommandFailed */
  readonly parse?: (answer: string) => string | Promise<string>;
}

export const say = (line = ""): void => void process.stdout.write(`${line}\n`);

export const warn = (text: string): void => say(`warning: ${text}`);

/** Splits a typed list. */
export const itemsOf = (typed: string): string[] => typed.match(/[^\s,;"']+/g) ?? [];

export function refuse(reason: string): never {
  throw new CommandFailed(reason);
}

export function yesOrNo(typed: string): "yes" | "no" {
  if (/^(y|yes|true)$/i.test(typed)) return "yes";
  return /^(n|no|false)$/i.test(typed) ? "no" : refuse("answer yes or no");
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

  public get isInteractive(): boolean {
    return process.stdin.isTTY && !this.flags.yes;
  }

  /** Repeats a question until the typed answer is valid. @throws CommandFailed if another answer is missing or invalid. */
  public async ask(question: Question): Promise<string> {
    const { text, flag, variable = "", byDefault } = question;
    const given = flag ? this.flags[flag]?.toString() : process.env[variable];
    if (given === undefined && this.isInteractive) return askUser(question);
    const source = flag ? `--${flag.replaceAll(/[A-Z]/g, "-$&").toLowerCase()}` : variable;
    if (!given && byDefault === undefined)
      refuse(
        `"${text}" needs an answer: ${source ? `set ${source}, or ` : ""}run \`init\` in a terminal without --yes`,
      );
    const answer = await parsed(question, given ?? "");
    if (typeof answer === "string") return answer;
    if (!this.isInteractive) refuse(`${source}: ${answer.message}`);
    say(`${source}: ${answer.message}`);
    return askUser(question);
  }

  /**
   * In a terminal, repeats a failed step, so that the user can fix the cause without losing earlier answers.
   * @param skip - If given, the user may also skip the step, and this returns its result.
   */
  public async retry<T>(step: (isRepeated: boolean) => T | Promise<T>, skip?: () => T): Promise<T> {
    const choices = skip ? ["retry", "skip", "quit"] : ["retry", "quit"];
    for (let isRepeated = false; ; isRepeated = true)
      try {
        return await step(isRepeated);
      } catch (error) {
        if (!this.isInteractive || !(error instanceof CommandFailed) || error.message === "interrupted")
          throw error;
        say(`  ${error.message.replace("run `init` again", "retry")}`);
        const answer = await askUser({
          text: `Your answers are kept. Type ${skip ? "retry, skip (this check)" : "retry"} or quit`,
          byDefault: "retry",
          parse: typed =>
            choices.find(choice => choice.startsWith(typed.toLowerCase())) ??
            refuse(`answer ${choices.join(" or ")}`),
        });
        if (answer === "quit") throw error;
        if (skip && answer === "skip") return skip();
      }
  }

  /** Runs a check that may be mistaken. In a terminal, the user can repeat or skip it. */
  public async check(step: (isRepeated: boolean) => unknown): Promise<void> {
    await this.retry(step, () => undefined);
  }
}

async function askUser(question: Question): Promise<string> {
  const { text, byDefault, isSecret, isNew } = question;
  for (;;) {
    const typed = await prompt(`${text}${byDefault ? ` [${byDefault}]` : ""}: `, isSecret);
    const answer = await parsed(question, typed);
    if (typeof answer !== "string") say(`  ${answer.message}`);
    else if (isNew && (await prompt("Type it again: ", true)) !== typed) say("  the two do not match");
    else return answer;
  }
}

async function parsed({ byDefault, isNew, parse }: Question, typed: string): Promise<string | CommandFailed> {
  try {
    const answer = (isNew ? typed : typed.trim()) || (byDefault ?? refuse("an answer is required"));
    return answer && parse ? await parse(answer) : answer;
  } catch (error) {
    if (error instanceof CommandFailed) return error;
    throw error;
  }
}
