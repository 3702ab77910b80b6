/** A real SQLite application without a volume, and a user who follows the advice for it. */
import * as assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { execa } from "execa";

import { quote } from "../../../../../components/common/quote";
import { CliDriver } from "../../../../../lab/drivers/cli";
import { cli } from "../../../clients/commands";
import { advised, type DirectStack } from "../../../clients/direct-stack";
import { loadImage } from "../../../fixtures/public-images/images";
import type { World } from "../../../runner/world";

/** Builds the image `notes:1` on each node. Its program runs as the user `app`, who owns /app. */
export async function buildNotes(world: World): Promise<void> {
  await loadImage(world, "shop", "1");
  const program = readFileSync(path.join(__dirname, "notes.py"), "utf8");
  const script = [
    "mkdir /app /of-root",
    `printf %s ${quote(program)} >/app/notes.py`,
    "echo app:x:1234:1235::/app:/bin/sh >>/etc/passwd",
    "chown 1234 /app",
  ].join(" && ");
  const changes = ["USER app", "WORKDIR /app", 'ENTRYPOINT ["python3"]', 'CMD ["notes.py"]'];
  for (const node of world.nodes) {
    const { code, stderr } = await world.inside(
      node,
      `docker image inspect notes:1 && exit
       docker run --name base --entrypoint sh shop:1 -c ${quote(script)} &&
       docker commit ${changes.map(change => `--change ${quote(change)}`).join(" ")} base notes:1 && docker rm base`,
    );
    assert.equal(code, 0, stderr);
  }
}

export class Notes {
  private release = 0;
  private rows: string[] = [];
  private mounts: string[] = [];
  private labels: string[] = [];

  public constructor(
    public readonly stack: DirectStack,
    private database = "/app/state/notes",
    private readonly deploy: { readonly labels?: string[]; readonly update_config?: object } = {},
  ) {}

  /** Returns the compose file of the next release. */
  public next(more: object = {}): object {
    const web = {
      image: "notes:1",
      init: true,
      restart: "always",
      environment: { DATABASE: this.database, RELEASE: ++this.release },
      volumes: this.mounts,
      deploy: { ...this.deploy, labels: [...this.labels, ...(this.deploy.labels ?? [])] },
      ...more,
    };
    const volumes = Object.fromEntries(this.mounts.map(mount => [mount.replace(/:.*/, ""), null]));
    return { services: { web }, volumes };
  }

  /** Edits the compose file as a warning says. */
  public follow(log: string): void {
    const warning = advised(
      log,
      new RegExp(`(${this.stack.name}_web has a database [^]*?)If the files do not matter`),
    );
    this.mounts = [advised(warning, /add `- (\S+)` to the `volumes` of web/)];
    this.database = /make the program use (\S+),/.exec(warning)?.[1] ?? this.database;
    this.labels = [...warning.matchAll(/`(digitalocean-swarm\S+): (\S+)`/g)].map(
      ([, key, value]) => `${key}=${value}`,
    );
  }

  /** Adds a row, and asserts that all earlier ones are there. */
  public async write(): Promise<void> {
    const row = `row-${this.rows.length}`;
    this.rows.push(row);
    const request = (data: string) =>
      this.stack.exec(
        "web",
        `python3 -c "from urllib.request import *; print(urlopen('http://127.0.0.1:8000/${row}', ${data}).read().decode())"`,
      );
    await this.stack.world.eventually(60, "the application to listen", () => request("None"));
    assert.equal(await request("b''"), this.rows.join(" "));
  }
}

/** Pastes a command line from a message into a shell in the project's folder, and returns its output. */
export async function paste(world: World, line: string): Promise<string> {
  assert.ok(world.driver instanceof CliDriver);
  const command = [process.execPath, ...cli(), "--stack", "lab"].map(quote).join(" ");
  const script = `set -o pipefail; digitalocean-swarm() { ${command} "$@"; }; ${line}`;
  const options = {
    ...world.driver.place,
    stdin: "ignore",
    killDescendants: true,
    timeout: 300_000 * world.patience,
  } as const;
  return (await execa("bash", ["--norc", "-c", script], options)).stdout;
}
