import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync } from "node:fs";

import { createSelfSignedCertificate, generatePrivateKey, identityForHost } from "sshpk";

import { inspectCluster } from "../../commands/inspect/inspect";
import type { Cluster } from "../../commands/pulumi/cluster";
import { Ssh } from "../../commands/remote/ssh";
import { buildReport, type StatusReport } from "../../commands/verbs/status/report";
import { unlock } from "../../commands/verbs/unlock";
import { FakePrograms } from "../commands/fake-programs";
import { CLUSTER, found, OUTPUTS } from "../commands/fixtures";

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
cat "$DIR/$HOST/\${path%%\\?*}"`,
  python3: `
read -r _ && read -r request
if [[ $request == *check_tasks* ]]; then
  echo "$request" >"$DIR/request"
  exec cat "$DIR/$HOST/checked"
fi
cat "$DIR/$HOST/status" || { echo "manager: error: the swarm has no leader" >&2; exit 1; }`,
  sysctl: "echo 1",
  iptables: `if [[ $* == *nat* ]]; then cat "$DIR/$HOST/nat"; else cat "$DIR/$HOST/filter"; fi`,
  docker: `
case "$1 $2" in
"info --format") cat "$DIR/$HOST/state" ;;
"swarm unlock") read -r key; [ "$key" = "${OUTPUTS.unlockKey}" ] && printf active >"$DIR/$HOST/state" ;;
esac`,
};

let fake: FakePrograms;
afterEach(() => fake.remove());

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
  const info = (name: string) => ({
    ServerVersion: "28.5.2",
    DockerRootDir: fake.at(name),
    Swarm: { LocalNodeState: "active", ControlAvailable: true, Cluster: { ID: "the-swarm" } },
  });
  host("control-endpoint", { info: info("control-endpoint"), ...swarm });
  for (const { name } of CLUSTER.nodes) host(name, { info: info(name), version: {} });
}

const { swarm: healthy } = found();
const SWARM = { status: "view" in healthy && healthy.view };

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
  const said = (await status()).findings.map(({ what, todo }) => `${what}: ${todo}`).join("\n");
  for (const { name } of CLUSTER.nodes) expect(said).toContain(`${name} may be overloaded: it accepts`);
  expect(said).not.toMatch(/is down|power|sshFrom/i);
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
])("Docker's rules in iptables %s", async (_, nat, forward, said) => {
  cluster(SWARM);
  mkdirSync(fake.at("web-0/networks"));
  fake.write("web-0/networks/docker_gwbridge", '{"Driver":"bridge"}');
  if (nat) fake.write("web-0/nat", nat.join("\n"));
  fake.write("web-0/filter", forward);

  const { findings, unchecked } = await status();
  const texts = [...findings.map(({ what }) => what), ...unchecked];
  expect(texts.filter(text => text.includes("rules")).join()).toMatch(said);
});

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
  const said = (await status()).findings.map(({ what }) => what).join("\n");
  expect(said).toMatch(/manager that works: it did not respond in time\nmanager-0 may be overloaded/);
}, 110_000);

test("the manager gets the report or the error of each other node, and its result is shown", async () => {
  const otherNodes = ["web-0", "web-1"].map(name => ({ id: `id-of-${name}`, subjects: [], probes: [] }));
  const silent = { about: "shop_web", what: "it is silent", todo: "Restart it", containers: [], nodeId: "" };
  const checked = { violations: [silent], files: { warnings: [], unchecked: ["web-1"] } };
  cluster({ status: { ...SWARM.status, otherNodes }, checked });
  fake.write("web-0/status", '{"report": "its report"}');
  rmSync(fake.at("web-1"), { recursive: true });

  const { findings, files } = await status();
  expect(readFileSync(fake.at("request"), "utf8")).toMatch(/web-0":"its report".*web-1":.*error.*No route/);
  expect(findings.map(({ what }) => what)).toContain(silent.what);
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
  await expect(run({ ...CLUSTER, unlockKey: undefined })).rejects.toThrow(
    /only locked if `swarm\.autolock` is on/,
  );
});
