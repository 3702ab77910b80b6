/** Faults on the nodes and between the nodes. */
import * as assert from "node:assert/strict";

import { startCommand } from "../../../clients/commands";
import { must } from "../../../faults/fault";
import { inContainer } from "../../../fixtures/data";
import { withHeartbeat } from "../../../fixtures/heartbeat";
import { type Cases, casesOf, type Fault } from "../../../fixtures/status-cases";
import type { Cluster } from "../../../fixtures/status-cluster";
import { say } from "../../../runner/make-world";
import { failing } from "../../../runner/world";

const START_DOCKER = "systemctl reset-failed; systemctl restart docker";
const TASKS = "/var/lib/docker/swarm/worker/tasks.db";
const DAEMON = "/etc/docker/daemon.json";
const OPEN_FIREWALL = "nft delete table inet fault";

/** Returns a step that runs a script on a node. */
const onNode =
  (name: string, script: string) =>
  async ({ world }: Cluster): Promise<void> => {
    await must(world, world.node(name), script);
  };

/** Returns a script with which a host's firewall drops some packets. */
const drop = (hook: "input" | "output", packets: string) =>
  `nft -f - <<<'table inet fault { chain drops { type filter hook ${hook} priority 0; ${packets} drop; }; }'`;

/** Runs the `digitalocean-swarm ssh` command that the problems advise. */
async function runAdvisedSsh({ world }: Cluster, problems: string): Promise<void> {
  const [, node = "", script = ""] =
    /`digitalocean-swarm ssh (\S+) '([^`']+)'`/.exec(problems) ?? assert.fail(problems);
  const { exitCode, all } = await startCommand(world, ["ssh", node, script]);
  assert.equal(exitCode, 0, all);
}

/** Asserts that a deployment fails with Docker's own error, and not because a wait has ended. */
async function deploymentQuotes(deployment: Promise<unknown>, error: RegExp): Promise<void> {
  const started = Date.now();
  const log = await failing("up", deployment);
  assert.match(log, error);
  assert.doesNotMatch(log, /waited \d+ s/);
  say(
    `       the deployment failed after ${Math.round((Date.now() - started) / 1000)} s: ${error.exec(log)?.[0]}`,
  );
}

/** Returns whether the database's container can connect to a host outside the cluster. */
async function connectsOutwards({ world }: Cluster): Promise<boolean> {
  const { hostname, port } = new URL(world.lab.dockerMirror);
  const script = `nc -w 3 ${hostname} ${port} -e true && echo yes || echo no`;
  return (await inContainer(world, "shop_db", script)).endsWith("yes");
}

/** A script on worker-0 cuts its containers off from the outside. */
const lostRules = (script: string, cause: RegExp): Fault => ({
  async inject(cluster) {
    assert.ok(await connectsOutwards(cluster));
    await onNode("worker-0", script)(cluster);
    assert.ok(!(await connectsOutwards(cluster)));
  },
  says: [cause],
  async follow(cluster, problems) {
    await runAdvisedSsh(cluster, problems);
    await cluster.world.eventually(120, "a connection", async () =>
      assert.ok(await connectsOutwards(cluster)),
    );
  },
  undo: onNode("worker-0", START_DOCKER),
});

/** DigitalOcean's "Reset root password" sets a password that must be changed at the next login. */
const passwordReset = (name: string): Fault => ({
  inject: onNode(name, "echo root:from-the-email | chpasswd && chage --lastday 0 root"),
  says: [
    new RegExp(`${name} is up, but cannot be used over SSH .*Password change required`),
    new RegExp(`Log in with \`digitalocean-swarm ssh ${name}\`, and change the password`),
  ],
  async follow({ world }) {
    // This process has no terminal, so ssh must be told to request one.
    const login = startCommand(world, ["ssh", name, "-tt"], { timeout: 120_000 });
    login.stdout.on("data", (text: Buffer) => {
      if (/current password: $/i.test(String(text))) login.stdin.write("from-the-email\n");
      if (/new password: $/i.test(String(text))) login.stdin.write("a-Longer-phrase-71\n");
    });
    assert.match((await login).all, /password updated successfully/);
  },
  undo: onNode(name, "chage --lastday -1 root"),
});

const FAULTS = casesOf({
  "damaged-task-database": {
    inject: onNode(
      "worker-0",
      `systemctl stop docker.socket docker.service &&
       dd if=/dev/zero of=${TASKS} bs=4096 seek=2 count=$(($(stat -c %s ${TASKS}) / 4096 - 2)) conv=notrunc &&
       ! systemctl start docker`,
    ),
    says: [
      /Docker has failed on worker-0: panic: /,
      /shop_db cannot run without that node/,
      /`swarm.reconcile`/,
    ],
    follow: cluster => cluster.reconcile(),
    undo: onNode("worker-0", `rm -f ${TASKS}; ${START_DOCKER}`),
  },
  "manager-password-reset": passwordReset("manager-0"),
  "worker-password-reset": passwordReset("worker-0"),
  "rejoined-by-hand": {
    async inject(cluster) {
      const join = await cluster.world.onControl(
        "docker swarm join-token worker | grep -o 'docker swarm join .*'",
      );
      await onNode("worker-0", `docker swarm leave && ${join}`)(cluster);
    },
    says: [
      /worker-0 has left the swarm and rejoined/,
      /shop_db cannot run without that node/,
      /`swarm.reconcile`/,
    ],
    follow: cluster => cluster.reconcile(),
    undo: cluster => cluster.reconcile(),
  },
  "full-network": {
    inject: onNode(
      "manager-0",
      `docker network create --driver overlay --subnet 172.28.5.0/29 small &&
       docker service create --detach --no-resolve-image --init --name crowd --network small --endpoint-mode dnsrr \
         --constraint node.role==manager --replicas 8 lab/workload:1 sleep 100000`,
    ),
    says: [
      /crowd runs 4 of 8 tasks: .* the network small \(172\.28\.5\.0\/29\) may be full/,
      /Run fewer tasks/,
    ],
    async follow(cluster) {
      await onNode("manager-0", "docker service scale --detach crowd=4")(cluster);
      await cluster.becomesClean();
      await removeCrowd(cluster);
    },
    undo: removeCrowd,
  },
  "flushed-iptables": lostRules(
    "iptables -F; iptables -t nat -F",
    /Docker's NAT rules are missing from iptables on worker-0/,
  ),
  "forwarding-off": lostRules("sysctl -w net.ipv4.ip_forward=0", /IP forwarding is off on worker-0/),
  "overlay-port-blocked": {
    inject: onNode("worker-1", drop("input", "udp dport 4789")),
    says: [/carry no packets between manager-0 and worker-1 on 4789\/udp/, /`nft list ruleset` on worker-1,/],
    follow: onNode("worker-1", OPEN_FIREWALL),
    undo: onNode("worker-1", OPEN_FIREWALL),
  },
  "overlay-blocked-on-manager": {
    inject: onNode("manager-0", drop("output", "udp dport 4789")),
    says: [/between manager-0 and the other nodes on 4789\/udp/, /`nft list ruleset` on manager-0,/],
    follow: onNode("manager-0", OPEN_FIREWALL),
    undo: onNode("manager-0", OPEN_FIREWALL),
  },
  "small-mtu": {
    inject: onNode("worker-1", "ip link set eth1 mtu 1300"),
    says: [/lose large packets between manager-0 and worker-1/, /its original MTU, which is 1500/],
    follow: onNode("worker-1", "ip link set eth1 mtu 1500"),
    undo: onNode("worker-1", "ip link set eth1 mtu 1500"),
  },
  "broken-daemon-json": {
    inject: onNode(
      "manager-0",
      `cp ${DAEMON} ${DAEMON}.good && echo '{"debug": tru' >${DAEMON} && ! systemctl restart docker`,
    ),
    says: [
      /Docker has failed on manager-0: unable to configure .*daemon\.json/,
      /Correct that error in Docker's configuration/,
    ],
    async follow(cluster, problems) {
      const { shop } = cluster.config.stacks as { shop: object };
      const release = cluster.deploy({ stacks: { shop: { ...shop, redeploy: `at-${Date.now()}` } } });
      await deploymentQuotes(release, /error: Docker has failed: unable to configure .*/);
      await onNode("manager-0", `mv ${DAEMON}.good ${DAEMON}`)(cluster);
      await runAdvisedSsh(cluster, problems);
      await cluster.becomesClean();
      await cluster.deploy();
    },
    undo: onNode("manager-0", `mv ${DAEMON}.good ${DAEMON}; ${START_DOCKER}`),
  },
  "engine-stopped": {
    inject: onNode("worker-1", "systemctl stop docker.socket docker.service"),
    says: [/Docker is not running on worker-1/, /`swarm.reconcile`/],
    follow: cluster => cluster.reconcile(),
  },
  "broken-daemon-json-on-worker": {
    inject: onNode(
      "worker-1",
      `cp ${DAEMON} ${DAEMON}.good && echo '{"debug": tru' >${DAEMON} && ! systemctl restart docker`,
    ),
    says: [
      /Docker has failed on worker-1: unable to configure/,
      /Correct that error in Docker's configuration/,
    ],
    async follow(cluster) {
      const { nodeId } = cluster.world.node("worker-1");
      // A user who tries the general repair instead loses nothing.
      await deploymentQuotes(cluster.reconcile(), /keeps its state, because .*unable to configure .*/);
      await onNode("worker-1", `mv ${DAEMON}.good ${DAEMON}`)(cluster);
      await cluster.reconcile();
      assert.equal(cluster.world.node("worker-1").nodeId, nodeId);
    },
    undo: onNode("worker-1", `mv ${DAEMON}.good ${DAEMON}; ${START_DOCKER}`),
  },
  "running-but-silent": {
    inject: onNode("worker-1", "ip link set eth0 down && ip link set eth1 down"),
    says: [
      /worker-1 is down: .*lists its droplet as running/,
      /`doctl compute droplet-action power-cycle \d+`/,
    ],
    follow: powerCycle,
    undo: powerCycle,
  },
});

async function removeCrowd(cluster: Cluster): Promise<void> {
  await onNode("manager-0", "docker service rm crowd")(cluster);
  await cluster.world.eventually(60, "the network's removal", () =>
    onNode("manager-0", "docker network rm small")(cluster),
  );
}

function powerCycle({ world }: Cluster): Promise<void> {
  return world.lab.act(world.node("worker-1").hostname, "power_cycle");
}

/** A short failure of the overlay networks sends no alert. A failure that lasts sends an alert, and its repair a recovery. */
function overlayAlert(cluster: Cluster): Promise<void> {
  const unit = "digitalocean-swarm-minute";
  const minutes = (count: number) =>
    onNode(
      "manager-0",
      `for _ in $(seq ${count}); do systemctl reset-failed ${unit}; systemctl start ${unit} || exit; done`,
    )(cluster);
  const whileBlocked = async (count: number) => {
    await onNode("worker-1", drop("input", "udp dport 4789"))(cluster);
    await minutes(count).finally(() => onNode("worker-1", OPEN_FIREWALL)(cluster));
  };

  return withHeartbeat(cluster.world, async (url, pings) => {
    await cluster.deploy({ alerts: { url } });
    // The timer's own runs would count as further minutes.
    await onNode("manager-0", `systemctl stop ${unit}.timer`)(cluster);
    try {
      await minutes(2);
      await whileBlocked(2);
      assert.match(pings.at(-1)?.body ?? "", /^No problem has lasted/);
      await minutes(1);
      assert.deepEqual(
        pings.filter(({ isFailure }) => isFailure),
        [],
      );

      await whileBlocked(3);
      assert.ok(pings.at(-1)?.isFailure);
      assert.match(pings.at(-1)?.body ?? "", /^the overlay .* between manager-0 and worker-1 on 4789\/udp/);
      await minutes(3);
      assert.match(pings.at(-1)?.body ?? "", /^Nothing is wrong/);
      assert.doesNotMatch(pings.at(-1)?.body ?? "", /unchecked/);
    } finally {
      await onNode("manager-0", `systemctl start ${unit}.timer`)(cluster);
      await cluster.deploy({ alerts: undefined });
    }
  });
}

export const HOST_FAULTS: Cases = { ...FAULTS, "overlay-alert": overlayAlert };
