/**
 * Splits a command string into arguments as Compose does: https://github.com/mattn/go-shellwords/blob/v1.0.14/shellwords.go
 */
import { list, type Shape, string } from "./shapes";

/**
 * Validates `command` and `entrypoint`. A string is split into a list here only if Docker might split it differently from
 * Compose.
 */
export const command: Shape<string | string[]> = (value, at, addError) => {
  if (typeof value !== "string") return list(string)(value, at, addError);
  const line = string(value, at, addError);
  const words = line === undefined ? line : wordsOf(line, reason => addError(at, reason));
  // Keep the string unless it has no words, or has a comment sign, a backslash, a backtick or a parenthesis.
  return words?.length && !/[#\\`(]/.test(value) ? value : words;
};

/**
 * The closing character for each kind of quoting. Compose keeps `...` and $(...) as one argument, including the delimiters.
 */
const CLOSERS: Readonly<Record<string, string>> = { '"': '"', "'": "'", "`": "`", "(": ")" };

/** Splits a command into arguments. Returns `undefined` after reporting a syntax error. */
export function wordsOf(line: string, report: (reason: string) => void): string[] | undefined {
  const words: string[] = [];
  let word: string | undefined;

  // The character that ends the current quotation. Empty outside quotes.
  let closer = "";
  const add = (part: string) => (word = (word ?? "") + part);
  const keepsDelimiters = () => closer === "`" || closer === ")";

  for (let i = 0; i < line.length; i++) {
    const character = line.charAt(i);
    if (character === "\\" && closer !== "'") {
      const next = line.charAt(++i);
      if (next === "") closer = character;
      add(keepsDelimiters() ? character + next : next === "n" ? "\n" : next === "t" ? "\t" : next);
    } else if (closer) {
      if (character !== closer || keepsDelimiters()) add(character);
      if (character === closer) closer = "";
    } else if (" \t\r\n".includes(character)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (";&|<>".includes(character)) {
      report(
        'has one of the characters ; & | < > outside quotes, where Compose would cut the command off; quote the character, or wrap the whole command in `sh -c "..."`',
      );
      return undefined;
    } else {
      closer = character === "(" && line[i - 1] !== "$" ? "" : (CLOSERS[character] ?? "");
      add(closer && !keepsDelimiters() ? "" : character);
    }
  }
  if (!closer) return word === undefined ? words : [...words, word];
  report("has an unclosed quote, or ends in a backslash; write the command as a list");
  return undefined;
}
