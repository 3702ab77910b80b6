import type { Entry, Values } from "../../values/values";

/** The services that have one value under one name. */
export interface Group {
  readonly name: string;
  readonly value?: string;
  readonly services: readonly string[];
  readonly sources: readonly string[];
}

/** Groups the entries that have the same name and value, and sorts the groups by name. */
export function groupsOf(
  values: Values,
  entries: readonly Entry[] = values.entries,
  describe: (entry: Entry, values: Values) => string = describeSource,
): Group[] {
  const groups = new Map<string, { name: string; value?: string; members: Entry[] }>();
  for (const entry of entries) {
    const { name, value } = entry;
    const key = JSON.stringify([name, value]);
    const group = groups.get(key) ?? { name, value, members: [] };
    group.members.push(entry);
    groups.set(key, group);
  }

  return [...groups.values()]
    .map(({ name, value, members }) => ({
      name,
      value,
      services: [...new Set(members.flatMap(entry => values.servicesOf(entry)))].sort(),
      sources: [...new Set(members.map(entry => describe(entry, values)))],
    }))
    .sort((a, b) => a.name.localeCompare(b.name, "en"));
}

/** Says where an entry is defined, as in `stored .env`. */
function describeSource({ name, source, variable = name }: Entry): string {
  const where =
    source.place?.kind === "line"
      ? `stored ${source.place.file}`
      : source.file
        ? `local ${source.name}`
        : source.name;
  return where.replaceAll("`", "") + (variable === name ? "" : `, as ${variable}`);
}

/** Like `describeSource`, but says "not set" if a service gets an empty value, or only the default of `${NAME:-default}`. */
export function describeSourceOrLack(entry: Entry, { merged }: Values): string {
  const { name, value, variable } = entry;
  if (value === undefined) return describeSource(entry);

  const given = variable === undefined ? value : merged.lookUp(variable);
  if (given) return describeSource(entry);

  const alias = variable === undefined || variable === name ? "" : `, as ${variable}`;
  if (value !== "") return `not set${alias} (the compose file has a default)`;
  return given === undefined ? `not set${alias}` : `not set (empty in ${describeSource(entry)})`;
}
