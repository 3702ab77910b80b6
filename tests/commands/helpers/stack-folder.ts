/** Gives each test a folder, in which it reads a stack. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { toConfigFormat } from "../../../commands/values/layout";
import { Values } from "../../../commands/values/values";
import { readCompose, type Sources } from "../../../components/applications/stack/compose/compose";
import { mapValues } from "../../../components/applications/stack/compose/tree";
import { stackArgsFromConfig } from "../../../components/applications/stack/stored-by-name";
import { save } from "../../unit/helpers/compose/folder";

let folder: string;
beforeEach(() => void (folder = mkdtempSync(path.join(tmpdir(), "env-"))));
afterEach(() => rmSync(folder, { recursive: true }));

export const inStack = (file: string): string => path.join(folder, file);

/** @param services - The keys of each service besides its image. */
export function stackWith(
  services: Record<string, object>,
  stored: Record<string, string> = {},
  more: Partial<Sources> = {},
): Values {
  save(folder, {
    "compose.yaml": JSON.stringify({ services: mapValues(services, keys => ({ image: "shop", ...keys })) }),
  });
  return new Values({
    name: "shop",
    settingPrefix: "stacks.shop.",
    files: [inStack("compose.yaml")],
    profiles: [],
    variables: {},
    storedFiles: Object.fromEntries(Object.entries(stored).map(([file, text]) => [inStack(file), text])),
    ...more,
  });
}

/** Returns the services' environments after a round trip through the configuration's format. */
export function deployedWith(values: Values): Record<string, unknown> {
  const { storedFiles } = stackArgsFromConfig({ storedFiles: toConfigFormat(values) }, (at, reason) => {
    throw new Error(`${at}: ${reason}`);
  });
  const { file, errors } = readCompose({
    ...values.sources,
    storedFiles: storedFiles as Record<string, string>,
  });
  expect(errors).toEqual([]);
  return mapValues(file.services, ({ environment }) => environment ?? {});
}
