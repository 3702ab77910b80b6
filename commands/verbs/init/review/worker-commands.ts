/** Edits the command that starts a worker. The command keeps its form, its quotes and its variables. */

export type Command = string | readonly string[];

/** Matches the start of a shell's script, such as `sh -c "` or `/bin/bash -lc '`. */
const SHELL = /(?<![\w.-])(ba|da|a|z)?sh( -\w+)* -\w*c\s+["']?/;

/** Matches the text before a word that is only a message, or the value of an option. */
const BEFORE_ARGUMENT = /\becho [^;&|\n]*$| -(?!\w*c\s|- )\S+ $/;

/** Matches the text before a word that is certainly run, unlike the last word of `cd /srv/sidekiq` or `make sidekiq`. */
const BEFORE_PROGRAM = new RegExp(
  String.raw`(^|[;&|\n]|${SHELL.source}|\s-- |\b(exec|env|(poetry|uv|pipenv|pdm) run) )\s*(\w+=("[^"]*"|'[^']*'|\S*)\s+)*$`,
);

/** Matches the commands that `exec` cannot run: the shell's own words, and a variable, which may hold a script. */
const SHELL_WORD = /^(done|fi|esac|wait|source|eval|exit|cd|export|set|time|command|[.:!}])(\s|$)|^[#$]/;

const matchesOf = (text: string, start: RegExp): RegExpExecArray[] => [
  ...text.matchAll(new RegExp(start, "g")),
];

export function startsProgram(command: Command, start: RegExp): boolean {
  const text = [command].flat().join(" ");
  return matchesOf(text, start).some(({ index }) => !BEFORE_ARGUMENT.test(text.slice(0, index)));
}

/** Returns the command with an option directly after the program's name, or `undefined` if another program may get it. */
export function withOption(command: Command, start: RegExp, option: readonly string[]): Command | undefined {
  const words = [command].flat();
  for (const [i, word] of words.entries()) {
    const match = matchesOf(word, start).find(({ index }) =>
      BEFORE_PROGRAM.test([...words.slice(0, i), word.slice(0, index)].join(" ")),
    );
    if (!match) continue;

    const end = match.index + match[0].length;
    const edited = `${word.slice(0, end)} ${option.join(" ")}${word.slice(end)}`;
    if (typeof command === "string") return edited;
    return [...words.slice(0, i), ...(/\s/.test(word) ? [edited] : [word, ...option]), ...words.slice(i + 1)];
  }
  return undefined;
}

/** Returns whether a script file passes the stop signal on to the program. */
export const passesSignal = (script: string, start: RegExp): boolean =>
  /\btrap /.test(script) ||
  script
    .replaceAll("\\\n", " ")
    .split("\n")
    .some(line => startsProgram(line, start) && /(?<!bundle )\bexec /.test(line));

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

  const isPlain =
    !/[&|()]/.test(last) &&
    !SHELL_WORD.test(last) &&
    !/(^|[^&])&([^&]|$)/.test(before) &&
    !/`|<</.test(masked);
  const rest = script.slice(before.length);
  return isPlain && (!start || startsProgram(rest, start))
    ? `${script.slice(0, before.length)}exec ${rest}`
    : undefined;
}
