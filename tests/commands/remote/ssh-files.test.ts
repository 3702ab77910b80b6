import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { Ssh } from "../../../commands/remote/ssh";
import { writeSshFiles } from "../../../commands/remote/ssh-files";
import { needing } from "../../needs";
import { CLUSTER, KEY } from "../helpers/fixtures";

const test = needing("ssh");

let dir = "";
beforeEach(() => (dir = mkdtempSync(path.join(tmpdir(), "ssh files "))));
afterEach(() => rmSync(dir, { recursive: true, force: true }));

/** Returns the configuration as the system's own `ssh` understands it. It opens no connection. */
function understood(config: string, host: string): Record<string, string> {
  const text = execFileSync("ssh", ["-G", "-F", config, host], { encoding: "utf8" });
  return Object.fromEntries(
    text.split("\n").map(line => [line.split(" ", 1)[0] ?? "", line.slice(line.indexOf(" ") + 1)]),
  );
}

test("ssh logs in to a node only with the stack's key, and trusts only the node's host key", () => {
  const config = writeSshFiles(dir, { ...CLUSTER, user: "ops", port: 2222 });
  expect(understood(config, "web-1")).toMatchObject({
    hostname: "203.0.113.61",
    user: "ops",
    port: "2222",
    hostkeyalias: "web-1",
    identityfile: path.join(dir, "key"),
    identitiesonly: "yes",
    identityagent: "none",
    stricthostkeychecking: "true",
    updatehostkeys: "false",
    userknownhostsfile: path.join(dir, "known_hosts"),
  });
  expect(understood(config, "control-endpoint").hostname).toBe("198.51.100.1");
  const known = readFileSync(path.join(dir, "known_hosts"), "utf8").split("\n");
  expect(known).toEqual(
    expect.arrayContaining(["web-1 ssh-ed25519 AAAA-of-web", "control-endpoint ssh-ed25519 AAAA-of-manager"]),
  );
});

test("only this user can read the key", () => {
  writeSshFiles(path.join(dir, "new"), { ...CLUSTER, privateKey: KEY.trim() });
  const key = path.join(dir, "new", "key");
  expect([statSync(path.dirname(key)).mode & 0o777, statSync(key).mode & 0o777]).toEqual([0o700, 0o600]);
  expect(readFileSync(key, "utf8")).toBe(KEY);
});

test("a host whose key is not in the outputs must be in the user's own known_hosts, which is not changed", () => {
  const nodes = CLUSTER.nodes.map(node => ({ ...node, sshHostKey: undefined }));
  const config = writeSshFiles(dir, { ...CLUSTER, nodes });
  const { userknownhostsfile, stricthostkeychecking, updatehostkeys } = understood(config, "web-1");
  expect(userknownhostsfile).toMatch(/\/\.ssh\/known_hosts$/);
  expect([stricthostkeychecking, updatehostkeys]).toEqual(["true", "false"]);
});

test("a bastion has its own key, user and port, and all nodes are behind it", () => {
  const bastion = {
    host: "203.0.113.9",
    port: 2022,
    user: "jump",
    privateKey: KEY,
    hostKey: "ssh-ed25519 AAAA-bastion",
  };
  const config = writeSshFiles(dir, { ...CLUSTER, bastion }, "prod-");
  expect(understood(config, "prod-web-0").proxyjump).toBe("prod-bastion");
  expect(understood(config, "prod-bastion")).toMatchObject({
    hostname: "203.0.113.9",
    user: "jump",
    port: "2022",
    identityfile: path.join(dir, "bastion-key"),
  });
  expect(understood(config, "prod-bastion")).not.toHaveProperty("proxyjump");
});

test("a droplet that the state has without addresses is never dialled, and the other nodes stay reachable", async () => {
  const unlisted = CLUSTER.nodes
    .slice(-1)
    .map(node => ({ ...node, name: "web-9", publicAddress: "", privateAddress: "" }));
  const cluster = { ...CLUSTER, unlisted };
  expect(understood(writeSshFiles(dir, cluster), "web-1").hostname).toBe("203.0.113.61");
  await expect(Ssh.within(cluster, ssh => ssh.bash("web-9", "true"))).rejects.toThrow(
    "Pulumi's state has no address for web-9: run `pulumi refresh`",
  );
});
