/** Collects and prints the last lines of a run: notes, warnings, errors, the result of each stack, and the result of the run. */
import type { Message } from "../../../components/common/messages";
import type { RunChanges } from "./run-changes";
import type { Screen } from "./screen";
import type { Stack, Stacks } from "./stacks";
import { isProgram, nameOf } from "./urns";

/**
 * Normalizes a message so that duplicates are equal. Copies of a message can differ in their line breaks, and
 * in the `--stack` of their commands.
 */
const comparable = (text: string): string =>
  text
    .replaceAll(/ --stack ('[^']+'|[^\s`']+)/g, "")
    .replaceAll(/\s+/g, " ")
    .trim();

/** What Pulumi adds after the error that has ended a run. The last text is the error of a call that was still open. */
const AFTER_FAILURE = /^((update|preview) failed|grpc: the client connection is closing)$/;

export class RunSummary {
  private entries: { readonly urn: string; readonly message: Message }[] = [];

  public constructor(
    private readonly screen: Screen,
    private readonly stacks: Stacks,
  ) {}

  private get hasError(): boolean {
    return this.entries.some(({ message }) => message.kind === "error");
  }

  /** Saves a resource's message for the summary, unless it repeats an earlier message or only follows from an error. */
  public add(urn: string, message: Message): void {
    if (this.hasError && AFTER_FAILURE.test(message.text)) return;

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
    if (this.isInEarlierWarning(name, kind, text)) return;
    if (!this.screen.isNew(`${kind}: ${name}: ${comparable(text)}`)) return;

    const prefix = stack ? this.stacks.prefixOf(stack) : name && `${name}: `;
    this.screen.paragraph(`${kind}: ${prefix}${stack?.shorten(text) ?? text}`);
  }

  /**
   * Prints the result of each stack, and then what else the run has changed. If the run was only about one
   * stack, that stack's result is the last line.
   */
  public printSuccess(seconds: number, changes: RunChanges): void {
    const stacks = this.sortedStacks();
    const clauses = changes.describe();
    const hasDeployed = stacks.some(({ state }) => state === "deployed");
    if (clauses.length === 0 && !hasDeployed && !changes.isEmpty) clauses.push("updated Pulumi's state");

    const [onlyStack] = stacks.length === 1 ? stacks : [];
    if (onlyStack && clauses.length === 0) {
      this.screen.paragraph(`${this.resultOf(onlyStack)} (${seconds} s)`);
      return;
    }

    // Without its stack's name, "Unchanged" would seem to describe the run.
    const prefix = onlyStack?.state === "unchanged" ? `${onlyStack.name}: ` : "";
    const done = `Done in ${seconds} s${clauses.length > 0 ? `: ${clauses.join("; ")}` : ""}.`;
    this.screen.paragraph([...stacks.map(stack => prefix + this.resultOf(stack)), done].join("\n"));
  }

  /**
   * Prints the errors and the stacks' results. A single stack's result comes first, so that the error's
   * advice is the last line. The last of several results must not make the run look successful.
   */
  public printFailure(seconds: number): void {
    const stacks = this.sortedStacks();
    const [first] = stacks;
    const hasSeveralStacks = stacks.length > 1;
    if (!hasSeveralStacks && (first?.state === "deployed" || first?.state === "started"))
      this.screen.paragraph(first.result());

    this.printMessages("error");
    if (!hasSeveralStacks) return;

    const lines = stacks.map(stack => this.resultOf(stack));
    if (stacks.at(-1)?.hasSucceeded) lines.push(`The update failed after ${seconds} s.`);
    this.screen.paragraph(lines.join("\n"));
  }

  /**
   * Returns whether an earlier warning has said all that a warning or a note says. A preview's warning may begin with a
   * condition that the deployment no longer has, and may return as a note of the deployment.
   */
  private isInEarlierWarning(name: string, kind: Message["kind"], text: string): boolean {
    if (kind !== "warning" && kind !== "note") return false;

    const prefix = `warning: ${name}: `;
    const words = comparable(text);
    return this.screen.hasSeen(
      key => key === prefix + words || (key.startsWith(prefix) && key.endsWith(`, ${words}`)),
    );
  }

  private sortedStacks(): Stack[] {
    return [...this.stacks.applications].sort((first, second) => (first.name < second.name ? -1 : 1));
  }

  /** Returns the line with the result of a stack's deployment. */
  private resultOf(stack: Stack): string {
    return this.stacks.prefixOf(stack) + stack.shorten(stack.result());
  }
}
