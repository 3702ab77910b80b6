import { rmSync, statSync } from "node:fs";
import * as path from "node:path";

import type { FakeHost } from "../helpers/fake-host";
import { calls, MIRROR, prepare, stockHost, WANTED, withEngine } from "../helpers/prepared-host";

const START = [
  "systemctl --no-reload enable digitalocean-swarm-guard.service",
  "systemctl daemon-reload",
  "systemctl start digitalocean-swarm-guard.service",
  "systemctl is-enabled --quiet docker.service",
  "systemctl start docker.service",
];
const RESTART = "systemctl restart docker.service";
const CURL = "curl --fail --silent --show-error --location --connect-timeout 20 --max-time 60";
const REPOSITORY = [
  "apt update",
  "apt install ca-certificates curl procps xz-utils",
  `${CURL} ${MIRROR}/linux/ubuntu/gpg -o /etc/apt/keyrings/docker.asc`,
];
const HOLD = "apt-mark hold docker-ce docker-ce-cli containerd.io";
const pinned = (version: string) =>
  `apt install docker-ce=5:${version}-1~ubuntu.24.04~noble docker-ce-cli=5:${version}-1~ubuntu.24.04~noble containerd.io`;

describe("an engine that is there", () => {
  test.each([
    ["28.5.1", "28.5.1"],
    ["20.10.24", "20.10.24+dfsg1"],
  ])("fits %s when it is %s: nothing is installed", async (wanted, version) => {
    const host = withEngine(stockHost(), version);
    expect(await prepare(host, wanted)).toMatchObject({ code: 0, stdout: "" });
    expect(host.read("state/marker")).toBe("ok\n");
    expect(calls(host)).toEqual(START);
  });

  test("fits `distribution` when it is the distribution's package", async () => {
    const host = withEngine(stockHost(), "27.0.0").write("out-dpkg-query", "installed");
    expect((await prepare(host, "distribution")).code).toBe(0);
    expect(calls(host)).toEqual(START);
    expect(host.calls()).toContain("dpkg-query --show --showformat \\$\\{db:Status-Status\\} docker.io");
  });

  test("is replaced if it has another version, and restarted if the old version still runs", async () => {
    const host = withEngine(stockHost(), "28.5.10");
    expect((await prepare(host, "28.5.1")).code).toBe(0);
    expect(calls(host)).toEqual([...REPOSITORY, "apt update", pinned("28.5.1"), HOLD, ...START, RESTART]);
    expect(host.read("state/marker")).toBe("ok\n");
  });

  test("is unheld in apt before it is replaced, and other held packages stay held", async () => {
    const host = withEngine(stockHost(), "27.0.0").write("held", "containerd.io\ndocker-ce\nlinux-image\n");
    expect((await prepare(host, "28.5.1")).code).toBe(0);
    expect(host.read("held")).toBe("linux-image\ndocker-ce\ndocker-ce-cli\ncontainerd.io\n");
  });

  test("and was started three times within a minute is started once more", async () => {
    const host = withEngine(stockHost(), "27.0.0").write("starts", "xxx");
    await prepare(host, "28.5.1");
    expect(host.read("state/marker")).toBe("ok\n");
  });

  test("and is not from a package fails the preparation if it hides the installed one", async () => {
    const host = withEngine(stockHost(), "27.0.0");
    // It comes before /usr/bin on the PATH, so that an installation does not change it.
    host.write("bin/apt-get", "#!/bin/bash\nexit 0\n");
    expect((await prepare(host, "28.5.1")).code).not.toBe(0);
    expect(host.read("state/marker")).toMatch(
      /^while looking at the Docker engine: .*bin\/dockerd is 27.0.0, though 28.5.1 was installed: remove that other dockerd from the image/,
    );
  });

  test.each([
    ["the distribution's", "", "docker-cli"],
    ["Docker's", "installed", "docker-ce-cli=installed"],
  ])("gets a client if it has none: %s", async (_, status, client) => {
    const host = withEngine(stockHost(), "27.0.0").uninstall("docker").write("out-dpkg-query", status);
    expect((await prepare(host, "any")).code).toBe(0);
    expect(calls(host).slice(0, 2)).toEqual(["apt update", `apt install ${client}`]);
  });
});

describe("security updates", () => {
  const settings = (often: number) =>
    `APT::Periodic::Update-Package-Lists "${often}";\nAPT::Periodic::Unattended-Upgrade "${often}";\n`;
  const file = "etc/apt/apt.conf.d/52digitalocean-swarm";
  const host = () => withEngine(stockHost(), "27.0.0");

  const limits = `${file}-limits`;
  const blacklist = 'Unattended-Upgrade::Package-Blacklist { "docker"; "containerd"; };\n';

  test("stay as Ubuntu's image has them", async () => {
    const made = host();
    expect((await prepare(made, "any")).code).toBe(0);
    expect([made.read(file), made.read(limits)]).toEqual(["", ""]);
  });

  test("on Debian take only the security archive and the image's other vendors, also with `image`", async () => {
    const origins = "Unattended-Upgrade::Origins-Pattern";
    const made = host()
      .write("etc/os-release", "ID=debian\nVERSION_CODENAME=trixie\n")
      .write("out-apt-config", "origin=Debian,codename=${distro_codename},label=Debian\norigin=Tailscale\n");
    expect((await prepare(made, "any")).code).toBe(0);
    expect(made.read(file)).toBe("");
    expect(made.read(limits)).toBe(
      `${blacklist}#clear ${origins};\n${origins}:: "origin=Tailscale";\n` +
        `${origins}:: "origin=Debian,codename=\${distro_codename}-security,label=Debian-Security";\n`,
    );
  });

  const dropIn = "etc/systemd/system/apt-daily-upgrade.service.d/digitalocean-swarm.conf";

  test("are turned on without Docker's packages, and apt's daily job installs their package if it is missing", async () => {
    const made = host();
    expect((await prepare(made, "any", { SECURITY_UPDATES: "on" })).code).toBe(0);
    expect(made.read(file)).toBe(`${settings(1)}APT::Periodic::Enable "1";\n`);
    expect(made.read(limits)).toBe(blacklist);
    expect(calls(made)).toEqual(START);

    const [, beforeJob = ""] = /^ExecStartPre=.* -c '(.*)'$/m.exec(made.read(dropIn)) ?? [];
    const installations = () => calls(made).filter(call => /install .*unattended-upgrades$/.test(call));
    expect((await made.bash(["-c", beforeJob])).code).toBe(0);
    expect(installations()).toHaveLength(1);
    expect((await made.install("unattended-upgrade").bash(["-c", beforeJob])).code).toBe(0);
    expect(installations()).toHaveLength(1);
  });

  test("are turned off, also in a snapshot that has them", async () => {
    const made = host().write(dropIn, "[Service]\n");
    expect((await prepare(made, "any", { SECURITY_UPDATES: "off" })).code).toBe(0);
    expect(made.read(file)).toBe(settings(0));
    expect(made.read(dropIn)).toBe("");
    expect(calls(made)).toEqual(START);
  });
});

describe("a program of the user's", () => {
  const extra = (host: FakeHost, text: string) => {
    host.write("bin/extra", `#!/bin/bash\n${text}\n`);
    return prepare(host, "any", { EXTRA: path.join(host.bin, "extra") });
  };

  test("runs before everything else, and only root can read its output", async () => {
    const host = stockHost();
    const { code, stdout, stderr } = await extra(
      host,
      "cat $FAKE/calls; cat $FAKE/state/progress; echo said",
    );
    expect([code, stdout, stderr]).toEqual([0, "", ""]);
    expect(host.read("log")).toMatch(
      /running the commands of `cloudInit`\n(cat: .*calls.*\n)?running the commands of `cloudInit`\nsaid\n/,
    );
    expect(statSync(path.join(host.directory, "log")).mode & 0o777).toBe(0o600);
    expect(host.read("state/marker")).toBe("ok\n");
  });

  test("runs until it has succeeded once, even if it reboots the host", async () => {
    const host = withEngine(stockHost(), "27.0.0");
    const reboots = "echo ran >>$FAKE/ran; kill -TERM $PPID; echo over >>$FAKE/ran";
    expect((await extra(host, reboots)).code).not.toBe(0);
    // The rest of the preparation waits for the next boot.
    expect([host.read("ran"), host.read("state/marker"), calls(host)]).toEqual(["ran\nover\n", "", []]);
    expect((await extra(host, reboots)).code).toBe(0);
    expect([host.read("ran"), host.read("state/marker")]).toEqual(["ran\nover\n", "ok\n"]);
  });

  test("is named as the reason if it fails, but its output, which may be secret, stays on the host", async () => {
    const host = stockHost();
    const { code } = await extra(host, "echo SECRET; exit 7");
    expect(code).not.toBe(0);
    expect(host.read("state/marker")).toBe(
      `while running the commands of \`cloudInit\`: they ended with status 7. Their output is in ${host.directory}/log on the host\n`,
    );
    expect(calls(host)).toEqual([]);
  });
});

describe("a part of cloud-init that failed", () => {
  const AGAIN = "cloud-init single --name package_update_upgrade_install --frequency always";
  const failed = () =>
    withEngine(stockHost(), "27.0.0")
      .install("cloud-init")
      .write(
        "result.json",
        `{\n "v1": {\n  "errors": [\n   "('package_update_upgrade_install', ProcessExecutionError('x'))",\n   "('scripts_vendor', RuntimeError('y'))"\n  ]\n }\n}\n`,
      );

  const asked = { ASKED_MODULES: "packages package_update_upgrade_install" };
  const failing = (module: string) =>
    failed()
      .write("result.json", `{\n "v1": {\n  "errors": [\n   "('${module}', OSError('x'))"\n  ]\n }\n}\n`)
      .write("cloud-init.log", "")
      .write("fail-cloud-init", "it failed\n");

  test("runs again, except for the image's own scripts, which give a warning", async () => {
    const host = failed();
    expect((await prepare(host, "any", asked)).code).toBe(0);
    expect(calls(host)).toEqual(["apt update", AGAIN, ...START]);
    expect(host.read("state/marker.warnings")).toMatch(
      /^cloud-init's module scripts_vendor failed .*: RuntimeError\('y'\)\. .*\n$/,
    );
  });

  test.each(["keys_to_console", "package_update_upgrade_install", "ssh_import_id"])(
    "only gives a warning if nobody has asked for it, and none if its second try succeeds: %s",
    async module => {
      const host = failing(module);
      expect((await prepare(host, "any")).code).toBe(0);
      expect(host.read("state/marker")).toBe("ok\n");
      expect(host.read("state/marker.warnings")).toContain(
        `module ${module} failed at the first boot: OSError('x').`,
      );

      rmSync(host.path("fail-cloud-init"));
      expect((await prepare(host, "any")).code).toBe(0);
      expect(host.read("state/marker.warnings")).toBe("");
    },
  );

  test.each(["write_files", "write-files", "ssh"])(
    "fails the node if every node needs it: %s",
    async module => {
      const host = failing(module);
      expect((await prepare(host, "any")).code).not.toBe(0);
      expect(host.read("state/marker")).toBe(`while running cloud-init's ${module} again: it failed\n`);
    },
  );

  test("is the reason if it fails again", async () => {
    const why = "while running cloud-init's package_update_upgrade_install again";
    const host = failed().write(
      "fail-cloud-init",
      "E: Unable to locate package htpo\nRan it but it failed!\n",
    );
    expect((await prepare(host, "any", asked)).code).not.toBe(0);
    expect(host.read("state/marker")).toBe(`${why}: E: Unable to locate package htpo\n`);
    host.write("fail-cloud-init", "Ran it but it failed!\n");
    host.write(
      "cloud-init.log",
      "Traceback:\nOSError: Unknown user: x\n2026-12-23 [WARNING]: Ran it but it failed!\n",
    );
    expect((await prepare(host, "any", asked)).code).not.toBe(0);
    expect(host.read("state/marker")).toBe(`${why}: OSError: Unknown user: x\n`);
  });
});

test.each([
  ["", true],
  ["Started cron.service\n", false],
])("journald is restarted only if the journal cannot be read: %j", async (journal, isRestarted) => {
  const host = withEngine(stockHost(), "27.0.0").install("journalctl").write("out-journalctl", journal);
  expect((await prepare(host, "any")).code).toBe(0);
  expect(calls(host).includes("systemctl restart systemd-journald.service")).toBe(isRestarted);
});

describe("daemon.json", () => {
  const file = "etc/docker/daemon.json";
  const read = (host: FakeHost) => JSON.parse(host.read(file)) as unknown;

  test("is there before an engine is installed, which starts with it", async () => {
    const host = stockHost().write("out-docker", "28.5.10\n");
    host.write("bin/apt-mark", `#!/bin/bash\ncp ${host.directory}/${file} ${host.directory}/seen\n`);
    expect((await prepare(host, "any")).code).toBe(0);
    expect(JSON.parse(host.read("seen"))).toEqual(WANTED);
    expect(calls(host)).not.toContain(RESTART);
  });

  test("of an image is merged with the program's, and its engine restarted once", async () => {
    const host = withEngine(stockHost(), "27.0.0").write(file, '{"data-root": "/data", "labels": []}');
    expect((await prepare(host, "any")).code).toBe(0);
    expect(read(host)).toEqual({ ...WANTED, "data-root": "/data" });
    expect(calls(host)).toEqual([...START, RESTART]);
    expect((await prepare(host, "any")).code).toBe(0);
    expect(calls(host).filter(call => call === RESTART)).toHaveLength(1);
  });

  test("causes a restart of the engine, even if the first run failed between the change and the restart", async () => {
    const host = withEngine(stockHost(), "27.0.0").write(file, "{}").write("fail-systemctl", "no\n");
    expect((await prepare(host, "any")).code).not.toBe(0);
    rmSync(path.join(host.directory, "fail-systemctl"));
    expect((await prepare(host, "any")).code).toBe(0);
    expect(calls(host).at(-1)).toBe(RESTART);
  });

  test("that cannot be parsed is named as the reason of the failure", async () => {
    const host = withEngine(stockHost(), "27.0.0").write(file, "{");
    expect((await prepare(host, "any")).code).not.toBe(0);
    expect(host.read("state/marker")).toMatch(
      /^while writing the Docker engine's daemon\.json: .*daemon\.json in the droplet's image is not valid JSON/,
    );
    expect(host.read(file)).toBe("{");
  });

  test("that the engine refuses is reported with the engine's own message", async () => {
    const host = withEngine(stockHost(), "27.0.0");
    host.write(
      "bin/systemctl",
      "#!/bin/bash\n[[ $* != 'start docker.service' ]] || { echo Job failed; exit 1; }\n",
    );
    host.install("journalctl");
    const reason = "unable to configure the Docker daemon with file /etc/docker/daemon.json: no option: x";
    host.write("out-journalctl", `Starting\n${reason}\nFailed to start docker.service.\n`);
    expect((await prepare(host, "any")).code).not.toBe(0);
    expect(host.read("state/marker")).toBe(
      `while starting the Docker engine: it does not start: ${reason}\n`,
    );
  });
});

describe("the engine is installed on a host that already has Docker's repository", () => {
  const REPOSITORY = `${MIRROR}/linux/ubuntu`;
  const line = (address: string, option = "", release = "noble") =>
    `deb ${option}${address} ${release} stable\n`;
  const paragraph = (address: string, more = "") =>
    `Types: deb\nURIs: ${address}\nSuites: noble\nComponents: stable\n${more}`;
  const OTHER = "https://other.example";

  test.each<[string, (key: string) => { list?: string; sources?: string }]>([
    ["with another key", key => ({ list: line(REPOSITORY, `[arch=amd64 signed-by=${key}] `) })],
    ["in the other form", key => ({ sources: paragraph(REPOSITORY, `Signed-By: ${key}\n`) })],
    [
      "twice, with two keys",
      key => ({ list: line(REPOSITORY), sources: paragraph(REPOSITORY, `Signed-By: ${key}\n`) }),
    ],
    ["with a key that is gone", () => ({ list: line(REPOSITORY, "[signed-by=/gone.gpg] ") })],
    ["turned off", () => ({ sources: paragraph(REPOSITORY, "Enabled: no\n") })],
    ["for another release", () => ({ list: line(REPOSITORY, "", "jammy") })],
  ])("%s", async (_, there) => {
    const host = stockHost().write("own.gpg", "");
    const { list = "", sources = "" } = there(host.path("own.gpg"));
    host.write("etc/apt/sources.list", line(OTHER) + list);
    host.write("etc/apt/sources.list.d/own.sources", `${sources}\n${paragraph(OTHER)}`);
    await prepare(host, "any");
    expect(host.read("state/marker")).toBe("ok\n");
    expect(host.read("etc/apt/sources.list.d/docker.list")).toContain(REPOSITORY);
    // The other repositories stay.
    expect(host.read("etc/apt/sources.list")).toBe(line(OTHER));
    expect(host.read("etc/apt/sources.list.d/own.sources").trim()).toBe(paragraph(OTHER).trim());
  });
});

describe("a stock host gets", () => {
  test("its package lists only once, if it has the tools that fetch the repository's key", async () => {
    const host = stockHost().write("out-dpkg-query", "installed");
    expect((await prepare(host, "28.5.1")).code).toBe(0);
    expect(calls(host).filter(call => call.startsWith("apt "))).toEqual(["apt update", pinned("28.5.1")]);
  });

  test("a version before 23.0, whose package version has another form", async () => {
    const host = stockHost();
    await prepare(host, "20.10.24");
    expect(host.read("state/marker")).toBe("ok\n");
  });

  test.each(["28.5.1", "distribution"])(
    "the packages that %s needs but only recommends, including AppArmor if the kernel has it",
    async wanted => {
      const host = stockHost().write("sys/module/apparmor/parameters/enabled", "Y\n");
      expect((await prepare(host, wanted)).code).toBe(0);
      // An engine looks for AppArmor when it starts, which it does as soon as it is installed.
      expect(calls(host)[1]).toBe("apt install ca-certificates curl procps xz-utils apparmor");
    },
  );

  test("the programs that later steps need, even if the engine fits", async () => {
    const host = withEngine(stockHost(), "28.5.1").uninstall("curl").uninstall("iptables").uninstall("nft");
    expect((await prepare(host, "any")).code).toBe(0);
    expect(calls(host).slice(0, 2)).toEqual(["apt update", "apt install curl iptables nftables"]);
  });

  test("a guard that keeps containers from the host's own ports, before the engine starts", async () => {
    const host = stockHost();
    await prepare(host, "any");
    const unit = host.read("etc/systemd/system/digitalocean-swarm-guard.service");
    expect(unit).toMatch(/^Before=docker\.service$/m);
    expect(unit).toMatch(/^ExecStart=\/usr\/local\/sbin\/digitalocean-swarm-guard 2377 4789$/m);
  });
});
