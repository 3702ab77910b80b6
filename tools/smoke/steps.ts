/** What a smoke test does with its cluster. It takes the README's path: `init`, `deploy`, and then the other commands. */
import { createHash, randomBytes } from "node:crypto";

import { CommandFailed } from "../../commands/common/process";
import { awaitPage } from "./page";
import type { Project } from "./project";

/** The name of the Pulumi project, and of the Docker stack. */
export const APPLICATION = "app";
/** The port that app/compose.yaml publishes. */
const PORT = 8080;
/** The number of lines in the file that app/encrypted.yaml serves. */
const LINES = 1_000_000;

export interface Settings {
  readonly region: string;
  readonly size: string;
  readonly image: string;
  /** The address by which this machine reaches the internet. */
  readonly address: string;
  readonly domain?: string;
  readonly loadBalancer?: boolean;
  /** Whether to test an encrypted network. */
  readonly encryption: boolean;
  /** Further keys of the configuration, each as `PATH=VALUE`. */
  readonly set: readonly string[];
}

/** A title, and a function that may return a remark for the report. A step that is skipped has the reason instead. */
export type Step = readonly [title: string, act: (() => Promise<string | undefined>) | string];

/** Returns the steps in their order. Each step continues with the cluster that the previous step has left. */
export function stepsOf(project: Project, settings: Settings, signal: AbortSignal): Step[] {
  const user = new User(project, settings, signal);
  const page = settings.domain ? "the page over HTTPS" : "the page";
  return [
    ["Write the project with `init`", () => user.init()],
    ["Deploy a built image and PostgreSQL to two nodes", () => user.createCluster()],
    [`Request ${page}`, () => user.awaitPage("first release")],
    ["Write a row", () => user.writeRow()],
    ["Release a new image", () => user.release("second release")],
    ["Request the new page", () => user.awaitPage("second release")],
    ["Replace the database's node", () => user.replaceWorker()],
    ["Read the row", () => user.readRow()],
    ["Check the status", () => user.checkStatus()],
    ["Check that nothing is left to change", () => user.expectNoChanges()],
    [
      "Send a file through an encrypted network",
      settings.encryption ? () => user.sendEncrypted() : "--no-encryption",
    ],
  ];
}

/** What a user does in the application's folder. */
class User {
  public constructor(
    private readonly project: Project,
    private readonly settings: Settings,
    private readonly signal: AbortSignal,
  ) {}

  /** Runs `init`, and adds a worker to the configuration. */
  public async init(): Promise<undefined> {
    const { project, host, signal } = this;
    const { region, size, image, address, loadBalancer, set } = this.settings;
    const password = randomBytes(16).toString("hex");
    project.transcript.mask(password);
    project.write(".env", `PASSWORD=${password}\n`);
    project.write("web/index.html", "first release");

    const site = host ? [`--domain=${host}`, "--service=web:80"] : [`--port=${PORT}`];
    await project.init(
      [
        ...["--yes", "--no-deletion-protection", `--name=${APPLICATION}`, `--stack=${project.run.name}`],
        ...[`--region=${region}`, `--size=${size}`, `--address=${address}`],
        ...site,
        ...(loadBalancer ? ["--load-balancer"] : []),
      ],
      { signal },
    );

    // The passphrase is saved beside the configuration, so the token must stay in the environment only.
    await this.pulumi("config", "rm", "digitalocean:token");
    await this.configure(
      `name=${project.run.name}`,
      `managers.image=${image}`,
      "workers.worker.count=1",
      `workers.worker.size=${size}`,
      `workers.worker.image=${image}`,
      ...set,
    );
  }

  public async createCluster(): Promise<string> {
    await this.swarm("deploy", "--yes");
    return `Docker ${await this.swarm("ssh", "manager-0", "docker", "version", "--format", "{{.Server.Version}}")}`;
  }

  /** Changes the page in the image's sources, and deploys. */
  public async release(page: string): Promise<undefined> {
    this.project.write("web/index.html", page);
    await this.swarm("deploy", "--yes");
  }

  public async awaitPage(page: string): Promise<undefined> {
    const url = this.host
      ? `https://${this.host}/`
      : `http://${await this.output("controlEndpoint")}:${PORT}/`;
    this.project.transcript.add(`Waiting for ${url} to answer "${page}".`);
    await awaitPage(url, page, this.signal);
  }

  public async writeRow(): Promise<undefined> {
    await this.sql(`INSERT INTO notes VALUES ('${this.project.run.name}')`);
  }

  public async readRow(): Promise<undefined> {
    const { name } = this.project.run;
    const rows = await this.sql("TABLE notes");
    if (rows !== name) throw new CommandFailed(`the table has "${rows}", not "${name}"`);
  }

  public async replaceWorker(): Promise<undefined> {
    const before = await this.output("workers");
    await this.swarm("replace", "worker", "--yes");
    if ((await this.output("workers")) === before)
      throw new CommandFailed("the output `workers` is the same as before");
  }

  public async checkStatus(): Promise<undefined> {
    await this.swarm("status");
  }

  public async expectNoChanges(): Promise<undefined> {
    await this.pulumi("up", "--yes", "--suppress-outputs", "--suppress-progress", "--expect-no-changes");
  }

  /** Turns `swarm.encryptedOverlays` on, deploys a stack with an encrypted network, and downloads its file. */
  public async sendEncrypted(): Promise<string> {
    await this.configure("swarm.encryptedOverlays=true", "stacks.encrypted.compose=../encrypted.yaml");
    await this.swarm("deploy", "--yes");

    const file = Array.from({ length: LINES }, (_, index) => `${index + 1}\n`).join("");
    const checksum = createHash("sha256").update(file).digest("hex");
    const download = "wget -q -T 30 -O /dev/shm/file http://sender/file && sha256sum /dev/shm/file";
    const received = await this.swarm("exec", "encrypted_receiver", "sh", "-c", download);
    if (!received.startsWith(checksum))
      throw new CommandFailed("the file has changed on its way to the other node");
    return `${(file.length / 1e6).toFixed(1)} MB`;
  }

  /** The site gets a name of its own below the domain, so that the test touches no record that exists. */
  private get host(): string | undefined {
    const { domain } = this.settings;
    return domain && `${this.project.run.name}.${domain}`;
  }

  /** Sets keys of the configuration, each given as `PATH=VALUE`. */
  private configure(...pairs: readonly string[]): Promise<string> {
    return this.pulumi("config", "set-all", "--path", ...pairs.map(pair => `--plaintext=${pair}`));
  }

  private output(name: string): Promise<string> {
    const options = { signal: this.signal, isQuiet: true };
    return this.project.pulumi(["stack", "output", name, "--show-secrets"], options);
  }

  private sql(command: string): Promise<string> {
    const flags = ["--username", "postgres", "--tuples-only", "--no-align", "--command", command];
    return this.swarm("exec", `${APPLICATION}_db`, "psql", ...flags);
  }

  private pulumi(...args: readonly string[]): Promise<string> {
    return this.project.pulumi(args, { signal: this.signal });
  }

  private swarm(...args: readonly string[]): Promise<string> {
    return this.project.swarm(args, { signal: this.signal });
  }
}
