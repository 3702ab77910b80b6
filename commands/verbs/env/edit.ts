/** Shows a stack's values in the user's editor, and applies the lines that differ afterwards. */
import { writeFileSync } from "node:fs";
import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";

import { escaped, parseEnvFile } from "../../../components/applications/stack/compose/load/env-file";
import { interpolate } from "../../../components/applications/stack/compose/load/variables";
import { readText } from "../../../components/common/text";
import { PrivateFolder } from "../../../components/ssh/private-folder";
import { report } from "../../common/print";
import { CommandFailed, runInTerminal } from "../../common/process";
import { prompt } from "../../common/prompt";
import { byName } from "../../values/by-name";
import { entriesOf, setValue, unsetValue } from "../../values/change";
import type { Values } from "../../values/values";
import { groupsOf } from "./groups";
import { checkName, servicesNamed } from "./input";

const HEADER = `# The values in effect. Add, change or delete lines, then save and quit.
# A line applies to the services of the heading above it. You can add headings.
# Put a value with "$" or "#" in single quotes.
# A value that refers to another variable changes with that variable, unless you change its line.
`;
const HEADING = /^[ \t]*#[ \t]*Services?:(.*)$/gim;

interface Line {
  readonly name: string;
  readonly value: string;
  readonly services: readonly string[];
}

/**
 * Opens the values in the user's editor, and returns the edited values.
 * @param check - Throws if the result is invalid. In a terminal, the user can then correct the file.
 */
export async function editValues(values: Values, check: (edited: Values) => void): Promise<Values> {
  const before = groupsOf(values).flatMap(({ name, value, services }) =>
    value === undefined ? [] : { name, value, services },
  );
  const folder = new PrivateFolder();
  const file = path.join(folder.path, `${values.sources.name}.env`);

  try {
    writeFileSync(file, formatEditorFile(before, values), { mode: 0o600 });
    for (;;) {
      await openEditor(file);
      try {
        const edited = applyEdits(values, before, parseEditorFile(readText(file), values));
        check(edited);
        return edited;
      } catch (error) {
        if (!(error instanceof CommandFailed) || !process.stdin.isTTY) throw error;
        report(error.message);
        await prompt("Press Enter to correct this, or Ctrl-C to discard your edits. ");
      }
    }
  } finally {
    folder.remove();
  }
}

/** Opens a file in $VISUAL, $EDITOR or vi, and waits for the editor to exit. Throws if the editor fails. */
async function openEditor(file: string): Promise<void> {
  const editor = [process.env.VISUAL, process.env.EDITOR].find(Boolean);
  if (!editor && !process.stdin.isTTY)
    throw new CommandFailed("`env edit` needs a terminal, or an editor in $EDITOR");

  // As for Git, the variable may have options.
  const status = await runInTerminal("/bin/sh", ["-c", `${editor ?? "vi"} "$0"`, file]);
  if (status !== 0)
    throw new CommandFailed(
      `the editor has exited with status ${status}, so nothing was changed. $VISUAL or $EDITOR selects the editor`,
    );
}

/** Returns the text to edit: `NAME=value` lines, under headings that name their services. */
function formatEditorFile(lines: readonly Line[], { services }: Values): string {
  const headings = new Set([...lines.map(line => line.services.join(", ")), ...services].sort());
  const sections = [...headings].map(heading => {
    const sectionLines = lines.filter(line => line.services.join(", ") === heading);
    return `\n# Services: ${heading}\n${sectionLines.map(({ name, value }) => `${name}=${escaped(value)}\n`).join("")}`;
  });
  return HEADER + sections.join("");
}

/** Parses the saved file. Each line applies to the services in the heading above it. */
function parseEditorFile(saved: string, values: Values): Line[] {
  const text = saved.replaceAll(/\r\n?/g, "\n");
  if (!text.trim()) throw new CommandFailed("the file is empty, so nothing was changed");

  const refuse = (line: number, reason: string): never => {
    throw new CommandFailed(`line ${line} ${reason}`);
  };

  let heading: string | undefined;
  let line = 1;
  return parseEnvFile(text, refuse).map(({ name, value, isLiteral, span: [start, end] }, i, entries) => {
    // Update the line number, and take the last heading between the previous entry and this entry.
    line += text.slice(entries[i - 1]?.span[0], start).split("\n").length - 1;
    heading = [...text.slice(entries[i - 1]?.span[1], start).matchAll(HEADING)].at(-1)?.[1] ?? heading;
    if (heading === undefined) return refuse(line, 'has no heading such as "# Services: web" above it');
    if (value === undefined) return refuse(line, "is not in the form NAME=value");

    // Refuse a value in which "$" could start a reference, or " #" a comment.
    const valueText = text.slice(start, end).replace(/^[^=:]*.\s*/, "");
    const isAmbiguous = valueText.startsWith('"')
      ? valueText.replaceAll(/\\[^]/g, "").includes("$")
      : /\$| #/.test(valueText);
    if (!isLiteral && isAmbiguous)
      refuse(line, 'has "$" or "#" in its value; put the value in single quotes');

    return {
      name,
      value: isLiteral ? value : interpolate(value, () => undefined),
      services: servicesNamed(heading, values).sort(),
    };
  });
}

/**
 * Sets the variables whose lines the user has added or changed, and unsets the variables whose lines are
 * gone.
 */
function applyEdits(start: Values, before: readonly Line[], after: readonly Line[]): Values {
  const oldLines = byName(before);
  const newLines = byName(after);

  const changedLines = after.filter(
    line => !oldLines.get(line.name)?.some(old => isDeepStrictEqual(old, line)),
  );

  // Set the added and changed lines.
  let values = start;
  for (const line of changedLines) {
    const { name, services, value } = line;
    checkName(name);
    if (services.length === 0 && start.named(name).length === 0)
      throw new CommandFailed(`the heading above ${name} names no service. Add a service to that heading`);

    const hasConflict = newLines
      .get(name)
      ?.some(other => other.value !== value && other.services.some(service => services.includes(service)));
    if (hasConflict) throw new CommandFailed(`a service has two lines for ${name}; delete one of the lines`);

    // If only the heading has changed, the other services keep their references.
    const oldLineWithValue = oldLines.get(name)?.find(old => old.value === value);
    const addedServices = services.filter(service => !oldLineWithValue?.services.includes(service));
    if (!oldLineWithValue || addedServices.length > 0)
      values = setValue(values, { name, services: addedServices }, value);
  }

  // Unset each variable for the services that no longer have a line for it. A line without services is an
  // unused value.
  for (const { name, services } of before) {
    const remainingLines = newLines.get(name) ?? [];
    const target = {
      name,
      services: services.filter(service => !remainingLines.some(line => line.services.includes(service))),
    };
    const isUnusedDeleted =
      remainingLines.every(line => line.services.length > 0) && entriesOf(values, target).length > 0;
    const hasLostServices = remainingLines.length > 0 && target.services.length > 0;

    if (remainingLines.length === 0 && values.named(name).length > 0) values = unsetValue(values, { name });
    else if (services.length > 0 ? hasLostServices : isUnusedDeleted) values = unsetValue(values, target);
  }
  return values;
}
