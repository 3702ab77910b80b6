import * as pulumi from "@pulumi/pulumi";

import type { Reader, Report } from "../../common/reader";
import type { Inputs } from "../commands/script";
import type { BackupOptions } from "./args";
import { isAgePublicKey } from "./recipient";
import { KEY, mustMatch, resolveStorage, stringReader } from "./storage";

/** A time as the keys of backups have it. */
const TIME = /^\d{8}T\d{6}Z$/;

/** The validated backup settings, with their defaults filled in. */
export interface BackupSettings {
  readonly schedule: pulumi.Input<string>;
  readonly recipient: pulumi.Input<string>;
  /** Where backups are stored, as JSON for `storage.py`. Secret. */
  readonly storage: pulumi.Output<string>;
  /** The time up to which backups do not prevent an empty swarm. Empty if it is not set. */
  readonly startEmpty: pulumi.Input<string>;
  /** The backup that a new first manager restores, as input for `restore-backup.py`. Secret. */
  readonly restore?: pulumi.Output<Pick<Inputs["restore-backup"], "STORAGE" | "IDENTITY" | "BACKUP">>;
}

/**
 * Checks the options of the backups and adds their defaults.
 *
 * @param name - The cluster's name.
 */
export function resolveBackup(
  reader: Reader,
  name: string,
  backup: BackupOptions | undefined,
  autolock: boolean,
): BackupSettings | undefined {
  if (!backup) return undefined;

  if (autolock)
    reader.addError(
      "backup",
      "cannot be combined with `swarm.autolock`: Docker cannot restore a locked swarm (https://github.com/moby/moby/issues/36852). Remove one of the two",
    );

  const read = stringReader(reader, "backup");
  const { restore } = backup;
  const { storage, schedule } = resolveStorage(reader, "backup", name, backup);
  const recipient = read("recipient", backup.recipient, checkRecipient);
  const startEmpty =
    backup.startEmpty === undefined
      ? ""
      : read("startEmpty", backup.startEmpty, mustMatch(TIME, "a time in UTC, such as 20270110T093000Z"));
  const settings = { storage, schedule, recipient, startEmpty };
  if (!restore) return settings;

  return {
    ...settings,
    restore: pulumi
      .all([
        storage,
        pulumi.secret(read("restore.identity", restore.identity, checkIdentity)),
        restore.object
          ? read("restore.object", restore.object, mustMatch(KEY, "the key of a backup in the bucket"))
          : "",
      ])
      .apply(([STORAGE, IDENTITY, BACKUP]) => ({ STORAGE, IDENTITY, BACKUP })),
  };
}

/** Reports a validation error unless the text is a public key of the encryption tool age. */
function checkRecipient(text: string, report: Report): void {
  if (text.includes("AGE-SECRET-KEY"))
    report("is the secret key: use the public key, `age1...`, and store the secret key elsewhere");
  else if (!isAgePublicKey(text))
    report(
      `"${text}" is not an age public key; \`age-keygen\` prints one as \`age1...\`, with 62 letters and digits`,
    );
}

function checkIdentity(text: string, report: Report): void {
  if (!/^AGE-SECRET-KEY-1[02-9AC-HJ-NP-Z]{58}$/m.test(text))
    report("does not contain an age secret key, which is a line like `AGE-SECRET-KEY-1...`");
}
