import { FakeHost, SCRIPTS } from "../helpers/fake-host";
import { calls, MIRROR, prepare, stockHost } from "../helpers/prepared-host";

// These are messages of apt 2.0 to 3.0, dpkg 1.19 to 1.22, debconf, unattended-upgrades 2.9 to 2.13, and curl.
describe("a temporary error is waited out", () => {
  test.each([
    "E: Could not get lock /var/lib/apt/lists/lock. It is held by process 119 (python3)\nE: Unable to lock directory /var/lib/apt/lists/",
    "E: Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 7 (apt-get)",
    "E: Unable to acquire the dpkg frontend lock (/var/lib/dpkg/lock-frontend), is another process using it?",
    "dpkg: error: dpkg frontend lock was locked by another process with pid 1131",
    "dpkg: error: dpkg frontend lock was locked by /usr/bin/python3.13 process with pid 170",
    "dpkg: error: dpkg frontend is locked by another process",
    "E: Unable to lock the administration directory (/var/lib/dpkg/), is another process using it?",
    "E: Unable to lock the download directory",
    'debconf: DbDriver "config": /var/cache/debconf/config.dat is locked by another process: Resource temporarily unavailable',
    "Lock file is already taken, exiting",
    "Lock could not be acquired (another package manager running?)",
    "Cache lock can not be acquired, exiting",
    "E: Could not acquire lock",
    "TimeoutError: Could not get APT lock",
    "The URI https://mirror.example/x.deb failed to download, aborting",
    "W: Failed to fetch https://mirror.example/x  Could not connect\nE: Unable to locate package docker-ce",
    "E: Failed to fetch https://mirror.example/x.deb  503  Service Unavailable",
  ])("%s", async trouble => {
    const host = new FakeHost().write("log.last", `${trouble}\n`);
    const { stdout } = await host.bash(["-c", `. ${SCRIPTS}/shared/apt.sh && passing_trouble`]);
    expect(stdout).toBe(`${trouble.split("\n")[0]}\n`);
  });

  test("as often as it comes, and the log names it", async () => {
    const trouble = "E: Could not get lock /var/lib/dpkg/lock-frontend";
    const host = stockHost().write("troubles/1", `${trouble}\n`).write("troubles/2", `${trouble}\n`);
    expect((await prepare(host, "any")).code).toBe(0);
    expect(host.read("state/marker")).toBe("ok\n");
    const wait = `adding Docker's package repository, waiting: ${trouble}`;
    expect(host.read("log").match(/adding Docker's package repository, waiting: .+/g)).toEqual([wait, wait]);
  });

  test.each([
    ["600", 700, /gave up after \d+ s: E: Could not get lock/],
    ["1800", 700, /^ok$/m],
    ["1800", 1750, /gave up after \d+ s: E: Could not get lock/],
    ["30", 100, /^ok$/m],
  ])("with a `timeouts.boot` of %s s, and a lock after %d s", async (boot, elapsed, result) => {
    const host = stockHost().write("troubles/1", "E: Could not get lock /var/lib/dpkg/lock-frontend\n");
    // bash counts on from the value of SECONDS in its environment.
    await prepare(host, "any", { BOOT_SECONDS: boot, SECONDS: String(elapsed) });
    expect(host.read("state/marker")).toMatch(result);
  });

  test.each([
    ["curl: (6) Could not resolve host: mirror.example", true],
    ["curl: (22) The requested URL returned error: 404", false],
    ["curl: (60) SSL certificate problem: self-signed certificate", false],
  ])("%s: %p", async (says, passes) => {
    const host = stockHost().write("says", `${says}\n`);
    host.write(
      "bin/curl",
      `#!/bin/bash\n[[ ! -e $FAKE/says ]] || { cat $FAKE/says; rm $FAKE/says; exit 1; }\n`,
    );
    expect((await prepare(host, "any")).code === 0).toBe(passes);
    if (!passes)
      expect(host.read("state/marker")).toMatch(/^while adding Docker's package repository: .*curl: \(\d+\)/);
  });

  test("and the current step is noted for the first Command", async () => {
    const host = stockHost();
    host.write(
      "bin/curl",
      `#!/bin/bash\n[[ -e $FAKE/once ]] && exit\n: >$FAKE/once\necho "curl: (7) no"; exit 7\n`,
    );
    host.write("bin/sleep", "#!/bin/bash\ncat $FAKE/state/progress >>$FAKE/seen\n");
    host.write(
      "bin/systemctl",
      "#!/bin/bash\n[[ $1 == is-active ]] || cat $FAKE/state/progress >>$FAKE/seen\n",
    );
    expect((await prepare(host, "any")).code).toBe(0);
    expect(host.read("seen").split("\n").slice(0, 2)).toEqual([
      "adding Docker's package repository, waiting: curl: (7) no",
      "raising the containers' limit of open files",
    ]);
    expect(host.read("state/progress")).toBe("");
  });
});

describe("a failure's reason is left in the marker", () => {
  test.each<[string, string, string, string, RegExp]>([
    [
      "apt",
      "apt-get",
      "E: You don't have enough free space\n",
      "distribution",
      /^while installing the distribution's Docker engine: .*E: You don't have enough free space/,
    ],
    [
      "systemd",
      "systemctl",
      "Failed to enable unit\n",
      "any",
      /^while keeping containers from the metadata address and the swarm's ports: .*Failed to enable unit/,
    ],
  ])("%s", async (_, program, says, wanted, reason) => {
    const host = stockHost().write(`fail-${program}`, says);
    const { code, stdout, stderr } = await prepare(host, wanted);
    expect(code).not.toBe(0);
    expect(stdout + stderr).toBe("");
    expect(host.read("state/marker")).toMatch(reason);
    expect(host.read("state/marker").trimEnd().split("\n")).toHaveLength(1);
    expect(calls(host)).not.toContain("systemctl start docker.service");
  });

  test("a repository that has no engine for this release at all", async () => {
    const host = stockHost().write("out-apt-cache", "");
    expect((await prepare(host, "28.5.1")).code).not.toBe(0);
    expect(host.read("state/marker")).toMatch(/has no docker-ce 28\.5\.1 for ubuntu noble; it has none/);
  });

  test("it replaces an earlier outcome", async () => {
    const host = stockHost().write("state/marker", "ok\n").write("fail-apt-get", "no\n");
    await prepare(host, "any");
    expect(host.read("state/marker")).toMatch(/^while /);
  });
});

describe("an apt source that cannot be verified", () => {
  const unsigned = (source: string) => `E: The repository '${source} InRelease' is not signed.\n`;

  test("does not stop the preparation if it is another program's", async () => {
    const source = "deb [signed-by=/no/such/key] https://agent.example/apt main main\n";
    const host = stockHost().write("etc/apt/sources.list.d/agent.list", source);
    expect((await prepare(host, "any")).code).toBe(0);
    expect(host.read("log")).toContain(unsigned("https://agent.example/apt main"));
    expect(host.read("log")).not.toContain("waiting:");
  });

  test.each([
    ["https://agent.example/apt main", "yes", true],
    ["https://agent.example/apt main", "", false],
    [`${MIRROR}/linux/ubuntu noble`, "yes", false],
  ])("%s, with FIRST_BOOT=%s, is waited for: %p", async (source, FIRST_BOOT, isTemporary) => {
    const host = new FakeHost().write("log.last", unsigned(source));
    const script = `. ${SCRIPTS}/shared/apt.sh && passing_trouble`;
    const { stdout } = await host.bash(["-c", script], "", { FIRST_BOOT, DOCKER_MIRROR: MIRROR });
    expect(stdout).toBe(isTemporary ? unsigned(source) : "");
  });
});
