import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";

import type { Inputs } from "../../components/swarm/commands/script";
import { type FakeHost, type Outcome, SCRIPTS } from "./helpers/fake-host";
import { calls as all, confined, MIRROR, stockHost, WANTED, withEngine } from "./helpers/prepared-host";

const NOTHING = { DOCKER_VERSION: "any", DOCKER_MIRROR: MIRROR, DAEMON: "", MAINTENANCE: "" };
const NEW = { ...NOTHING, DOCKER_VERSION: "28.5.1" };
const SPRING = { ...NOTHING, MAINTENANCE: "spring" };
const DROP_IN = "docker.service.d/api.conf";
const UNIT = "# /lib/systemd/system/docker.service\n[Service]\nExecStart=/usr/bin/dockerd -H fd://\n";

/** Makes a member of the swarm with Docker 26.1.5. Its `docker` talks to the fake engine. */
function member(state: object = {}): FakeHost {
  const host = withEngine(stockHost(), "26.1.5").install("docker", "docker");
  // Requests to the package repository succeed, with an empty answer.
  host.write("bin/curl", '#!/bin/bash\n[[ $* == *mirror.example* ]] || exec "$FAKE/bin/real-curl" "$@"\n');
  host.is({ state: "active", nodeId: "this", version: "26.1.5+dfsg1", ...state }, "the-cluster");
  host.install("systemd-run").write("unit", UNIT);
  return host;
}

function update(host: FakeHost, input: Inputs["update-host"]): Promise<Outcome> {
  const own = host.path("scripts");
  if (!existsSync(own)) cpSync(SCRIPTS, own, { recursive: true });
  const engine = `${own}/shared/engine.sh`;
  writeFileSync(engine, confined(readFileSync(`${SCRIPTS}/shared/engine.sh`, "utf8"), host));
  return host.copyScripts(own).run("update-host", input, {
    env: {
      LOG: host.path("log"),
      MAINTAINED: host.path("maintained"),
      REBOOT_REQUIRED: host.path("run/reboot-required"),
      REBOOTING: host.path("run/rebooting"),
      DAEMON_JSON: host.path("etc/docker/daemon.json"),
      DROP_IN: host.path(DROP_IN),
      API_DIR: host.path("api"),
    },
  });
}
const calls = (host: FakeHost) => all(host).filter(call => !/^(docker|curl|systemctl cat)\b/.test(call));
const rebooted = (host: FakeHost) => calls(host).filter(call => call.startsWith("systemd-run")).length;

test.each([NEW, SPRING, { ...NOTHING, DAEMON: '{"defaults": {}, "wanted": {"debug": true}}' }])(
  "the host of a node that still runs tasks is not updated: it must be drained first",
  async input => {
    const host = member();
    host.engine.containers = ["running"];
    const { code, stderr } = await update(host, input);
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/error: runs tasks, so its host is not updated: drain it/),
    ]);
    expect(calls(host)).toEqual([]);
  },
);

test("the update waits for a container that is still stopping", async () => {
  const host = member();
  host.engine.containers = ["stopping"];
  host.engine.when(/^docker ps --quiet/, times => {
    if (times === 3) host.engine.containers = [];
  });
  expect(await update(host, NEW)).toMatchObject({ code: 0 });
});

test("a host whose first boot was interrupted continues its preparation before anything is changed", async () => {
  const host = member().write("cloud/user-data.txt", "/usr/local/sbin/digitalocean-swarm-prepare");
  const { code, stderr } = await update(host, NEW);
  expect([code, stderr]).toEqual([1, expect.stringMatching(/preparation did not finish in time/)]);
  expect(calls(host)).toEqual(["systemctl start --no-block digitalocean-swarm-prepare.service"]);
});

describe("the engine", () => {
  test("is installed in the desired version, held in apt, and started", async () => {
    const host = member();
    const { code, stdout, stderr } = await update(host, NEW);
    expect([code, stdout, stderr]).toEqual([
      0,
      "",
      "web-0: installing Docker 28.5.1 in place of 26.1.5\nweb-0: starting Docker 28.5.1\n",
    ]);
    expect(calls(host)).toEqual([
      "apt update",
      "apt install ca-certificates curl procps xz-utils",
      "apt update",
      expect.stringMatching(
        /^apt install docker-ce=5:28\.5\.1-1\S+ docker-ce-cli=5:28\.5\.1-1\S+ containerd\.io$/,
      ),
      "apt-mark hold docker-ce docker-ce-cli containerd.io",
      "systemctl daemon-reload",
      "systemctl restart docker.service",
    ]);
    // Nothing is left to do.
    host.write("calls", "").is({ version: "28.5.1" });
    expect(await update(host, NEW)).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(calls(host)).toEqual([]);
  });

  test("of a manager is waited for until it takes part again, unless it is locked: the next Command unlocks it", async () => {
    const manager = member({ manager: true }).node("this", { Role: "manager", Reachability: "unreachable" });
    let looks = 0;
    manager.engine.when(/^docker node ls --format/, () => {
      if (++looks === 3) manager.node("this", { Role: "manager", Reachability: "reachable" });
    });
    expect((await update(manager, NEW)).code).toBe(0);
    expect(looks).toBeGreaterThanOrEqual(3);
    const locked = member({ manager: true });
    locked.engine.when(/^docker info/, times => times > 2 && (locked.engine.state = "locked"));
    expect((await update(locked, NEW)).code).toBe(0);
  });

  test("that cannot be installed is reported with the reason and advice", async () => {
    const host = member();
    const { code, stderr } = await update(host, { ...NEW, DOCKER_VERSION: "1.2.3" });
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /web-0: error: failed while installing Docker 1\.2\.3 .*has no docker-ce 1\.2\.3 for ubuntu noble; it has .*the node stays drained/,
    );
    expect(stderr.match(/error:/g)).toHaveLength(1);
  });
});

describe("the engine's settings", () => {
  const wanted = (settings: object) => ({
    ...NOTHING,
    DAEMON: JSON.stringify({ defaults: {}, wanted: settings }),
  });
  const settings = (host: FakeHost) => JSON.parse(host.read("etc/docker/daemon.json")) as object;

  test("are merged with the existing ones, and the engine restarts once", async () => {
    const host = member();
    const input = wanted({ "log-opts": { tag: 'a "b"\\\n' } });
    expect((await update(host, input)).stderr).toBe("web-0: changing the engine's settings\n");
    expect(settings(host)).toEqual({ ...WANTED, "log-opts": { tag: 'a "b"\\\n' } });
    expect(calls(host)).toEqual(["systemctl daemon-reload", "systemctl restart docker.service"]);
    host.write("calls", "");
    expect(await update(host, input)).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(calls(host)).toEqual([]);
  });

  test("are taken back if the engine does not start with them, and the error gives its reason", async () => {
    const host = member();
    host.write(
      "bin/systemctl",
      `#!/bin/bash\n[[ $* != restart* ]] || ! grep -q x ${host.path("etc/docker/daemon.json")}\n`,
    );
    host.write("bin/journalctl", "#!/bin/bash\necho unable to configure: x\n");
    expect(await update(host, wanted({ x: 1 }))).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(
        /its `daemon` was not changed, as the engine does not start with the new settings: unable to configure: x\n$/,
      ) as string,
    });
    expect(settings(host)).toEqual(WANTED);
    // An earlier run was interrupted while daemon.json had the new settings.
    host.write("etc/docker/daemon.json.before", JSON.stringify(WANTED)).write("etc/docker/daemon.json", "{}");
    expect((await update(host, wanted({ y: 1 }))).code).toBe(0);
    expect(settings(host)).toEqual({ ...WANTED, y: 1 });
  });
});

describe("maintenance", () => {
  const upgrades = (host: FakeHost) =>
    calls(host).filter(call => call.startsWith("unattended-upgrade")).length;
  const maintained = () => member().install("unattended-upgrade");

  /** Makes a host that has these packages. */
  const having = (...packages: string[]) => {
    const host = maintained();
    for (const name of packages) host.write(`packages/${name}`, "");
    return host.write("bin/dpkg-query", "#!/bin/bash\n[[ ! -e $FAKE/packages/${!#} ]] || echo installed\n");
  };

  test("installs security updates, once for each value", async () => {
    const host = maintained();
    expect((await update(host, SPRING)).stderr).toBe(
      "web-0: installing security updates\nweb-0: starting Docker 26.1.5\n",
    );
    expect(await update(host, SPRING)).toEqual({ code: 0, stdout: "", stderr: "" });
    expect([upgrades(host), rebooted(host)]).toEqual([1, 0]);
    expect((await update(host, { ...SPRING, MAINTENANCE: "summer" })).code).toBe(0);
    expect(upgrades(host)).toBe(2);
  });

  const only = "apt install --only-upgrade --allow-change-held-packages";
  // Earlier versions of the program did not hold containerd.io.
  test.each([
    [["docker-ce", "containerd.io"], `${only} containerd.io`, "docker-ce\ncontainerd.io\n"],
    [["docker-ce", "containerd.io"], `${only} containerd.io`, "docker-ce\n"],
    [
      ["docker.io", "docker-cli", "containerd", "runc"],
      `${only} containerd runc docker.io docker-cli`,
      "runc\n",
    ],
  ])(
    "upgrades the engine's packages that unattended-upgrade leaves out: %j",
    async (packages, install, held) => {
      const host = having(...packages).write("held", held);
      expect((await update(host, SPRING)).code).toBe(0);
      const all = calls(host);
      expect(all[all.indexOf("unattended-upgrade --verbose") + 1]).toBe(install);
      expect(all.at(-1)).toBe("systemctl restart docker.service");
      expect(host.read("held")).toBe(packages.includes("runc") ? "runc\n" : "docker-ce\ncontainerd.io\n");
    },
  );

  test("points Docker's repository to `dockerMirror`, and leaves alone one that an image has in its own file", async () => {
    const host = having("docker-ce", "containerd.io");
    const list = "etc/apt/sources.list.d/docker.list";
    expect((await update(host, SPRING)).code).toBe(0);
    expect(host.read(list)).toBe("");
    host.write("out-apt-cache", "");
    expect((await update(host, { ...SPRING, MAINTENANCE: "summer" })).code).toBe(0);
    expect(host.read(list)).toContain(`${MIRROR}/linux/ubuntu noble stable`);
    const other = { MAINTENANCE: "autumn", DOCKER_MIRROR: "https://other.mirror.example" };
    expect((await update(host, { ...SPRING, ...other })).code).toBe(0);
    expect(host.read(list)).toContain("https://other.mirror.example/linux/ubuntu noble stable");
  });

  test.each([
    ["beside the program's own", "", "docker.list"],
    ["and has a key that has ended", "/ended.gpg", "own.list"],
  ])("goes on if Docker's repository is there %s", async (_, key, list) => {
    const host = having("docker-ce", "containerd.io").write("own.gpg", "");
    const source = (file: string) => `deb [signed-by=${file}] ${MIRROR}/linux/ubuntu noble stable\n`;
    host.write(`etc/apt/sources.list.d/${list}`, source("/etc/apt/keyrings/docker.asc"));
    host.write("etc/apt/sources.list.d/own.list", source(key || host.path("own.gpg")));
    expect(await update(host, SPRING)).toMatchObject({ code: 0 });
    expect(host.read("etc/apt/sources.list.d/own.list")).toBe("");
    // The script did not wait for the expired key to become valid.
    expect(host.read("log")).not.toContain("gave up");
  });

  test("reboots a host that requires a reboot, and first stops its engine and SSH", async () => {
    const host = maintained().write("run/reboot-required", "");
    expect((await update(host, SPRING)).code).toBe(0);
    const all = calls(host);
    expect(all.slice(-3, -1)).toEqual([
      "systemctl stop docker.socket docker.service",
      "systemctl stop ssh.socket ssh.service",
    ]);
    expect(all.at(-1)).toMatch(/^systemd-run .*systemctl\\ reboot/);
    // The script runs again before the reboot, and after it.
    expect((await update(host, SPRING)).code).toBe(0);
    expect([upgrades(host), rebooted(host)]).toEqual([1, 2]);
    rmSync(host.path("run"), { recursive: true });
    expect(await update(host, SPRING)).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(host.read("maintained")).toBe("spring\n");
    expect([upgrades(host), rebooted(host)]).toEqual([1, 2]);
  });

  test("that fails is not noted", async () => {
    const host = maintained().write("fail-unattended-upgrade", "no space left\n");
    const { code, stderr } = await update(host, SPRING);
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/error: failed while installing security updates: .*no space left/),
    ]);
    expect(existsSync(host.path("maintained"))).toBe(false);
  });
});

describe("a manager that is locked after its restart", () => {
  const input = { UNLOCK_KEY: "SWMKEY-first", AFTER: "its host was updated", BOOT_SECONDS: 5 };
  const locked = () =>
    member({ state: "locked", manager: true }).node("this", { Role: "manager", Reachability: "reachable" });

  test("is unlocked, even if its engine responds late", async () => {
    const host = locked();
    host.engine.when(/^docker info/, times => (host.engine.down = times < 3) || undefined);
    expect(await host.run("unlock", input)).toMatchObject({ code: 0 });
    expect(host.engine.state).toBe("active");
  });
});
