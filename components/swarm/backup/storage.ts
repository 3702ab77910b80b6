/** Validates the settings that `backup` and `volumeBackups` have in common. */
import * as pulumi from "@pulumi/pulumi";

import type { Reader, Report } from "../../common/reader";
import type { BackupOptions, BucketOptions } from "./args";
import { DEFAULT_REGION, readEndpoint } from "./endpoint";
import { defaultPrefix } from "./prefix";
import { readSchedule } from "./schedule";

type StorageOptions = BucketOptions & Pick<BackupOptions, "schedule">;

/** Matches S3 object keys that need no quoting or escaping. */
export const KEY = /^[\w.-]+(\/[\w.-]+)*$/;

/** Returns a function that validates a string below the argument `path`. */
export const stringReader =
  (reader: Reader, path: string) =>
  (
    key: string,
    value: pulumi.Input<string | undefined>,
    check: (text: string, report: Report) => void,
  ): pulumi.Input<string> =>
    reader.read(`${path}.${key}`, value, (text = "", report) => {
      check(text, report);
      return text;
    });

/**
 * Validates a backup's S3 settings and schedule. Returns the schedule, and the bucket's address and credentials as
 * secret JSON for `storage.py`.
 *
 * @param path - The argument's name, for errors: `backup` or `volumeBackups`.
 * @param name - The cluster's name.
 */
export function resolveStorage(
  reader: Reader,
  path: string,
  name: string,
  backup: StorageOptions,
): { storage: pulumi.Output<string>; schedule: pulumi.Input<string> } {
  const read = stringReader(reader, path);
  const { endpoint, bucket } = backup;

  const region =
    backup.region === undefined
      ? undefined
      : read("region", backup.region, mustMatch(/^[\w-]+$/, "a region's name"));

  const api = pulumi.output(reader.read(`${path}.endpoint`, { endpoint, bucket, region }, readEndpoint));
  const storageFields = pulumi.all({
    endpoint: api.endpoint,
    region: api.apply(resolved => resolved.region ?? DEFAULT_REGION),
    bucket: read("bucket", bucket, checkBucket),
    prefix: read(
      "prefix",
      backup.prefix ?? defaultPrefix(name),
      mustMatch(KEY, 'a path made of letters, digits, ".", "_", "-" and "/"'),
    ),
    access_key_id: read("accessKeyId", backup.accessKeyId, checkCredential),
    secret_access_key: read("secretAccessKey", backup.secretAccessKey, checkCredential),
  });

  const storage = pulumi.secret(storageFields.apply(resolved => JSON.stringify(resolved)));
  return { storage, schedule: reader.read(`${path}.schedule`, backup.schedule ?? "daily", readSchedule) };
}

/**
 * Reports a validation error unless the name is a valid S3 bucket name. Capital letters get a separate
 * message, because Backblaze B2 displays names with capitals, but accepts them in lower case.
 */
function checkBucket(name: string, report: Report): void {
  const lowerCase = name.toLowerCase();
  if (!/^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/.test(lowerCase))
    report(`"${name}" is not a bucket's name: use 3 to 63 lower case letters, digits, dots and hyphens`);
  else if (name !== lowerCase) report(`"${name}" has capitals: write it in lower case, as "${lowerCase}"`);
}

/** Returns a validator that reports any text that does not match. `what` describes the expected value. */
export function mustMatch(pattern: RegExp, what: string) {
  return (text: string, report: Report): void => {
    if (!pattern.test(text)) report(`"${text}" is not ${what}`);
  };
}

/**
 * Reports a validation error if the string is empty or contains spaces. The message does not quote the string, which
 * may be secret.
 */
function checkCredential(text: string, report: Report): void {
  if (!/^\S+$/.test(text))
    report("is empty, or contains spaces: copy the key again from your storage provider");
}
