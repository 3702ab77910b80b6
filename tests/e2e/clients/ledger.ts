/** A client of PostgreSQL that notes each row that was acknowledged. */
import * as assert from "node:assert/strict";

import { type Container, containersOf } from "../fixtures/data";
import type { World } from "../runner/world";
import { poll, type Poller } from "./poller";

/** The service of the database. */
export const POSTGRES = {
  image: "postgres:17",
  environment: { POSTGRES_PASSWORD_FILE: "/run/secrets/password" },
  secrets: ["password"],
  volumes: ["rows:/var/lib/postgresql/data"],
};

/** Writes rows to every container of the database that runs, wherever that is. */
export class Ledger {
  private readonly acknowledged: number[] = [];
  /** The hosts on which the database has answered without its table. */
  private readonly emptyOn = new Set<string>();
  private next = 0;
  private poller?: Poller;

  public constructor(
    private readonly world: World,
    private readonly service = "_postgres",
  ) {}

  /** Creates the table, and begins to write. */
  public async open(everyMs = 700): Promise<void> {
    await this.world.eventually(120, "the table to be created", () =>
      this.ask("CREATE TABLE IF NOT EXISTS rows (id int)").then(),
    );
    this.poller = poll(everyMs, async () => {
      for (const container of await containersOf(this.world, this.service)) {
        const id = this.next++;
        const { stdout, stderr } = await this.run(container, `INSERT INTO rows VALUES (${id})`);
        if (stdout.includes("INSERT 0 1")) this.acknowledged.push(id);
        if (stderr.includes('relation "rows" does not exist')) this.emptyOn.add(container.hostname);
      }
    });
    this.world.pollers.push(this.poller);
  }

  /** Waits for one more row, asserts that all are there, and returns their number. */
  public async check(): Promise<number> {
    // A row that was on its way says nothing of the database as it is now.
    const first = this.next;
    await this.world.eventually(180, "another row", () => {
      assert.ok(this.emptyOn.size > 0 || this.acknowledged.some(id => id >= first));
      return Promise.resolve();
    });
    assert.deepEqual([...this.emptyOn], [], "the database has started on an empty volume");
    const expected = [...this.acknowledged];
    const there = new Set((await this.ask("SELECT id FROM rows")).split("\n").map(Number));
    assert.deepEqual(
      expected.filter(id => !there.has(id)),
      [],
      "acknowledged rows are lost",
    );
    return expected.length;
  }

  /** Stops expecting all but the first `count` rows, because the database is restored from an earlier copy. */
  public rewind(count: number): void {
    this.acknowledged.length = count;
  }

  public async close(): Promise<void> {
    await this.poller?.stop();
  }

  private async ask(sql: string): Promise<string> {
    const [container, ...others] = await containersOf(this.world, this.service);
    assert.ok(container && others.length === 0, "the database has no container, or several");
    const { code, stdout, stderr } = await this.run(container, sql);
    assert.equal(code, 0, stderr);
    return stdout.trim();
  }

  private run({ hostname, id }: Container, sql: string) {
    return this.world.lab.exec(hostname, [
      "timeout",
      "20",
      "docker",
      "exec",
      id,
      "psql",
      // On the socket, the temporary server of a new database would respond, too.
      "--host=127.0.0.1",
      "-U",
      "postgres",
      "-At",
      "-c",
      sql,
    ]);
  }
}
