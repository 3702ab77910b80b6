/** A checkout of a small Pulumi project, whose only resource writes a value of the configuration into a file. */
import { spawn } from "node:child_process";
import { readFileSync, symlinkSync } from "node:fs";
import * as path from "node:path";
import { stripVTControlCharacters } from "node:util";

import { run } from "../../../commands/common/process";
import { quote } from "../../../components/common/quote";
import { waitFor } from "../../../lab/engine/wait";
import { commitAll, gitIn } from "../../checkout";
import { save } from "../../unit/helpers/compose/folder";

const ROOT = path.resolve(__dirname, "../../..");
const CLI = [
  process.execPath,
  "-r",
  require.resolve("../../../tools/register.cjs"),
  `${ROOT}/commands/cli.ts`,
]
  .map(quote)
  .join(" ");
const SECONDS = 300;

/** Like a real cluster, the resource keeps a secret in the state. */
const PROGRAM = `const pulumi = require("@pulumi/pulumi");
const { local } = require("@pulumi/command");
new local.Command("site", {
  create: 'printf %s "$VERSION" >"$SITE"',
  environment: { VERSION: new pulumi.Config().require("version"), KEY: pulumi.secret("made-up") },
});
`;

export class Colleague {
  /** @param env - `SITE` is the path of the file with the deployed value. */
  private constructor(
    public readonly dir: string,
    public readonly env: NodeJS.ProcessEnv,
  ) {
    symlinkSync(path.join(ROOT, "node_modules"), path.join(dir, "node_modules"));
  }

  /** Creates the project and its Pulumi stack, and deploys the version `first`. */
  public static async create(dir: string, env: NodeJS.ProcessEnv): Promise<Colleague> {
    save(dir, {
      "Pulumi.yaml": "name: shop\nruntime: { name: nodejs, options: { typescript: false } }\n",
      "package.json": '{ "dependencies": { "@pulumi/command": "*" } }',
      "index.js": PROGRAM,
      ".gitignore": "node_modules\n",
    });
    gitIn(dir, "init");

    const colleague = new Colleague(dir, env);
    await colleague.run("pulumi stack init prod");
    await colleague.release("first");
    return colleague;
  }

  public async clone(dir: string): Promise<Colleague> {
    gitIn(this.dir, "clone", ".", dir);
    const colleague = new Colleague(dir, { ...this.env });
    await colleague.run("pulumi stack select prod");
    return colleague;
  }

  /** The version that is deployed. */
  public get live(): string {
    return readFileSync(this.env.SITE ?? "", "utf8");
  }

  /** Runs a script that must succeed, and returns all that the script has printed. */
  public async run(script: string): Promise<string> {
    const whole = `exec 2>&1; digitalocean-swarm() { ${CLI} "$@"; }\n${script}`;
    const { code, stdout } = await run("bash", ["-ec", whole], {
      cwd: this.dir,
      env: this.env,
      seconds: SECONDS,
    });
    if (code !== 0) throw new Error(`\`${script}\` has failed:\n${stdout}`);
    return stdout;
  }

  public async commit(version: string): Promise<void> {
    await this.run(`pulumi config set version ${version}`);
    commitAll(this.dir, `Show ${version}`);
  }

  public async release(version: string): Promise<string> {
    await this.commit(version);
    return this.run("digitalocean-swarm deploy --yes");
  }

  /** Starts `deploy` in a terminal, and waits for its question. */
  public async startDeploy({ typedPassphrase = "" } = {}): Promise<OpenDeploy> {
    const env = { ...this.env, ...(typedPassphrase && { PULUMI_CONFIG_PASSPHRASE: undefined }) };
    const deploy = new OpenDeploy(this.dir, env);
    if (typedPassphrase) {
      await deploy.shows("Passphrase");
      deploy.type(`${typedPassphrase}\r`);
    }
    await deploy.shows("(yes/no)");
    return deploy;
  }
}

/** A `deploy` that runs in a terminal. */
export class OpenDeploy {
  private static readonly all: OpenDeploy[] = [];
  private shown = "";
  private readonly terminal;
  private isClosed = false;

  public constructor(dir: string, env: NodeJS.ProcessEnv) {
    // `script` stops whenever its child stops, so a shell stays between `script` and `deploy`.
    const command = `sh -c ${quote(`echo "pid $$"; exec ${CLI} deploy`)}; true`;
    this.terminal = spawn("script", ["--quiet", "--flush", "--command", command, "/dev/null"], {
      cwd: dir,
      env: { ...process.env, ...env, SHELL: "/bin/sh" },
      stdio: ["pipe", "pipe", "inherit"],
    });
    this.terminal.stdout.on("data", (text: Buffer) => (this.shown += text.toString()));
    this.terminal.on("close", () => (this.isClosed = true));
    OpenDeploy.all.push(this);
  }

  /** Ends whatever a failed test has left at its question. */
  public static closeAll(): void {
    for (const deploy of OpenDeploy.all.splice(0)) deploy.closeTerminal();
  }

  public get screen(): string {
    return stripVTControlCharacters(this.shown).replaceAll(/\s+/g, " ");
  }

  private get pid(): number {
    return Number(/pid (\d+)/.exec(this.shown)?.[1]);
  }

  /** Waits until the screen has a text `count` times. */
  public shows(text: string, count = 1): Promise<unknown> {
    return this.until(text, () => {
      if (this.isClosed) throw new Error(`\`deploy\` has ended:\n${this.screen}`);
      return this.screen.split(text).length > count;
    });
  }

  public type(keys: string): void {
    this.terminal.stdin.write(keys);
  }

  public signal(signal: "SIGSTOP" | "SIGCONT"): void {
    process.kill(this.pid, signal);
  }

  public closeTerminal(): void {
    this.terminal.kill("SIGKILL");
  }

  /** Waits until `deploy` has ended, and returns the screen. */
  public async end(): Promise<string> {
    await this.until("the end of `deploy`", async () => {
      const { stdout: state } = await run("ps", ["-o", "stat=", "-p", String(this.pid)]);
      return this.isClosed && /^\s*(Z|$)/.test(state);
    });
    return this.screen;
  }

  private until(what: string, isReached: () => boolean | Promise<boolean>): Promise<unknown> {
    const options = { what, timeoutMs: SECONDS * 1000, advice: () => `The terminal shows: ${this.screen}` };
    return waitFor(options, async () => (await isReached()) || undefined);
  }
}
