/** Asks where Pulumi stores its state, and for the passphrase of the secrets in it. */
import { bucketIn, DEFAULT_REGION, readEndpoint } from "../../../components/swarm/backup/endpoint";
import { run, runInTerminal } from "../../common/process";
import { pulumi } from "../../pulumi/cli";
import { BEFORE_LOGIN } from "../../pulumi/login";
import { type Flags, type Questions, refuse, warn } from "./questions";
import { savedLogin } from "./saved-login";

const HOME = "file://~";
const CLOUD = "https://api.pulumi.com";

export interface Backend {
  readonly url: string;
  /** The `backend.url` of the project, with which other machines find a shared state. */
  readonly sharedUrl?: string;
  /** Where the state is, for the user. */
  readonly location: string;
  readonly hasPassphrase: boolean;
  readonly stack: string;
}

export const parseStackName = (typed: string): string =>
  /^\w[\w.-]*$/.test(typed)
    ? typed
    : refuse('--stack: use only letters, digits, "-", "_" and ".". Do not start with "-" or "."');

/**
 * Returns the URL of the backend that Pulumi is logged in to. Returns `undefined` without a login, or with
 * `--state`.
 */
export async function currentBackendUrl({ state }: Flags): Promise<string | undefined> {
  if (state !== undefined) return undefined;
  const { code, stdout, stderr } = await run("pulumi", ["whoami", "--json", "--non-interactive"]);
  if (code === 0) return (JSON.parse(stdout) as { url: string }).url;

  // A team's state that is unreachable for a moment must not be replaced by the default.
  if ([process.env.PULUMI_BACKEND_URL, process.env.PULUMI_ACCESS_TOKEN, savedLogin()].some(Boolean))
    refuse(
      `Pulumi cannot reach its state. Run \`pulumi login\`, or choose a state with --state${BEFORE_LOGIN}:\n${stderr.trim()}`,
    );
  return undefined;
}

/**
 * Chooses the backend, and an unused name for the Pulumi stack. Logs in if necessary, and puts the
 * passphrase into this process's environment.
 */
export async function promptForBackend(
  questions: Questions,
  project: string,
  currentUrl?: string,
): Promise<Backend> {
  const url = currentUrl ?? (await logIn(questions));
  const stacksJson = await questions.retry(() =>
    pulumi({}, ["stack", "ls", "--all", "--json", "--project", project]),
  );
  const takenNames = (JSON.parse(stacksJson) as { name: string }[]).map(({ name }) => name.split("/").at(-1));
  let { stack = "prod" } = questions.flags;

  while (takenNames.includes(stack)) {
    const conflict = `${withoutPassword(url)} already has the Pulumi stack ${project}/${stack}. Use that stack's project folder, or choose another --name or --stack`;
    questions.explain(conflict);
    stack = await questions.prompt({
      text: "Name of the new Pulumi stack",
      unanswered: conflict,
      parse: parseStackName,
    });
  }

  const hasPassphrase = !url.startsWith("http");
  if (hasPassphrase && !process.env.PULUMI_CONFIG_PASSPHRASE_FILE)
    process.env.PULUMI_CONFIG_PASSPHRASE ??= await questions.prompt({
      text: "New passphrase for the secrets in Pulumi's state",
      variable: "PULUMI_CONFIG_PASSPHRASE",
      isSecret: true,
      isNew: true,
      parse: String,
    });

  return {
    url,
    sharedUrl: sharedUrlOf(url),
    stack,
    location: withoutPassword(url).replace(/^file:\/\/(.*?)\/?$/, "$1/.pulumi on this machine"),
    hasPassphrase,
  };
}

const withoutPassword = (url: string): string =>
  url.replaceAll(/(?<=:)[^/]*(?=@)|(?<=[?&](password|sig|token)=)[^&]*/gi, "[secret]");

/**
 * Returns the backend URL for Pulumi.yaml. Returns `undefined` if the backend is local, or if its URL has a
 * password.
 */
function sharedUrlOf(url: string): string | undefined {
  if (url.startsWith("file:")) return undefined;
  if (url.startsWith("https://app.pulumi.com")) return CLOUD;

  // For another Pulumi Cloud, `pulumi whoami` has the address of the console, and the login that of the API.
  const login = url.startsWith("http") ? (process.env.PULUMI_BACKEND_URL ?? savedLogin() ?? url) : url;
  if (withoutPassword(login) === login) return login;
  warn(
    "the state's URL has a password, so the URL is not written into Pulumi.yaml. On other machines, set PULUMI_BACKEND_URL to that URL",
  );
  return undefined;
}

/**
 * Converts the user's answer to a URL for `pulumi login`. A bucket's HTTPS address is rewritten, because
 * Pulumi would mistake it for a Pulumi Cloud.
 */
function stateUrl(typed: string): string {
  const bucket = bucketIn(typed);
  if (bucket === undefined) return typed.replace(/^local$/i, HOME).replace(/^cloud$/i, CLOUD);
  if (!bucket) refuse(`add the bucket's name, as in ${typed.replace(/\/$/, "")}/BUCKET`);
  const { endpoint, region = DEFAULT_REGION } = readEndpoint({ endpoint: typed, bucket }, refuse);
  // Google alters a header that Pulumi's S3 client signs: https://github.com/rclone/rclone/issues/6670
  if (endpoint === "https://storage.googleapis.com") return `gs://${bucket}`;
  return `s3://${bucket}?endpoint=${endpoint}&region=${region}`;
}

/** Returns the sentence about a bucket's credentials that follows a failed login, or "" for other backends. */
function loginAdvice(url: string): string {
  if (/^gs:|storage\.googleapis\.com/.test(url))
    return ". A bucket at Google needs the URL gs://BUCKET, and `gcloud auth application-default login` or GOOGLE_CREDENTIALS in the environment";
  return url.startsWith("s3:")
    ? ". A bucket needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment"
    : "";
}

/** Prompts for a backend, runs `pulumi login`, and returns the backend's URL. */
function logIn(questions: Questions): Promise<string> {
  if (questions.flags.state === undefined)
    questions.explain(
      "Recommended for Pulumi's state: cloud, or a bucket that the backups' key cannot write to. A local state is lost with this machine, and CI cannot read it.",
    );
  return questions.prompt({
    text: "Where to store Pulumi's state: local, cloud, or a bucket's URL",
    flag: "state",
    byDefault: "local",
    async parse(typed) {
      const url = stateUrl(typed);
      if (!/^\w+:\/\/[^.]/.test(url)) refuse("answer local, cloud, or an absolute URL such as s3://BUCKET");
      if ((process.env.PULUMI_BACKEND_URL ?? url) !== url)
        refuse("PULUMI_BACKEND_URL names another state: unset that variable");

      const flags = url.startsWith("http") ? questions.pulumiFlags : ["--non-interactive"];
      return (await runInTerminal("pulumi", ["login", url, ...flags])) === 0
        ? url
        : refuse(`\`pulumi login\` has failed${loginAdvice(url)}`);
    },
  });
}
