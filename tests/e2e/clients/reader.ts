import * as assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { chmod, cp, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { homedir, tmpdir } from "node:os";
import * as path from "node:path";

import { execa } from "execa";
import { parseDocument } from "yaml";

import { installApprox } from "../../../lab/packages/approx";
import { withCleanup } from "../../../lab/with-lab";
import { type Fence, fencesOf } from "../../../tools/markdown";
import { say } from "../runner/make-world";
import type { World } from "../runner/world";
import { copyExamples } from "./project";
import { type Answers, Terminal } from "./terminal";

const ROOT = path.resolve(__dirname, "../../..");
/** The files that are copied, not linked: `pulumi config set` writes beside the project's file. */
const OWN_FILES = ["Pulumi.yaml", "Pulumi.dev.yaml"];
/** The passphrase of the secrets in the reader's state. */
export const PASSPHRASE = "correct horse";
/** The prompt of `pulumi config set`, but not its redrawn copies, which follow the code that clears a line. */
export const VALUE = /(?<!\[K\s*)value: /;
/** The time limit for one block of commands, in ms. */
const LONGEST = 20 * 60_000;

/** Where a reader on a kept cluster goes on. */
interface Place {
  readonly cwd: string;
  readonly substitutes: readonly [string, string][];
}

/** Returns the first block of a page that has this text. */
export function blockOf(page: string, text: string): string {
  const block = fencesOf(readFileSync(path.join(ROOT, page), "utf8")).find(fence =>
    fence.text.includes(text),
  );
  assert.ok(block, `${page} has no block with ${text}`);
  return block.text;
}

export function runnableIn(page: string): Fence[] {
  return fencesOf(readFileSync(path.join(ROOT, page), "utf8")).filter(({ info }) => info === "run");
}

/**
 * A user who follows the documentation in a new terminal, at first in a clone of this repository. The reader has a new home directory,
 * and the lab stands in for DigitalOcean. This needs the Pulumi CLI and root.
 */
export class Reader {
  private readonly terminal: Terminal;
  private cwd: string;
  /** Texts of the manual, each with what the lab has in its place. */
  public readonly substitutes = new Map([
    ["example.com", "example.org"],
    ["example_com", "example_org"],
  ]);
  /** The places of the blocks that `follow` has pasted. */
  public readonly followed = new Set<string>();
  /** What the terminal has shown during the last `follow`. */
  public shown = "";

  private constructor(
    private readonly world: World,
    /** The folder with the clone and the reader's home. */
    private readonly dir: string,
    private readonly more: Readonly<Record<string, string>>,
  ) {
    const kept = world.selection.skipsSetup ? (world.selection.setup.place as Place) : undefined;
    for (const [printed, own] of kept?.substitutes ?? []) this.substitutes.set(printed, own);
    this.cwd = kept?.cwd ?? this.clone;
    const { cwd, environment: env, atHome: wrap } = this;
    this.terminal = new Terminal({ cwd, env, dir, wrap, report: world.report });
  }

  /** Calls `act` with a new reader, and destroys the reader's stack afterwards. */
  public static async begin(
    world: World,
    act: (reader: Reader) => Promise<void>,
    env: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    // This package adds a user. Installed later, it would replace /etc/passwd, and so undo the terminal's mount of that file.
    await installApprox(say);
    // Inside the repository, Node.js would find the repository's packages.
    const dir = await world.selection.once("reader", () => mkdtemp(path.join(tmpdir(), "reader-")));
    await world.selection.once("home", async () => settle(dir, await ownAddress(world)));
    const reader = new Reader(world, dir, env);
    // The nodes have no engine, and the lab has Docker's repository at another address.
    await world.selection.once("mirror", () => reader.configure({ dockerMirror: world.lab.dockerMirror }));
    let isKept = world.selection.options.keep;
    const cleanUp = async () => {
      reader.terminal.close();
      world.selection.setup.place = { cwd: reader.cwd, substitutes: [...reader.substitutes] } satisfies Place;
      if (isKept) return;
      for (const stack of ["dev", "staging", "prod"])
        await reader.run(`! pulumi stack select ${stack} || pulumi destroy --yes --refresh --skip-preview`);
      await rm(dir, { recursive: true });
    };
    await withCleanup(() => act(reader).then(() => (isKept = false)), cleanUp, say);
  }

  /** Pastes the commands of each `console run` of a page into the terminal, or only those below one heading. */
  public async follow(page: string, heading?: string, answers: Answers = []): Promise<void> {
    this.shown = "";
    const blocks = runnableIn(page).filter(block => block.heading === (heading ?? block.heading));
    assert.ok(blocks.length > 0, `${page} has no such commands`);
    for (const { text, line } of blocks) {
      const start = Date.now();
      try {
        this.shown += await this.paste(this.adapted(text), answers);
        this.followed.add(`${page}:${line}`);
      } catch (error) {
        throw new Error(`${page}:${line} does not work as it is written`, { cause: error });
      }
      say(`       ${page}:${line}: ${Math.round((Date.now() - start) / 1000)} s`);
    }
  }

  public adapted(text: string): string {
    return [...this.substitutes].reduce((result, [printed, own]) => result.replaceAll(printed, own), text);
  }

  /** Pastes commands into the terminal, and answers their prompts. */
  public paste(commands: string, more: Answers = [], longestMs = LONGEST): Promise<string> {
    const answers: Answers = [
      ...more,
      [/Passphrase: |New passphrase.*: |Type it again: /, PASSPHRASE],
      [/to remember\): /, PASSPHRASE, "once"],
      // `read` has no prompt of its own.
      ...(commands.includes("pulumi login") ? [[/Logged in to/, PASSPHRASE] as const] : []),
      [VALUE, this.world.lab.token],
      [/Do you want to perform this \w+\?|Continue.*\? \(yes\/no\)/, "yes"],
    ];
    return this.terminal.paste(commands, answers, longestMs * this.world.patience);
  }

  /** Types into the terminal, while a command runs. */
  public type(text: string): void {
    this.terminal.write(text);
  }

  /** Creates a folder, and goes there. */
  public async enter(folder: string): Promise<void> {
    await this.paste(`mkdir -p ${folder} && cd ${folder}`);
    this.workIn(folder);
  }

  /** Changes the folder of all methods but `paste`, whose commands do that themselves. */
  public workIn(folder: string): void {
    this.cwd = path.resolve(this.cwd, folder);
  }

  /** Edits the configuration. Its keys are paths such as `ingress.domain`. */
  public async configure(values: Readonly<Record<string, unknown>>, stack = "dev"): Promise<void> {
    const read = async (name: string) => parseDocument(await readFile(path.join(this.cwd, name), "utf8"));
    const [project, document] = [await read("Pulumi.yaml"), await read(`Pulumi.${stack}.yaml`)];
    for (const [key, value] of Object.entries(values))
      document.setIn(["config", ...`${String(project.get("name"))}:${key}`.split(".")], value);
    await this.save(`Pulumi.${stack}.yaml`, document.toString());
  }

  public save(name: string, text: string): Promise<void> {
    return writeFile(path.join(this.cwd, name), text);
  }

  /** Runs commands outside the terminal. @returns their stdout. */
  public async run(commands: string): Promise<string> {
    const [unshare, ...args] = [...this.atHome, "bash", "-euo", "pipefail", "-c", commands];
    const { all, stdout } = await execa(unshare, args, {
      cwd: this.cwd,
      env: { ...this.environment, PULUMI_CONFIG_PASSPHRASE: PASSPHRASE },
      extendEnv: false,
      all: true,
      stdin: "ignore",
      killDescendants: true,
      timeout: LONGEST * this.world.patience,
    });
    this.world.report(all);
    return stdout;
  }

  /** Runs a command of `digitalocean-swarm`, asserts its exit status, and returns what the command has printed. */
  public async swarm(line: string, status = 0): Promise<string> {
    const printed = await this.run(`set +e; digitalocean-swarm ${line} 2>&1; echo "exit $?"`);
    assert.ok(printed.endsWith(`exit ${status}`), `digitalocean-swarm ${line}:\n${printed}`);
    return printed;
  }

  /** Asserts that the Pulumi project has this tarball installed. Two tarballs can have the same version number. */
  public async assertInstalled(tarball: string): Promise<void> {
    const hash = createHash("sha512")
      .update(await readFile(tarball))
      .digest("base64");
    const installed = await readFile(path.join(this.cwd, "node_modules/.package-lock.json"), "utf8");
    assert.ok(installed.includes(`sha512-${hash}`), `the project has not installed ${tarball}`);
  }

  public get clone(): string {
    return path.join(this.dir, "clone");
  }

  /** The command prefix that gives root the reader's home: OpenSSH and Pulumi take the home from /etc/passwd. */
  private get atHome(): readonly [string, ...string[]] {
    const script = 'mount --bind "$0" /etc/passwd && exec "$@"';
    return ["unshare", "--mount", "sh", "-c", script, path.join(this.dir, "passwd")];
  }

  private get environment(): Record<string, string> {
    return {
      NODE_EXTRA_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS ?? "",
      SWARM_USES: process.env.SWARM_USES ?? "",
      ...this.more,
      NODE_OPTIONS: `${this.more.NODE_OPTIONS ?? process.env.NODE_OPTIONS ?? ""} --require ${path.join(this.dir, "bin/fetch.js")}`,
      // npm installs commands into the reader's own `bin`, with this machine's settings and cache.
      npm_config_prefix: this.dir,
      npm_config_userconfig: path.join(homedir(), ".npmrc"),
      npm_config_cache: path.join(homedir(), ".npm"),
      npm_config_progress: "false",
      HOME: path.join(this.dir, "home"),
      PATH: [path.join(this.dir, "bin"), process.env.PATH].join(path.delimiter),
      TERM: "xterm",
      // These lead the provider to the lab, and keep the CLI from the internet.
      DIGITALOCEAN_API_URL: this.world.lab.endpoint,
      PULUMI_SKIP_UPDATE_CHECK: "true",
    };
  }
}

/** Makes a home, and a clone of the repository. @param address - The reader's address, as droplets see it. */
async function settle(dir: string, address: string): Promise<void> {
  const [home, clone, bin] = ["home", "clone", "bin"].map(name => path.join(dir, name)) as [
    string,
    string,
    string,
  ];
  await Promise.all(
    [path.join(home, ".pulumi"), clone, bin].map(folder => mkdir(folder, { recursive: true })),
  );
  const users = await readFile("/etc/passwd", "utf8");
  await writeFile(path.join(dir, "passwd"), users.replace(/^(root:.*:)[^:]*(:[^:]*)$/m, `$1${home}$2`));
  const pulumi = process.env.PULUMI_HOME ?? path.join(homedir(), ".pulumi");
  await symlink(path.join(pulumi, "plugins"), path.join(home, ".pulumi", "plugins"));
  for (const name of await readdir(ROOT))
    if (OWN_FILES.includes(name)) await cp(path.join(ROOT, name), path.join(clone, name));
    else if (name === "examples") await copyExamples(path.join(clone, name));
    else if (!name.startsWith(".")) await symlink(path.join(ROOT, name), path.join(clone, name));
  // This curl and this fetch stand in for api.ipify.org, which cannot know the reader's address in the lab.
  const curl = path.join(bin, "curl");
  await writeFile(curl, `#!/bin/bash\n[[ $* == *api.ipify.org ]] && echo ${address}\n`);
  await chmod(curl, 0o755);
  await writeFile(
    path.join(bin, "fetch.js"),
    `const real = fetch;
globalThis.fetch = async (url, ...more) => url === "https://api.ipify.org" ? new Response("${address}") : real(url, ...more);`,
  );
}

/** Returns the address by which this machine reaches droplets. */
export async function ownAddress(world: World): Promise<string> {
  const [droplet = ""] = (await world.lab.addressesToCome(1)).public;
  const { stdout } = await execa("ip", ["-json", "route", "get", droplet]);
  const [route] = JSON.parse(stdout) as [{ prefsrc: string }];
  return route.prefsrc;
}
