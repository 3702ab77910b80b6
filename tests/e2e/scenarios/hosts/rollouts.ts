import * as assert from "node:assert/strict";

import { ensureRepository, packageVersions } from "../../../../lab/packages/repository";
import { members, settled, wellFormed } from "../../clients/swarm";
import { must } from "../../faults/fault";
import { imageKey, versions } from "../../fixtures/prepared-droplet";
import { underLoad } from "../../fixtures/service";
import type { Scenario } from "../../runner/scenario";
import type { OutputNode, World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

const image = "debian-13-x64";

/** Returns the versions of the nodes' engines, without a distribution's suffix. */
async function engines(world: World): Promise<string[]> {
  return [...new Set((await members(world)).map(({ version }) => version.replace(/[^\d.].*$/, "")))];
}

/** The file that pins containerd.io to one version for apt. */
const PIN = "/etc/apt/preferences.d/containerd";

/** The version of a containerd.io package, and that of the containerd in it. */
interface Runtime {
  readonly version: string;
  readonly runs: string;
}

/** Returns the two newest runtimes in the lab's repository. */
async function runtimes(world: World): Promise<[Runtime, Runtime]> {
  const all = await packageVersions(await ensureRepository(world.report), "trixie", "containerd.io");
  const [newest, older] = all.map(version => ({ version, runs: version.replace(/-.*$/, "") }));
  assert.ok(newest && older, "it has two versions of containerd.io");
  return [newest, older];
}

/** Returns a node's installed runtime, and the containerd that its engine talks to. */
async function runtimeOf(world: World, node: OutputNode): Promise<Runtime> {
  const version = await must(world, node, "dpkg-query --show --showformat '${Version}' containerd.io");
  const components = "{{range .Server.Components}}{{.Name}} {{.Version}}{{println}}{{end}}";
  const said = await must(world, node, `docker version --format '${components}'`);
  return { version, runs: /^containerd v?([\d.]+)/m.exec(said)?.[1] ?? said };
}

/** The locks of unattended-upgrades, each with the message of a second run that meets it. */
const LOCKS = [
  { file: "/run/unattended-upgrades.lock", says: "Lock file is already taken" },
  { file: "/var/lib/dpkg/lock-frontend", says: "Cache lock can not be acquired" },
];
/** A Python program that holds all these locks, each until the update's log shows its message. */
const HOLDER = `
import fcntl, pathlib, time
log = pathlib.Path("/var/log/digitalocean-swarm-update.log")
held = []
for one in ${JSON.stringify(LOCKS)}:
    held.append((open(one["file"], "w"), one["says"]))
    fcntl.lockf(held[-1][0], fcntl.LOCK_EX)
pathlib.Path("/run/held").touch()
for file, says in held:
    while not log.exists() or says not in log.read_text():
        time.sleep(0.1)
    file.close()
`;

/** Asserts that no node is left drained. */
async function atWork(world: World): Promise<void> {
  const idle = (await members(world)).filter(({ availability }) => availability !== "active");
  assert.deepEqual(
    idle.map(({ hostname }) => hostname),
    [],
  );
}

/** Scenarios in which running nodes get new engines, settings, updates and reboots. */
export const ROLLOUTS: readonly Scenario[] = [
  {
    name: "rollout: two new engines and new settings reach every node, and no request fails; an invalid setting or an older engine changes no node",
    async run(world) {
      const { oldest, middle, newest } = await versions(world);
      const config = (dockerVersion: string) => ({
        managers: managers(3, { image }),
        workers: workers(2, { image }),
        dockerVersion,
        dockerMirror: world.lab.dockerMirror,
      });
      await world.up(config(oldest));
      const before = await wellFormed(world);
      const clusterId = world.output("clusterId");
      // Every manager is restarted, and each restart of a leader costs an election.
      const load = await underLoad(world, 6);
      for (const version of [middle, newest]) {
        await world.up(config(version));
        assert.deepEqual(await engines(world), [version]);
        await settled(world);
        await wellFormed(world, clusterId);
      }
      await load.check();
      assert.deepEqual(new Set(world.nodes.map(({ nodeId }) => nodeId)), new Set(before.map(({ id }) => id)));

      const furtherLoad = await underLoad(world, 4);
      const log = await world.upFails({ ...config(newest), daemon: { raw: { "min-api-versoin": "1.24" } } });
      assert.match(log, /manager-0: error: its `daemon` was not changed, as .*: .*min-api-versoin/);
      const daemon = { labels: { zone: "a" } };
      await world.up({ ...config(newest), daemon });
      for (const node of world.nodes)
        assert.equal(await must(world, node, "docker info --format '{{.Labels}}'"), "[zone=a]");
      await settled(world);
      await atWork(world);
      await furtherLoad.check();

      const older = await world.upFails({ ...config(middle), daemon });
      assert.match(older, /manager-0: error: has Docker .*, and dockerVersion asks for/);
      assert.deepEqual(await engines(world), [newest]);
      // Going back to the running version is a change, too, but the rollout finds nothing to do.
      await world.up({ ...config(newest), daemon });
      assert.deepEqual(await engines(world), [newest]);
    },
  },
  {
    name: "rollout: Docker's engine takes the place of the distribution's, with the Docker API on and the swarm locked; a version that is not there stops it at the first node",
    async run(world) {
      const { newest } = await versions(world);
      const withDebiansEngine = { image: await imageKey(world, "lab-docker-26-1") };
      const config = (dockerVersion: string) => ({
        managers: managers(3, withDebiansEngine),
        workers: workers(1, withDebiansEngine),
        dockerVersion,
        dockerMirror: world.lab.dockerMirror,
        swarm: { autolock: true },
        firewall: { sshFrom: ["198.18.0.0/15"], dockerApiFrom: ["198.18.0.0/15"] },
      });
      await world.up(config("any"));
      const clusterId = world.output("clusterId");
      const [before] = await engines(world);
      assert.notEqual(before, newest);
      const log = await world.upFails(config("99.1.2"));
      assert.match(
        log,
        /manager-0: error: failed while installing Docker 99\.1\.2 .*has no docker-ce 99\.1\.2/,
      );
      assert.deepEqual(await engines(world), [before]);
      // If the change is taken back, all nodes get tasks again.
      await world.up(config("any"));
      await atWork(world);
      await world.up(config(newest));
      assert.deepEqual(await engines(world), [newest]);
      await settled(world);
      await wellFormed(world, clusterId);
      for (const node of world.nodes.filter(({ name }) => name.startsWith("manager")))
        await must(world, node, "exec 3<>/dev/tcp/127.0.0.1/2376");
      // A node that comes later has the version from its first boot.
      const more = { ...config(newest), workers: workers(2, withDebiansEngine) };
      await world.up(more);
      await atWork(world);
      await world.unchanged(more);
    },
  },
  {
    name: "rollout: maintenance installs security updates, containerd's and runc's among them, and reboots the hosts that ask for it, one after the other, also where the same up locks the swarm and makes the batches smaller",
    async run(world) {
      const { middle } = await versions(world);
      const [newest, older] = await runtimes(world);
      const before = {
        managers: managers(3, { image }),
        workers: workers(2, { image }),
        dockerVersion: middle,
        dockerMirror: world.lab.dockerMirror,
        // The pin hides the newest version.
        cloudInit: `#!/bin/sh\nprintf 'Package: containerd.io\\nPin: version ${older.version}\\nPin-Priority: 1001\\n' >${PIN}\n`,
        maintenance: "spring",
      };
      const after = { ...before, maintenance: "summer", swarm: { autolock: true }, rollout: { parallel: 1 } };
      await world.up({ ...before, rollout: { parallel: 2 } });
      const clusterId = world.output("clusterId");
      for (const node of world.nodes) assert.deepEqual(await runtimeOf(world, node), older);
      const load = await underLoad(world, 3, "global");
      // worker-1 gets a batch of its own only through the smaller `parallel` of this `up`.
      const asking = ["manager-0", "manager-2", "worker-1"];
      // A reboot empties /run.
      for (const node of world.nodes) await must(world, node, `touch /run/since-boot; rm ${PIN}`);
      for (const name of asking) await must(world, world.node(name), "touch /run/reboot-required");
      // An image may have Docker's packages without the repository that they are from.
      await must(world, world.node("worker-0"), "rm /etc/apt/sources.list.d/docker.list");
      // Earlier versions of this program did not raise the limit of open files.
      const undo = "rm /etc/systemd/system/containerd.service.d/10-* && systemctl daemon-reload";
      await must(world, world.node("worker-0"), `${undo} && systemctl restart containerd`);
      // By default, apt would ignore this failure and go on with its old lists.
      await world.lab.setFault({ method: "GET", path: "^/linux/debian/dists/", status: 503, times: 12 });
      const { log } = await world.up(after);
      assert.match(log, /manager-0: installing security updates, waiting: E: Failed to fetch .* 503/);
      await settled(world);
      await wellFormed(world, clusterId);
      for (const node of world.nodes) {
        const { code } = await world.inside(node, "test -e /run/since-boot");
        assert.equal(code === 0, !asking.includes(node.name), `${node.name} was rebooted, or was not`);
        await must(world, node, "grep -q 'unattended' /var/log/dpkg.log");
        await must(world, node, "docker run --rm lab/workload:1 sh -c 'test $(ulimit -n) -gt 1024'");
        assert.deepEqual(await runtimeOf(world, node), newest, `${node.name} has the security update`);
        const held = await must(world, node, "apt-mark showhold");
        assert.deepEqual(held.split("\n"), ["containerd.io", "docker-ce", "docker-ce-cli"]);
      }
      assert.deepEqual(await engines(world), [middle]);
      await load.check();
      await world.unchanged(after);
    },
  },
  {
    name: "rollout: maintenance waits for the daily updates that a node is at, whichever lock they hold",
    async run(world) {
      await versions(world);
      const config = {
        managers: managers(1),
        workers: workers(0),
        securityUpdates: "on",
        dockerMirror: world.lab.dockerMirror,
      };
      await world.up({ ...config, maintenance: "spring" });
      const node = world.node("manager-0");
      // apt's first daily job installs unattended-upgrades, and the lab masks that job's timer.
      await must(world, node, "systemctl start --no-block apt-daily-upgrade.service");
      await world.eventually(300, "the first daily update to finish", () =>
        must(world, node, "command -v unattended-upgrade && ! systemctl list-jobs | grep apt-daily"),
      );
      const holder = `systemd-run --quiet --collect --unit=holder --property=RuntimeMaxSec=900 python3 -c '${HOLDER}'`;
      await must(world, node, holder);
      await world.eventually(60, "the locks to be held", async () => {
        await must(world, node, "test -e /run/held");
      });
      const { log } = await world.up({ ...config, maintenance: "summer" });
      assert.match(log, /manager-0: installing security updates, waiting: Lock file is already taken/);
      const said = await must(world, node, "cat /var/log/digitalocean-swarm-update.log");
      for (const { says } of LOCKS) assert.ok(said.includes(says), `it has met the lock of "${says}"`);
      await settled(world);
    },
  },
  {
    name: "rollout: a worker that does not come back from its reboot stops it; when it is replaced, the next up goes on",
    async run(world) {
      await versions(world);
      const config = { managers: managers(1), workers: workers(2), dockerMirror: world.lab.dockerMirror };
      await world.up({ ...config, maintenance: "spring" });
      const clusterId = world.output("clusterId");
      for (const name of ["worker-0", "worker-1"])
        await must(world, world.node(name), "touch /run/since-boot /run/reboot-required");
      await must(world, world.node("worker-0"), "systemctl mask docker.service docker.socket");
      const log = await world.upFails({ ...config, maintenance: "summer", timeouts: { boot: 60 } });
      assert.match(log, /worker-0: error: did not come back within 60 s after its host was updated/);
      await must(world, world.node("worker-1"), "test -e /run/since-boot");

      const replaced = { ...config, workers: workers(2, { nodes: { "0": { revision: "r2" } } }) };
      await world.up({ ...replaced, maintenance: "summer" });
      await settled(world);
      await wellFormed(world, clusterId);
      await must(world, world.node("worker-1"), "test ! -e /run/since-boot");

      // The only manager is back only when it gossips with its workers again, which they try once a minute.
      const daemon = { raw: { "max-concurrent-downloads": 2 } };
      const restart = await world.up({
        ...replaced,
        managers: managers(1, { daemon }),
        maintenance: "summer",
      });
      assert.equal(await world.onControl("docker network inspect --format '{{len .Peers}}' ingress"), "3");
      assert.doesNotMatch(restart.log, /waited \d+ s for the overlay networks/);
    },
  },
];
