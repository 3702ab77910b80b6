/** Offers volume backups and alerts. The cluster's own validation checks the answers. */
import { Reader } from "../../components/common/reader";
import { resolveAlerts } from "../../components/swarm/alerts";
import { resolveVolumeBackups } from "../../components/swarm/backup/volumes";
import { type Question, type Questions, refuse, say } from "./questions";

type Key = "bucket" | "endpoint" | "accessKeyId" | "secretAccessKey" | "password";
export type Backups = Readonly<Record<Key, string>> & { readonly region?: string };

export async function askBackups(questions: Questions): Promise<Backups | undefined> {
  const answers = { bucket: "", endpoint: "", accessKeyId: "", secretAccessKey: "", password: "" };
  const ask = (key: Key, question: Question, normalize = (typed: string) => typed) =>
    questions.ask({
      ...question,
      parse(typed) {
        answers[key] = normalize(typed);
        validate(`volumeBackups.${key}`, reader => resolveVolumeBackups(reader, "swarm", answers));
        return answers[key];
      },
    });
  const isWanted = questions.flags.backupEndpoint ?? questions.flags.backupAccessKey;
  const bucket = await ask("bucket", {
    text: `S3 bucket for daily backups of your volumes${isWanted ? "" : " (Enter for none)"}`,
    flag: "backupBucket",
    byDefault: isWanted ? undefined : "",
  });
  if (!bucket) return undefined;
  // A control panel shows the endpoint without its scheme, or with the bucket's name in front.
  const endpoint = await ask(
    "endpoint",
    { text: "Its endpoint, such as https://ams3.digitaloceanspaces.com", flag: "backupEndpoint" },
    typed =>
      typed
        .replace(/^(?!\w+:\/\/)/, "https://")
        .replace(/\/$/, "")
        .replace(/\/\/[^.]+\.(?=\w+\.digitaloceanspaces\.com$)/, "//"),
  );
  await ask("accessKeyId", { text: "Access key ID", flag: "backupAccessKey" });
  await ask("secretAccessKey", {
    text: "Secret access key",
    variable: "BACKUP_SECRET_ACCESS_KEY",
    isSecret: true,
  });
  await ask("password", {
    text: "New password for the backups",
    variable: "BACKUP_PASSWORD",
    isSecret: true,
    isNew: true,
  });
  return { ...answers, region: /\/\/s3\.([a-z]{2}-[\w-]+)\./.exec(endpoint)?.[1] };
}

/** Returns the ping URL, or an empty string. */
export function askAlerts(questions: Questions): Promise<string> {
  if (questions.isInteractive)
    say("For alerts, create a check at https://healthchecks.io: period 1 minute, grace time 3 minutes.");
  return questions.ask({
    text: "Its ping URL (Enter for none)",
    variable: "ALERTS_URL",
    isSecret: true,
    byDefault: "",
    parse(url) {
      validate("alerts.url", reader => resolveAlerts(reader, { url }));
      return url;
    },
  });
}

function validate(path: string, resolve: (reader: Reader) => unknown): void {
  const reader = new Reader("init");
  resolve(reader);
  for (const error of reader.errors) if (error.path === path) refuse(`${path}: ${error.reason}`);
}
