/** The CLI's side of components/common/masking.ts. */
import type { DiagnosticEvent, EngineEvent } from "@pulumi/pulumi/automation";

import { PHRASES, SEPARATOR, unmaskable, withoutSeparators } from "../../../components/common/masking";
import { formatMessage } from "../../../components/common/messages";
import { isScript } from "./urns";

type Phrase = keyof typeof PHRASES;

const PHRASES_PREFIX = unmaskable(formatMessage({ kind: "phrases", text: "" }));
/** If Pulumi masks several kinds alike, the first of them is assumed, unless the script has failed. */
const KINDS = ["warning", "note", "error"] as const;

/**
 * Restores the parts of messages that say how to read them, such as `error:`. The rest of a message stays as
 * Pulumi has masked it.
 */
export class Unmasker {
  /** How Pulumi prints each phrase in this run. */
  private masked: Record<Phrase, string> = PHRASES;

  /** Returns an event whose message has no separators, and has its original kind. */
  public restore(event: EngineEvent): EngineEvent {
    const { diagnosticEvent } = event;
    if (!diagnosticEvent) return event;

    const message = this.restoreText(diagnosticEvent);
    return { ...event, diagnosticEvent: { ...diagnosticEvent, message } };
  }

  private restoreText({ message: text, severity, urn = "" }: DiagnosticEvent): string {
    if (text.startsWith(PHRASES_PREFIX)) {
      const phrases = text.slice(PHRASES_PREFIX.length).trimEnd().split(SEPARATOR);
      const entries = Object.keys(PHRASES).map((name, index) => [name, phrases[index]]);
      this.masked = Object.fromEntries(entries) as Record<Phrase, string>;
      return "";
    }
    if (text.includes(SEPARATOR)) return withoutSeparators(text);

    // A warning comes from Pulumi or from the program, and has no kind in its text.
    if (severity === "warning") return text.replace(this.masked.retry, PHRASES.retry);

    const isError = severity === "error";
    for (const phrase of ["updateFailed", "previewFailed"] as const)
      if (isError && text.trim() === this.masked[phrase]) return PHRASES[phrase];
    if (!isScript(urn)) return text;

    // The error of a failed script has all of the script's output, whose last message is the script's error.
    const lines = text.split("\n");
    const errorIndex = isError ? lines.findLastIndex(line => this.withKind(line, "error")) : -1;
    return lines
      .map((line, index) => {
        const kinds = index === errorIndex ? (["error"] as const) : KINDS;
        return kinds.map(kind => this.withKind(line, kind)).find(Boolean) ?? line;
      })
      .join("\n");
  }

  /** Returns a line with its kind in plain text, or `undefined` if the line cannot have that kind. */
  private withKind(line: string, kind: (typeof KINDS)[number]): string | undefined {
    const start = line.indexOf(this.masked[kind]);
    const source = line.slice(0, Math.max(start, 0));
    if (!/^[^:\s][^:]*$/.test(source)) return undefined;
    return source + PHRASES[kind] + line.slice(start + this.masked[kind].length);
  }
}
