/** Detects secrets and data files that a build could leak into an image. */
import { readFileSync } from "node:fs";
import * as path from "node:path";

import type { Fault } from "../../common/errors";
import type { Compose } from "../compose/compose";
import { isEnvFile, parseEnvFile } from "../compose/load/env-file";
import { isOptional } from "../compose/load/variables";
import type { Build } from "../compose/translate/builds";
import { unlessUnreadable } from "../compose/translate/folders";
import { type Entry, ignoreFileOf } from "./context";
import { destinationsOf, imageOf } from "./dockerfile";
import { lineFor } from "./dockerignore";

/** Shorter secrets are not searched for, because they could occur in any text by chance. */
const MIN_SECRET_LENGTH = 8;
/** Matches the names of variables that are public by design, such as API keys for the browser. */
const PUBLIC_NAME = /public|publishable|^(vite|react_app|vue_app|gatsby)_/i;
const IN_HISTORY = "anybody who pulls the image could read in the image's history";

const containsSecret = (text: string, secret: string): boolean =>
  secret.trim().length >= MIN_SECRET_LENGTH && text.includes(secret.trim());

/**
 * Returns a validation error if a build's arguments, labels or Dockerfile contain a secret variable, or the value of one of
 * the stack's `secrets`.
 * @param masked - The same build with each secret variable replaced by `HIDDEN`.
 */
export function secretsIn(name: string, build: Build, masked: Build | undefined, stack: Compose): Fault[] {
  const secrets = [
    ...Object.values(stack.contents.secrets).map(data => Buffer.from(data, "base64").toString()),
    ...Object.values(build.secrets).flatMap(secret => ("value" in secret ? secret.value : [])),
  ];
  return (["args", "labels", "dockerfile"] as const).flatMap(key => {
    const hasVariable = JSON.stringify(masked?.[key]) !== JSON.stringify(build[key]);
    const hasValue = Object.values(build[key]).some(text =>
      secrets.some(secret => containsSecret(text, secret)),
    );
    const advice = hasVariable ? ". If the value is not secret, pass it as a plain value in `variables`" : "";
    const reason = `contains a secret, which ${IN_HISTORY}; pass it with \`build.secrets\`${advice}`;
    return hasVariable || hasValue ? { path: `services.${name}.build.${key}`, reason } : [];
  });
}

/** Returns a warning for each build argument that contains the value of a password-like variable from an env file. */
export function likelyPasswordsIn(name: string, { args }: Build, { passwords }: Compose): string[] {
  return Object.entries(args).flatMap(([key, text]) => {
    const [variable] =
      passwords.find(
        ([variable, value]) =>
          !PUBLIC_NAME.test(variable) && (containsSecret(text, value) || (variable === key && value !== "")),
      ) ?? [];
    return variable === undefined || PUBLIC_NAME.test(key)
      ? []
      : `services.${name}.build.args.${key}: contains the value of ${variable}, which ${IN_HISTORY}. If it is a secret, pass it with \`build.secrets\``;
  });
}

/** Returns a warning if a build context has files that the stack treats as secret or as data, or the image has an env file. */
export function privateFilesIn(
  name: string,
  build: Build,
  entries: readonly Entry[],
  stack: Compose,
): string[] {
  const inContext = (absolutePath: string) =>
    path.relative(build.context, absolutePath).split(path.sep).join("/");
  const files = entries.filter(({ type }) => !type.isDirectory()).map(entry => entry.name);
  const { copies, inputs } = imageOf(build);
  const inImage = (name: string) => {
    const file = path.join(build.context, name);
    // An earlier stage may copy a file into its output.
    return destinationsOf(file, build, hasPassword(file) ? [...copies, ...inputs] : copies)[0];
  };
  const envFiles = files.filter(isEnvFile).filter(inImage);
  const secrets = [...stack.secretFiles.map(inContext).filter(file => files.includes(file)), ...envFiles];
  const data = Object.values(stack.folders)
    .filter(({ hasFiles }) => hasFiles)
    .map(({ absolutePath }) => inContext(absolutePath))
    .filter(folder => files.some(file => file.startsWith(`${folder}/`)));
  const found = [...new Set([...secrets, ...data])];
  if (found.length === 0) return [];
  const kinds = [secrets.length > 0 && "secrets", data.length > 0 && "data"].filter(Boolean).join(" and ");
  const [first] = envFiles;
  const keep = first
    ? ` If the application reads ${envFiles.join(" or ")} from its image, first add that file to the service's \`env_file\`, and mount it with \`:ro\` where it was, such as ${inImage(first)}. Values that the build needs belong in \`build.args\`.`
    : "";
  return [
    `services.${name}.build: the build context has files with ${kinds}, which \`COPY\` can put into the image.${keep} Add these lines at the end of ${ignoreFileOf(build)}:${found.map(file => `\n    ${lineFor(file)}`).join("")}`,
  ];
}

function hasPassword(envFile: string): boolean {
  const settings = parseEnvFile(unlessUnreadable(() => readFileSync(envFile, "utf8")) ?? "", () => undefined);
  return settings.some(({ name, value }) => value && !isOptional(name) && !PUBLIC_NAME.test(name));
}
