/** Lays out the text of a message. A command, a URL and a line of a log are never wrapped or shortened. */

const PROGRAM = "(?:digitalocean-swarm|pulumi|docker|doctl|git|sudo|systemctl)";
const LOG_LINE = /^\s*\|( |$)/;
/** An indented line that begins neither a sentence nor an item of a list, such as a command or a stack frame. */
const VERBATIM_LINE = /^\s+(?!\s|- |[A-Z][a-z]*[ ,])/;
const CODE = `\`[^\`]*\`|'${PROGRAM} [^']*'|(?<=^|: )${PROGRAM} .*`;
const WORD = new RegExp(`(?:${CODE}|\\S)+`, "g");
/** A command that ends a sentence such as "To repair it, run `...`." */
const COMMAND_TO_RUN = new RegExp(`\\b([Rr]un):? ([\`'])(${PROGRAM} (?:(?!\\2).)*)\\2(?:\\.?$|\\. )`);
/** `pulumi up` without a flag that `deploy` lacks, either in quotes or alone on its line. */
const PULUMI_UP = /(?<=[`']|^\s+)pulumi up( --stack [^\s`']+| --stack '[^']+')?(?=[`']|$)/g;
/** A user's text, such as a commit's subject, is in double quotes after a parenthesis. That text may contain further quotes. */
const QUOTATION = /(\(".*")/;

const isProse = (line: string): boolean => !LOG_LINE.test(line) && !VERBATIM_LINE.test(line);
const mapLines = (text: string, change: (line: string) => string): string =>
  text.split("\n").map(change).join("\n");
/** Applies `change` to the parts of a line that do not quote a user's text. */
const outsideQuotation = (line: string, change: (text: string) => string): string =>
  line
    .split(QUOTATION)
    .map(part => (QUOTATION.test(part) ? part : change(part)))
    .join("");

/**
 * Replaces `pulumi up` with `digitalocean-swarm deploy` in a message, except in quoted logs and in a user's
 * text.
 */
export function adviseDeploy(text: string): string {
  return mapLines(text, line =>
    LOG_LINE.test(line)
      ? line
      : outsideQuotation(line, part => part.replace(PULUMI_UP, "digitalocean-swarm$1 deploy")),
  );
}

/** Changes each word of a text's prose. Code in quotes stays as it is. */
export function mapWords(text: string, change: (word: string) => string): string {
  const changeWords = (part: string) => part.replace(WORD, word => (/[` ]/.test(word) ? word : change(word)));
  return mapLines(text, line => (isProse(line) ? outsideQuotation(line, changeWords) : line));
}

/** Wraps prose, and puts each command to run on a separate line. */
export function wrap(text: string, columns: number): string {
  return mapLines(text, line => (isProse(line) ? wrapProse(line, columns) : line));
}

/** Wraps one line of prose. A command that follows the word "run" gets a separate, indented line. */
function wrapProse(line: string, columns: number): string {
  const match = COMMAND_TO_RUN.exec(line);
  if (!match || QUOTATION.exec(line)?.[0].includes(match[0])) return wrapLine(line, columns);

  const [sentenceEnd, verb = "", , command = ""] = match;
  const rest = line.slice(match.index + sentenceEnd.length);
  return [
    wrapLine(`${line.slice(0, match.index)}${verb}:`, columns),
    `    ${command}`,
    ...(rest ? [wrapProse(`  ${rest}`, columns)] : []),
  ].join("\n");
}

/** Wraps one line between its words. The further rows are indented. */
export function wrapLine(line: string, columns: number): string {
  if (line.length <= columns) return line;

  const indent = /^ */.exec(line)?.[0] ?? "";
  const [first = "", ...words] = line.match(WORD) ?? [];
  const rows: string[] = [];
  let row = indent + first;
  for (const word of words) {
    if (row.length + 1 + word.length <= columns) row += ` ${word}`;
    else {
      rows.push(row);
      row = `${indent}  ${word}`;
    }
  }
  return [...rows, row].join("\n");
}
