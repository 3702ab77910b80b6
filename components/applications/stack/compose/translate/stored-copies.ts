/** Warns about stored files that have no effect, or that contradict the stack's variables. */
import * as path from "node:path";

import { quote } from "../../../../common/quote";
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
const REPLACEMENT_CHARACTER = "\ufffd";

/**
 * Returns the advice on how to set a variable: a command for a stack in the configuration, or an argument for a stack
 * in a program.
 * @param services - The services that do not have the variable yet.
 */
export function setValue(
  name: string,
  { settingPrefix }: { readonly settingPrefix?: string },
  services: readonly string[] = [],
): string {
  if (settingPrefix)
    return `run \`digitalocean-swarm env set ${quote(name)}${services.map(service => ` --service ${service}`).join("")}\``;
  return `set ${name} in ${services.length > 0 ? `the stack's \`environment\` of ${services.join(", ")}` : "`variables`"}`;
}

/**
 * Returns the absolute paths of the files in the stack's `storedFiles` that a service gets as a secret or through a
 * bind mount.
 */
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

/** Reports the entries of `storedFiles` that are unused, are damaged, cannot be mounted, or contradict `variables`. */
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
        `nothing reads ${copy}. Name that file in an \`env_file\`, in \`envFiles\` or as a secret's \`file\`, or remove this entry from \`storedFiles\``,
      );

  warnOfRepeatedValues(translation);
  for (const copy of stored.used) {
    const mountingServices = services.filter(service =>
      mountedCopies(service, file, translation).includes(copy),
    );
    warnOfMountedLines(copy, mountingServices, translation);
    warnOfOverriddenLines(copy, mountingServices, translation);

    if (
      stored.mounted.has(copy) &&
      translation.disk.formats.has(copy) &&
      hasJsonLines(stored.read(copy) ?? "")
    )
      translation.addError(
        stored.settingOf(copy),
        'is stored as JSON, but a service mounts the file, and needs NAME=value lines. Store the file again with `pulumi config set --secret --raw --path`: see "Stored files" in docs/variables.md',
      );

    reportDamage(copy, translation);
  }
}

/** Reports a stored file in which Pulumi has replaced bytes that are not UTF-8. A comment in an env file does no harm. */
function reportDamage(copy: string, { disk, addHazard }: TranslationContext): void {
  const texts = disk.isEnvFile(copy) ? [...disk.storedEntries(copy).values()] : [disk.stored.read(copy)];
  if (!texts.some(text => text?.includes(REPLACEMENT_CHARACTER))) return;

  const setting = disk.stored.settingOf(copy);
  addHazard({
    rule: "damaged-stored-file",
    subject: setting,
    path: setting,
    reason:
      "is damaged, because Pulumi keeps only UTF-8 text. Store the file again as UTF-8. If it is binary, store it in base64, and decode it in the container",
  });
}

/**
 * Reports each key of the stack's `environment` that names no service, as happens after a service is renamed.
 * @param written - The services of all profiles.
 */
export function reportUnknownServices(
  written: readonly string[],
  deployed: readonly string[],
  { environment, addHazard }: TranslationContext,
): void {
  for (const key of Object.keys(environment).filter(name => !written.includes(name)))
    addHazard({
      rule: "environment-without-service",
      subject: key,
      path: `environment.${key}`,
      reason: `the compose files have no such service, so no service gets these values. If you have renamed ${key}, rename this key in the stack's settings too. Otherwise remove the key`,
      wasIn: ({ services }) => !services.includes(key),
      // A service that was removed, and has no successor, needs no values.
      isHarmlessAfter: services => services.includes(key) && deployed.every(name => services.includes(name)),
    });
}

const isOverridden = (name: string, written: string, variables: Variables): boolean =>
  (getOwnProperty(variables, name) ?? written) !== written && written !== `\${${name}}`;

/**
 * Warns about the lines of a stored env file that the stack's `variables` override. A stack in a program gets no
 * warning, because a program may override a line on purpose, for example with another resource's output.
 * @param copy - The absolute path of a file in the stack's `storedFiles`.
 * @param mountingServices - The services that mount the file. A line still has an effect if one of these services
 * lacks the variable in its environment.
 */
function warnOfOverriddenLines(
  copy: string,
  mountingServices: readonly DeployedService[],
  { disk, variables, settingPrefix, warn }: TranslationContext,
): void {
  // Only a stack in the configuration has a `settingPrefix`. `formats` lists the files that were parsed as env files.
  if (!settingPrefix || !disk.formats.has(copy)) return;

  const names = [...disk.storedEntries(copy)]
    .filter(([name, value]) => isOverridden(name, value, variables))
    .map(([name]) => name)
    .filter(name => mountingServices.every(service => Object.hasOwn(service.environment, name)));
  if (names.length > 0)
    warn(
      disk.stored.settingOf(copy),
      `the lines of ${names.join(", ")} have no effect, because \`variables\` has different values. Run \`digitalocean-swarm env edit\`, which shows the values in effect, and stores each value only once`,
    );
}

/**
 * Warns if `variables` overrides a stored value that another stored line still contains. For example, an old password
 * that remains in a database URL would lock the application out.
 */
function warnOfRepeatedValues(translation: TranslationContext): void {
  const { disk, variables, warn } = translation;
  const lines = [...disk.stored.used].flatMap(copy =>
    [...disk.storedEntries(copy)].map(([name, value]) => ({ copy, name, value })),
  );

  for (const { name, value } of lines) {
    if (value.length < MIN_REPEATED_LENGTH || !isOverridden(name, value, variables)) continue;

    for (const other of lines)
      if (other.value.includes(value) && !Object.hasOwn(variables, other.name))
        warn(
          `variables.${name}`,
          `has a new value, but ${other.name} in ${disk.stored.settingOf(other.copy)} still contains the old value. To update ${other.name}, ${setValue(other.name, translation)}`,
        );
  }
}

/**
 * Warns if `variables` overrides a line of a stored file, but a service that mounts the file sees only the old value.
 * @param copy - The absolute path of an env file in the stack's `storedFiles`.
 */
function warnOfMountedLines(
  copy: string,
  mountingServices: readonly DeployedService[],
  translation: TranslationContext,
): void {
  const { disk, variables, warn } = translation;
  for (const [name, value] of disk.storedEntries(copy)) {
    if ((getOwnProperty(variables, name) ?? value) === value) continue;

    const lacking = mountingServices
      .filter(service => !Object.hasOwn(service.environment, name))
      .map(service => service.name);
    if (lacking.length > 0)
      warn(
        `variables.${name}`,
        `differs from its line in ${disk.stored.settingOf(copy)}, and that file is mounted unchanged. To give ${lacking.join(", ")} the new value, ${setValue(name, translation, lacking)}`,
      );
  }
}
