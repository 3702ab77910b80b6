/** Offers volume backups, deletion protection and alerts. The cluster's own validation checks the answers. */
import type { Compose } from "../../../components/applications/stack/compose/compose";
import { listOf, treeOf } from "../../../components/applications/stack/compose/tree";
import { Reader } from "../../../components/common/reader";
import { resolveAlerts } from "../../../components/swarm/alerts";
import {
  AWS_GLOBAL,
  bucketIn,
  DEFAULT_REGION,
  readEndpoint,
} from "../../../components/swarm/backup/endpoint";
import { resolveVolumeBackups } from "../../../components/swarm/backup/volumes";
import { isNone, type Question, type Questions, refuse } from "./questions";

const SYSTEM_PATH = /^\/(dev|proc|sys|run|tmp|var\/(run|log))(\/|$)/;

type Key = "bucket" | "endpoint" | "accessKeyId" | "secretAccessKey" | "password";
export type Backups = Readonly<Record<Key, string>> & { readonly region?: string };

/**
 * Prompts for the bucket and the credentials of volume backups. Returns `undefined` if the user wants no
 * backups.
 * @param state - The URL of Pulumi's state.
 */
export async function promptForBackups(questions: Questions, state: string): Promise<Backups | undefined> {
  const answers: Record<Key, string> & { region?: string } = {
    bucket: "",
    endpoint: "",
    accessKeyId: "",
    secretAccessKey: "",
    password: "",
  };

  // Prompts for one setting, saves the answer in `answers`, and validates it as the cluster would.
  const prompt = (key: keyof Backups, question: Partial<Question<string>> & { text: string }) =>
    questions.prompt({
      ...question,
      async parse(written) {
        const typed = (await question.parse?.(written)) ?? written;
        answers[key] = typed;
        if (typed) validate(`volumeBackups.${key}`, reader => resolveVolumeBackups(reader, "swarm", answers));
        return typed;
      },
    });

  const { backupEndpoint, backupRegion, backupAccessKey } = questions.flags;
  const backupFlag = backupEndpoint ?? backupRegion ?? backupAccessKey;
  let pastedEndpoint: string | undefined;
  const bucket = await prompt("bucket", {
    text: `S3 bucket for daily backups of your volumes${backupFlag ? "" : " (Enter for none)"}`,
    flag: "backupBucket",
    byDefault: backupFlag ? undefined : "",
    parse(typed) {
      if (!backupFlag && isNone(typed)) return "";
      const { name, endpoint } = readBucket(typed);
      pastedEndpoint = endpoint;

      // Compare with the bucket name in the state's URL.
      if (/^\w+:\/\/([^/?]+)/.exec(state)?.[1] === name)
        refuse(
          `${name} has Pulumi's state, and the backups' key would let the droplet overwrite that state. Use another bucket for backups, with its own key`,
        );
      return name;
    },
  });
  if (!bucket) return undefined;
  await prompt("endpoint", {
    text: "Its endpoint, such as https://ams3.digitaloceanspaces.com",
    flag: "backupEndpoint",
    byDefault: pastedEndpoint,
    parse: typed =>
      /[.:]/.test(typed)
        ? typed
        : refuse(
            `"${typed}" is not an address. For that region of Spaces, write https://${typed.toLowerCase()}.digitaloceanspaces.com`,
          ),
  });

  const derived = readEndpoint(answers, refuse);
  if (backupRegion ?? !derived.region)
    await prompt("region", {
      text: "Region of the bucket",
      flag: "backupRegion",
      byDefault: likelyRegion(derived.endpoint),
    });
  await prompt("accessKeyId", { text: "Access key ID", flag: "backupAccessKey" });
  await prompt("secretAccessKey", {
    text: "Secret access key",
    variable: "BACKUP_SECRET_ACCESS_KEY",
    isSecret: true,
  });
  await prompt("password", {
    text: "New password for the backups",
    variable: "BACKUP_PASSWORD",
    isSecret: true,
    isNew: true,
  });

  const { endpoint, region } = readEndpoint(answers, refuse);
  return { ...answers, endpoint, region: region === DEFAULT_REGION ? answers.region : region };
}

/**
 * Returns the bucket name in a typed name, `s3://` URL, ARN, web console URL or HTTPS address. For an HTTPS
 * address, also returns the endpoint. Throws if the text has no bucket name.
 */
function readBucket(typed: string): { name: string; endpoint?: string } {
  const nameInConsoleUrl =
    /^https:\/\/(?:cloud\.digitalocean\.com\/spaces|[\w.-]*(?:console\.aws\.amazon|dash\.cloudflare)\.com\/.*buckets)\/([^/?#]+)/.exec(
      typed,
    )?.[1];
  const nameInAddress = nameInConsoleUrl
    ? undefined
    : (bucketIn(typed) ?? /^https:\/\/[^/]+\/([^/?]+)\/?$/.exec(typed)?.[1]);
  const name = nameInConsoleUrl ?? nameInAddress ?? typed.replaceAll(/^s3:\/\/|^arn:aws:s3:::|\/$/gi, "");
  if (/^(yes|y)?$|[/:]/i.test(name))
    refuse("write only the bucket's name, such as shop-volumes. The next question asks for the endpoint");
  return {
    name,
    endpoint: nameInAddress && readEndpoint({ endpoint: typed, bucket: name }, refuse).endpoint,
  };
}

/** Returns the region to propose for an endpoint that implies none. */
function likelyRegion(endpoint: string): string | undefined {
  if (endpoint === AWS_GLOBAL) return undefined;
  return /\/\/s3\.([a-z]{2}-[\w-]+)\./.exec(endpoint)?.[1] ?? DEFAULT_REGION;
}

/** Proposes `deletionProtection` for an application with data. */
export async function promptForDeletionProtection(questions: Questions, compose: Compose): Promise<boolean> {
  if (!hasData(compose)) return questions.flags.deletionProtection ?? false;
  return questions.confirm(
    "Protect the cluster and its data from `pulumi destroy`",
    true,
    "deletionProtection",
  );
}

/** Returns whether a service or job can write to a named volume, or to a host path that is not the system's. */
function hasData({ file }: Compose): boolean {
  return Object.values(file.services)
    .flatMap(service => listOf(service.volumes).map(treeOf))
    .some(({ source, read_only }) => typeof source === "string" && !read_only && !SYSTEM_PATH.test(source));
}

/** Returns the ping URL, or an empty string. */
export function promptForAlerts(questions: Questions): Promise<string> {
  questions.explain(
    "For alerts, create a check at https://healthchecks.io: period 1 minute, grace time 3 minutes.",
  );
  return questions.prompt({
    text: "Its ping URL (Enter for none)",
    variable: "ALERTS_URL",
    isSecret: true,
    byDefault: "",
    parse(url) {
      if (isNone(url)) return "";
      validate("alerts.url", reader => resolveAlerts(reader, { url }));
      return url;
    },
  });
}

/** Runs the cluster's validation `resolve`, and throws if it reports an error for the argument at `path`. */
function validate(path: string, resolve: (reader: Reader) => unknown): void {
  const reader = new Reader("init");
  resolve(reader);
  for (const error of reader.errors) if (error.path === path) refuse(`${path}: ${error.reason}`);
}
