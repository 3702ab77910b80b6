/** Collects and prints the last lines of a run: notes, warnings, errors, and the result of each stack. */
import type { Message } from "../../../components/common/messages";
import type { Screen } from "./screen";
import type { Stacks } from "./stacks";
import { isProgram, nameOf } from "./urns";

/**
 * Normalizes a message so that duplicates are equal. Copies of a message can differ in their line breaks, and
 * in the `--stack` of their commands. A preview may also begin with a condition that the deployment no longer has.
 */
const comparable = (text: string): string =>
  text
    .replace(/^if the rebuilt image differs, /, "")
    .replaceAll(/ --stack ('[^']+'|[^\s`']+)/g, "")
    .replaceAll(/\s+/g, " ")
    .trim();

export class RunSummary {
  private entries: { readonly urn: string; readonly message: Message }[] = [];

  public constructor(
    private readonly screen: Screen,
    private readonly stacks: Stacks,
  ) {}

  public get hasError(): boolean {
    return this.entries.some(({ message }) => message.kind === "error");
  }

  /** Saves a resource's message for the summary, unless it repeats an earlier message. */
  public add(urn: string, message: Message): void {
    // For `pulumi up`, the program repeats a script's messages without their source.
    const isRepeated =
      message.source === undefined &&
      this.entries.some(
        entry => entry.urn === urn && comparable(entry.message.text) === comparable(message.text),
      );
    if (!isRepeated) this.entries.push({ urn, message });
  }

  /**
   * Removes a resource's errors so far.
   * @param errors - A script's final errors. If Pulumi masks both kinds, they have first arrived as warnings.
   */
  public removeErrorsOf(urn: string, errors: readonly Message[] = []): void {
    const isError = ({ kind, text }: Message) =>
      kind === "error" || (kind === "warning" && errors.some(error => error.text.startsWith(text)));
    this.entries = this.entries.filter(entry => entry.urn !== urn || !isError(entry.message));
  }

  public printMessages(kind: Message["kind"]): void {
    for (const { urn, message } of this.entries) if (message.kind === kind) this.printMessage(urn, message);
  }

  /** Prints a message, unless this run or its preview has already printed that message. */
  public printMessage(urn: string, { source, kind, text }: Message): void {
    const stack = this.stacks.of(urn);
    const name = stack?.name ?? source ?? (isProgram(urn) ? "" : nameOf(urn));
    if (!this.screen.isNew(`${kind}: ${name}: ${comparable(text)}`)) return;

    const prefix = stack ? this.stacks.prefixOf(stack) : name && `${name}: `;
    this.screen.paragraph(`${kind}: ${prefix}${stack?.shorten(text) ?? text}`);
  }

  /** Prints the result of each stack, and the duration of the run. */
  public printSuccess(seconds: number): void {
    const results = this.results();
    this.screen.paragraph(
      results.length === 1
        ? `${results.join("")} (${seconds} s)`
        : [...results, `Done in ${seconds} s.`].join("\n"),
    );
  }

  /**
   * Prints the errors and the stacks' results. A single stack's result comes first, so that the error's
   * advice is the last line.
   */
  public printFailure(): void {
    const [first] = this.stacks.applications;
    const hasSeveralStacks = this.stacks.applications.size > 1;
    if (!hasSeveralStacks && (first?.state === "deployed" || first?.state === "started"))
      this.screen.paragraph(first.result());

    this.printMessages("error");
    if (hasSeveralStacks) this.screen.paragraph(this.results().join("\n"));
  }

  /** Returns one line for each stack, with the result of its deployment. */
  private results(): string[] {
    return [...this.stacks.applications]
      .map(stack => this.stacks.prefixOf(stack) + stack.shorten(stack.result()))
      .sort();
  }
}
