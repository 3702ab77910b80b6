import { spawn } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { SCRIPTS } from "../../../components/common/scripts-folder";
import {
  type BOUNDS,
  command,
  input,
  type Inputs,
  type ScriptName,
} from "../../../components/swarm/commands/script";
import { PLACE } from "../../../components/swarm/commands/script-copy";
import { nodeOf, type NodeState } from "./engine-objects";
import { FakeEngine } from "./fake-engine";
import { gossip, routesText } from "./machine";

/** The real programs that the scripts find on a host. docker, curl, systemctl and hostname are fakes. */
const TOOLS =
  "awk base64 bash cat chmod cp cut date df dirname env flock grep gzip head install ln ls mkdir mktemp mv paste python3 rm rmdir sed sh sha256sum sleep sort stat sync tail tar tee timeout tr uniq xargs";

export { SCRIPTS };

/**
 * The clock that Bash reads before a script. Time passes only when the script sleeps, one second for each sleep. So the number
 * of tries within a time limit does not depend on the machine.
 */
export const CLOCK = "unset SECONDS; SECONDS=0; sleep() { SECONDS=$((SECONDS + 1)); }\n";
/** The same clock for Python. It also sets the hostname. */
const PYTHON_CLOCK = `
import os, runpy, sys, time
time.now = 0
time.monotonic = lambda: time.now
time.sleep = lambda _: setattr(time, "now", time.now + 1)
os.uname = lambda: type("Uname", (), {"nodename": "the-host"})
sys.argv = sys.argv[1:]
runpy.run_path(sys.argv[0], run_name="__main__")`;
/** The time limit for a script that hangs, in seconds of the real clock. */
const HANGS = 300;

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

interface RunOptions {
  readonly node?: string;
  readonly bounds?: Partial<Record<keyof typeof BOUNDS, number>>;
  readonly env?: Readonly<Record<string, string>>;
}

const hosts: FakeHost[] = [];
afterEach(() => {
  for (const host of hosts.splice(0)) host.remove();
});

/**
 * A host with only these tools and fakes. It is removed after each test.
 *
 * Like a user's own host, it starts without this package's folders: `state` stands for /var/lib/digitalocean-swarm, and
 * `etc` for /etc/digitalocean-swarm. A script must create the folders that it writes to.
 */
export class FakeHost {
  public readonly directory = mkdtempSync(path.join(tmpdir(), "fake-host-"));
  public readonly bin = path.join(this.directory, "bin");
  public readonly engine = new FakeEngine(this.path("socket"), this.path("lock"), this.path("root"));
  private running?: number;
  private readonly children: { kill: () => void }[] = [];

  public constructor() {
    hosts.push(this);
    mkdirSync(this.bin);
    for (const tool of TOOLS.split(" ")) symlinkSync(where(tool), path.join(this.bin, tool));
    this.write("clock.sh", CLOCK).write("clock.py", PYTHON_CLOCK);
    const python = where("python3");
    this.write(
      "bin/python3",
      `#!/bin/bash\n[[ $1 != -ES ]] || exec ${python} -S -c "$(<"$FAKE/clock.py")" "\${@:2}"\nexec ${python} "$@"\n`,
    );
    this.copyScripts(SCRIPTS);
    symlinkSync(where("curl"), path.join(this.bin, "real-curl"));
    for (const fake of ["docker", "curl", "systemctl"]) this.install(fake, fake);
    mkdirSync(this.path("units"));
    this.write("daemon-root.json", JSON.stringify({ "data-root": this.engine.root }));
    this.write("containerd.toml", `root = "${this.path("containerd")}"\n`)
      .write("mounts", "")
      .write("fstab", "");
    this.install("chattr").install("hostname").write("out-hostname", "the-host\n").routes({});
  }

  /** Replaces the host's scripts with those of a folder. */
  public copyScripts(folder: string): this {
    const target = this.path(PLACE);
    rmSync(target, { force: true });
    mkdirSync(path.dirname(target), { recursive: true });
    symlinkSync(folder, target);
    return this;
  }

  /** Returns the path of a file on the host. */
  public path(file: string): string {
    return path.join(this.directory, file);
  }

  /** Puts a fake on the PATH. */
  public install(name: string, fake = "recorder"): this {
    const target = path.join(this.bin, name);
    rmSync(target, { force: true });
    copyFileSync(path.join(__dirname, "fakes", `${fake}.sh`), target);
    chmodSync(target, 0o755);
    return this;
  }

  public uninstall(name: string): this {
    rmSync(path.join(this.bin, name));
    return this;
  }

  public write(file: string, text: string): this {
    mkdirSync(path.dirname(path.join(this.directory, file)), { recursive: true });
    // A program may be a link to this machine's own, which must not be written to.
    const isProgram = file.startsWith("bin/");
    if (isProgram) rmSync(path.join(this.directory, file), { force: true });
    writeFileSync(path.join(this.directory, file), text, { mode: isProgram ? 0o755 : 0o644 });
    return this;
  }

  public read(file: string): string {
    const target = path.join(this.directory, file);
    return existsSync(target) ? readFileSync(target, "utf8") : "";
  }

  /** Makes the host a manager of a cluster. */
  public manager(cluster = "the-cluster", id = "control-node"): this {
    return this.is({ state: "active", manager: true, nodeId: id }, cluster);
  }

  /** Sets the state of the host's engine. */
  public is(engine: Partial<FakeEngine>, cluster = this.engine.swarm.ID): this {
    Object.assign(this.engine, engine);
    this.engine.swarm.ID = cluster;
    return this;
  }

  /** Sets the host's routes: a range for each device. */
  public routes(routes: Readonly<Record<string, string>>): this {
    return this.write("routes", routesText({ eth0: "0.0.0.0/0", ...routes }));
  }

  public node(id: string, state: NodeState = {}): this {
    this.engine.nodes.set(id, nodeOf(id, state, this.engine.swarm.TLSInfo));
    return this;
  }

  public hasNode(id: string): boolean {
    return this.engine.nodes.has(id);
  }

  /** Returns a node's labels, as lines in alphabetical order. */
  public labels(id: string): string[] {
    return Object.entries(this.engine.node(id).Spec.Labels ?? {})
      .map(([key, value]) => `${key}=${value}`)
      .sort();
  }

  /** Returns the calls of programs, with their arguments. */
  public calls(): string[] {
    return this.read("calls").split("\n").filter(Boolean);
  }

  /** Locks a file or folder, like another script that does not end. By default, that is the lock on the membership. */
  public async heldLock(file = "lock"): Promise<this> {
    const holder = spawn("python3", [
      "-c",
      "import fcntl, os, sys\npath = sys.argv[1]\nfile = os.open(path, 0) if os.path.isdir(path) else open(path, 'w')\nfcntl.flock(file, fcntl.LOCK_EX)\nprint('held', flush=True)\nsys.stdin.read()",
      this.path(file),
    ]);
    this.children.push(holder);
    await new Promise(resolve => holder.stdout.once("data", resolve));
    return this;
  }

  /** Runs a script as the provider does: by its command line, with its values on stdin. */
  public async run<Name extends ScriptName>(
    name: Name,
    variables: Inputs[Name],
    { node = "web-0", bounds = {}, env = {} }: RunOptions = {},
  ): Promise<Outcome> {
    const limits = Object.entries(bounds).map(([key, seconds]) => [key, String(seconds)]);
    const outcome = await this.bash(["-c", command(name, node, HANGS)], input(variables), {
      BASH_ENV: this.path("clock.sh"),
      ...(Object.fromEntries(limits) as object),
      ...env,
    });
    expect(this.engine.unknown).toEqual([]);
    return outcome;
  }

  public async bash(args: string[], input = "", env: Record<string, string> = {}): Promise<Outcome> {
    const child = spawn(path.join(this.bin, "bash"), args, {
      cwd: this.directory,
      env: { ...(await this.environment()), ...env },
    });
    this.running = child.pid;
    let stdout = "";
    let stderr = "";
    child.stdout.on("data", chunk => (stdout += String(chunk)));
    child.stderr.on("data", chunk => (stderr += String(chunk)));
    child.stdin.on("error", () => undefined);
    child.stdin.end(input);
    return new Promise((resolve, reject) => {
      child.on("error", reject);
      child.on("close", code => resolve({ code: code ?? -1, stdout, stderr }));
    });
  }

  /** Returns the variables with which a script uses this host's files and fakes. */
  public async environment(): Promise<Record<string, string>> {
    return {
      PATH: this.bin,
      PYTHONPYCACHEPREFIX: path.join(__dirname, "../../../node_modules/.cache/python"),
      HOME: this.directory,
      FAKE: this.directory,
      DOCKER_SOCKET: this.path("socket"),
      MARKER: this.path("state/marker"),
      PROGRESS: this.path("state/progress"),
      MEMBERSHIP: this.path("state/membership"),
      DAEMON_JSON: this.path("daemon-root.json"),
      WRITTEN: this.path("state/written"),
      RECORDED: this.path("state/recorded"),
      ABANDONED_LIST: this.path("state/abandoned"),
      INITIALISING: this.path("state/initialising"),
      FSTAB: this.path("fstab"),
      CLOUD: this.path("cloud"),
      TIMER_INPUTS: this.path("etc"),
      UNITS: this.path("units"),
      LOCK: this.path("lock"),
      GOSSIP_PORT: await gossip(),
      LOG: this.path("log"),
      ROUTES: this.path("routes"),
      PROC: this.path("proc"),
      CONTAINERD_CONFIG: this.path("containerd.toml"),
      MOUNTS: this.path("mounts"),
      CONTAINERD_TASKS: this.path("containerd-tasks"),
      RUNC_STATE: this.path("runc"),
    };
  }

  /** Kills the script that runs, with all that it has started. */
  public kill(pid = this.running): void {
    if (pid === undefined) return;
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean);
    process.kill(pid, "SIGKILL");
    for (const child of children) this.kill(Number(child));
  }

  public remove(): void {
    for (const child of this.children) child.kill();
    this.engine.close();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Returns the path of a program on this machine. */
export function where(tool: string): string {
  const directory = ["/usr/local/bin", "/usr/bin", "/bin"].find(one => existsSync(path.join(one, tool)));
  if (!directory) throw new Error(`these tests need ${tool}`);
  return path.join(directory, tool);
}
