/** Warns about stored files that have no effect, or that contradict the stack's variables. */
import * as path from "node:path";

import { quote } from "../../../common/quote";
import { within } from "../load/disk";
import { hasJsonLines } from "../load/lines-by-name";
import type { Variables } from "../load/variables";
import type { ComposeFile } from "../table";
import { getOwnProperty } from "../tree";
import type { TranslationContext } from "./context";
import type { DeployedService } from "./discarded";
import { isLocal } from "./folder-kinds";
import { isInside } from "./folders";

/** A shorter value may occur in another line by chance. */
const MIN_REPEATED_LENGTH = 16;

/** Returns the advice to give a name its value. @param services - Those that do not have the name yet. */
export function setValue(
  name: string,
  { settingPrefix }: { readonly settingPrefix?: string },
  services: readonly string[] = [],
): string {
  if (settingPrefix)
    return `run \`digitalocean-swarm env set ${quote(name)}${services.map(service => ` --service ${service}`).join("")}\``;
  return `set ${name} in ${services.length > 0 ? `the stack's \`environment\` of ${services.join(", ")}` : "`variables`"}`;
}

/** Returns the absolute paths of the stored files that a service mounts. */
export function mountedCopies(
  { declared }: DeployedService,
  file: ComposeFile,
  { disk, project }: TranslationContext,
): string[] {
  const mounted = [
    ...(declared.secrets ?? []).flatMap(
      ({ source = "" }) => getOwnProperty(file.secrets, source)?.file ?? [],
    ),
    ...(declared.volumes ?? []).filter(isLocal).map(({ source = "" }) => within(project, source)),
  ];
  return [...disk.stored.used].filter(copy => mounted.some(source => isInside(copy, path.resolve(source))));
}

export function warnOfStoredFiles(
  services: readonly DeployedService[],
  file: ComposeFile,
  translation: TranslationContext,
): void {
  const { stored } = translation.disk;
  for (const copy of stored.keys.keys())
    if (!stored.used.has(copy))
      translation.warn(
        stored.settingOf(copy),
        `nothing reads ${copy}. Name that file in an \`env_file\`, in \`envFiles\` or as a secret's \`file\`, or remove the copy`,
      );

  warnOfRepeatedValues(translation);
  for (const copy of stored.used) {
    const mounting = services.filter(service => mountedCopies(service, file, translation).includes(copy));
    warnOfMountedLines(copy, mounting, translation);
    warnOfOutrankedLines(copy, mounting, translation);

    if (
      stored.mounted.has(copy) &&
      translation.disk.formats.has(copy) &&
      hasJsonLines(stored.read(copy) ?? "")
    )
      translation.addError(
        stored.settingOf(copy),
        "is JSON, but this env file is also mounted unchanged. Store the file as NAME=value lines: see docs/variables.md",
      );

    if (stored.read(copy)?.includes("\ufffd"))
      translation.warn(
        stored.settingOf(copy),
        "is damaged, because Pulumi keeps only UTF-8 text. Store the file again as UTF-8. If it is binary, store it in base64, and decode it in the container",
      );
  }
}

/** The values of a renamed service would be lost without a word. */
export function warnOfUnknownServices(
  known: readonly string[],
  { environment, warn }: TranslationContext,
): void {
  for (const service of Object.keys(environment).filter(name => !known.includes(name)))
    warn(
      `environment.${service}`,
      "the compose files have no such service. Rename or remove this key of the stack's settings",
    );
}

const isOutranked = (name: string, written: string, variables: Variables): boolean =>
  (getOwnProperty(variables, name) ?? written) !== written && written !== `\${${name}}`;

/** A program may replace a line on purpose, as with another resource's output. */
function warnOfOutrankedLines(
  copy: string,
  mounting: readonly DeployedService[],
  { disk, variables, settingPrefix, warn }: TranslationContext,
): void {
  if (!settingPrefix || !disk.formats.has(copy)) return;

  const names = [...disk.storedEntries(copy)]
    .filter(([name, value]) => isOutranked(name, value, variables))
    .map(([name]) => name)
    .filter(name => mounting.every(service => Object.hasOwn(service.environment, name)));
  if (names.length > 0)
    warn(
      disk.stored.settingOf(copy),
      `the lines of ${names.join(", ")} have no effect, because \`variables\` has other values. Run \`digitalocean-swarm env edit\`: it shows the values in effect, and stores each only once`,
    );
}

/** A password that is replaced in its own line, but not in a URL, would lock the application out. */
function warnOfRepeatedValues(translation: TranslationContext): void {
  const { disk, variables, warn } = translation;
  const lines = [...disk.stored.used].flatMap(copy =>
    [...disk.storedEntries(copy)].map(([name, value]) => ({ copy, name, value })),
  );

  for (const { name, value } of lines) {
    if (value.length < MIN_REPEATED_LENGTH || !isOutranked(name, value, variables)) continue;
    for (const other of lines)
      if (other.value.includes(value) && !Object.hasOwn(variables, other.name))
        warn(
          `variables.${name}`,
          `replaces a value that ${other.name} still has in ${disk.stored.settingOf(other.copy)}. To change it there too, ${setValue(other.name, translation)}`,
        );
  }
}

function warnOfMountedLines(
  copy: string,
  mounting: readonly DeployedService[],
  translation: TranslationContext,
): void {
  const { disk, variables, warn } = translation;
  for (const [name, value] of disk.storedEntries(copy)) {
    if ((getOwnProperty(variables, name) ?? value) === value) continue;

    const lacking = mounting
      .filter(service => !Object.hasOwn(service.environment, name))
      .map(service => service.name);
    if (lacking.length > 0)
      warn(
        `variables.${name}`,
        `differs from its line in ${disk.stored.settingOf(copy)}, which is mounted unchanged. To give ${lacking.join(", ")} the value, ${setValue(name, translation, lacking)}`,
      );
  }
}
