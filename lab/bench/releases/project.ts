/** An application with a Pulumi project like that of `init`: one droplet, HTTPS, and an image in the cluster's store. */
import { cp, mkdir, readFile, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";
import { stringify } from "yaml";

import { ask } from "../../../tests/e2e/clients/account-api";
import { pageOf, PROXY, type Site } from "../../../tests/e2e/clients/https";
import type { Outside } from "../../../tests/e2e/fixtures/outside";
import { awaiting } from "../../../tests/e2e/fixtures/public-images/images";
import type { World } from "../../../tests/e2e/runner/world";
import { QUICK_IMAGE } from "../../drivers";
import { DEPLOY, hasDeploy, install } from "./packages";

const SETUP_MS = 900_000;
const DOCKERFILE = `FROM lab/workload:1
COPY server.sh /
CMD ["sh", "/server.sh"]
`;
/** The server keeps responding for a moment after SIGTERM, until the proxy has noticed that the task is stopping. */
const serverScript = (
  revision: number,
): string => `echo "source ${revision}, variable $REVISION" >/tmp/index.html
trap 'sleep 1; exit' TERM
httpd -f -p 8000 -h /tmp &
wait
`;

export type Change = "variable" | "source" | "slow build";

export class Project {
  /** The folder of the Pulumi project. */
  public readonly cwd: string;
  public env: Readonly<Record<string, string>> = {};
  public site: Site;
  private readonly domain: string;
  private readonly revisions: Record<"variable" | "source", number> = { variable: 0, source: 0 };
  private isBuildSlow = false;
  private hasWorker = false;

  /** @param name - The cluster's name. */
  public constructor(
    private readonly world: World,
    private readonly outside: Outside,
    private readonly dir: string,
    private readonly name: string,
  ) {
    this.cwd = path.join(dir, "shop/deploy");
    this.domain = `${name}.example.org`;
    this.site = { name: `shop.${this.domain}`, address: "", ca: "" };
  }

  /** The page that the site serves once the latest edit is live. */
  public get expectedPage(): string {
    return `source ${this.revisions.source}, variable ${this.revisions.variable}\n`;
  }

  /** The environment of a measured command. */
  public get commandEnv(): Readonly<Record<string, string>> {
    return { ...this.env, NEW_REVISION: String(this.revisions.variable) };
  }

  /** Writes the project, and creates its cluster. @param compiled - The folder of the package's version. */
  public async create(compiled: string): Promise<void> {
    this.env = {
      ...(await this.outside.visitorEnvironment()),
      DIGITALOCEAN_API_URL: this.world.lab.endpoint,
      PULUMI_BACKEND_URL: `file://${this.dir}`,
      PULUMI_CONFIG_PASSPHRASE: "bench",
      PULUMI_SKIP_UPDATE_CHECK: "true",
      XDG_CACHE_HOME: path.join(this.dir, "cache"),
    };
    await ask(this.world, "POST", "domains", { name: this.domain });
    await this.writeProject(compiled);
    await this.run(`git init --quiet ..
      pulumi stack init prod
      pulumi config set --secret digitalocean:token ${this.world.lab.token}`);
    await this.commit();

    await this.updateCluster();
    this.env = { ...this.env, SSH_TO_MANAGER: await this.sshCommand() };
    const address = await this.run("pulumi stack output ingressAddress");
    this.site = { ...this.site, address, ca: await this.outside.root() };
    await this.world.eventually(120, "the site's certificate", () => pageOf(this.site));

    // The first preview compiles the manager's scripts, which would slow down the first round.
    await this.edit("variable");
    await this.run("pulumi preview");
  }

  /** Adds a worker to the cluster, and moves the application to the worker. */
  public async moveToWorker(): Promise<void> {
    this.hasWorker = true;
    await this.run(
      `pulumi config set-all --path --plaintext workers.web.count=1 --plaintext workers.web.image=${QUICK_IMAGE}`,
    );
    await this.commit();
    await this.updateCluster();
  }

  /** Commits a change of the application, without releasing the change. */
  public async edit(change: Change): Promise<void> {
    this.revisions[change === "variable" ? change : "source"]++;
    if (change !== "variable") this.isBuildSlow = change === "slow build";
    await this.commit();
  }

  /** Prefers `deploy`, because the `deploy` of 0.11.0 runs a preview if `pulumi up` has changed the cluster before it. */
  private async updateCluster(): Promise<void> {
    await this.run(hasDeploy(this.cwd) ? `${DEPLOY} --yes` : "pulumi up --yes --skip-preview");
  }

  /** Saves the cluster's keys, and returns the OpenSSH command that logs in to its manager. */
  private async sshCommand(): Promise<string> {
    const outputs = await this.run("pulumi stack output --json --show-secrets");
    const { controlEndpoint, sshPrivateKey, sshHostKey } = JSON.parse(outputs) as Record<
      "controlEndpoint" | "sshPrivateKey" | "sshHostKey",
      string
    >;
    const [key, hosts] = [path.join(this.dir, "ssh-key"), path.join(this.dir, "known_hosts")];
    await writeFile(key, sshPrivateKey, { mode: 0o600 });
    await writeFile(hosts, `${controlEndpoint} ${sshHostKey}\n`);
    return `ssh -F none -i ${key} -o UserKnownHostsFile=${hosts} root@${controlEndpoint}`;
  }

  private async writeProject(compiled: string): Promise<void> {
    await mkdir(this.cwd, { recursive: true });
    await install(compiled, this.cwd);
    for (const name of ["index.js", "package.json"])
      await cp(path.join(compiled, "template", name), path.join(this.cwd, name));
    const template = await readFile(path.join(compiled, "template/Pulumi.yaml"), "utf8");

    const config = {
      "digitalocean:apiEndpoint": this.world.lab.endpoint,
      "shop:name": this.name,
      "shop:region": "fra1",
      "shop:managers": { count: 1, image: QUICK_IMAGE, cloudInit: awaiting(...PROXY) },
      "shop:firewall": { sshFrom: ["198.18.0.0/15"] },
      "shop:ingress": { domain: this.domain, loadBalancer: false, letsEncrypt: this.outside.letsEncrypt },
      "shop:stacks": { shop: { compose: "../compose.yaml", envFiles: [], build: { repository: "cluster" } } },
    };
    await this.save({
      "deploy/Pulumi.yaml": template.replace("${PROJECT}", "shop"),
      "deploy/Pulumi.prod.yaml": stringify({ config }),
      ".dockerignore": "*\n!server.sh\n",
      ".gitignore": "node_modules\n",
    });
  }

  private async commit(): Promise<void> {
    const web = {
      build: ".",
      "x-ports": [`${this.site.name}:8000/https`],
      healthcheck: { test: "wget -qO- 127.0.0.1:8000", interval: "5s", start_period: "1m" },
      environment: { REVISION: String(this.revisions.variable) },
      ...(this.hasWorker && { deploy: { placement: { constraints: ["node.role == worker"] } } }),
    };
    await this.save({
      "compose.yaml": stringify({ services: { web } }),
      // All versions share a builder, so the name keeps one from finding another's step in the cache.
      Dockerfile: DOCKERFILE + (this.isBuildSlow ? `RUN sleep 10 # ${this.name}\n` : ""),
      "server.sh": serverScript(this.revisions.source),
    });
    await this.run(`git add --all
      git -c user.name=bench -c user.email=bench@example.org commit --no-gpg-sign --message Edit`);
  }

  private async save(files: Readonly<Record<string, string>>): Promise<void> {
    for (const [name, text] of Object.entries(files)) await writeFile(path.join(this.cwd, "..", name), text);
  }

  private async run(commands: string): Promise<string> {
    const { cwd, env } = this;
    return (
      await execa("sh", ["-ec", commands], {
        cwd,
        env,
        stdin: "ignore",
        killDescendants: true,
        timeout: SETUP_MS,
      })
    ).stdout;
  }
}
