/** Recognizes secrets that others know, and generates new secrets. */
import { randomBytes } from "node:crypto";
import * as path from "node:path";

import {
  isKnownToOthers,
  isNoSecret,
  isPlaceholder,
  keyBytesFor,
  samplesIn,
} from "../../../../components/applications/stack/compose/weak-secrets";
import { isCommitted } from "../../../../components/common/git";
import type { Draft } from "../draft/draft";
import { envFilesOf } from "../draft/env-files";
import { textOf } from "../local-files";

export const randomSecret = (bytes = 32): string => randomBytes(bytes).toString("hex");

/** Returns a random key in hex, unless its name or its placeholder asks for base64. */
export function randomKeyFor(name: string, old = ""): string {
  if (/FERNET/i.test(name)) return `${randomBytes(32).toString("base64url")}=`;
  const isBase64 = /base[-_ ]?64(?!:)/i.test(old) && isPlaceholder(old);
  return isBase64 ? randomBytes(32).toString("base64") : randomSecret(keyBytesFor(name, old));
}

const MIN_LENGTH = 12;

export const isShortOrPlaceholder = (value: string): boolean =>
  !isNoSecret(value) && (value.length < MIN_LENGTH || isKnownToOthers(value));

export function sampleFilesOf(draft: Draft): string[] {
  const folders = new Set([draft.folder, ...envFilesOf(draft).map(file => path.dirname(file))]);
  return [...folders].flatMap(samplesIn);
}

/**
 * Returns a predicate for weak secrets: values that look like placeholders, or that occur in a sample, a
 * compose file or a committed env file. A value that was typed or generated during `init` is never weak.
 */
export function weakSecretPredicate(draft: Draft): (value: string) => boolean {
  const files = [
    ...sampleFilesOf(draft),
    ...draft.application.files,
    ...envFilesOf(draft).filter(isCommitted),
  ];
  const text = files.map(textOf).join("\n");
  const typed = [...draft.variables.values()].map(({ value }) => value);

  return value => !typed.includes(value) && (isShortOrPlaceholder(value) || isKnownToOthers(value, text));
}
