import * as pulumi from "@pulumi/pulumi";

import type { Reader, Report } from "../../common/reader";
import type { Inputs } from "../commands/script";
import type { BackupOptions } from "./args";
import { isRecipient } from "./recipient";

/** The validated backup settings, with their defaults filled in. */
export interface BackupSettings {
  readonly schedule: pulumi.Input<string>;
  readonly recipient: pulumi.Input<string>;
  /** Where backups are stored, as JSON for `storage.py`. Secret. */
  readonly storage: pulumi.Output<string>;
  /** The backup that a new first manager restores, as input for `restore-backup.py`. Secret. */
  readonly restore?: pulumi.Output<Pick<Inputs["restore-backup"], "STORAGE" | "IDENTITY" | "BACKUP">>;
}

/** Matches S3 object keys that need no quoting or escaping. */
const KEY = /^[\w.-]+(\/[\w.-]+)*$/;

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
  const read = (
    key: string,
    value: pulumi.Input<string | undefined>,
    check: (text: string, report: Report) => void,
  ) =>
    reader.read(`backup.${key}`, value, (text = "", report) => {
      check(text, report);
      return text;
    });
  const { restore } = backup;
  const own = `${pulumi.getProject()}/${pulumi.getStack()}/${name}`;
  const words = pulumi.all({
    endpoint: read("endpoint", backup.endpoint, like(/^https:\/\/([\w.-]+|\[[\da-f:]+\])(:\d{1,5})?$/i, URL)),
    region: read("region", backup.region ?? "us-east-1", like(/^[\w-]+$/, "a region's name")),
    bucket: read("bucket", backup.bucket, like(/^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/, "a bucket's name")),
    prefix: read(
      "prefix",
      backup.prefix ?? own,
      like(KEY, 'a path made of letters, digits, ".", "_", "-" and "/"'),
    ),
    access_key_id: read("accessKeyId", backup.accessKeyId, needed),
    secret_access_key: read("secretAccessKey", backup.secretAccessKey, needed),
  });
  const storage = pulumi.secret(words.apply(known => JSON.stringify(known)));
  const wanted = {
    schedule: read(
      "schedule",
      backup.schedule ?? "daily",
      like(/^[\w*:,./~+ -]+$/, "a schedule in systemd's `OnCalendar` format"),
    ),
    recipient: read("recipient", backup.recipient, checkRecipient),
    storage,
  };
  if (!restore) return wanted;
  return {
    ...wanted,
    restore: pulumi
      .all([
        storage,
        pulumi.secret(read("restore.identity", restore.identity, checkIdentity)),
        restore.object
          ? read("restore.object", restore.object, like(KEY, "the key of a backup in the bucket"))
          : "",
      ])
      .apply(([STORAGE, IDENTITY, BACKUP]) => ({ STORAGE, IDENTITY, BACKUP })),
  };
}

const URL = "the https URL of an S3 API, without a path";

function like(pattern: RegExp, what: string) {
  return (text: string, report: Report): void => {
    if (!pattern.test(text)) report(`"${text}" is not ${what}`);
  };
}

/**
 * Reports a validation error if the string is empty or contains spaces. The message does not quote the string, which
 * may be secret.
 */
function needed(text: string, report: Report): void {
  if (!/^\S+$/.test(text)) report("is empty, or contains spaces");
}

function checkRecipient(text: string, report: Report): void {
  if (text.includes("AGE-SECRET-KEY"))
    report("is the secret key: use the public key, `age1...`, and store the secret key elsewhere");
  else if (!isRecipient(text))
    report(
      `"${text}" is not an age public key; \`age-keygen\` prints one as \`age1...\`, with 62 letters and digits`,
    );
}

function checkIdentity(text: string, report: Report): void {
  if (!/^AGE-SECRET-KEY-1[02-9AC-HJ-NP-Z]{58}$/m.test(text))
    report("does not contain an age secret key, which is a line like `AGE-SECRET-KEY-1...`");
}
