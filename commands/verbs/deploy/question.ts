/** The CLI's side of components/common/question.ts. Until the answer, the update is shown as a preview. */
import { writeFileSync } from "node:fs";
import * as path from "node:path";

import type { EngineEvent } from "@pulumi/pulumi/automation";

import { parseMessage } from "../../../components/common/messages";
import { ANSWER_MINUTES } from "../../../components/common/question";
import { PrivateFolder } from "../../../components/ssh/private-folder";
import { confirm } from "../../common/prompt";
import { type Edit, warningsAfterOneRun, watchFiles } from "./edits";
import { Narrator } from "./narrator";
import type { RunRecord } from "./run-record";
import type { Screen } from "./screen";

export class PromptingNarrator extends Narrator {
  public phase: "running" | "needs-preview" | "asking" | "declined" = "running";
  private readonly folder = new PrivateFolder();
  public readonly answerFile = path.join(this.folder.path, "yes");
  private readonly prompt = new AbortController();
  /** The output that would have overwritten the question. */
  private readonly delayed: (() => void)[] = [];
  /** The changes of the user's files during the question. */
  private edits: readonly Edit[] = [];

  public constructor(
    screen: Screen,
    private readonly record: RunRecord,
  ) {
    super(screen, true);
  }

  /** Handles the program's request for a confirmation or for a preview. Prints any other event as usual. */
  public override onEvent(event: EngineEvent): void {
    const { kind } = parseMessage(event.diagnosticEvent?.message.trim() ?? "");
    this.hasChanges ||= kind === "changes";
    if (this.phase === "running" && kind === "needs-preview") this.phase = kind;
    else if (this.phase === "running" && kind === "question") void this.promptUser();
    else this.printOrDelay(() => super.onEvent(event));
  }

  public override onText(line: string): void {
    this.printOrDelay(() => super.onText(line));
  }

  public override onInterrupt(): void {
    if (this.isPreview) this.decline();
    else super.onInterrupt();
  }

  /** Closes an open prompt, and prints the summary of the run. */
  public override finish(status: number, errors: string): void {
    // If Pulumi has ended during the question, its last events say why.
    this.prompt.abort();
    if (this.phase === "asking") this.resume();
    for (const warning of warningsAfterOneRun(this.edits, this.record)) this.warn(warning);
    this.printOrDelay(() => super.finish(status, errors));
  }

  /**
   * Prompts for confirmation, with a timeout. After a yes, creates the file for which the Pulumi program is
   * waiting.
   */
  private async promptUser(): Promise<void> {
    this.phase = "asking";
    super.finish(0, "");

    const timer = setTimeout(() => {
      this.decline();
      this.screen.line(`There was no answer within ${ANSWER_MINUTES} minutes.`);
    }, ANSWER_MINUTES * 60_000);
    // The prompt rejects after Ctrl-C or Ctrl-D.
    const answer = this.screen.withoutStatus(() => confirm(this.prompt.signal)).catch(() => false);
    const findEdits = watchFiles(this.record);
    const isYes = await answer;
    clearTimeout(timer);
    if (this.prompt.signal.aborted) return;
    if (!isYes) {
      this.decline();
      return;
    }

    writeFileSync(this.answerFile, "");
    this.isPreview = false;
    this.start = Date.now();
    this.edits = findEdits();
    this.resume();
  }

  /** Closes the prompt, and removes the answer's folder, which tells the Pulumi program to stop. */
  private decline(): void {
    this.phase = "declined";
    this.prompt.abort();
    this.folder.remove();
  }

  private resume(): void {
    this.phase = "running";
    for (const print of this.delayed.splice(0)) print();
  }

  /** Calls `print` now, or after an open prompt. Drops the output of an update that was ended on purpose. */
  private printOrDelay(print: () => void): void {
    if (this.phase === "asking") this.delayed.push(print);
    else if (this.phase === "running") print();
  }
}
