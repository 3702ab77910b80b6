import { appendFileSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { deleteInOrder } from "../../rehearsal/deletes";
import { withIgnored } from "../../rehearsal/diff";
import type { Entry } from "../../rehearsal/entry";
import { Journal } from "../../rehearsal/journal";

function entry(seq: number, changes: Partial<Entry> = {}): Entry {
  const name = changes.name ?? `r${seq}`;
  return {
    seq,
    urn: `urn:${name}`,
    type: "a:b:C",
    name,
    id: String(seq),
    inputs: {},
    outputs: {},
    secrets: [],
    autoNamed: false,
    dependencies: [],
    ...changes,
  };
}

test("a path in `ignoreChanges` is refused, with the advice to install the CLI", () => {
  expect(() => withIgnored({}, {}, ["connection.host"])).toThrow(
    "the rehearsal supports only top-level inputs in ignoreChanges, not the path connection.host: install the Pulumi CLI",
  );
});

describe("deleteInOrder", () => {
  async function order(entries: readonly Entry[], failing: readonly string[] = []): Promise<string[]> {
    const seen: string[] = [];
    await deleteInOrder(entries, async ({ name }) => {
      await new Promise(resolve => setImmediate(resolve));
      seen.push(name);
      return !failing.includes(name);
    });
    return seen;
  }
  const chain = [
    entry(1, { name: "firewall" }),
    entry(2, { name: "droplet", dependencies: ["urn:firewall"] }),
    entry(3, { name: "leave", dependencies: ["urn:droplet"] }),
  ];

  test("a resource that could not be deleted keeps those that it depends on", async () => {
    expect(await order([...chain, entry(4)], ["droplet"])).toEqual(["r4", "leave", "droplet"]);
  });
  test("a replaced resource and its replacement both wait for their dependants", async () => {
    const old = entry(0, { name: "droplet", replaced: true });
    expect((await order([old, ...chain]))[0]).toBe("leave");
  });
  test("resources that depend on each other are deleted, the newest first", async () => {
    const circle = [entry(1, { dependencies: ["urn:r2"] }), entry(2, { dependencies: ["urn:r1"] })];
    expect(await order(circle)).toEqual(["r2", "r1"]);
  });
});

describe("Journal", () => {
  const SECRET = "SWMTKN-1-0123456789abcdef";
  let dir: string;
  beforeAll(() => {
    delete process.env.PULUMI_CONFIG_PASSPHRASE;
  });
  beforeEach(() => (dir = mkdtempSync(path.join(tmpdir(), "journal-"))));
  afterEach(() => rmSync(dir, { recursive: true }));
  const stored = () => readFileSync(path.join(dir, "journal.jsonl"), "utf8");
  const token = entry(1, { outputs: { stdout: SECRET, stderr: "ok" }, secrets: ["stdout"] });

  test.each([
    ["a passphrase", "correct horse"],
    ["a key file", undefined],
  ])("stores no secret in clear text, and reads secrets back, with %s", (_what, passphrase) => {
    const journal = Journal.open(dir, passphrase);
    journal.put(token);
    // This entry contains the secret in an input that is not marked as secret.
    journal.put(entry(2, { inputs: { stdin: [`join with ${SECRET}`], host: "198.18.0.2" } }));
    journal.provider = { endpoint: "http://127.0.0.1", token: "lab token" };
    journal.outputs = { values: { token: SECRET, again: `x${SECRET}` }, secrets: ["token"] };
    expect(stored()).not.toContain(SECRET);
    journal.close();
    expect(stored()).not.toContain(SECRET);
    expect(stored()).not.toContain("lab token");
    expect(stored()).toContain("198.18.0.2");
    const again = Journal.open(dir, passphrase);
    expect(again.all()).toEqual(journal.all());
    expect(again.outputs).toEqual(journal.outputs);
    expect(again.provider).toEqual(journal.provider);
    again.close();
  });

  test("seals at the end what turned out to be secret later", () => {
    const journal = Journal.open(dir);
    journal.put(entry(2, { inputs: { create: `join ${SECRET}` } }), token);
    journal.close();
    expect(stored()).not.toContain(SECRET);
  });

  test("is refused with another passphrase", () => {
    Journal.open(dir, "one").close();
    expect(() => Journal.open(dir, "other")).toThrow("a different passphrase");
  });

  test("goes on after a run that was killed while it wrote", () => {
    const journal = Journal.open(dir);
    journal.put(token);
    const file = path.join(dir, "journal.jsonl");
    appendFileSync(file, '{"drop":');
    expect(Journal.open(dir).all()).toEqual([token]);
  });

  test("can be read only by its owner", () => {
    Journal.open(dir).close();
    for (const file of ["key", "journal.jsonl"]) expect(statSync(path.join(dir, file)).mode & 0o077).toBe(0);
  });

  test("is locked by one run at a time", () => {
    Journal.open(dir);
    writeFileSync(path.join(dir, "lock"), String(process.ppid));
    expect(() => Journal.open(dir)).toThrow("currently locked");
  });
});
