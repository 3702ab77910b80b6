import type { BackupOptions } from "../../../../components";
import type { Case } from "./cases";

/** A key pair of age, made for these tests. */
export const RECIPIENT = "age1c9rkss9vs5l20rs6wg6h3qkwgfq34z2266y9n3q9g6lcs0kf0dqs2l722c";
export const IDENTITY = "AGE-SECRET-KEY-1F8ZVM4K3GQKZFU33Z3VYSZSPRMQN48K2HAFQC5KR3YCJTVYULUWQLJUJVR";
/** The required options of backups. */
export const BACKUP: BackupOptions = {
  endpoint: "https://fra1.digitaloceanspaces.com",
  bucket: "our-backups",
  accessKeyId: "DO00",
  secretAccessKey: "a-secret",
  recipient: RECIPIENT,
};

const one = (title: string, option: keyof BackupOptions, value: string, reason: RegExp | string): Case => [
  title,
  { backup: { ...BACKUP, [option]: value } },
  `backup.${option}`,
  reason,
];
const identity = (title: string, text: string): Case => [
  title,
  { backup: { ...BACKUP, restore: { identity: text } } },
  "backup.restore.identity",
  // The fault does not quote the secret.
  "does not contain an age secret key, which is a line like `AGE-SECRET-KEY-1...`",
];

const { endpoint, accessKeyId, secretAccessKey } = BACKUP;
export const VOLUME_BACKUPS = {
  endpoint,
  bucket: "volumes",
  accessKeyId,
  secretAccessKey,
  password: "a password",
};

export const BACKUP_CASES: Record<string, Case[]> = {
  alerts: [
    ["only the check's ID", { alerts: { url: "5f1e8c2a" } }, "alerts.url", /^is not a ping URL/],
    [
      "the URL for failures",
      { alerts: { url: "https://hc.example/1/fail" } },
      "alerts.url",
      /plain ping URL/,
    ],
  ],
  volumeBackups: [
    [
      "the bucket of `backup`",
      { backup: BACKUP, volumeBackups: { ...VOLUME_BACKUPS, bucket: BACKUP.bucket } },
      "volumeBackups.bucket",
      /expiry rule/,
    ],
    [
      "two lines",
      { volumeBackups: { ...VOLUME_BACKUPS, password: "a\nb" } },
      "volumeBackups.password",
      /^must be one line/,
    ],
    ["no retention", { volumeBackups: { ...VOLUME_BACKUPS, keepDays: 0 } }, "volumeBackups.keepDays", /3650/],
  ],
  backup: [
    one(
      "a storage without TLS",
      "endpoint",
      "http://s3.example.com",
      /is not the https URL of an S3 API, such as/,
    ),
    one("a storage with a path", "endpoint", "https://s3.example.com/x", /contains "x"/),
    one(
      "no bucket",
      "bucket",
      "",
      `"" is not a bucket's name: use 3 to 63 lower case letters, digits, dots and hyphens`,
    ),
    one("a bucket with capitals", "bucket", "Shop-Files", /write it in lower case, as "shop-files"/),
    one("a prefix that ends in a slash", "prefix", "prod/", /^"prod\/" is not a path made of letters/),
    one(
      "no key",
      "secretAccessKey",
      "",
      "is empty, or contains spaces: copy the key again from your storage provider",
    ),
    one("a schedule of two lines", "schedule", "daily\nExecStart=x", /is not a schedule/),
    one("a consent without a time", "startEmpty", "true", /is not a time in UTC, such as \d{8}T/),
    one("a misspelt recipient", "recipient", RECIPIENT.replace(/.$/, "q"), /is not an age public key/),
    one("a recipient that is a word", "recipient", "age1", /is not an age public key/),
    one("the secret key for the public one", "recipient", IDENTITY, /^is the secret key: use the public key/),
    identity("the public key for the secret one", RECIPIENT),
    identity("a misspelt secret key", IDENTITY.slice(0, -1)),
    [
      "beside autolock",
      { backup: BACKUP, swarm: { autolock: true } },
      "backup",
      /^cannot be combined with `swarm\.autolock`: Docker cannot restore a locked swarm/,
    ],
  ],
};
