/** Detects secrets and data files that a build could leak into an image. */
import * as path from "node:path";

import type { ValidationError } from "../../../common/errors";
import { isCommitted } from "../../../common/git";
import { readText } from "../../../common/text";
import type { Compose } from "../compose/compose";
import { isEnvFile, parseEnvFile } from "../compose/load/env-file";
import { isSecret } from "../compose/secrecy";
import type { Build } from "../compose/translate/builds";
import { unlessUnreadable } from "../compose/translate/folders";
import { listOf, treeOf } from "../compose/tree";
import { type Entry, ignoreFileOf } from "./context";
import { buildMayRead, destinationsOf, imageOf, isNamedInDockerfile } from "./dockerfile";
import { lineFor } from "./dockerignore";
import { IN_HISTORY } from "./known-secrets";

/** Shorter secrets are not searched for, because they could occur in any text by chance. */
const MIN_SECRET_LENGTH = 8;

const containsSecret = (text: string, secret: string): boolean =>
  secret.trim().length >= MIN_SECRET_LENGTH && text.includes(secret.trim());

/**
 * Returns a validation error if a build's arguments, labels or Dockerfile contain a secret variable, or the value of one of
 * the stack's `secrets`.
 * @param masked - The same build with each secret variable replaced by `HIDDEN`.
 */
export function secretLeakErrors(
  name: string,
  build: Build,
  masked: Build | undefined,
  stack: Compose,
): ValidationError[] {
  const secrets = [
    ...Object.values(stack.contents.secrets).map(data => Buffer.from(data, "base64").toString()),
    ...Object.values(build.secrets).flatMap(secret => ("value" in secret ? secret.value : [])),
  ];

  return (["args", "labels", "dockerfile"] as const).flatMap(key => {
    // Masking changes the setting only if the setting contains a secret variable.
    const hasVariable = JSON.stringify(masked?.[key]) !== JSON.stringify(build[key]);
    const hasValue = Object.values(build[key]).some(text =>
      secrets.some(secret => containsSecret(text, secret)),
    );
    const advice = hasVariable ? ". If the value is not secret, pass it as a plain value in `variables`" : "";
    const reason = `contains a secret, which ${IN_HISTORY}; pass it with \`build.secrets\`${advice}`;
    return hasVariable || hasValue ? { path: `services.${name}.build.${key}`, reason } : [];
  });
}

/** Returns a warning if a build context has files that the stack treats as secret or as data, or the image has an env file. */
export function privateFileWarnings(
  name: string,
  build: Build,
  entries: readonly Entry[],
  stack: Compose,
): string[] {
  const inContext = (file: string) => path.relative(build.context, file).split(path.sep).join("/");
  const absolutePathOf = (file: string) => path.join(build.context, file);
  const files = entries.filter(({ type }) => !type.isDirectory()).map(entry => entry.name);
  const stage = imageOf(build);
  // An earlier stage may copy a file into its output.
  const pathInImage = (file: string) =>
    destinationsOf(absolutePathOf(file), build, [
      ...stage.copies,
      ...(hasSecret(absolutePathOf(file)) ? stage.inputs : []),
    ])[0];

  const envFiles = files.filter(isEnvFile).filter(pathInImage);
  // An image that has the code reveals nothing more by having another file of the repository.
  const uncommitted = [...new Set([...stack.secretFiles.map(inContext), ...envFiles])].filter(
    file => files.includes(file) && !isCommitted(absolutePathOf(file)),
  );

  // A file that a Dockerfile names cannot go into `.dockerignore`, so each such file gets a separate warning.
  const stages = Object.values(stack.builds)
    .filter(other => ignoreFileOf(other) === ignoreFileOf(build))
    .map(imageOf);
  const neededByBuild = uncommitted.filter(file =>
    stages.some(other => isNamedInDockerfile(absolutePathOf(file), other)),
  );
  const warnings = neededByBuild
    .filter(pathInImage)
    .map(
      file =>
        `services.${name}.build: the build needs ${file}, which is not committed. Anybody who pulls the image may be able to read that file. If the file contains no secret, commit it. Otherwise pass the file with \`build.secrets\``,
    );

  // Without a known COPY, the Dockerfile may not have been understood. A wildcard counts as matching any rest.
  const sources = [...stage.copies, ...stage.inputs];
  const mayBeCopied = (file: string) =>
    sources.length === 0 ||
    buildMayRead(absolutePathOf(file), stage) ||
    sources.some(({ from }) => absolutePathOf(file).startsWith(from.replace(/[*?[].*/, "")));
  const secrets = uncommitted.filter(file => !neededByBuild.includes(file) && mayBeCopied(file));
  const dataFolders = Object.values(stack.folders)
    .filter(({ hasFiles }) => hasFiles)
    .map(({ absolutePath }) => inContext(absolutePath))
    .filter(folder => files.some(file => file.startsWith(`${folder}/`)));
  if (secrets.length + dataFolders.length === 0) return warnings;

  // Write one warning for the other files, with the lines to add to `.dockerignore`.
  const kinds = [secrets.length > 0 && "secrets", dataFolders.length > 0 && "data"]
    .filter(Boolean)
    .join(" and ");
  const mounted = listOf(stack.file.services[name]?.secrets).map(secret => treeOf(secret).target);
  const unmountedEnvFiles = secrets.filter(
    file => envFiles.includes(file) && !mounted.includes(pathInImage(file)),
  );
  const advice = [
    unmountedEnvFiles[0] &&
      `If the application reads ${unmountedEnvFiles.join(" or ")} from the image, first add that file to the service's \`env_file\`, and mount the file with \`:ro\` where the application expects it, such as ${pathInImage(unmountedEnvFiles[0])}.`,
    secrets.some(file => isEnvFile(file) && buildMayRead(absolutePathOf(file), stage)) &&
      "If the build reads values from an env file, first pass those values in `build.args`, and any secrets in `build.secrets`.",
    `Add these lines at the end of ${ignoreFileOf(build)}:`,
  ];

  const lines = [...new Set([...secrets, ...dataFolders])].map(file => `\n    ${lineFor(file)}`);
  return [
    ...warnings,
    `services.${name}.build: the build context has files with ${kinds}, and \`COPY\` can put those files into the image. ${advice.filter(Boolean).join(" ")}${lines.join("")}`,
  ];
}

/** Returns whether an env file has a secret. */
function hasSecret(envFile: string): boolean {
  const settings = parseEnvFile(unlessUnreadable(() => readText(envFile)) ?? "", () => undefined);
  return settings.some(({ name, value }) => value && isSecret(name, value));
}
