/** Splits a command that is one text as Compose does: https://github.com/mattn/go-shellwords/blob/v1.0.14/shellwords.go */
import { list, type Shape, text } from "./shapes";

/** The shape of `command` and `entrypoint`. A text stays one if Docker splits it in the same way. */
export const command: Shape<string | string[]> = (value, at, complain) => {
  if (typeof value !== "string") return list(text)(value, at, complain);
  const line = text(value, at, complain);
  const words = line === undefined ? line : wordsOf(line, reason => complain(at, reason));
  return words?.length && !/[#\\`(]/.test(value) ? value : words;
};

/** The sign that ends each kind of quotes. Compose keeps `...` and $(...) in one word, with their signs. */
const CLOSERS: Readonly<Record<string, string>> = { '"': '"', "'": "'", "`": "`", "(": ")" };

/** Returns the words of a command; `undefined` after a fault. */
export function wordsOf(line: string, report: (reason: string) => void): string[] | undefined {
  const words: string[] = [];
  let word: string | undefined;
  let closer = "";
  const add = (part: string) => (word = (word ?? "") + part);
  const isKept = () => closer === "`" || closer === ")";
  for (let i = 0; i < line.length; i++) {
    const sign = line.charAt(i);
    if (sign === "\\" && closer !== "'") {
      const next = line.charAt(++i);
      if (next === "") closer = sign;
      add(isKept() ? sign + next : next === "n" ? "\n" : next === "t" ? "\t" : next);
    } else if (closer) {
      if (sign !== closer || isKept()) add(sign);
      if (sign === closer) closer = "";
    } else if (" \t\r\n".includes(sign)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (";&|<>".includes(sign)) {
      report(
        'has one of the signs ; & | < > outside quotes, where Compose cuts a command off; put it in quotes, or the whole command into `sh -c "..."`',
      );
      return undefined;
    } else {
      closer = sign === "(" && line[i - 1] !== "$" ? "" : (CLOSERS[sign] ?? "");
      add(closer && !isKept() ? "" : sign);
    }
  }
  if (!closer) return word === undefined ? words : [...words, word];
  report("has a quote that is not closed, or ends in a backslash; write the command as a list");
  return undefined;
}
