/** Finds the project's settings in a configuration. components/program/settings.ts reads them, as for the program. */
import { byNamespace, readSettings, type Settings } from "../../components/program/settings";
import { type Config, valuesOf } from "./config";

/** Returns the project's valid settings. */
export function settingsOf({ project, entries }: Config): Settings {
  return readSettings(byNamespace(valuesOf(entries)).get(project) ?? {});
}
