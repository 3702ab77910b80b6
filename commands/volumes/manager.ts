/** Runs scripts/volumes.py on a manager, and talks to it. */
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { createInterface } from "node:readline";

import { zipSync } from "fflate";

import { CommandFailed, ended, type Ending } from "../process";
import type { Ssh } from "../ssh";
import { CONTROL } from "../ssh-files";

/** Loads the modules from the first line of stdin. So the command works on a cluster that has another version's scripts. */
const LOADER = `import base64, os, sys, tempfile
os.environ["LOCK_SECONDS"] = "120"
with tempfile.NamedTemporaryFile() as modules:
    modules.write(base64.b64decode(sys.stdin.readline()))
    modules.flush()
    sys.path.insert(0, modules.name)
    import volumes
volumes.main()`;
/** The time between two signs of life. Without them the manager starts stopped services again. */
const BEAT_MS = 5000;
/** The longest wait for an answer: that for the lock, or for services to start. */
const ANSWER_SECONDS = 900;

/** What the script is asked for. */
export type Request =
  | { readonly action: "look" }
  | { readonly action: "move"; readonly name: string; readonly to: string; readonly source: string }
  | { readonly action: "export"; readonly name: string; readonly source: string; readonly stop: boolean }
  | { readonly action: "import"; readonly name: string; readonly to: string }
  | { readonly action: "forget"; readonly name: string; readonly hostname: string };

/** One run of the script. */
export class Manager {
  private readonly lines: AsyncIterator<string, undefined>;
  private readonly ending: Promise<Ending>;

  private constructor(private readonly child: ChildProcessWithoutNullStreams) {
    this.ending = ended(child);
    this.lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  }

  /** Starts the script for `talk`. When that ends or fails, the script undoes what is not complete, and this waits for it. */
  public static async with<T>(
    ssh: Ssh,
    request: Request,
    talk: (manager: Manager) => Promise<T>,
    host = CONTROL,
  ): Promise<T> {
    const manager = new Manager(ssh.start(host, ["python3", "-IS", "-c", LOADER]));
    manager.say(modules());
    manager.say(JSON.stringify(request));
    const beat = setInterval(() => manager.say(""), BEAT_MS);
    try {
      return await talk(manager);
    } finally {
      clearInterval(beat);
      manager.child.stdin.end();
      await manager.bounded(manager.ending);
    }
  }

  /** Returns the script's next answer, after it was told a word. @throws CommandFailed with its error if it ends instead. */
  public async answer<Answer>(word?: "go" | "done"): Promise<Answer> {
    if (word) this.say(word);
    const { value } = await this.bounded(this.lines.next());
    if (value !== undefined) return value.startsWith("{") ? (JSON.parse(value) as Answer) : this.answer();
    const { stderr } = await this.ending;
    throw new CommandFailed(
      stderr.replace(/^volumes: error: /m, "") || "the connection to the manager was lost",
    );
  }

  /** Tells the script that the command is done, and waits for its end. @throws CommandFailed if it has ended before. */
  public async finish(): Promise<void> {
    this.say("done");
    const { code, stderr } = await this.bounded(this.ending);
    if (code !== 0) throw new CommandFailed(stderr.replace(/^volumes: error: /m, ""));
  }

  private say(line: string): void {
    this.child.stdin.write(`${line}\n`);
  }

  private async bounded<T>(awaited: Promise<T>): Promise<T> {
    const timer = setTimeout(() => this.child.kill(), ANSWER_SECONDS * 1000);
    return awaited.finally(() => clearTimeout(timer));
  }
}

/** Returns the Python modules as a zip file, in base64. */
function modules(): string {
  const shared = path.join(__dirname, "../../components/scripts");
  const files: Record<string, Uint8Array> = {};
  const add = (folder: string, prefix: string) => {
    for (const file of readdirSync(folder).filter(one => one.endsWith(".py")))
      files[prefix + file] = readFileSync(path.join(folder, file));
  };
  add(path.join(__dirname, "scripts"), "");
  for (const name of ["data", "shared"]) {
    add(path.join(shared, name), `${name}/`);
    files[`${name}/__init__.py`] = new Uint8Array();
  }
  return Buffer.from(zipSync(files, { level: 1 })).toString("base64");
}
