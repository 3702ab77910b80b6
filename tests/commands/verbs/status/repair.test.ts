/** `status` advises the repair where a reconcile would run, and gives no advice that could cost the quorum. */
import { createHash } from "node:crypto";

import type { Copy } from "../../../../commands/inspect/data";
import type { EngineInfo, EngineNode } from "../../../../commands/inspect/engine-objects";
import type { HostView } from "../../../../commands/inspect/host";
import type { ClusterView } from "../../../../commands/inspect/inspect";
import type { Probe } from "../../../../commands/inspect/network";
import { type Failure, failureOf, type SwarmView } from "../../../../commands/inspect/swarm";
import type { Cluster } from "../../../../commands/pulumi/cluster";
import { clusterOf } from "../../../../commands/pulumi/current-cluster";
import { tooSlow } from "../../../../commands/remote/ssh";
import { buildReport, formatReport } from "../../../../commands/verbs/status/report";
import { type EngineState, REPAIR_CASES } from "../../../repair-cases";
import { checked, CLUSTER, engineNode, found, HOST, membersOf, NOW, OUTPUTS } from "../../helpers/fixtures";

const REPAIR = "Set `swarm.reconcile` to another value and deploy";
const GENERATION = "`swarm.generation` by one";
const AGAIN = "run `digitalocean-swarm status` again";
const NAMES = CLUSTER.nodes.map(({ name }) => name);
const MANAGERS = NAMES.slice(0, 3);
const WITHOUT_AUTOLOCK: Cluster = { ...CLUSTER, unlockKey: undefined };

type Hosts = Readonly<Record<string, HostView | Failure | string>>;

const engineIn = (Swarm: EngineInfo["Swarm"]): HostView => ({
  ...HOST,
  engine: { ServerVersion: "29.7.2", Swarm },
});
const unitIn = (state: "failed" | "stopped", error = "", stack = ""): HostView => ({
  ...HOST,
  engine: undefined,
  engineUnit: { state, error, stack },
});
const failsWith = (Error: string) => engineIn({ LocalNodeState: "error", Error });
const LEADING = engineIn({ LocalNodeState: "active", ControlAvailable: true, Cluster: { ID: "the-swarm" } });
const LEADERLESS = engineIn({ LocalNodeState: "active", ControlAvailable: true, Error: "no leader" });
const LEFT = engineIn({ LocalNodeState: "inactive" });
const LOCKED = engineIn({ LocalNodeState: "locked" });
const BROKEN: Readonly<Record<string, HostView>> = {
  crashed: unitIn("failed", 'level=panic msg="tocommit(521) is out of range"', "logrus. go.etcd.io/raft/v3."),
  stopped: unitIn("stopped"),
  hanging: { ...HOST, engine: undefined },
  pending: engineIn({ LocalNodeState: "pending" }),
  left: LEFT,
  expired: failsWith("certificate (1 - node) not valid after Thu, 24 Dec 2026"),
  "with a damaged log": failsWith("irreparable WAL error"),
  "with an unknown error": failsWith("something that nobody has seen"),
  "down for no visible reason": HOST,
};

function listedAsDown(name: string): EngineNode {
  const manager = name.startsWith("manager")
    ? ({ ManagerStatus: { Reachability: "unreachable" } } as const)
    : {};
  return engineNode(name, { Status: { State: "down" }, ...manager });
}

/** Returns a cluster with a leader, which lists the nodes `down` as failed. */
function withLeader(down: readonly string[], hosts: Hosts = {}, swarm: Partial<SwarmView> = {}): ClusterView {
  const nodes = NAMES.map(name => (down.includes(name) ? listedAsDown(name) : engineNode(name)));
  const reachable = MANAGERS.filter(name => !down.includes(name)).length;
  const leading = Object.fromEntries(MANAGERS.map(name => [name, LEADING]));
  return found(
    { nodes, raft: { voters: 3, reachable, mayFail: reachable - 2 }, ...swarm },
    { ...leading, ...hosts },
  );
}

function withoutLeader(hosts: Hosts): ClusterView {
  const leaderless = Object.fromEntries(MANAGERS.map(name => [name, LEADERLESS]));
  return {
    ...found({}, { ...leaderless, ...hosts }),
    swarm: { error: "no answer" },
    controlError: "no answer",
  };
}

function withProbe(view: ClusterView, name: string, unreached: readonly string[]): ClusterView {
  const targets = MANAGERS.filter(manager => manager !== name).map(manager => ({
    name: manager,
    address: "a:2377",
  }));
  const probe: Probe = {
    reached: targets.filter(target => !unreached.includes(target.name)),
    unreached: targets.filter(target => unreached.includes(target.name)),
  };
  return { ...view, probes: new Map([[name, probe]]) };
}

/** Returns the problems, each as one text. */
const said = (view: ClusterView, cluster = WITHOUT_AUTOLOCK) =>
  buildReport(cluster, view, NOW).findings.map(({ what, todo }) => `${what}. ${todo}`);
const one = (pattern: RegExp) => [expect.stringMatching(pattern) as string];

test.each(REPAIR_CASES)(
  "`status` knows that $title",
  ({ name, role, engine, decision, obstacle, members }) => {
    const engines: Record<EngineState, HostView> = {
      active: role === "manager" ? LEADING : HOST,
      noLeader: LEADERLESS,
      pending: engineIn({ LocalNodeState: "pending" }),
      error: failsWith("something that nobody has seen"),
      left: LEFT,
      locked: LOCKED,
      hanging: { ...HOST, engine: undefined },
    };
    const disk = { kind: "space", about: name, what: "the disk is 100 % full", todo: "Free some space" };
    const fullDisk =
      obstacle === "the node's disk is full" && ({ fullDisk: "space", problems: [disk] } as const);
    const down = members.filter(({ works }) => !works).map(listed => listed.name);
    const nodes = members.map(listed => (listed.works ? engineNode(listed.name) : listedAsDown(listed.name)));

    let view = withLeader(down, { [name]: { ...engines[engine], ...fullDisk } }, { nodes, members });
    view = withProbe(view, name, obstacle === "the node cannot reach a manager" ? MANAGERS : []);
    if (obstacle === "the node's clock is wrong") view = withClocks(view, { [name]: -86_400 });

    const { findings } = buildReport(WITHOUT_AUTOLOCK, view, NOW);
    const advice = findings.filter(({ about }) => about === name).map(({ todo }) => todo);
    expect([advice.join().includes(REPAIR), advice]).toEqual([decision === "repairs", advice]);
    if (decision === "refuses") expect(advice).not.toEqual([]);
  },
);

describe.each(["manager-0", "manager-2", "web-0"])("%s", name => {
  const broken = (host: HostView) => ({
    ...withLeader([name], { [name]: host }),
    ...(name === "manager-0" && { controlError: "no answer" }),
  });

  test.each(Object.entries(BROKEN))(
    "is %s: the one problem has the repair, and quotes the engine",
    (_, host) => {
      const problems = said(broken(host));
      expect(problems).toEqual([expect.stringContaining(REPAIR)]);
      expect(problems[0]).toContain(host.engineUnit?.error ?? host.engine?.Swarm?.Error ?? "");
      const [firstStep] = problems[0]?.split("If that has not helped") ?? [];
      expect(firstStep).not.toMatch(/replace|reserved IP|restart|generation/i);
    },
  );

  test.each(Object.entries(BROKEN))("is %s: each obstacle replaces the repair", (_, host) => {
    const disk = { kind: "space", about: name, what: "the disk is 100 % full", todo: "Free some space" };
    const clocks = (view: ClusterView) => withClocks(view, { [name]: -86_400 });

    expect(said(broken({ ...host, fullDisk: "space", problems: [disk] }))).toEqual(one(/Free some space$/));
    expect(said(clocks(broken(host)))).toEqual(one(/clock of \S+ is 1 day behind.*timedatectl/));
    for (const problems of [said(clocks(broken(host))), said(withProbe(broken(host), name, MANAGERS))])
      expect(problems.join()).not.toContain(REPAIR);
    expect(said(withProbe(broken(host), name, MANAGERS))).toEqual(
      one(new RegExp(`Check the network of ${name}:`)),
    );
  });

  test("is only waited for while its engine starts", () => {
    const problems = said(broken({ ...engineIn({ LocalNodeState: "pending" }), runningSeconds: 12 }));
    expect(problems).toEqual(one(new RegExp(`has just started\\. Wait a minute, and ${AGAIN}$`)));
  });
});

function withClocks(view: ClusterView, offsets: Readonly<Record<string, number>>): ClusterView {
  const hosts = [...view.hosts].map(([name, host]) => {
    const offset = offsets[name] ?? offsets.all ?? 0;
    const clockOffsets = { host: offset, engine: offset };
    return [name, "view" in host ? { view: { ...host.view, clockOffsets } } : host] as const;
  });
  return { ...view, hosts: new Map(hosts) };
}

test("a disabled unit is a problem while Docker still runs", () => {
  expect(said(withLeader([], { "web-0": { ...HOST, isDisabled: true } }))).toEqual(
    one(/web-0.* down after its next reboot.*systemctl enable docker/),
  );
});

test("a member that cannot create containers is repaired, a manager only once it no longer votes", () => {
  const defect = "cannot create containers: invalid database";
  expect(said(withLeader([], { "web-0": { ...HOST, defect } }))).toEqual(
    one(new RegExp(`^on web-0, Docker ${defect}\\. ${REPAIR}.*replace the node`)),
  );
  const hosts = { "manager-1": { ...LEADING, defect } };
  expect(said(withLeader([], hosts))).toEqual(one(new RegExp(`systemctl stop docker.*${REPAIR}`)));
  expect(said(withLeader(["manager-2"], { ...hosts, "manager-2": LEFT })).join()).not.toContain(
    "stop docker",
  );
});

describe("the clocks", () => {
  test("may differ a little, and may all differ from this machine's clock", () => {
    expect(said(withClocks(withLeader([]), { "web-0": 600 }))).toEqual([]);
    expect(said(withClocks(withLeader([]), { all: 86_400 }))).toEqual([]);
  });

  test("a wrong clock is a problem before its node fails, and only of that node", () => {
    expect(said(withClocks(withLeader([]), { "manager-0": 7200 }))).toEqual(
      one(/^the clock of manager-0 is 2 hours ahead/),
    );
  });

  test("a manager's wrong clock delays the repair of another node", () => {
    const view = withClocks(withLeader(["web-0"], { "web-0": LEFT }), { "manager-1": 7200 });
    expect(said(view).at(-1)).toMatch(/^web-0 has left the swarm\. First fix what is reported for manager-1/);
  });
});

describe("the network", () => {
  test.each([
    ["silent", false, /cannot connect to manager-2 .*Check the network of manager-2:/],
    ["closed", true, /cannot connect to manager-2 .*Check the network of manager-2:/],
    ["closed", false, /swarm\.reconcile/],
  ] as const)(
    "a manager's port is %s for the others, and its engine runs as a manager: %s",
    (port, runs, advice) => {
      const nodes = NAMES.map(name => (name === "manager-2" ? listedAsDown(name) : engineNode(name)));
      const members = membersOf(nodes).map(member => (member.works ? member : { ...member, port }));
      const view = withLeader(["manager-2"], { "manager-2": runs ? LEADERLESS : LEFT }, { members });
      expect(said(withProbe(view, "manager-2", []))).toEqual(one(advice));
    },
  );

  test("a manager whose network has just returned gets time to find its leader before the repair", () => {
    const view = withProbe(withLeader(["manager-2"], { "manager-2": LEADERLESS }), "manager-2", []);
    expect(said(view)).toEqual(
      one(new RegExp(`three minutes.*${AGAIN}\\. If the problem remains: ${REPAIR}`)),
    );
  });

  test("the election that such a manager forces gets the same time, and no restart", () => {
    // The hosts may be inspected during the election, and the swarm before or after it.
    const electing = withLeader([], { "manager-0": LEADERLESS, "manager-2": LEADERLESS });
    const leaderless = Object.fromEntries(MANAGERS.map(name => [name, LEADERLESS]));
    const justElected = withLeader([], leaderless, {
      nodes: NAMES.map(name =>
        engineNode(name, /manager-[01]/.test(name) ? { Status: { State: "unknown" } } : {}),
      ),
    });
    for (const view of [electing, justElected, withoutLeader({})]) {
      expect(new Set(said(view).map(text => text.includes("three minutes")))).toEqual(new Set([true]));
      expect(said(view).join()).not.toMatch(/restart docker|swarm\.reconcile|generation/i);
    }
  });

  test("a node that the new leader has not heard from yet gets that time before its repair", () => {
    expect(said(withLeader(["web-0"], { "manager-2": LEADERLESS })).at(-1)).toMatch(
      /^web-0 is down.*three minutes.*If the problem remains: Set `swarm\.reconcile`/,
    );
  });

  test("the nodes get that time too if the election is over, and all managers have a leader", () => {
    const unheard = ["manager-0", "manager-2", "web-0"];
    const nodes = NAMES.map(name =>
      engineNode(name, unheard.includes(name) ? { Status: { State: "unknown" } } : {}),
    );
    expect(said(withLeader([], {}, { nodes }))).toEqual(
      unheard.flatMap(name => one(new RegExp(`^${name} is down.*three minutes`))),
    );
  });

  test("the entry of a failed join is no sign of an election", () => {
    const { Description } = engineNode("web-9");
    const neverReported = engineNode("web-9", {
      Status: { State: "unknown" },
      Description: { ...Description, Hostname: undefined },
    });
    const nodes = [...NAMES.map(name => (name === "web-0" ? listedAsDown : engineNode)(name)), neverReported];
    expect(said(withLeader([], {}, { nodes }))).toContainEqual(
      expect.stringMatching(new RegExp(`^web-0 is down in the swarm, but its host is up\\. ${REPAIR}`)),
    );
  });

  test.each([
    ["unknown", /\. Wait a minute.*If the problem remains: Restart its droplet/],
    ["down", /running\. Restart its droplet/],
  ] as const)(
    "a host without SSH whose state is %s waits only for an election before its restart",
    (State, advice) => {
      const nodes = NAMES.map(name => engineNode(name, name === "web-0" ? { Status: { State } } : {}));
      const view = withLeader([], { "web-0": "Connection timed out" }, { nodes });
      const { findings } = buildReport(WITHOUT_AUTOLOCK, view, NOW, { findings: [], running: NAMES });
      expect(findings.map(({ what, todo }) => `${what}. ${todo}`)).toEqual(one(advice));
    },
  );

  test("a manager without SSH waits for an election, even if the quorum forbids its restart", () => {
    const nodes = NAMES.map(name =>
      name === "manager-2"
        ? listedAsDown(name)
        : engineNode(name, name === "manager-1" ? { Status: { State: "unknown" } } : {}),
    );
    const view = withLeader([], { "manager-1": "Connection timed out" }, { nodes });
    const { findings } = buildReport(WITHOUT_AUTOLOCK, view, NOW, { findings: [], running: NAMES });
    expect(findings.find(({ about }) => about === "manager-1")?.todo).toMatch(
      /^Wait a minute.*A restart of manager-1 could now cost the quorum/,
    );
  });

  test("a manager that is listed as working, but still finds no leader after that time, is restarted", () => {
    expect(said(withLeader([], { "manager-2": LEADERLESS }))).toEqual(
      one(/three minutes.*If the problem remains, restart Docker.*ssh manager-2 /),
    );
  });

  test("a leader that loses packets is named, instead of a healthy manager's load or MTU", () => {
    const mtu = {
      about: "manager-1",
      what: "large packets are lost",
      todo: "Check the MTU",
      nodeId: "id-of-manager-1",
    };
    for (const view of [
      withLeader([], { "manager-1": { ...HOST, engine: undefined, isEngineUp: true } }),
      withLeader([], {}, { overlay: { problems: [mtu], unchecked: [] } }),
    ]) {
      const problems = said(withProbe(view, "manager-1", ["manager-2"]));
      expect(problems).toEqual(one(/Check the network of manager-2:/));
      expect(problems.join()).not.toMatch(/overloaded|reboot|MTU/);
    }
  });
});

describe("without a leader", () => {
  test("two managers that have left are reported, and the advice is the recovery", () => {
    const problems = said(withoutLeader({ "manager-0": LEFT, "manager-1": LEFT }));
    expect(problems).toEqual([
      expect.stringMatching(/^the swarm has no leader.*\. Raise `swarm\.generation` by one/),
      expect.stringMatching(/^manager-0 has left the swarm/),
      expect.stringMatching(/^manager-1 has left the swarm/),
    ]);
  });

  test.each(Object.entries(BROKEN))(
    "two managers that are %s get no repair, but the quorum's procedure",
    (_, host) => {
      const text = said(
        withoutLeader({ "manager-0": host, "manager-1": host, "web-0": { ...HOST, lacking: "x" } }),
      ).join();
      expect(text).not.toContain("swarm.reconcile");
      expect(text).toContain(GENERATION);
    },
  );

  test.each([
    ["managers have just started", { ...LEADERLESS, runningSeconds: 12 }],
    ["managers still run", LEADERLESS],
    ["managers could not be inspected", "Connection timed out"],
    ["managers have a leader after all", LEADING],
    ["managers are locked", LOCKED],
  ])("nothing is restarted or given up while two %s", (_, host) => {
    const text = said(withoutLeader({ "manager-1": host, "manager-2": host })).join();
    expect(text).not.toMatch(/swarm\.generation|swarm\.reconcile|restart docker/);
  });

  test("autolock rules out a recovery from one manager", () => {
    const text = said(withoutLeader({ "manager-0": LEFT, "manager-1": LEFT }), CLUSTER).join();
    expect(text).toContain("The quorum is lost");
    expect(text).not.toContain(GENERATION);
  });

  test.each([
    [failsWith("invalid database"), /mv \S+\/swarm\/worker\/tasks\.db /],
    [unitIn("failed", "panic: page", "go.etcd.io/bbolt.Open github.com/moby/swarmkit/v2/node."), /tasks\.db/],
    [unitIn("failed", "unknown service containerd.Leases"), /swarm\.reconcile.*not helped, replace the node/],
    [
      unitIn("failed", "panic: page", "go.etcd.io/bbolt.Open github.com/moby/moby/v2/daemon/volume/service."),
      /swarm\.reconcile/,
    ],
    [unitIn("failed", "panic: nil", "github.com/moby/swarmkit/v2/agent."), /Fix the cause.*replace the node/],
    [unitIn("failed", "unable to configure the Docker daemon: x"), /Correct that error.*restart docker'`$/],
    [{ ...unitIn("stopped"), isDisabled: true }, /systemctl enable docker; .*restart docker/],
    [unitIn("stopped"), /Start Docker/],
    [
      unitIn("failed", "tocommit", "github.com/sirupsen/logrus. go.etcd.io/raft/v3."),
      /mv \S+\/swarm \S+\.damaged/,
    ],
    [failsWith("irreparable WAL error"), /is damaged.*revert[^]*Raise `swarm\.generation` by one/],
    [failsWith("not valid after Thu"), /Raise `swarm\.generation` by one.*with its services/],
    [failsWith("new"), /restart docker.*If the problem remains, raise `swarm\.generation` by one/],
    [LEFT, /Raise `swarm\.generation` by one/],
  ])("the only manager keeps the advice for its own fault (%#)", (host, advice) => {
    const cluster = { ...WITHOUT_AUTOLOCK, nodes: CLUSTER.nodes.filter(({ name }) => name.endsWith("-0")) };
    expect(said(withoutLeader({ "manager-0": host }), cluster)).toEqual(one(advice));
  });
});

describe("a restart", () => {
  const mount = {
    kind: "mount",
    about: "manager-1",
    what: "it is not mounted",
    todo: "Run `status`",
  };
  const blocked = {
    about: "manager-1",
    what: "no packets",
    todo: "Open the port",
    nodeId: "id-of-manager-1",
  };
  const hidden = {
    rule: "quorum",
    about: "swarm",
    what: "a removed manager counts",
    todo: "Run `status`",
  };
  const DENIED = "Permission denied (publickey).";
  const advisesRestart = (text: string) =>
    /restart (containerd )?docker|reboot|power-cycle|Recovery Console/i.test(text);

  test.each<[string, HostView | Failure, Partial<SwarmView>]>([
    ["lost rules", { ...LEADING, lostRules: "nat" }, {}],
    ["an old certificate", { ...LEADING, certificate: { from: new Date(0), to: NOW } }, {}],
    ["a block volume", { ...LEADING, problems: [mount] }, {}],
    ["its engine's clock", { ...LEADING, clockOffsets: { host: 0, engine: 86_400 } }, {}],
    ["a full disk", { ...LEADING, problems: [{ ...mount, kind: "stuck" }] }, {}],
    ["its load", failureOf(tooSlow()), {}],
    ["a refused key", { error: DENIED }, {}],
    ["a refused command", { kind: "commandRefused", error: "sudo: a password is required" }, {}],
    ["a stopped sshd", { error: "ssh: connect to host a port 22: Connection refused" }, {}],
    ["the overlay networks", LEADING, { overlay: { problems: [blocked], unchecked: [] } }],
    ["a removed manager", LEADING, { violations: [hidden] }],
  ])("of a manager because of %s is advised only while the quorum can spare it", (_, host, swarm) => {
    const hosts = { "manager-1": host, "web-0": { ...HOST, clockOffsets: { host: 0 } } };
    const text = (down: readonly string[], other: HostView) =>
      said(withLeader(down, { ...hosts, "manager-2": other }, swarm)).join();

    expect(advisesRestart(text([], LEADING))).toBe(true);
    expect(advisesRestart(text(["manager-2"], LEFT))).toBe(false);
    // The swarm has not noticed the failure yet.
    expect(advisesRestart(text([], LEFT))).toBe(false);
  });

  test("that is withheld leaves the step that restarts nothing", () => {
    const overlay = { problems: [blocked], unchecked: [] };
    expect(said(withLeader(["manager-2"], { "manager-2": LEFT }, { overlay })).join()).toContain(
      "no packets. Open the port. A restart of manager-1 could now cost the quorum",
    );
  });

  test.each([
    ["all hosts refuse the key", NAMES, DENIED],
    ["all managers refuse the key", MANAGERS, DENIED],
    ["no host responds", NAMES, "Connection timed out"],
  ])("names one manager, and a check that restarts nothing, if %s", (_, names, error) => {
    const view = withoutLeader(Object.fromEntries(names.map(name => [name, error])));
    const { findings } = buildReport(WITHOUT_AUTOLOCK, view, NOW, { findings: [], running: NAMES });
    const [advice = "", ...others] = findings.map(({ todo }) => todo).filter(advisesRestart);
    const [restart, check = ""] = advice.split("before you restart it");

    expect(others).toEqual([]);
    expect(restart).toMatch(/reboot the droplet of manager-0|Console of manager-0.*reboots that droplet/);
    expect(check).toContain("the droplets of all other managers are on");
    expect(advisesRestart(check)).toBe(false);
  });

  test("waits for a stopped manager, even if no manager has reported the quorum", () => {
    const text = (other: HostView) =>
      said(withoutLeader({ "manager-0": DENIED, "manager-1": DENIED, "manager-2": other })).join();
    expect(text(unitIn("stopped"))).not.toContain("Recovery Console");
    // Only a login on another manager can repair this one.
    expect(text(LEFT)).toContain("Recovery Console");
  });

  test("is advised for one manager at a time, and for every worker", () => {
    const hosts = Object.fromEntries(NAMES.map(name => [name, { ...HOST, lostRules: "nat" } as const]));
    expect(said(withLeader([], hosts)).map(advisesRestart)).toEqual([true, false, false, true, true]);
  });

  test("is advised instead of the repair while the swarm counts on a manager that hangs", () => {
    const problems = said(withLeader([], { "manager-1": { ...HOST, engine: undefined } }));
    expect(problems).toEqual(one(/If the problem remains, restart Docker/));
    expect(problems.join()).not.toContain(REPAIR);
  });

  test("and the repair both wait if the quorum needs a manager that hangs", () => {
    const view = withLeader(["manager-2"], {
      "manager-1": { ...HOST, engine: undefined },
      "manager-2": LEFT,
    });
    expect(said(view)[0]).toMatch(
      /^manager-1 .*could now cost the quorum\. First fix what is reported for manager-2/,
    );
    expect(said(view)[1]).toMatch(/keeps its volumes$/);
  });
});

test("a manager that only a minority of the managers has forgotten gets no repair", () => {
  const view = withLeader(
    [],
    {},
    { nodes: [engineNode("manager-0"), engineNode("web-0"), engineNode("web-1")] },
  );
  expect(said(view)).toEqual(
    Array(2).fill(expect.stringMatching(/are a minority.*docker swarm leave --force/)),
  );
});

test("a manager that was locked by hand is unlocked with the swarm's key, or else with the user's key", () => {
  expect(said(withLeader(["manager-1"], { "manager-1": LOCKED }))).toEqual(
    one(/`digitalocean-swarm unlock`$/),
  );

  const text = said(withoutLeader(Object.fromEntries(MANAGERS.map(name => [name, LOCKED])))).join();
  expect(text).toContain("ssh manager-2 -t 'docker swarm unlock'");
  expect(text).not.toContain("`digitalocean-swarm unlock`");
});

describe("the data of a node", () => {
  const withVolumes = (...volumes: string[]): HostView => ({
    ...LEFT,
    hasListedVolumes: true,
    inventory: { volumes },
  });
  const removed = (name: string, host: HostView) =>
    withLeader(
      [],
      { "web-0": host },
      {
        nodes: NAMES.filter(node => node !== "web-0").map(node => engineNode(node)),
        data: checked({ missed: [{ name, services: ["shop_db"] }] }),
        violations: [
          { rule: "data", about: name, what: "its node is gone", todo: "Restore it, or use `deleteData`" },
          { rule: "running", about: "shop_db", what: "it runs 0 of 1 tasks", todo: "See the details" },
        ],
      },
    );

  test.each([
    ["shop_rows", withVolumes("shop_rows"), /still has shop_rows\. The service shop_db cannot run/],
    ["shop_rows", unitIn("stopped"), /may still have shop_rows/],
    ["/srv/rows", withVolumes(), /may still have \/srv\/rows/],
  ])("that was only removed is not lost (%#)", (name, host, expected) => {
    expect(said(removed(name, host))).toEqual(one(expected));
  });

  test("that was removed is lost if its host lacks the volume", () => {
    expect(said(removed("shop_rows", withVolumes("other"))).join()).toContain("deleteData");
  });

  test("whose droplet was rebuilt is named as missing, but only if the host has listed its volumes", () => {
    const copy = { name: "shop_rows", nodeId: "id-of-web-0", state: "current", holdsNode: true } as Copy;
    const text = (host: HostView) =>
      said(withLeader(["web-0"], { "web-0": host }, { data: checked({ copies: [copy] }) })).join();

    expect(text(withVolumes())).toContain("does not have the volume shop_rows");
    expect(text(withVolumes("shop_rows")) + text(LEFT)).not.toContain("shop_rows");
  });
});

describe("the join tokens", () => {
  const hash = (token: string) => createHash("sha256").update(token).digest("hex");
  const current = { worker: hash(OUTPUTS.workerToken), manager: hash(OUTPUTS.managerToken) };
  const rotated = { tokenHashes: { ...current, worker: hash("SWMTKN-1-new") } };

  test("get a note if an output is outdated, which prints no token and does not fail `status`", () => {
    const report = buildReport(CLUSTER, withLeader([], {}, rotated), NOW);
    expect(report.healthy).toBe(true);
    expect(formatReport(report, NOW)).toMatch(
      /^Note: the output `workerToken` has an outdated .*swarm\.reconcile/m,
    );
    expect(JSON.stringify(report)).not.toMatch(/SWMTKN|[0-9a-f]{64}/);
    expect(buildReport(CLUSTER, withLeader([], {}, { tokenHashes: current }), NOW).notes).toEqual([]);
  });

  test("are compared even if the program does not export them", () => {
    const outputs = { ...OUTPUTS, workerToken: undefined, managerToken: undefined };
    const component = { urn: "urn", type: "digitalocean-swarm:index:SwarmCluster", outputs: OUTPUTS };
    const notes = (state: readonly (typeof component)[]) =>
      buildReport(clusterOf({ outputs, state }), withLeader([], {}, rotated), NOW).notes;
    expect([notes([component]).length, notes([]).length]).toEqual([1, 0]);
  });

  test("do not lead to a reconcile that a cut-off manager would refuse", () => {
    const view = withProbe(
      withLeader(["manager-0"], { "manager-0": LEADERLESS }, rotated),
      "manager-0",
      MANAGERS,
    );
    expect(formatReport(buildReport(CLUSTER, view, NOW), NOW)).not.toContain("swarm.reconcile");
  });
});
