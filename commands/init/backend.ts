/** Asks where Pulumi stores its state, and for the passphrase of the secrets in it. */
import { pulumi } from "../outputs";
import { run, runInTerminal } from "../process";
import { type Questions, refuse } from "./questions";

const HOME = "file://~";

export interface Backend {
  /** Where the state is, for the user. */
  readonly location: string;
  readonly hasPassphrase: boolean;
}

/** Logs in if necessary, and puts the passphrase into this process's environment. */
export async function askBackend(questions: Questions, project: string, stack: string): Promise<Backend> {
  const url =
    (questions.flags.state === undefined ? await currentUrl() : undefined) ?? (await logIn(questions));
  const listed = await pulumi({}, ["stack", "ls", "--all", "--json", "--project", project]);
  if ((JSON.parse(listed) as { name: string }[]).some(({ name }) => name.split("/").at(-1) === stack))
    refuse(
      `${url} already has the Pulumi stack ${project}/${stack}. Use its project folder, or choose another --name or --stack`,
    );
  const hasPassphrase = !url.startsWith("http");
  if (hasPassphrase && !process.env.PULUMI_CONFIG_PASSPHRASE_FILE)
    process.env.PULUMI_CONFIG_PASSPHRASE ??= await questions.ask({
      text: "New passphrase for the secrets in Pulumi's state",
      variable: "PULUMI_CONFIG_PASSPHRASE",
      isSecret: true,
      isNew: true,
    });
  return { location: url.replace(/^file:\/\/(.*?)\/?$/, "$1/.pulumi on this machine"), hasPassphrase };
}

async function currentUrl(): Promise<string | undefined> {
  const { code, stdout, stderr } = await run("pulumi", ["whoami", "--json", "--non-interactive"]);
  if (code === 0) return (JSON.parse(stdout) as { url: string }).url;
  if (stderr.includes("PULUMI_ACCESS_TOKEN")) return undefined;
  return refuse(`Pulumi cannot reach its state. Run \`pulumi login\`:\n${stderr.trim()}`);
}

function logIn(questions: Questions): Promise<string> {
  return questions.ask({
    text: "Where to store Pulumi's state: local, cloud, or a bucket's URL",
    flag: "state",
    byDefault: "local",
    async parse(typed) {
      const url = typed.replace(/^local$/i, HOME).replace(/^cloud$/i, "https://api.pulumi.com");
      if (!/^\w+:\/\/[^.]/.test(url)) refuse("answer local, cloud, or an absolute URL such as s3://BUCKET");
      if ((process.env.PULUMI_BACKEND_URL ?? url) !== url)
        refuse("PULUMI_BACKEND_URL names another state: unset it");
      const flags = questions.isInteractive && url.startsWith("http") ? [] : ["--non-interactive"];
      return (await runInTerminal("pulumi", ["login", url, ...flags])) === 0
        ? url
        : refuse("`pulumi login` has failed");
    },
  });
}
