import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import * as path from "node:path";

import { FakeHost, type Outcome, SCRIPTS } from "./fake-host";

const read = (script: string) => readFileSync(path.join(SCRIPTS, script), "utf8");
/** The wanted keys of daemon.json. */
export const WANTED = { labels: ["zone=a"] };
export const MIRROR = "https://mirror.example";

/** Returns a script with its /etc and /sys moved into the fake host's directory. */
export const confined = (text: string, host: FakeHost) =>
  text.replaceAll(/\/(etc|sys)\//g, `${host.directory}/$1/`);

/** Makes a stock host. Its /etc is in the fake's directory. */
export function stockHost(): FakeHost {
  const host = new FakeHost().uninstall("curl").uninstall("docker");
  for (const program of ["apt-cache", "apt-config", "dpkg", "dpkg-query", "curl", "iptables", "nft"])
    host.install(program);
  for (const fake of ["apt-get", "apt-mark", "systemctl"]) host.install(fake, fake);
  for (const [name, script] of [
    ["apt", "shared/apt.sh"],
    ["daemon", "boot/daemon.py"],
  ] as const)
    symlinkSync(path.join(SCRIPTS, script), path.join(host.directory, `digitalocean-swarm-${name}`));
  host.write("digitalocean-swarm-engine", confined(read("shared/engine.sh"), host));
  host.write("result.json", '{"v1": {"errors": []}}');
  host.write("wanted.json", JSON.stringify({ defaults: {}, wanted: WANTED }));
  for (const directory of ["etc/systemd/system", "etc/apt/sources.list.d", "etc/apt/apt.conf.d", "troubles"])
    mkdirSync(path.join(host.directory, directory), { recursive: true });
  return host
    .write("etc/os-release", "ID=ubuntu\nVERSION_CODENAME=noble\n")
    .write("out-dpkg", "amd64\n")
    .write("newest", "28.5.10\n")
    .write("out-docker", "28.5.1\n")
    .write(
      "out-apt-cache",
      [
        " docker-ce | 5:28.5.10-1~ubuntu.24.04~noble | https://mirror.example/linux/ubuntu noble/stable",
        " docker-ce | 5:28.5.1-1~ubuntu.24.04~noble | https://mirror.example/linux/ubuntu noble/stable",
        " docker-ce | 5:20.10.24~3-0~ubuntu-noble | https://mirror.example/linux/ubuntu noble/stable",
        "",
      ].join("\n"),
    );
}

/** Gives a host a running engine with the wanted settings, and its client. */
export function withEngine(host: FakeHost, version: string): FakeHost {
  return host
    .install("dockerd")
    .write("out-dockerd", `Docker version ${version}, build 0000000\n`)
    .install("docker")
    .write("out-docker", `${version}\n`)
    .write("etc/docker/daemon.json", JSON.stringify(WANTED))
    .write("active", "");
}

/** Runs the preparation. */
export function prepare(host: FakeHost, version: string, env: Record<string, string> = {}): Promise<Outcome> {
  return host.bash(["-s"], confined(read("boot/prepare-host.sh"), host), {
    DOCKER_VERSION: version,
    DOCKER_MIRROR: MIRROR,
    SECURITY_UPDATES: "image",
    LISTEN_PORT: "2377",
    DATA_PATH_PORT: "4789",
    PAUSE: "0",
    DAEMON: path.join(host.directory, "wanted.json"),
    SBIN: host.directory,
    RESTART: path.join(host.directory, "state/restart"),
    RESULT: path.join(host.directory, "result.json"),
    CLOUD_LOG: path.join(host.directory, "cloud-init.log"),
    EXTRA_RAN: path.join(host.directory, "extra-ran"),
    ...env,
  });
}

const CHANGES_NOTHING =
  /^(dpkg|dpkg-query|dockerd|docker version|apt-cache|apt-config|apt-mark showhold|systemctl reset-failed|systemctl show --property LimitNOFILESoft)\b/;
/** Returns the calls that changed something, without apt's usual options. */
export function calls(host: FakeHost): string[] {
  return host
    .calls()
    .filter(call => !CHANGES_NOTHING.test(call))
    .map(call =>
      call
        .replace("apt-get -q -y -o Acquire::Retries=3", "apt")
        .replace(" -oDpkg::Options::=--force-confdef -oDpkg::Options::=--force-confold", "")
        .replace("apt install --no-install-recommends --allow-downgrades", "apt install")
        .replaceAll(host.directory, ""),
    );
}
