/** Shows a stack's values in the user's editor, and applies the lines that differ afterwards. */
import { readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";

import { PrivateFolder } from "../../../components/ssh/private-folder";
import { escaped, parseEnvFile } from "../../../components/stack/compose/load/env-file";
import { interpolate } from "../../../components/stack/compose/load/variables";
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
# A value that refers to another one follows it, unless you change its line.
`;
const HEADING = /^[ \t]*#[ \t]*Services?:(.*)$/gim;

interface Line {
  readonly name: string;
  readonly value: string;
  readonly services: readonly string[];
}

/** @param check - Refuses a result. In a terminal, the user can then correct the file. */
export async function editValues(values: Values, check: (edited: Values) => void): Promise<Values> {
  const before = groupsOf(values).flatMap(({ name, value, services }) =>
    value === undefined ? [] : { name, value, services },
  );
  const folder = new PrivateFolder();
  const file = path.join(folder.path, `${values.sources.name}.env`);
  try {
    writeFileSync(file, textOf(before, values), { mode: 0o600 });
    for (;;) {
      await openEditor(file);
      try {
        const edited = apply(values, before, linesOf(readFileSync(file, "utf8"), values));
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

async function openEditor(file: string): Promise<void> {
  const editor = [process.env.VISUAL, process.env.EDITOR].find(Boolean);
  if (!editor && !process.stdin.isTTY)
    throw new CommandFailed("`env edit` needs a terminal, or an editor in $EDITOR");

  // As for Git, the variable may have options.
  const status = await runInTerminal("/bin/sh", ["-c", `${editor ?? "vi"} "$0"`, file]);
  if (status !== 0)
    throw new CommandFailed(
      `the editor has exited with status ${status}, so nothing was changed. $VISUAL or $EDITOR chooses it`,
    );
}

function textOf(lines: readonly Line[], { services }: Values): string {
  const headings = new Set([...lines.map(line => line.services.join(", ")), ...services].sort());
  const sections = [...headings].map(heading => {
    const below = lines.filter(line => line.services.join(", ") === heading);
    return `\n# Services: ${heading}\n${below.map(({ name, value }) => `${name}=${escaped(value)}\n`).join("")}`;
  });
  return HEADER + sections.join("");
}

function linesOf(saved: string, values: Values): Line[] {
  const text = saved.replaceAll(/\r\n?/g, "\n");
  if (!text.trim()) throw new CommandFailed("the file is empty, so nothing was changed");
  const refuse = (line: number, reason: string): never => {
    throw new CommandFailed(`line ${line} ${reason}`);
  };

  let heading: string | undefined;
  let line = 1;
  return parseEnvFile(text, refuse).map(({ name, value, isLiteral, span: [start, end] }, i, all) => {
    line += text.slice(all[i - 1]?.span[0], start).split("\n").length - 1;
    heading = [...text.slice(all[i - 1]?.span[1], start).matchAll(HEADING)].at(-1)?.[1] ?? heading;
    if (heading === undefined) return refuse(line, 'has no heading such as "# Services: web" above it');
    if (value === undefined) return refuse(line, "is not in the form NAME=value");

    const written = text.slice(start, end).replace(/^[^=:]*.\s*/, "");
    const isAmbiguous = written.startsWith('"')
      ? written.replaceAll(/\\[^]/g, "").includes("$")
      : /\$| #/.test(written);
    if (!isLiteral && isAmbiguous) refuse(line, 'has "$" or "#" in its value; put that in single quotes');
    return {
      name,
      value: isLiteral ? value : interpolate(value, () => undefined),
      services: servicesNamed(heading, values).sort(),
    };
  });
}

function apply(start: Values, before: readonly Line[], after: readonly Line[]): Values {
  const oldLines = byName(before);
  const newLines = byName(after);

  let values = start;
  for (const line of after.filter(
    line => !oldLines.get(line.name)?.some(old => isDeepStrictEqual(old, line)),
  )) {
    const { name, services, value } = line;
    checkName(name);
    if (services.length === 0 && start.named(name).length === 0)
      throw new CommandFailed(`the heading above ${name} names no service`);
    if (
      newLines
        .get(name)
        ?.some(other => other.value !== value && other.services.some(service => services.includes(service)))
    )
      throw new CommandFailed(`a service has two lines for ${name}; delete one`);

    // If only the heading has changed, the other services keep their references.
    const same = oldLines.get(name)?.find(old => old.value === value);
    const added = services.filter(service => !same?.services.includes(service));
    if (!same || added.length > 0) values = setValue(values, { name, services: added }, value);
  }

  for (const { name, services } of before) {
    const kept = newLines.get(name) ?? [];
    const target = {
      name,
      services: services.filter(service => !kept.some(line => line.services.includes(service))),
    };
    const isUnusedDeleted =
      kept.every(line => line.services.length > 0) && entriesOf(values, target).length > 0;
    if (kept.length === 0 && values.named(name).length > 0) values = unsetValue(values, { name });
    else if (services.length > 0 ? kept.length > 0 && target.services.length > 0 : isUnusedDeleted)
      values = unsetValue(values, target);
  }
  return values;
}
