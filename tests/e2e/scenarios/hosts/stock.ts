import * as assert from "node:assert/strict";

import {
  createPrepared,
  engineOf,
  inside,
  LOG,
  MARKER,
  outcomeOf,
  removeDroplets,
  type Versions,
  versions,
  type Wanted,
} from "../../fixtures/prepared-droplet";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { FIRST_BOOT } from "./first-boot";

/** A droplet, and the expected result of its preparation. */
interface Case {
  readonly image: string;
  readonly wanted: string;
  /** The version of the engine that runs in the end. @default any */
  readonly got?: string;
  /** The package that the engine is from. */
  readonly from: "docker-ce" | "docker.io";
  /** Packages that apt holds before the preparation. */
  readonly held?: readonly string[];
  /** Whether Docker's repository was added before, with another key file that is either readable or missing. */
  readonly repository?: "sound" | "without key";
}

/** Scenarios of the preparation script, on droplets like those of DigitalOcean's images. */
export const STOCK: readonly Scenario[] = [
  {
    name: "stock: Debian 12 and 13 get Docker's engine or their own, while agents hold the locks of apt and dpkg",
    async run(world) {
      const { newest, middle } = await versions(world);
      // Here timing decides who gets a lock. Other scenarios of this file hold a lock until the script has waited for it.
      await allPrepared(world, [
        { image: "debian-12-x64", wanted: newest, got: newest, from: "docker-ce", repository: "sound" },
        { image: "debian-12-x64", wanted: "distribution", from: "docker.io" },
        { image: "debian-13-x64", wanted: middle, got: middle, from: "docker-ce", repository: "without key" },
        { image: "debian-13-x64", wanted: "distribution", from: "docker.io" },
      ]);
    },
  },
  {
    name: "stock: an engine that the image has is kept for `any`, and else replaced, also a newer one or one that is held",
    async run(world) {
      const { newest, middle } = await versions(world);
      await allPrepared(world, [
        { image: "lab-docker-26-1", wanted: "any", got: middle, from: "docker.io" },
        {
          image: "lab-docker-26-1",
          wanted: newest,
          got: newest,
          from: "docker-ce",
          held: ["docker.io", "containerd"],
        },
        {
          image: "lab-docker-newest",
          wanted: middle,
          got: middle,
          from: "docker-ce",
          held: ["docker-ce", "docker-ce-cli"],
        },
        { image: "lab-docker-newest", wanted: "distribution", from: "docker.io" },
        { image: "lab-docker-20-10", wanted: middle, got: middle, from: "docker-ce" },
      ]);
    },
  },
  {
    name: "stock: Docker's repository is down, and comes back: the preparation waits, and says for what",
    run: repositoryDown,
  },
  {
    name: "stock: another program's apt source that cannot be verified does not stop the preparation",
    run: unsignedSource,
  },
  {
    name: "stock: packages of one's own are there, though apt was locked while cloud-init ran; one that does not exist is the reason",
    run: ownPackages,
  },
  {
    name: "stock: a version that is not there, a lock that is never given back: the reason, and a further run succeeds",
    run: refused,
  },
  FIRST_BOOT,
];

/** A command that writes one of the package's configuration files beforehand, which would make dpkg prompt. */
const OWN_FILE = ["sh", "-c", "echo '# our own' >/etc/default/docker"];

/** Returns a command that adds Docker's repository as a user or an image might, with another key file. */
function addRepository(mirror: string, kind: Case["repository"]): string {
  const key = "/etc/apt/keyrings/own.asc";
  const fetchKey = `python3 -c 'from urllib.request import urlretrieve as get; get("${mirror}/linux/debian/gpg", "${key}")'`;
  const source = `Types: deb\nURIs: ${mirror}/linux/debian\nSuites: %s\nComponents: stable\nSigned-By: ${key}\n`;
  return [
    ...(kind === "sound" ? [fetchKey] : []),
    `. /etc/os-release && printf '${source}' $VERSION_CODENAME >/etc/apt/sources.list.d/own.sources`,
  ].join(" && ");
}

/** Prepares a droplet per case, all at once. */
async function allPrepared(world: World, cases: readonly Case[]): Promise<void> {
  const names = cases.map((_, i) => `prepared-${i}`);
  const { dockerMirror } = world.lab;
  for (const [i, { image, wanted, held, repository }] of cases.entries())
    await createPrepared(world, {
      name: names[i] ?? "",
      image,
      dockerVersion: wanted,
      dockerMirror,
      before: [
        OWN_FILE,
        ...(held ? [["apt-mark", "hold", ...held]] : []),
        ...(repository ? [["sh", "-c", addRepository(dockerMirror, repository)]] : []),
      ],
    });
  for (const [i, one] of cases.entries()) {
    const name = names[i] ?? "";
    const said = await outcomeOf(world, name);
    const log = (await inside(world, name, `cat ${LOG}`)).stdout;
    assert.equal(said, "ok", `${name} (${one.image}, ${one.wanted}): ${log}`);
    const { version, from } = await engineOf(world, name);
    assert.equal(from, one.from, name);
    if (one.got !== undefined) assert.equal(version, one.got, name);
    await works(world, name, from);
    assert.equal((await inside(world, name, "cat /etc/default/docker")).stdout, "# our own\n", name);
  }
  await removeDroplets(world, names);
}

/**
 * Asserts that the engine runs containers, starts at the next boot with Docker's usual command line, and is guarded. If it
 * is from Docker's packages, apt must hold them.
 */
async function works(world: World, name: string, from: string): Promise<void> {
  const run = async (command: string) => {
    const { code, stdout, stderr } = await inside(world, name, command);
    assert.equal(code, 0, `${name}: "${command}": ${stdout}${stderr}`);
    return stdout;
  };
  await world.eventually(60, `${name} to have the image of services`, async () => {
    await run("docker image inspect lab/workload:1");
  });
  assert.equal(await run("docker run --rm --network none lab/workload:1 echo it runs"), "it runs\n");
  // The lab's machine may allow fewer than the 524,288 of a droplet.
  const files = await run("docker run --rm --network none lab/workload:1 sh -c 'ulimit -n'");
  assert.ok(Number(files) > 1024, `${name}: a container may open ${files} files`);
  const logs =
    "docker inspect --format '{{json .HostConfig.LogConfig}}' $(docker create lab/workload:1 true)";
  assert.match(await run(logs), /"max-size":"10m"/);
  await run("systemctl is-enabled docker.service digitalocean-swarm-guard.service");
  await run("nft list chain inet digitalocean-swarm to-others | grep 169.254.169.254");
  const held = (await run("apt-mark showhold")).trim().split("\n");
  if (from === "docker-ce") assert.deepEqual(held, ["containerd.io", "docker-ce", "docker-ce-cli"]);
  assert.match(
    await run("systemctl cat docker.service"),
    /^ExecStart=\/usr\/s?bin\/dockerd -H fd:\/\/ --containerd=\/run\/containerd\/containerd.sock/m,
  );
}

async function unsignedSource(world: World): Promise<void> {
  const add = `mkdir -p /srv/agent/dists/main; echo 'Suite: main' >/srv/agent/dists/main/Release
    echo 'deb file:/srv/agent main main' >/etc/apt/sources.list.d/agent.list`;
  const one: Case = { image: "debian-13-x64", wanted: "any", from: "docker-ce" };
  await createPrepared(world, { ...droplet(world, one), before: [["sh", "-c", add]] });
  assert.equal(await outcomeOf(world, "prepared"), "ok");
  assert.match(
    (await inside(world, "prepared", `cat ${LOG}`)).stdout,
    /E: .*agent main Release' is not signed/,
  );
  await works(world, "prepared", one.from);
  await removeDroplets(world, ["prepared"]);
}

async function repositoryDown(world: World): Promise<void> {
  const { newest } = await versions(world);
  // The key fails twice, then the lists fail: apt tries four times, and the script repeats that.
  await world.lab.setFault({ method: "GET", path: "^/linux/debian/gpg$", status: 503, times: 2 });
  await world.lab.setFault({ method: "GET", path: "^/linux/debian/dists/", status: 503, times: 12 });
  const one: Case = { image: "debian-13-x64", wanted: "any", from: "docker-ce" };
  await createPrepared(world, droplet(world, one));
  assert.equal(await outcomeOf(world, "prepared"), "ok");
  assert.equal((await engineOf(world, "prepared")).version, newest);
  const log = (await inside(world, "prepared", `cat ${LOG}`)).stdout;
  assert.match(log, /adding Docker's package repository, waiting: curl: \(22\) .*503/);
  assert.match(log, /installing the Docker engine \(any\), waiting: [EW]: Failed to fetch .*503/);
  await removeDroplets(world, ["prepared"]);
}

async function ownPackages(world: World): Promise<void> {
  await versions(world);
  // cloud-init waits for 30 s.
  const hold = `import fcntl, os, time
f = open("/var/lib/dpkg/lock-frontend", "w")
fcntl.lockf(f, fcntl.LOCK_EX)
while not os.path.exists("${LOG}") or "again, waiting" not in open("${LOG}").read(): time.sleep(0.5)`;
  const locked = ["sh", "-c", 'setsid python3 -c "$0" >/dev/null 2>&1 &', hold];
  const common = { image: "debian-13-x64", dockerVersion: "any", dockerMirror: world.lab.dockerMirror };
  await createPrepared(world, { ...common, name: "locked", packages: ["tree"], before: [locked] });
  await createPrepared(world, { ...common, name: "misspelt", packages: ["treee"] });
  assert.match(
    await outcomeOf(world, "misspelt"),
    /^while running cloud-init's package.update.upgrade.install again: .*treee/,
  );
  assert.equal(await outcomeOf(world, "locked"), "ok");
  assert.equal((await inside(world, "locked", "command -v tree")).code, 0);
  await removeDroplets(world, ["locked", "misspelt"]);
}

async function refused(world: World): Promise<void> {
  const all = await versions(world);
  const one: Case = { image: "debian-12-x64", wanted: "99.99.99", from: "docker-ce" };
  await createPrepared(world, droplet(world, one));
  const said = await outcomeOf(world, "prepared");
  const has = [all.newest, all.middle, all.oldest].join(" ");
  assert.ok(said.startsWith("while installing the Docker engine (99.99.99): "), said);
  assert.ok(
    said.includes(`${world.lab.dockerMirror} has no docker-ce 99.99.99 for debian bookworm; it has ${has}`),
    said,
  );
  await locked(world, all);
  const again = await runByHand(world, all.middle);
  assert.deepEqual(again, { code: 0, said: "ok" });
  assert.equal((await engineOf(world, "prepared")).version, all.middle);
  await works(world, "prepared", "docker-ce");
  // A second run has nothing to do, and a run for another version installs that version.
  assert.deepEqual(await runByHand(world, all.middle), { code: 0, said: "ok" });
  assert.deepEqual(await runByHand(world, all.oldest), { code: 0, said: "ok" });
  assert.equal((await engineOf(world, "prepared")).version, all.oldest);
  await removeDroplets(world, ["prepared"]);
}

/** Holds a lock for good, and checks that the wait ends and names the holder. */
async function locked(world: World, { middle }: Versions): Promise<void> {
  for (const lock of ["/var/lib/apt/lists/lock", "/var/lib/dpkg/lock-frontend"]) {
    const hold = `import fcntl, time; f = open("${lock}", "w"); fcntl.lockf(f, fcntl.LOCK_EX); print(flush=True); time.sleep(600)`;
    const start = `coproc python3 -c '${hold}'; read -r -u "\${COPROC[0]}"; disown; echo $COPROC_PID >/run/holder`;
    assert.equal((await inside(world, "prepared", start)).code, 0);
    const { code, said } = await runByHand(world, middle, 5);
    assert.notEqual(code, 0);
    assert.match(said, /^while .* gave up after \d+ s: E: Could not get lock /);
    assert.ok(said.includes(`${lock}. It is held by process `) && said.includes("(python3)"), said);
    assert.equal((await inside(world, "prepared", "kill $(cat /run/holder)")).code, 0);
  }
}

/** Runs the preparation by hand, with another version and another time limit. */
async function runByHand(
  world: World,
  version: string,
  patience = 300,
): Promise<{ code: number | null; said: string }> {
  const unit = "digitalocean-swarm-prepare.service";
  const asked = `Environment=DOCKER_VERSION=${version} PATIENCE=${patience}`;
  const script = [
    `mkdir -p /etc/systemd/system/${unit}.d`,
    `printf "[Service]\\n${asked}\\n" >/etc/systemd/system/${unit}.d/again.conf`,
    "systemctl daemon-reload",
    `systemctl restart ${unit}`,
    "echo $? >/run/by-hand",
  ].join("; ");
  await inside(world, "prepared", `rm -f ${MARKER} /run/by-hand; systemd-run --quiet bash -c '${script}'`);
  let code: number | null = null;
  await world.eventually(300, "the script to end", async () => {
    const { stdout } = await inside(world, "prepared", "cat /run/by-hand");
    assert.notEqual(stdout, "");
    code = Number(stdout);
  });
  return { code, said: (await inside(world, "prepared", `cat ${MARKER}`)).stdout.trim() };
}

function droplet(world: World, { image, wanted }: Case): Wanted {
  return { name: "prepared", image, dockerVersion: wanted, dockerMirror: world.lab.dockerMirror };
}
