import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";
import { gunzipSync } from "node:zlib";

import { parse } from "yaml";

import { parseDaemon } from "../../../components/nodes/daemon";
import { END_UNUSED_CONNECTIONS } from "../../../components/nodes/ssh-daemon";
import { userData } from "../../../components/nodes/user-data";
import { needing } from "../../needs";
import { makeCluster } from "../helpers/cluster";

const KEY = "-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\nBBBB==\n-----END OPENSSH PRIVATE KEY-----\n";
const render = (dockerVersion = "any", { ssh = 22, user = "root" } = {}) =>
  userData({
    dockerVersion,
    dockerMirror: "https://mirror.example/docker",
    securityUpdates: "on",
    daemon: parseDaemon({ labels: { zone: "a" } }),
    cloudInit: { config: {}, script: "" },
    ports: { ssh, listen: 2378, dataPath: 4789 },
    user,
    hostPrivateKey: KEY,
    hostPublicKey: "ssh-ed25519 AAAAC3 \n",
  });

interface CloudConfig {
  ssh_pwauth: boolean;
  ssh_keys: Record<string, string>;
  write_files: { path: string; permissions: string; encoding?: string; content: string }[];
  bootcmd: string[][];
  runcmd: string[][];
}
const parsed = (dockerVersion?: string) => parse(render(dockerVersion)) as CloudConfig;

describe("user data", () => {
  test("brings the host's key, byte for byte", () => {
    expect(parsed().ssh_keys).toEqual({ ed25519_private: KEY, ed25519_public: "ssh-ed25519 AAAAC3" });
    expect(render()).toMatch(/^#cloud-config\n/);
    expect(parsed().ssh_pwauth).toBe(false);
  });

  test("brings the preparation, and runs it with the wanted engine", () => {
    const script = readFileSync(
      path.join(__dirname, "../../../nodes-program/src/boot/prepare-host.sh"),
      "utf8",
    );
    const { write_files, runcmd } = parsed("28.5.1");
    expect(write_files.map(file => [file.path, file.permissions])).toEqual([
      ["/etc/ssh/sshd_config.d/10-digitalocean-swarm.conf", "0644"],
      ["/usr/local/sbin/digitalocean-swarm-prepare", "0755"],
      ["/usr/local/sbin/digitalocean-swarm-apt", "0755"],
      ["/usr/local/sbin/digitalocean-swarm-engine", "0755"],
      ["/usr/local/sbin/digitalocean-swarm-guard", "0755"],
      ["/usr/local/sbin/digitalocean-swarm-daemon", "0755"],
      ["/etc/needrestart/conf.d/digitalocean-swarm.conf", "0644"],
      ["/var/lib/digitalocean-swarm/daemon.json", "0600"],
      ["/etc/systemd/system/digitalocean-swarm-prepare.service", "0644"],
    ]);
    const packed = Buffer.from(write_files[1]?.content ?? "", "base64");
    expect(gunzipSync(packed).toString()).toBe(script);
    expect(write_files[1]?.encoding).toBe("gz+b64");
    expect(runcmd).toEqual([["systemctl", "start", "--no-block", "digitalocean-swarm-prepare.service"]]);
    const unit = write_files.at(-1)?.content ?? "";
    expect(unit.match(/^Environment=.*$/gm)).toEqual([
      'Environment="DOCKER_VERSION=28.5.1"',
      'Environment="DOCKER_MIRROR=https://mirror.example/docker"',
      'Environment="SECURITY_UPDATES=on"',
      'Environment="DAEMON=/var/lib/digitalocean-swarm/daemon.json"',
      'Environment="LISTEN_PORT=2378"',
      'Environment="DATA_PATH_PORT=4789"',
    ]);
  });

  test("brings the settings for daemon.json, and writes that file before the engine's first start if there is none", () => {
    const rotated = { "log-driver": "json-file", "log-opts": { "max-size": "10m", "max-file": "3" } };
    const wanted = { labels: ["zone=a"] };
    const { write_files, bootcmd } = parsed();
    expect(JSON.parse(write_files.at(-2)?.content ?? "")).toEqual({ defaults: rotated, wanted });
    const [, , , shell, , first, , text = ""] = bootcmd[0] ?? [];
    expect(JSON.parse(text)).toEqual({ ...rotated, ...wanted });
    expect(bootcmd[0]?.slice(0, 3)).toEqual(["cloud-init-per", "instance", "digitalocean-swarm-daemon"]);
    const directory = mkdtempSync(path.join(tmpdir(), "daemon-"));
    const file = path.join(directory, "daemon.json");
    const confined = first?.replaceAll("/var/lib", directory) ?? "";
    const boot = () => execFileSync(shell ?? "", ["-c", confined, file, text]);
    boot();
    expect([readFileSync(file, "utf8"), statSync(file).mode & 0o777]).toEqual([`${text}\n`, 0o600]);
    writeFileSync(file, "the image's own");
    boot();
    expect(readFileSync(file, "utf8")).toBe("the image's own");
    // The image is a snapshot of a node, with Docker's data root at its default place or at another one.
    for (const [root, image] of Object.entries({
      docker: "{}",
      data: `{"data-root": "${directory}/data"}`,
    })) {
      writeFileSync(file, image);
      const state = path.join(directory, root, "swarm");
      mkdirSync(state, { recursive: true });
      boot();
      expect(existsSync(state)).toBe(false);
    }
    rmSync(directory, { recursive: true });
  });

  test("lets many Commands connect at once, and allows no passwords", () => {
    const sshd = parsed().write_files[0]?.content ?? "";
    expect(sshd).toMatch(/^MaxStartups 200:30:500$/m);
    expect(sshd).toMatch(/^PasswordAuthentication no$/m);
    expect(sshd.endsWith("\n")).toBe(true);
  });

  test("for another user: root cannot log in", () => {
    const own = parse(render("any", { user: "ops" })) as CloudConfig & Record<string, unknown>;
    expect(own.write_files[0]?.content).toMatch(/^PermitRootLogin no$/m);
    expect(own.user).toMatchObject({ name: "ops", sudo: "ALL=(ALL) NOPASSWD:ALL", groups: ["docker"] });
    expect(own.disable_root).toBe(true);
    expect(own.bootcmd[0]).toEqual(["rm", "-f", "/run/nologin"]);
    const usual = parsed() as CloudConfig & Record<string, unknown>;
    expect(usual.write_files[0]?.content).not.toMatch(/Root/);
    expect([usual.user, usual.disable_root]).toEqual([undefined, undefined]);
    expect(JSON.stringify(usual.bootcmd)).not.toContain("nologin");
  });

  needing("sed")(
    "for another port: it is the only one, in the file that DigitalOcean's web console reads",
    () => {
      const { bootcmd } = parse(render("any", { ssh: 2222 })) as CloudConfig;
      const folder = mkdtempSync(path.join(tmpdir(), "sshd-"));
      const own = path.join(folder, "sshd_config");
      const image = path.join(folder, "sshd_config.d", "50-image.conf");
      mkdirSync(path.dirname(image));
      writeFileSync(own, "#Port 22\nInclude /etc/ssh/sshd_config.d/*.conf\nPort 22\n");
      writeFileSync(image, "port=2022\nX11Forwarding no\n");
      const script = bootcmd[0]?.at(-1)?.replaceAll("/etc/ssh", folder) ?? "";
      execFileSync("sh", ["-c", `systemctl() { :; }; ${script}`]);
      expect(readFileSync(own, "utf8")).toBe("Port 2222\n#Port 22\nInclude /etc/ssh/sshd_config.d/*.conf\n");
      expect(readFileSync(image, "utf8")).toBe("X11Forwarding no\n");
      rmSync(folder, { recursive: true });
    },
  );

  test.each([
    ["unusedconnectiontimeout", true],
    ["clientaliveinterval", false],
  ])("an sshd that knows %s is told to end unused connections: %s", (known, isTold) => {
    const cwd = mkdtempSync(path.join(tmpdir(), "sshd-"));
    writeFileSync(path.join(cwd, "sshd"), `\0${known}\0`);
    execFileSync("sh", ["-c", END_UNUSED_CONNECTIONS.replaceAll(/\/\S+\//g, "")], { cwd });
    expect(existsSync(path.join(cwd, "90-digitalocean-swarm.conf"))).toBe(isTold);
    rmSync(cwd, { recursive: true });
  });

  test("is the same for all nodes of a pool, is secret, and has the pool's own key and the settings", async () => {
    const world = await makeCluster({
      dockerVersion: "distribution",
      dockerMirror: "http://mirror.example:8081/docker",
      daemon: { registryMirrors: ["https://mirror.example"] },
      cloudInit: "#!/bin/sh\necho extra\n",
    });
    const data = (name: string) => String(world.get(name).inputs.userData);
    expect(data("demo-manager-0")).toBe(data("demo-manager-2"));
    expect(data("demo-web-0")).toContain("PRIVATE-demo-web-host-key");
    expect(data("demo-web-0")).not.toContain("PRIVATE-demo-manager-host-key");
    for (const name of ["demo-manager-0", "demo-web-0"]) {
      expect(data(name)).toContain("DOCKER_VERSION=distribution");
      expect(data(name)).toContain("DOCKER_MIRROR=http://mirror.example:8081/docker");
      expect(data(name)).toContain('\\"registry-mirrors\\":[\\"https://mirror.example\\"]');
      expect(data(name)).toContain("echo extra");
      expect(world.get(name).secrets).toContain("userData");
    }
  });
});
