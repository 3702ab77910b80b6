/** Warns about stored files that have no effect, or that contradict the stack's variables. */
import * as path from "node:path";

import { quote } from "../../../common/quote";
import { within } from "../load/disk";
import type { ComposeFile } from "../table";
import { own } from "../tree";
import type { TranslationContext } from "./context";
import type { DeployedService } from "./discarded";
import { isLocal } from "./folder-kinds";
import { isInside } from "./folders";

/** A shorter value may occur in another line by chance. */
const MIN_REPEATED_LENGTH = 16;

/** Returns the advice to set a stack variable. */
export const setVariable = (name: string, { settingPrefix }: TranslationContext): string =>
  settingPrefix
    ? `run \`pulumi config set --secret --path ${quote(`${settingPrefix}variables.${name}`)}\``
    : `set ${name} in \`variables\``;

export const passVariable = (name: string, services: readonly string[]): string =>
  `add \`${name}: \${${name}}\` to the \`environment\` of ${services.join(", ")}`;

/** Returns the advice to change a stored file. */
export function editCopy(file: string, { settingPrefix, disk }: TranslationContext): string {
  const setting = disk.stored.settingOf(file);
  const key = quote(settingPrefix + setting);
  return settingPrefix
    ? `edit the copy: \`pulumi config get --path ${key} >FILE\`, then \`pulumi config set --secret --path ${key} <FILE\`, and delete FILE`
    : `edit \`${setting}\``;
}

/** Returns the absolute paths of the stored files that a service mounts. */
export function mountedCopies(
  { declared }: DeployedService,
  file: ComposeFile,
  { disk, project }: TranslationContext,
): string[] {
  const mounted = [
    ...(declared.secrets ?? []).flatMap(({ source = "" }) => own(file.secrets, source)?.file ?? []),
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
  }
}

/** A password that is replaced in its own line, but not in a URL, would lock the application out. */
function warnOfRepeatedValues(translation: TranslationContext): void {
  const { disk, variables, warn } = translation;
  const lines = [...disk.stored.used].flatMap(copy =>
    [...disk.storedEntries(copy)].map(([name, value]) => ({ copy, name, value })),
  );

  for (const { name, value } of lines) {
    if (value.length < MIN_REPEATED_LENGTH || (own(variables, name) ?? value) === value) continue;
    for (const other of lines)
      if (other.value.includes(value) && !Object.hasOwn(variables, other.name))
        warn(
          `variables.${name}`,
          `replaces a value that ${other.name} still has in ${disk.stored.settingOf(other.copy)}. To change it there too, ${setVariable(other.name, translation)}`,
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
    if ((own(variables, name) ?? value) === value) continue;

    const lacking = mounting
      .filter(service => !Object.hasOwn(service.environment, name))
      .map(service => service.name);
    if (lacking.length > 0)
      warn(
        `variables.${name}`,
        `differs from its line in ${disk.stored.settingOf(copy)}, which is mounted unchanged. To use the variable, ${passVariable(name, lacking)}. Or ${editCopy(copy, translation)}`,
      );
  }
}
