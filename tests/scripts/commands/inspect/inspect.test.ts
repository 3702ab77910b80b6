import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";

import { createSelfSignedCertificate, generatePrivateKey, identityForHost } from "sshpk";

import { inspectCluster } from "../../../../commands/inspect/inspect";
import { viewOf } from "../../../../commands/inspect/membership";
import type { Cluster } from "../../../../commands/pulumi/cluster";
import { Ssh } from "../../../../commands/remote/ssh";
import { buildReport, type StatusReport } from "../../../../commands/verbs/status/report";
import { unlock } from "../../../../commands/verbs/unlock";
import { FakePrograms } from "../../../commands/helpers/fake-programs";
import { CLUSTER, engineNode, found, membersOf, OUTPUTS } from "../../../commands/helpers/fixtures";

/**
 * Fakes that run every host on this machine. A folder for each host has its engine's answers; without one it is unreachable.
 * Its file `banner-seconds` says how long its sshd needs to respond.
 */
const HOSTS = {
  ssh: `
patience=10
[ "$1" != -o ] || { patience="\${2#ConnectTimeout=}"; shift 2; }
[ "$1" != -T ] || shift
shift 2
export HOST="$1"
shift
[ -e "$DIR/$HOST" ] || { echo "ssh: connect to host $HOST port 22: No route to host" >&2; exit 255; }
if [ -e "$DIR/$HOST/banner-seconds" ] && (($(cat "$DIR/$HOST/banner-seconds") > patience)); then
  echo "Connection timed out during banner exchange" >&2
  exit 255
fi
[ ! -e "$DIR/$HOST/hangs" ] || exec sleep 3600
exec bash -c "$*"`,
  curl: `
path="\${!#}"
path="\${path#http://docker/}"
[ "$path" != info ] || sleep "$(cat "$DIR/$HOST/info-seconds" 2>/dev/null || echo 0)"
cat "$DIR/$HOST/\${path%%\\?*}"`,
  systemctl: `[ "$1" != show ] || cat "$DIR/$HOST/unit"`,
  ps: `cat "$DIR/$HOST/seconds-of-\${!#}"`,
  python3: `
read -r _ && read -r request
if [[ $request == *check_tasks* ]]; then
  echo "$request" >"$DIR/request"
  exec cat "$DIR/$HOST/checked"
fi
cat "$DIR/$HOST/status" || { echo "manager: error: the swarm has no leader" >&2; exit 1; }`,
  sysctl: "echo 1",
  dmesg: `cat "$DIR/$HOST/dmesg"`,
  iptables: `if [[ $* == *nat* ]]; then cat "$DIR/$HOST/nat"; else cat "$DIR/$HOST/filter"; fi`,
  docker: `
case "$1 $2" in
"ps --quiet") cut -d " " -f 1 "$DIR/$HOST/containers" ;;
"inspect --format") cat "$DIR/$HOST/containers" ;;
"info --format") cat "$DIR/$HOST/state" ;;
"swarm unlock") read -r key; [ "$key" = "$(cat "$DIR/key")" ] && printf active >"$DIR/$HOST/state" || ! echo invalid key >&2 ;;
"swarm unlock-key") cat "$DIR/$HOST/current-key" ;;
esac`,
};

let fake: FakePrograms;
afterEach(() => fake.remove());

/** Returns the response of a healthy host to `/info`, with some changes of its `Swarm`. */
const info = (name: string, changes: object = {}) => ({
  ServerVersion: "28.5.2",
  DockerRootDir: fake.at(name),
  Swarm: {
    LocalNodeState: "active",
    NodeID: `id-of-${name}`,
    ...(name.startsWith("web") ? {} : { ControlAvailable: true, Cluster: { ID: "the-swarm" } }),
    ...changes,
  },
});

/** @param swarm - Answers of the control endpoint. */
function cluster(swarm: Readonly<Record<string, unknown>>): void {
  fake = new FakePrograms(HOSTS);
  const key = generatePrivateKey("ecdsa");
  const pem = createSelfSignedCertificate(identityForHost("node"), key).toString("pem");
  const host = (name: string, answers: Readonly<Record<string, unknown>>) => {
    mkdirSync(fake.at(`${name}/swarm/certificates`), { recursive: true });
    fake.write(`${name}/swarm/certificates/swarm-node.crt`, pem);
    for (const [path, answer] of Object.entries(answers))
      fake.write(`${name}/${path}`, `${JSON.stringify(answer)}\n`);
  };
  fake.write("key", OUTPUTS.unlockKey);
  host("control-endpoint", { info: info("control-endpoint"), ...swarm });
  for (const { name } of CLUSTER.nodes) host(name, { info: info(name), version: {} });
}

/** The swarm ports of the managers: one that is open, and one that is closed. */
const server = createServer(socket => socket.destroy());
const addresses = { open: "", closed: "" };
beforeAll(async () => {
  const listen = async () => {
    await once(server.listen(0, "127.0.0.1"), "listening");
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  };
  addresses.closed = await listen();
  await once(server.close(), "close");
  addresses.open = await listen();
  SWARM.status = viewWith();
});
afterAll(() => void server.close());

/** Returns a manager's view, in which the nodes `down` do not work, and the managers `closed` have a closed port. */
function viewWith(down: readonly string[] = [], closed: readonly string[] = []): object {
  const nodes = CLUSTER.nodes.map(({ name }) =>
    engineNode(name, down.includes(name) ? { Status: { State: "down" } } : {}),
  );
  const members = membersOf(nodes).map(member => ({
    ...member,
    address: member.address && addresses[closed.includes(member.name) ? "closed" : "open"],
  }));
  return { ...viewOf(found({ nodes, members }).swarm) };
}
const SWARM = { status: {} };
const said = ({ findings }: StatusReport) => findings.map(({ what, todo }) => `${what}. ${todo}`).join("\n");

const status = (of = CLUSTER): Promise<StatusReport> =>
  Ssh.within(of, async ssh => buildReport(of, await inspectCluster(of, ssh)));

/** Makes the sshd of these hosts respond late. */
function busy(seconds: number, hosts = ["control-endpoint", ...CLUSTER.nodes.map(({ name }) => name)]): void {
  for (const host of hosts) fake.write(`${host}/banner-seconds`, String(seconds));
}

test("hosts that are slow to accept a login are inspected like any other", async () => {
  cluster(SWARM);
  busy(25);
  const { nodes, raft } = await status();
  expect(nodes.filter(({ answers }) => !answers)).toEqual([]);
  expect(raft?.voters).toBe(3);
});

test("a shell, an attached program and a copy also wait for a busy host", async () => {
  cluster(SWARM);
  busy(25);
  const codes = await Ssh.within(CLUSTER, async ssh => [
    await ssh.shell("web-1", ["true"]),
    await ssh.attach("web-1", ["true"], false),
    (await once(ssh.start("web-1", ["true"]), "close"))[0] as number,
  ]);
  expect(codes).toEqual([0, 0, 0]);
});

test("a host that accepts connections is not reported as down, or as blocked by the firewall", async () => {
  cluster(SWARM);
  busy(600);
  const text = said(await status());
  for (const { name } of CLUSTER.nodes) expect(text).toContain(`${name} may be overloaded: it accepts`);
  expect(text).not.toMatch(/is down|power|sshFrom/i);
});

test("behind a bastion a late banner is not awaited, because a host that is off gives the same error", async () => {
  cluster(SWARM);
  busy(25, ["web-1"]);
  const bastion = { host: "192.0.2.1", port: 22, user: "root", privateKey: CLUSTER.privateKey };
  const { findings } = await status({ ...CLUSTER, bastion });
  expect(findings.find(({ about }) => about === "web-1")?.what).toMatch(/^web-1 does not respond to SSH/);
});

test("a host without a certificate responds like any other", async () => {
  cluster(SWARM);
  rmSync(fake.at("web-1/swarm/certificates/swarm-node.crt"));
  expect((await status()).nodes.at(-1)).toMatchObject({ name: "web-1", answers: true });
});

test("a damaged certificate is a note, and its host responds like any other", async () => {
  cluster(SWARM);
  fake.write("web-1/swarm/certificates/swarm-node.crt", "-----BEGIN CERTIFICATE-----\n\u0000\u00ff");
  const { nodes, unchecked } = await status();
  expect(nodes.at(-1)).toMatchObject({ name: "web-1", answers: true });
  expect(unchecked.join()).toMatch(/certificate of web-1 is unchecked/);
});

test.each([
  '{"ServerVersion":"28.5.2","Swa',
  "null",
  '{"message":"internal error"}',
  '{"ServerVersion":"28.5.2","SystemTime":7,"Swarm":{"LocalNodeState":"error","Error":{},"RemoteManagers":[null]}}',
  '{"ServerVersion":"28.5.2","Swarm":{"LocalNodeState":"error","Error":"cannot parse SWMTKN-1-abc-def"}}',
])("a host whose engine responds with %s is reachable, and gets the repair", async response => {
  cluster({ status: viewWith(["web-1"]) });
  fake.write("web-1/info", response);
  const report = await status();
  expect(report.nodes.at(-1)).toMatchObject({ name: "web-1", answers: true });
  expect(said(report)).toMatch(/web-1.*Set `swarm\.reconcile`/);
  expect(JSON.stringify(report)).not.toContain("SWMTKN");
});

test("only a node that does not work probes the managers, and its advice names the manager that it misses", async () => {
  cluster({ status: viewWith(["web-1"], ["manager-2"]) });
  const text = said(await status());
  expect(text).toMatch(/to manager-2 \S+ fail.* from web-1.*Check the network of manager-2:/);
  expect(text).not.toContain("swarm.reconcile");
  expect(fake.calls().filter(call => call.includes(addresses.open))).toEqual([
    expect.stringContaining(" web-1 "),
  ]);
});

test.each([
  ["MainPID=77\nNRestarts=0", 12, /web-1.*has just started/],
  ["MainPID=77\nNRestarts=0", 600, /web-1.*swarm\.reconcile/],
  ["MainPID=77\nNRestarts=5", 12, /web-1.*swarm\.reconcile/],
])("a node that is down, whose unit has %j and has run for %d s", async (unit, seconds, advice) => {
  cluster({ status: viewWith(["web-1"]) });
  fake.write("web-1/unit", unit);
  fake.write("web-1/seconds-of-77", `   ${seconds}\n`);
  expect(said(await status())).toMatch(advice);
});

test("an engine's clock is compared with the other nodes' clocks", async () => {
  cluster(SWARM);
  const SystemTime = new Date(Date.now() - 2.5 * 86_400_000).toISOString();
  fake.write("web-0/info", JSON.stringify({ ...info("web-0"), SystemTime }));
  expect(said(await status())).toMatch(/the clock of Docker on web-0 is 2 days behind/);
});

test("a manager whose `/info` is slow is waiting for a leader, and is not overloaded", async () => {
  cluster(SWARM);
  fake.write(
    "manager-2/info",
    JSON.stringify(info("manager-2", { Cluster: null, Error: "deadline exceeded" })),
  );
  fake.write("manager-2/info-seconds", "20");
  const text = said(await status());
  expect(text).toMatch(/manager-2 is waiting for a leader/);
  expect(text).not.toMatch(/overloaded|reboot/i);
  // A restart is only the step after the wait.
  expect(text.split("If the problem remains")[0]).toMatch(/^(?!.*restart).*Wait that long/is);
}, 110_000);

test.each([
  ["kept", "the-swarm"],
  ["changed", "another"],
])(
  "a first manager in a swarm of its own, which has %s the ID, does not speak for the others",
  async (_, ID) => {
    cluster({ status: { ...viewWith(["manager-1", "manager-2", "web-0", "web-1"]), clusterId: ID } });
    const own = { Cluster: { ID }, RemoteManagers: [{ NodeID: "id-of-manager-0", Addr: addresses.open }] };
    fake.write("manager-0/info", JSON.stringify(info("manager-0", own)));
    fake.write("manager-1/status", JSON.stringify(viewWith(["manager-0"])));

    const text = said(await status());
    expect(text).toMatch(/manager-0 is in another swarm\. Set `swarm\.reconcile`/);
    expect(text).not.toMatch(/generation|is down/);
  },
);

const RULES = [
  "-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER",
  "-A POSTROUTING -s 172.18.0.0/16 ! -o docker_gwbridge -j MASQUERADE",
];
test.each([
  ["are complete", RULES, "-A FORWARD -j DOCKER-FORWARD", /^$/],
  ["are those of Docker 20.10", RULES, "-A FORWARD -o docker_gwbridge -j DOCKER", /^$/],
  [
    "lack the masquerade",
    RULES.slice(0, 1),
    "-A FORWARD -j DOCKER-FORWARD",
    /^Docker's NAT rules are missing/,
  ],
  ["lack the forwarding", RULES, "-A FORWARD -j DOCKER-USER", /^Docker's FORWARD rules are missing/],
  ["cannot be read", undefined, "", /^Docker's NAT rules on web-0 are unchecked: .*nat/],
])("Docker's rules in iptables %s", async (_, nat, forward, expected) => {
  cluster(SWARM);
  mkdirSync(fake.at("web-0/networks"));
  fake.write("web-0/networks/docker_gwbridge", '{"Driver":"bridge"}');
  if (nat) fake.write("web-0/nat", nat.join("\n"));
  fake.write("web-0/filter", forward);

  const { findings, unchecked } = await status();
  const texts = [...findings.map(({ what }) => what), ...unchecked];
  expect(texts.filter(text => text.includes("rules")).join()).toMatch(expected);
});

/** Returns the kernel's report of a kill in a container. @param scope - What had no memory left. */
const oomKill = (container: string, scope: string) =>
  `[ 812.345678] oom-kill:constraint=CONSTRAINT_X,nodemask=(null),cpuset=docker-${container}.scope,mems_allowed=0,${scope},task_memcg=/system.slice/docker-${container}.scope,task=node,pid=7,uid=0\n`;
const OWN_LIMIT = "oom_memcg=/system.slice/docker-c0ffee.scope";

test.each([
  [
    "its own limit",
    2 ** 28,
    oomKill("c0ffee", OWN_LIMIT),
    /The container had reached its memory limit of 256.0 MiB$/,
  ],
  ["the node", 2 ** 28, oomKill("c0ffee", "global_oom"), /\. The node had no memory left$/],
  [
    "the limit of all containers",
    2 ** 28,
    oomKill("c0ffee", "oom_memcg=/system.slice"),
    /\. The node had no/,
  ],
  [
    "the node, at the last kill",
    2 ** 28,
    oomKill("c0ffee", OWN_LIMIT) + oomKill("c0ffee", "global_oom"),
    /\. The node had no/,
  ],
  [
    "unknown, if the log has only another container",
    2 ** 28,
    oomKill("decade", "global_oom"),
    /does not say whether/,
  ],
  ["unknown, if the log cannot be read", 2 ** 28, undefined, /does not say whether/],
  ["the node, if the container has no limit", 0, undefined, /\. The node had no memory left$/],
])("the cause of a killed container is %s", async (_, limit, log, cause) => {
  cluster(SWARM);
  const ended = new Date().toISOString().slice(0, 19);
  fake.write(
    "web-0/containers",
    `c0ffee s1 0 true ${limit} ${ended}.123456789Z 137 shop_api\nfacade s2 0 false 0 ${ended}Z 0 shop_web\n`,
  );
  if (log) fake.write("web-0/dmesg", log);

  const { killedContainers } = await status();
  expect(killedContainers.map(({ what }) => what)).toEqual([expect.stringMatching(cause)]);
  expect(killedContainers[0]?.what).toContain(`shop_api ran out of memory on web-0, and ended at ${ended}Z`);
});

test.each([0, 143])(
  "the end of a container with the exit status %d is not the time of its kill",
  async code => {
    cluster(SWARM);
    fake.write("web-0/containers", `c0ffee s1 0 true 0 ${new Date().toISOString()} ${code} shop_api\n`);
    expect((await status()).killedContainers[0]?.what).toMatch(
      /at an unknown time. It lost a process, and ran until/,
    );
  },
);

test("if the control endpoint leads to no manager, the next one is queried", async () => {
  cluster({});
  for (const [path, answer] of Object.entries(SWARM)) fake.write(`manager-2/${path}`, JSON.stringify(answer));
  const { findings, raft } = await status();
  expect(findings[0]?.what).toMatch(/does not lead to a manager that works: the swarm has no leader$/);
  expect(raft?.voters).toBe(3);
});

test("a manager that hangs does not delay the report", async () => {
  cluster(SWARM);
  fake.write("manager-1/status", JSON.stringify(SWARM.status));
  for (const host of ["control-endpoint", "manager-0"]) fake.write(`${host}/hangs`, "");
  const { findings } = await status();
  expect(findings[0]?.what).toMatch(/^manager-0 may be overloaded/);
}, 110_000);

test("the manager gets the report or the error of each other node, and its result is shown", async () => {
  const otherNodes = ["web-0", "web-1"].map(name => ({ id: `id-of-${name}`, subjects: [], probes: [] }));
  const silent = { about: "shop_web", what: "it is silent", todo: "Restart it", containers: [], nodeId: "" };
  const unnamed = { about: "shop_db", what: "it has an anonymous volume", todo: "Name it" };
  const checked = {
    violations: [silent],
    files: { warnings: [], unchecked: ["web-1"] },
    anonymous: { volumes: [], problems: [unnamed] },
  };
  cluster({ status: { ...SWARM.status, otherNodes }, checked });
  fake.write("web-0/status", '{"report": "its report"}');
  rmSync(fake.at("web-1"), { recursive: true });

  const { findings, files } = await status();
  expect(readFileSync(fake.at("request"), "utf8")).toMatch(/web-0":"its report".*web-1":.*error.*No route/);
  expect(findings.map(({ what }) => what)).toEqual(expect.arrayContaining([silent.what, unnamed.what]));
  expect(files).toEqual(checked.files);

  rmSync(fake.at("control-endpoint/checked"));
  expect((await status()).files.unchecked.join()).toContain("were not checked");
});

test("unlock gives the key to the locked managers, only on stdin, and names those that do not respond", async () => {
  cluster(SWARM);
  for (const [name, state] of Object.entries({ "manager-0": "locked", "manager-1": "active" }))
    fake.write(`${name}/state`, state);
  fake.write("manager-2/state", "locked");
  const run = (cluster: Cluster) => Ssh.within(cluster, ssh => unlock(cluster, ssh));
  expect(await run(CLUSTER)).toEqual([
    { name: "manager-0", state: "unlocked" },
    { name: "manager-1", state: "active" },
    { name: "manager-2", state: "unlocked" },
  ]);
  expect(fake.calls().join("\n")).not.toContain("SWMKEY");
  const [first] = CLUSTER.nodes;
  expect(await run({ ...CLUSTER, nodes: first ? [{ ...first, name: "gone" }] : [] })).toEqual([
    { name: "gone", fault: "ssh: connect to host gone port 22: No route to host" },
  ]);
});

describe.each([undefined, "SWMKEY-1-outdated"])("with the output `unlockKey` %s, unlock", unlockKey => {
  const run = () => Ssh.within(CLUSTER, ssh => unlock({ ...CLUSTER, unlockKey }, ssh));
  beforeEach(() => {
    cluster(SWARM);
    for (const name of ["manager-0", "manager-1"]) fake.write(`${name}/state`, "active");
    fake.write("manager-2/state", "locked");
  });

  test("gets the key from a manager with a leader", async () => {
    fake.write("manager-1/current-key", OUTPUTS.unlockKey);
    expect((await run()).at(-1)).toEqual({ name: "manager-2", state: "unlocked" });
    expect(fake.calls().join("\n")).not.toContain("SWMKEY");
  });

  test.each([undefined, "SWMKEY-1-newer"])(
    "names `docker swarm unlock` if the swarm's key is %s",
    async key => {
      if (key) fake.write("manager-1/current-key", key);
      const fault = expect.stringContaining("ssh manager-2 -t 'docker swarm unlock'") as string;
      const results = await run();
      expect(results.at(-1)).toEqual({ name: "manager-2", fault });
      expect(JSON.stringify(results)).not.toContain("SWMKEY");
    },
  );
});
