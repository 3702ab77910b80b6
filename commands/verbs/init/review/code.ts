/** Finds development settings in an application's code, which only the user can change. */
import type { Draft } from "../draft/draft";
import type { Finding } from "../draft/finding";
import { settingsOf } from "../draft/settings";
import type { ServiceView } from "../draft/view";
import { IN_SETTINGS, SETTINGS_FILE } from "../guesses";
import { pathsIn, shown, textOf } from "../local-files";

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
