/**
 * The format in which scripts and the program report to `deploy`. The CLI loads this file too, so it imports no library.
 * nodes-program/src/deploy/messages.py writes the same format.
 *
 * A message begins with the line `SOURCE: KIND: TEXT`. Progress has no kind. The program leaves out the source if the
 * message's resource is the source. Further lines of a message are indented, except those of an error, which ends a script.
 */
import { withoutSeparators } from "./masking";

/** `deploy` sets this variable, so that the program's messages have a kind. */
export const MESSAGES_VARIABLE = "DIGITALOCEAN_SWARM_MESSAGES";
/** The variable's value, which names the format: that of this file, with the separators of masking.ts. */
export const WITH_SEPARATORS = "separated";

export const SCRIPT_KINDS = ["plan", "note", "warning", "error", "result"] as const;
const PROGRAM_KINDS = [
  // The name of a stack. The events about that stack may come much later, or never if the update stops.
  "declared-stack",
  // What a release changes.
  "changes",
  // Work on this machine. Details may follow a colon, as in "building web: [2/5] COPY".
  "activity",
  // A URL that has responded.
  "url",
  // A URL that the program will request after the deployment, unless the update has failed by then.
  "unchecked-url",
  // The program has requested the URLs of the stack with this name.
  "checked-stack",
  // The phrases of masking.ts.
  "phrases",
  // The names of services in the compose file, separated by spaces. The source is the stack's name in the swarm.
  "services",
] as const;

export type Kind = "progress" | (typeof SCRIPT_KINDS)[number] | (typeof PROGRAM_KINDS)[number];

export interface Message {
  /** For example `stack shop` or `manager-0`. */
  readonly source?: string;
  readonly kind: Kind;
  text: string;
}

const WITH_KIND = new RegExp(
  `^(?:([^:\\s][^:\\n]*): )?(${[...SCRIPT_KINDS, ...PROGRAM_KINDS].join("|")}): (.*)`,
  "s",
);
const PROGRESS = /^(?:([^:\s][^:\n]*): )?(.*)/s;

export function formatMessage({ source, kind, text }: Message): string {
  return `${source ? `${source}: ` : ""}${kind === "progress" ? "" : `${kind}: `}${text}`;
}

/** Parses `[SOURCE: ][KIND: ]TEXT`. A message without a kind is progress. */
export function parseMessage(formatted: string): Message {
  const [, source, kind, text = ""] = WITH_KIND.exec(formatted) ?? [];
  if (kind) return { source, kind: kind as Kind, text };

  const [, progressSource, progress = ""] = PROGRESS.exec(formatted) ?? [];
  return { source: progressSource, kind: "progress", text: progress };
}

/** Adds a line of a script's stderr to that script's messages. Returns the new message, if the line begins one. */
export function addLine(messages: Message[], line: string): Message | undefined {
  const last = messages.at(-1);
  const message = parseMessage(line);

  // An indented line continues the last message, even if Pulumi has masked the indentation.
  const isIndented = /^\s/.test(line) || (line.startsWith("[secret]") && message.source === undefined);
  // An error continues until its source sends a message that is not progress.
  const continuesError =
    last?.kind === "error" &&
    last.source !== undefined &&
    (message.kind === "progress" || message.source !== last.source);

  if (last && (continuesError || isIndented)) {
    last.text += `\n${line}`;
    return undefined;
  }
  if (!line.trim()) return undefined;

  messages.push(message);
  return message;
}

/** Returns the messages in a script's stderr. Lines without a source come from other programs, and are left out. */
export function messagesIn(stderr: string): Message[] {
  const messages: Message[] = [];
  for (const line of withoutSeparators(stderr).trimEnd().split(/\r?\n/)) addLine(messages, line);
  return messages.filter(({ source }) => source !== undefined);
}
