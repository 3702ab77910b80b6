/** Recognizes Pulumi's errors about secrets in its stderr. */

export const isWrongPassphrase = (stderr: string): boolean => stderr.includes("incorrect passphrase");

/** Returns whether the passphrase is right, but a value was encrypted with another key. */
export const isUndecryptable = (stderr: string): boolean =>
  stderr.includes("cipher: message authentication failed");
