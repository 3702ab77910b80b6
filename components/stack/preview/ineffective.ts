/** Warns of inputs that a release takes, but that do not have the effect which people expect. */
import * as path from "node:path";

import type { Snapshot } from "../../last-state/stacks";
import type { Compose } from "../compose/compose";
import { getOwnProperty, listOf, treeOf } from "../compose/tree";

/** The official images of PostgreSQL, MySQL, MariaDB and MongoDB read these only while their volume is empty. */
const INITIAL_PASSWORD = /^(POSTGRES|(MYSQL|MARIADB)(_ROOT)?|MONGO_INITDB_ROOT)_PASSWORD(_FILE)?$/;
const DATA_FOLDER = /\/var\/lib\/(postgresql|mysql)|\/data\/db/;

/**
 * Returns a warning for each changed password variable that a database reads only when it initializes an empty
 * volume.
 */
export function passwordWarnings({ file }: Compose, before: Snapshot, after: Snapshot): string[] {
  const changed = Object.entries(file.services).flatMap(([name, { environment, volumes }]) => {
    const old = getOwnProperty(before.services, name);
    const next = getOwnProperty(after.services, name);
    if (!old || !next || !DATA_FOLDER.test(JSON.stringify(listOf(volumes)))) return [];

    return Object.entries(treeOf(environment)).flatMap(([variable, value]) => {
      // A variable such as POSTGRES_PASSWORD_FILE names a secret, whose hash is under the key `secret TARGET`.
      const files = [String(value), path.basename(String(value))].map(target => `secret ${target}`);
      const hasChanged =
        old.variables[variable] !== next.variables[variable] ||
        files.some(key => old.settings[key] !== next.settings[key]);
      return INITIAL_PASSWORD.test(variable) && variable in old.variables && hasChanged ? [variable] : [];
    });
  });

  return [...new Set(changed)].map(
    variable =>
      `${variable} changes, but a database reads this variable only when its volume is empty. Change the password in the database too: see "A database password" in docs/recipes.md`,
  );
}

/**
 * Returns a warning that lists the services whose tag `latest` this deployment does not pull again.
 * @param isStackUnchanged - If true, images without a tag are listed too, because the user can only have meant to
 * update an image.
 */
export function latestTagWarnings(
  { file, release }: Compose,
  before: Snapshot,
  after: Snapshot,
  isStackUnchanged: boolean,
  settingPrefix: string,
): string[] {
  // Select the services that use `latest`, whose `image` is unchanged, and that lack `pull_policy: always`.
  const names = Object.entries(file.services)
    .filter(([, { image }]) =>
      (isStackUnchanged ? /(:latest|(^|\/)[\w.-]+)$/ : /:latest$/).test(String(image)),
    )
    .map(([name]) => name)
    .filter(
      name =>
        getOwnProperty(before.services, name)?.settings.image ===
        getOwnProperty(after.services, name)?.settings.image,
    )
    .filter(name => !release[name]?.always_pull);
  if (names.length === 0 || (before.redeploy ?? "") !== after.redeploy) return [];

  return [
    `${names.map(name => `services.${name}`).join(", ")}: the tag \`latest\` is not pulled again. To deploy the newest image with that tag, change \`${settingPrefix}redeploy\`. To avoid this warning, use a tag with a fixed version`,
  ];
}
