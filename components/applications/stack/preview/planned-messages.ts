/** Shows what the manager's planner says about a deployment. */
import { printable } from "../../../common/advice";
import { UserError } from "../../../common/errors";
import { log, logMessage } from "../../../common/log";
import type { StackContext } from "../context";
import type { PlannedMessages } from "./live";

/**
 * Logs the planner's notes and warnings.
 * @throws UserError if the manager would refuse the deployment, so that the update changes no other resource either.
 */
export function reportPlannedMessages(
  { parent, errorPrefix }: Pick<StackContext, "parent" | "errorPrefix">,
  { refusals, notes, warnings }: PlannedMessages,
): void {
  for (const text of notes.map(printable)) logMessage(parent, { kind: "note", text }, `note: ${text}`);
  for (const text of warnings) void log.warn(printableLines(text), parent);

  if (refusals.length === 0) return;
  const reasons = refusals.map(text => `\n  - ${printableLines(text)}`).join("");
  throw new UserError(`${errorPrefix}: the release is refused, and nothing was changed:${reasons}`);
}

const printableLines = (text: string): string => text.split("\n").map(printable).join("\n");
