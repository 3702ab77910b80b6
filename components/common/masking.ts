/**
 * Keeps Pulumi's masking from changing what a message means. Pulumi replaces each secret of the configuration
 * with `[secret]` in every message, even a value such as `error`:
 * https://github.com/pulumi/pulumi/blob/v3.248.0/pkg/engine/events.go
 *
 * The CLI loads this file too, so it imports no library.
 */

/** A control character that terminals ignore. nodes-program/src/shared/progress.py uses the same character. */
export const SEPARATOR = "\u001f";

/**
 * Puts the separator around each character, so that no secret matches the text: Pulumi masks only values with
 * at least three bytes. The text must be public, because `deploy` shows it whatever the secrets are.
 */
export const unmaskable = (text: string): string => ["", ...Array.from(text), ""].join(SEPARATOR);

export const withoutSeparators = (text: string): string => text.replaceAll(SEPARATOR, "");

/**
 * The phrases that `deploy` must recognize, but that cannot have separators. Pulumi writes some of them. The
 * others come from scripts whose command line must not depend on whether `deploy` runs them. The program
 * logs this list, and so shows `deploy` how Pulumi masks each phrase.
 */
export const PHRASES = {
  warning: ": warning: ",
  note: ": note: ",
  error: ": error: ",
  updateFailed: "update failed",
  previewFailed: "preview failed",
  retry: " due to on-error hook request (",
} as const;
