import { mkdir, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";
import { stringify } from "yaml";

import { cli } from "../../e2e/clients/commands";
import type { World } from "../../e2e/runner/world";
import { SAMPLE_STACK } from "../samples";

const TIMEOUT_MS = 1_800_000;

/** The folder of a released commit as a Pulumi project, in which a user runs `pulumi` and that commit's `digitalocean-swarm`. */
export class ReleasedProject {
  private readonly env: Readonly<Record<string, string>>;

  /** @param env - Further environment variables of all commands. */
  public constructor(
    private readonly world: World,
    public readonly dir: string,
    env: Readonly<Record<string, string>>,
  ) {
    this.env = {
      ...env,
      PULUMI_BACKEND_URL: `file://${path.join(dir, "state")}`,
      PULUMI_CONFIG_PASSPHRASE: "made-up-passphrase",
      PULUMI_SKIP_UPDATE_CHECK: "true",
      SSH_AUTH_SOCK: "",
      // Releases would otherwise have the name of this machine's user.
      GITHUB_ACTOR: "deployer",
    };
  }

  /** Creates the Pulumi stack, with the lab's configuration and these keys. */
  public async init(keys: Readonly<Record<string, unknown>>): Promise<void> {
    await mkdir(path.join(this.dir, "state"));
    const file = path.join(this.dir, `Pulumi.${SAMPLE_STACK}.yaml`);
    await writeFile(file, stringify({ config: this.world.config(keys) }));
    await this.pulumi(`stack init ${SAMPLE_STACK}`);
  }

  /** Runs `pulumi`, and returns its stdout. */
  public pulumi(line: string, input = ""): Promise<string> {
    return this.run("pulumi", [...line.split(" "), "--non-interactive"], input, 0);
  }

  /** Runs `digitalocean-swarm`, which must exit with `status`, and returns its stdout. */
  public swarm(line: string, { input = "", status = 0 } = {}): Promise<string> {
    const args = [...cli(path.join(this.dir, "commands/cli.ts")), ...line.split(" ")];
    return this.run(process.execPath, args, input, status);
  }

  private async run(
    program: string,
    args: readonly string[],
    input: string,
    status: number,
  ): Promise<string> {
    const options = { cwd: this.dir, env: this.env, input, timeout: TIMEOUT_MS, all: true, reject: false };
    const { exitCode, command, stdout, all = "" } = await execa(program, args, options);
    if (exitCode !== status)
      throw new Error(`${command} has exited with ${exitCode}, not ${status}:\n${all}`);
    if (!args.includes("--show-secrets")) this.world.report(all);
    return stdout;
  }
}
