import * as assert from "node:assert/strict";
import { cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { LocalWorkspace, type Stack } from "@pulumi/pulumi/automation";
import { execa } from "execa";

import { forThisKernel } from "../../../lab/engine/mesh";
import type { World } from "../runner/world";
import { consoleBlock } from "./readme";

const ROOT = path.resolve(__dirname, "../../..");
/** The time limit for a README's commands. */
const LONGEST_MS = 20 * 60_000;

/** A user's own Pulumi project on the lab, in a folder outside the repository. Only with the Pulumi CLI. */
export class UserProject {
  /** Further variables for its commands. */
  public env: Readonly<Record<string, string>> = {};

  private constructor(
    private readonly world: World,
    public readonly dir: string,
    /** Directory of the state. */
    private readonly backend: string = path.dirname(dir),
  ) {}

  /** Calls `act` with a project of `examples/` that gets the component by `pulumi package add`, as those outside Node.js do. */
  public static async example(
    world: World,
    name: string,
    act: (project: UserProject) => Promise<void>,
  ): Promise<void> {
    await UserProject.within(world, name, act, async ({ dir, pulumi }) => {
      await copyExamples(path.dirname(dir));
      await pulumi("package", "add", ROOT);
    });
  }

  /**
   * Adds the component to an empty project in a compiled language, and compiles the generated SDK.
   * @param files - The contents of the project's files, by name.
   * @param commands - The commands that compile the SDK. They run in its folder.
   */
  public static async compiled(
    world: World,
    language: string,
    files: Readonly<Record<string, string>>,
    commands: readonly string[],
  ): Promise<void> {
    await UserProject.within(
      world,
      language,
      async ({ dir }) => {
        const cwd = path.join(dir, "sdks/digitalocean-swarm");
        for (const command of commands) await execa(command, { shell: true, cwd, stdin: "ignore" });
      },
      async ({ dir, pulumi }) => {
        for (const [name, text] of Object.entries({
          "Pulumi.yaml": `name: swarm-${language}\nruntime: ${language}\n`,
          ...files,
        }))
          await writeFile(path.join(dir, name), text);
        await pulumi("package", "add", ROOT);
      },
    );
  }

  /**
   * Calls `act` with a Node.js project of `examples/`, in a folder that is laid out like a clone of the repository.
   * @param backend - The state directory of another project, whose stack this one refers to. @default one of its own
   */
  public static async nodejs(
    world: World,
    name: string,
    act: (project: UserProject) => Promise<void>,
    backend?: string,
  ): Promise<void> {
    const make = async ({ dir }: UserProject) => {
      // All examples are copied, because one may use the files of another.
      await copyExamples(path.dirname(dir));
      for (const file of ["package.json", "tsconfig.json", "tools/use-sucrase.cjs"])
        await cp(path.join(ROOT, file), path.join(dir, "..", file));
      for (const folder of ["node_modules", "components", "commands", "nodes-program"])
        await symlink(path.join(ROOT, folder), path.join(dir, "..", folder));
    };
    await UserProject.within(world, name, act, make, backend);
  }

  /** Calls `act` with an empty folder as the project. */
  public static empty(world: World, act: (project: UserProject) => Promise<void>): Promise<void> {
    return UserProject.within(world, "mine", act, () => Promise.resolve());
  }

  private static async within(
    world: World,
    name: string,
    act: (project: UserProject) => Promise<void>,
    make: (project: UserProject) => Promise<void>,
    backend?: string,
  ): Promise<void> {
    const outside = await mkdtemp(path.join(tmpdir(), "user-"));
    const project = new UserProject(world, path.join(outside, name), backend);
    try {
      await mkdir(project.dir);
      await make(project);
      await act(project);
    } finally {
      await rm(outside, { recursive: true, force: true });
    }
  }

  private readonly pulumi = async (...args: readonly string[]): Promise<void> => {
    const { all } = await execa("pulumi", [...args, "--color", "never"], {
      cwd: this.dir,
      env: this.environment,
      all: true,
      stdin: "ignore",
    });
    this.world.report(all);
  };

  /**
   * Runs the console block under a heading of the README in a shell.
   * @param own - Placeholders in the commands, each with the value that a reader puts in its place.
   * @param readme - The README's path, relative to the project's folder.
   * @returns what the commands wrote to stdout.
   */
  public async follow(
    heading: string,
    own: Readonly<Record<string, string>> = {},
    readme = "README.md",
  ): Promise<string> {
    let commands = consoleBlock(await readFile(path.join(this.dir, readme), "utf8"), heading);
    for (const [words, mine] of Object.entries(own)) {
      assert.ok(commands.includes(words), `"${heading}" of the README does not say ${words}`);
      commands = commands.replaceAll(words, mine);
    }
    return this.shell(commands);
  }

  /** Gives the cluster of the project's index.ts a `cloudInit`. */
  public async addCloudInit(script: string): Promise<void> {
    await this.insert("index.ts", /new SwarmCluster\(.*\{/, ` cloudInit: ${JSON.stringify(script)},`);
  }

  /** Adds text to a file of the project, after the first match. */
  public async insert(name: string, after: RegExp, text: string): Promise<void> {
    const file = path.join(this.dir, name);
    const before = await readFile(file, "utf8");
    assert.match(before, after);
    await writeFile(
      file,
      before.replace(after, match => match + text),
    );
  }

  /** Runs commands in the project's folder, with the lab's token on stdin for any that prompts for one. */
  public async shell(commands: string): Promise<string> {
    const { lab, report } = this.world;
    const run = execa("bash", ["-euo", "pipefail", "-c", commands], {
      input: `${lab.token}\n`,
      cwd: this.dir,
      env: { ...this.environment, DIGITALOCEAN_API_URL: lab.endpoint },
      all: true,
      killDescendants: true,
      timeout: LONGEST_MS * this.world.patience,
    });
    run.all.on("data", (text: Buffer) => report(text.toString()));
    return (await run).stdout;
  }

  /** Returns the stack's outputs, secret ones in clear text. */
  public async outputs(): Promise<Readonly<Record<string, unknown>>> {
    return JSON.parse(await this.shell("pulumi stack output --json --show-secrets")) as Record<
      string,
      unknown
    >;
  }

  /**
   * Runs `up` with the lab's endpoint, and these keys of the program.
   * @returns the stack's outputs, with secret ones in clear text, and the names of the secret ones.
   */
  public async up(config: Readonly<Record<string, string>>): Promise<UserOutputs> {
    const stack = await this.stack();
    const endpoint = this.world.lab.endpoint;
    await stack.setAllConfig({
      "digitalocean:apiEndpoint": { value: endpoint },
      "digitalocean:token": { value: this.world.lab.token, secret: true },
    });
    for (const [key, value] of Object.entries(config)) await stack.setConfig(key, { value });
    const { outputs, summary } = await stack.up({ onOutput: this.world.report, color: "never" });
    return {
      values: Object.fromEntries(Object.entries(outputs).map(([key, { value }]) => [key, value as unknown])),
      secrets: Object.keys(outputs).filter(key => outputs[key]?.secret),
      changes: summary.resourceChanges ?? {},
    };
  }

  public async destroy(): Promise<void> {
    await (await this.stack()).destroy({ onOutput: this.world.report, color: "never" });
  }

  private stack(): Promise<Stack> {
    return LocalWorkspace.createOrSelectStack(
      { stackName: "lab", workDir: this.dir },
      { envVars: this.environment },
    );
  }

  private get environment(): Record<string, string> {
    return {
      PULUMI_BACKEND_URL: `file://${this.backend}`,
      PULUMI_CONFIG_PASSPHRASE: "lab",
      PULUMI_SKIP_UPDATE_CHECK: "true",
      PULUMI_SKIP_CONFIRMATIONS: "true",
      // npm takes the packages from its cache.
      npm_config_prefer_offline: "true",
      npm_config_ignore_scripts: "true",
      // A dead agent's socket would be an error, and none is needed.
      SSH_AUTH_SOCK: "",
      ...this.env,
    };
  }
}

/** Copies the examples, with ports that answer on this kernel. Their nodes get the lab's fast image, which is Debian 13, too. */
export async function copyExamples(to: string): Promise<void> {
  await cp(path.join(ROOT, "examples"), to, { recursive: true, filter: isOurs });
  for (const name of [
    "ingress/index.ts",
    "two-clusters/index.ts",
    "python/__main__.py",
    "yaml/Pulumi.yaml",
  ]) {
    const file = path.join(to, name);
    await writeFile(file, (await readFile(file, "utf8")).replaceAll("debian-13-x64", "ubuntu-24-04-x64"));
  }
  for (const folder of ["hello", "app/stack"]) {
    const file = path.join(to, folder, "compose.yaml");
    await writeFile(file, await forThisKernel(await readFile(file, "utf8")));
  }
}

/** Returns whether a file belongs to the example, and was not left behind by somebody who tried it. */
function isOurs(file: string): boolean {
  return !["node_modules", "sdks", "venv"].includes(path.basename(file));
}

/** The result of an `up` in a user's project. */
export interface UserOutputs {
  readonly values: Readonly<Record<string, unknown>>;
  readonly secrets: readonly string[];
  /** How many resources were created, updated and so on, by Pulumi's name of the operation. */
  readonly changes: Readonly<Partial<Record<string, number>>>;
}
