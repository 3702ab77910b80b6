/** Edits the command that starts a worker. The command keeps its form, its quotes and its variables. */

export type Command = string | readonly string[];

/** Matches the start of a shell's script, such as `sh -c "` or `/bin/bash -lc '`. */
const SHELL = /(?<![\w.-])(ba|da|a|z)?sh( -\w+)* -\w*c\s+["']?/;

/** Matches the text before a word that is only a message, or the value of an option. */
const BEFORE_ARGUMENT = /\becho [^;&|\n]*$| -(?!\w*c\s|- )\S+ $/;

/** Returns where a text starts the program, as the index after the program's name. */
function endOfProgram(text: string, start: RegExp): number | undefined {
  const match = [...text.matchAll(new RegExp(start, "g"))].find(
    ({ index }) => !BEFORE_ARGUMENT.test(text.slice(0, index)),
  );
  return match && match.index + match[0].length;
}

export const startsProgram = (command: Command, start: RegExp): boolean =>
  endOfProgram([command].flat().join(" "), start) !== undefined;

/** Returns the command with an option directly after the program's name. */
export function withOption(command: Command, start: RegExp, option: readonly string[]): Command {
  if (typeof command === "string") {
    const end = endOfProgram(command, start);
    return end === undefined ? command : `${command.slice(0, end)} ${option.join(" ")}${command.slice(end)}`;
  }

  const index = command.findIndex(word => startsProgram(word, start));
  return command.flatMap((word, i) => {
    if (i !== index) return word;
    return /\s/.test(word) ? withOption(word, start, option) : [word, ...option];
  });
}

/**
 * Returns the command with `exec` before the last command of its shell script, because a shell does not pass on
 * the stop signal. Returns a command without a shell unchanged. Returns `undefined` if the script is not a plain
 * sequence of commands, or does not end with the program.
 * @param start - Matches the program, if it is known.
 */
export function withExec(command: Command, start?: RegExp): Command | undefined {
  if (typeof command !== "string") {
    const index = command.findIndex((_, i) => i > 0 && isBeforeScript(command.slice(0, i)));
    if (index < 0) return command;
    const script = scriptWithExec(command[index] ?? "", start);
    return script === undefined ? undefined : command.map((word, i) => (i === index ? script : word));
  }

  const shell = SHELL.exec(command);
  if (!shell) return command;
  const offset = shell.index + shell[0].length;
  const quote = /["']$/.exec(shell[0])?.[0];
  if (!quote || !command.trimEnd().endsWith(quote)) return undefined;

  const script = scriptWithExec(command.trimEnd().slice(offset, -1), start);
  return script === undefined ? undefined : `${command.slice(0, offset)}${script}${quote}`;
}

const isBeforeScript = (words: readonly string[]): boolean =>
  new RegExp(`${SHELL.source}$`).test(`${words.join(" ")} `);

function scriptWithExec(script: string, start?: RegExp): string | undefined {
  // A script with a trap handles the signal itself.
  if (/\btrap /.test(script)) return script;

  // A separator in quotes, or a line break after a backslash, does not end a command.
  const masked = script
    .replace(/[\s;]+$/, "")
    .replaceAll(/"[^"]*"|'[^']*'|\\\n|\d?>&\d/g, text => "_".repeat(text.length));
  const [, before = "", last = ""] = /^((?:[^]*(?:&&|[;\n]))?\s*(?:\w+=\S*\s+)*)([^]*)$/.exec(masked) ?? [];
  if (last.startsWith("exec ")) return script;

  const isPlain = !/[&|()]|^(done|fi|esac|wait|\})(\s|$)/.test(last) && !/(^|[^&])&([^&]|$)/.test(before);
  const rest = script.slice(before.length);
  return isPlain && (!start || startsProgram(rest, start))
    ? `${script.slice(0, before.length)}exec ${rest}`
    : undefined;
}
