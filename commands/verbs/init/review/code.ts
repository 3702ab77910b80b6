/** Finds development settings in an application's code, which only the user can change. */
import { within } from "../../../../components/stack/compose/load/disk";
import { isLocal } from "../../../../components/stack/compose/translate/folder-kinds";
import type { Draft } from "../draft/draft";
import type { Finding } from "../draft/finding";
import { settingsOf } from "../draft/settings";
import type { ServiceView } from "../draft/view";
import { IN_SETTINGS, KEY_IN_CODE, SETTINGS_FILE } from "../guesses";
import { codeOf, codeWith, pathsIn, shown, textOf } from "../local-files";

export const settingsFilesOf = ({ build }: ServiceView): string[] =>
  build ? pathsIn(build.context, 3).filter(file => SETTINGS_FILE.test(file)) : [];

export function* codeSettings(draft: Draft): Generator<Finding> {
  const variables = settingsOf(draft).map(({ name }) => name);

  for (const file of new Set(draft.view.services.flatMap(settingsFilesOf))) {
    const found = IN_SETTINGS.filter(([pattern, , variable]) => {
      const line = pattern.exec(textOf(file))?.[0];
      const isDefault = line !== undefined && /\(|: \w+ =/.test(line);
      return line && !(isDefault && variables.some(name => variable.test(name)));
    });

    if (found.length > 0)
      yield {
        where: shown(file),
        what: `has ${found.map(([, what]) => what).join(", ")}`,
        todo: "Read these settings from the environment, and set them for production",
      };
  }
}

/** Shorter texts are mostly labels. */
const MIN_KEY_LENGTH = 10;
const MAX_FILES = 5;

function keysIn(file: string, test: (value: string) => boolean): string {
  const matches = [...codeOf(file).matchAll(KEY_IN_CODE)];
  const names = matches.filter(([, , quoted, bare = ""]) => test(quoted ?? bare)).map(([, name]) => name);
  return [...new Set(names)].join(", ");
}

/** Finds keys that everybody with the code knows, and those that a mounted configuration leaves empty. */
export function* keysInCode({ view, folder }: Draft): Generator<Finding> {
  const isKey = (value: string) =>
    value.length >= MIN_KEY_LENGTH && !/^\$|[{<.:]/.test(value) && !/^[A-Z_]+$/.test(value);
  const files = [...new Set(view.services.flatMap(({ build }) => build?.context ?? []))]
    .flatMap(context => codeWith(context, "secret|key"))
    .filter(
      file => !SETTINGS_FILE.test(file) && !/i18n|locales?\/|\/lang\//.test(file) && keysIn(file, isKey),
    );

  for (const file of [...new Set(files)].slice(0, MAX_FILES))
    yield {
      where: shown(file),
      what: `seems to have a secret key in the code (${keysIn(file, isKey)})`,
      todo: "Unless a setting replaces it already, read it from the environment, and give production its own",
    };

  const mounts = view.services.flatMap(({ declared }) => declared.volumes ?? []).filter(isLocal);
  for (const file of new Set(mounts.map(({ source = "" }) => within(folder, source)))) {
    const empty = keysIn(file, value => value === "");
    if (empty)
      yield {
        where: shown(file),
        what: `leaves ${empty} empty`,
        todo: "Fill in that part of the file, if the application needs it",
      };
  }
}
