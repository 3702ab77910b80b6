import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { execa } from "execa";

const SCRIPT = path.join(__dirname, "../../../nodes-program/src/boot/daemon.py");
const DEFAULTS = { "log-driver": "json-file", "log-opts": { "max-size": "10m" } };

let directory: string;
beforeEach(() => (directory = mkdtempSync(path.join(tmpdir(), "daemon-"))));
afterEach(() => {
  rmSync(directory, { recursive: true });
});

/** Merges the wanted settings into a daemon.json with the text `there`. */
async function merge(wanted: object, there: string) {
  const wantedFile = path.join(directory, "wanted.json");
  writeFileSync(wantedFile, JSON.stringify({ defaults: DEFAULTS, wanted }));
  const target = path.join(directory, "daemon.json");
  writeFileSync(target, there);
  const { exitCode, stdout, stderr } = await execa("python3", [SCRIPT, wantedFile, target], {
    reject: false,
  });
  const result = () => JSON.parse(readFileSync(target, "utf8")) as unknown;
  return { exitCode, stdout, stderr, result, target };
}

test.each([
  ['{"log-driver": "journald"}', { "log-driver": "journald" }],
  ['{"log-opts": {"max-size": "1g"}}', { "log-opts": { "max-size": "1g" } }],
])("the defaults do not apply if the image has its own log settings: %s", async (there, kept) => {
  const { stdout, result } = await merge({}, there);
  expect([stdout, result()]).toEqual(["", kept]);
});

test("an empty file gets the defaults", async () => {
  expect((await merge({}, "\n")).result()).toEqual(DEFAULTS);
});

test.each([
  ["{", /daemon\.json in the droplet's image is not valid JSON: /],
  ["[]", /is not a JSON object/],
  [
    '{"live-restore": true}',
    /turns on "live-restore", with which Docker cannot start in a swarm\. Remove that key/,
  ],
])("%s is refused, and left as it is", async (there, reason) => {
  const { exitCode, stdout, stderr, target } = await merge({ labels: [] }, there);
  expect([exitCode, stdout, stderr]).toEqual([1, "", expect.stringMatching(reason) as string]);
  expect(stderr.trim().split("\n")).toHaveLength(1);
  expect(readFileSync(target, "utf8")).toBe(there);
});

test("the program can turn the image's live restore off", async () => {
  const { result } = await merge({ "live-restore": false }, '{"live-restore": true}');
  expect(result()).toEqual({ ...DEFAULTS, "live-restore": false });
});

const insecure = (...registries: string[]) => ({ "insecure-registries": registries });

test.each([
  [insecure("registry.example:5000"), {}, insecure("registry.example:5000", "127.0.0.0/8")],
  [insecure(), {}, insecure("127.0.0.0/8")],
  [insecure("127.0.0.0/8", "10.0.0.0/8"), {}, insecure("127.0.0.0/8", "10.0.0.0/8")],
  [{}, insecure("image.example"), insecure("image.example", "127.0.0.0/8")],
])("a list of insecure registries keeps the loopback range: %j over %j", async (wanted, there, expected) => {
  const merged = (await merge(wanted, JSON.stringify(there))).result();
  expect(merged).toEqual({ ...DEFAULTS, ...expected });
  expect((await merge(wanted, JSON.stringify(merged))).stdout).toBe("");
});
