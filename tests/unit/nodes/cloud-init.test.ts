import { execFileSync } from "node:child_process";
import { gunzipSync } from "node:zlib";

import { parse } from "yaml";

import { mergeCloudConfigs, parseCloudInit } from "../../../components/nodes/cloud-init";
import { parseDaemon } from "../../../components/nodes/daemon";
import { type UserData, userData } from "../../../components/nodes/user-data";
import { CLUSTER, faultsOf, makeCluster, ONE_NODE } from "../helpers/cluster";

/** Parses a `cloudInit` text. A fault fails the test. */
const sound = (text: string) =>
  parseCloudInit(text, (reason, below = "") => {
    throw new Error(`cloudInit${below} ${reason}`);
  });
const render = (text: string, more: Partial<UserData> = {}) =>
  userData({
    dockerVersion: "any",
    dockerMirror: "https://mirror.example",
    securityUpdates: "image",
    daemon: parseDaemon({}),
    cloudInit: sound(text),
    ports: { ssh: 22, listen: 2377, dataPath: 4789 },
    user: "root",
    hostPrivateKey: "PRIVATE",
    hostPublicKey: "ssh-ed25519 AAAA",
    ...more,
  });
interface CloudConfig extends Record<string, unknown> {
  bootcmd: unknown[];
  write_files: { path: string; permissions?: string | number; content: string }[];
  runcmd: string[][];
}
/** Renders the user data for a `cloudInit` text, and parses it as cloud-init does. */
const read = (text: string) => parse(render(text), { version: "1.1" }) as CloudConfig;
const plain = read("");
const extraOf = ({ write_files }: CloudConfig) =>
  write_files.find(({ path }) => path === "/usr/local/sbin/digitalocean-swarm-extra");

test("nothing is added if `cloudInit` is empty", () => {
  expect(Object.keys(plain).sort()).toEqual(["bootcmd", "runcmd", "ssh_keys", "ssh_pwauth", "write_files"]);
  expect(extraOf(plain)).toBeUndefined();
  expect(JSON.stringify(plain.runcmd)).not.toContain("EXTRA");
  expect(read("#cloud-config\n# Nothing yet.\n")).toEqual(plain);
});

test("`write_files` and `bootcmd` come after the program's entries, and other keys are added", () => {
  const config = read(
    [
      "#cloud-config",
      "packages: [htop]",
      "users: [default, {name: me}]",
      "timezone: 'Europe/Berlin'",
      "bootcmd: [[sysctl, -w, a=1]]",
      "write_files:",
      "  - {path: /etc/a, permissions: 0640, content: 'no'}",
    ].join("\n"),
  );
  expect(config).toEqual({
    ...plain,
    packages: ["htop"],
    users: ["default", { name: "me" }],
    timezone: "Europe/Berlin",
    bootcmd: [...plain.bootcmd, ["sysctl", "-w", "a=1"]],
    write_files: [
      // The last of the program's files is the unit that names the modules of these keys.
      ...plain.write_files.slice(0, -1),
      expect.objectContaining({ path: plain.write_files.at(-1)?.path }),
      { path: "/etc/a", permissions: 0o640, content: "no" },
    ],
  });
});

test("a key that the program sets is never overwritten: lists are joined, and other values are refused", () => {
  expect(mergeCloudConfigs({ users: ["default"], a: 1 }, { users: ["me"], b: 2 })).toEqual({
    users: ["default", "me"],
    a: 1,
    b: 2,
  });
  expect(() => mergeCloudConfigs({ a: 1 }, { a: 2 })).toThrow("cloudInit.a is set by the program itself");
  expect(() => mergeCloudConfigs({ a: [1] }, { a: "x" })).toThrow("cloudInit.a is set by the program itself");
});

test("strings that cloud-init's YAML would read as other types stay strings", () => {
  const words = [
    "yes",
    "off",
    "0644",
    "1:30",
    "1_000",
    "~",
    "2026-11-25",
    "=",
    "<<",
    "it's: #1",
    "\x7f\u0085",
  ];
  const config = read(`#cloud-config\nday: 2026-11-25\nwords: ${JSON.stringify(words)}\n`);
  expect(config).toMatchObject({ words, day: "2026-11-25" });
  // PyYAML refuses what YAML calls unprintable, even between quotes.
  expect(render('#cloud-config\nwords: ["\\x7f"]')).not.toContain("\x7f");
  // It reads these two as line breaks.
  expect(render('#cloud-config\nwords: ["a \\u2028--- \\u2029"]')).not.toMatch(/[\u2028\u2029]/);
});

test("`runcmd` becomes one script for root that stops at the first failure, from lists of words and from lines", () => {
  const config = read(
    `#cloud-config\nruncmd:\n  - echo one "two three"\n  - [printf, '%s\\n', it's, 4]\n  - null\n  - |\n    if false; then exit 9; fi\n    echo last\n`,
  );
  expect(extraOf(config)?.permissions).toBe("0700");
  const script = extraOf(config)?.content ?? "";
  const run = (text: string) => execFileSync("sh", ["-c", text], { encoding: "utf8" });
  expect(script.split("\n")[0]).toBe("#!/bin/sh -e");
  expect(run(script)).toBe("one two three\nit's\n4\nlast\n");
  expect(config.runcmd).toHaveLength(1);
  expect(JSON.stringify(config)).toContain("EXTRA=/usr/local/sbin/digitalocean-swarm-extra");
});

test("a script is written as it is, but with Unix line ends", () => {
  const config = read("#!/usr/bin/env python3\r\nprint('x')\r\n");
  expect(extraOf(config)?.content).toBe("#!/usr/bin/env python3\nprint('x')\n");
});

test.each(["swap — 1 GB", "café ß’", "😀 \\😀", "\\u00e9 \u00a0\u0085\ufeff"])(
  "the user data is ASCII, and has this text unchanged: %s",
  text => {
    const script = `#!/bin/sh\n# ${text}\n`;
    const config = `#cloud-config\nbootcmd: [${JSON.stringify(text)}]\n`;
    expect(render(script) + render(config)).toMatch(/^[\n -~]+$/);
    // cloud-init's parser does not join surrogates.
    expect(render(script)).not.toMatch(/\\ud[89a-f]/i);
    expect(extraOf(read(script))?.content).toBe(script);
    expect(read(config).bootcmd.at(-1)).toBe(text);
  },
);

test("a long script in another alphabet still fits, although its escapes would not", () => {
  const script = `#!/bin/sh\n${"# Подкачка на один гигабайт\n".repeat(700)}`;
  expect(Buffer.byteLength(render(script))).toBeLessThan(64 * 1024);
  const file = extraOf(read(script));
  expect(file).toMatchObject({ encoding: "gz+b64", permissions: "0700" });
  expect(gunzipSync(Buffer.from(file?.content ?? "", "base64")).toString()).toBe(script);
});

test.each([
  ["packages: [htop]", "package_update_upgrade_install"],
  ["swap: {size: auto}", "mounts"],
  ["apt: {proxy: x}", "apt_configure"],
  ["ca-certs: {trusted: []}", "ca_certs"],
  ["timezone: UTC", "timezone"],
  ["users: [default, {name: ann, ssh_import_id: ['gh:ann']}]", "ssh_import_id"],
  ["users: [default, {name: ann, ssh-import-id: ['gh:ann']}]", "ssh_import_id"],
])("the node learns that `%s` asks for the module %s", (line, module) => {
  const [, modules = ""] = /ASKED_MODULES=([\w ]+)/.exec(render(`#cloud-config\n${line}\n`)) ?? [];
  expect(modules.split(" ")).toContain(module);
});

test("the largest script fits into the user data", () => {
  const text = `#!/bin/sh\n${"# x\n".repeat(8180)}`;
  const largestNode = { volumes: ["data=swarm-db-0-data"], user: "deploy", hostPrivateKey: "k".repeat(420) };
  // The last KiB is left for `daemon`.
  expect(Buffer.byteLength(render(text, largestNode))).toBeLessThan(63 * 1024);
});

test("no error quotes `cloudInit`, which may be secret", () => {
  const reasons: string[] = [];
  for (const text of [
    "#cloud-config\npassword: 'SECRET\n",
    "SECRET",
    "#cloud-config\nSECRET",
    "#cloud-config\nruncmd: SECRET\n",
    "#cloud-config\nruncmd: [{SECRET: 1}]\n",
    "#cloud-config\nwrite_files: [{path: /a, content: !!binary SECRET}]\n",
    `#!/bin/sh\n${"SECRET\n".repeat(9000)}`,
  ])
    parseCloudInit(text, reason => void reasons.push(reason));
  expect(reasons).toHaveLength(7);
  expect(reasons.join("\n")).not.toContain("SECRET");
});

const ROTATION = { "max-size": "10m", "max-file": "3" };

test.each<[string, object, object]>([
  [
    "other sizes",
    { logOptions: { "max-size": "1g", compress: "true" } },
    { "log-driver": "json-file", "log-opts": { ...ROTATION, "max-size": "1g", compress: "true" } },
  ],
  ["the other driver that rotates", { logDriver: "local" }, { "log-driver": "local", "log-opts": ROTATION }],
  ["a driver that keeps no files", { logDriver: "journald" }, { "log-driver": "journald", "log-opts": {} }],
])("log settings that are given always apply: %s", (_, options, wanted) => {
  expect(parseDaemon(options)).toEqual({ defaults: {}, wanted });
});

test("every option becomes a key of daemon.json, beside the keys of `raw`", () => {
  const { wanted } = parseDaemon({
    registryMirrors: ["https://mirror.example/docker", "http://10.0.0.2:5000"],
    insecureRegistries: ["registry.example:5000", "10.0.0.0/8", "[fd00::1]:5000"],
    metricsAddress: "[::1]:9323",
    labels: { zone: "a", tier: "" },
    raw: { "live-restore": false, "default-address-pools": [{ base: "172.30.0.0/16", size: 24 }] },
  });
  expect(wanted).toEqual({
    "registry-mirrors": ["https://mirror.example/docker", "http://10.0.0.2:5000"],
    "insecure-registries": ["registry.example:5000", "10.0.0.0/8", "[fd00::1]:5000"],
    "metrics-addr": "[::1]:9323",
    labels: ["zone=a", "tier="],
    "live-restore": false,
    "default-address-pools": [{ base: "172.30.0.0/16", size: 24 }],
  });
});

test("nftables is accepted together with the feature `swarm-nftables`", () => {
  const raw = { "firewall-backend": "nftables", features: { "swarm-nftables": true } };
  expect(faultsOf("demo", { ...CLUSTER, daemon: { raw } })).toEqual([]);
});

test("an engine without iptables gets a warning, not an error: before Docker 28 a swarm works with it", async () => {
  const { warnings } = await makeCluster({ ...ONE_NODE, daemon: { raw: { iptables: false } } });
  expect(warnings).toEqual([
    expect.stringMatching(
      /^daemon\.raw\.iptables is `false`: with Docker 28\.0\.1 or later, this makes the swarm's published ports unreachable/,
    ),
  ]);
  expect((await makeCluster({ ...ONE_NODE, daemon: { raw: { iptables: true } } })).warnings).toEqual([]);
});

test.each([
  ["29.1.5", 1],
  ["29.2.0", 0],
])("Docker %s gets %i warnings of the routing mesh", async (dockerVersion, count) => {
  const { warnings } = await makeCluster({ ...ONE_NODE, dockerVersion });
  expect(warnings.filter(one => one.includes("drops established connections"))).toHaveLength(count);
});
