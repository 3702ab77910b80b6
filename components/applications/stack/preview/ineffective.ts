/** Warns of inputs that a release takes, but that do not have the effect which people expect. */
import * as path from "node:path";

import type { Snapshot } from "../../../last-state/stacks";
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

/** Returns a note that lists the services whose tag is `latest`, by default too, and that lack `pull_policy: always`. */
export function latestTagNotes({ file, release, builds }: Compose, settingPrefix: string): string[] {
  const names = Object.entries(file.services)
    .filter(([name]) => !getOwnProperty(builds, name) && !release[name]?.always_pull)
    .filter(([, { image }]) => /(:latest|(^|\/)[\w.-]+)$/.test(String(image)))
    .map(([name]) => `services.${name}`);
  if (names.length === 0) return [];

  return [
    `${names.join(", ")}: later deployments do not pull the tag \`latest\` again. To deploy the newest image with that tag, change \`${settingPrefix}redeploy\``,
  ];
}
