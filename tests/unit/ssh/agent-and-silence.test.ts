import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { type NetworkInterfaceInfo, tmpdir } from "node:os";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";

import { checkMachine } from "../../../commands/verbs/doctor/machine";
import { SwarmCluster } from "../../../components";
import { ALLOW_ACCESS } from "../../../components/common/advice";
import { sshAgentErrors } from "../../../components/ssh/agent";
import { adviceOn, dropsPackets, publicAddresses, SilenceWatch } from "../../../components/ssh/silence";
import { CLUSTER } from "../helpers/cluster";
import { quiet, startRecording } from "../helpers/mocks";

const directory = mkdtempSync(path.join(tmpdir(), "agent-"));
const at = (name: string) => path.join(directory, name);
afterAll(() => {
  rmSync(directory, { recursive: true });
});
afterEach(() => {
  delete process.env.SSH_AUTH_SOCK;
});

const fault = (socket: string, why: string) => [
  {
    path: "SSH_AUTH_SOCK",
    reason: `names an SSH agent that does not respond (${socket}: ${why}): every SSH connection would fail, although none needs an agent. Run \`unset SSH_AUTH_SOCK\` or restart the agent, then run this command again`,
  },
];

test.each([undefined, ""])("`SSH_AUTH_SOCK` that is %j is accepted", socket => {
  if (socket !== undefined) process.env.SSH_AUTH_SOCK = socket;
  expect(sshAgentErrors()).toEqual([]);
});

test("an agent that responds is accepted", async () => {
  const agent = createServer().listen(at("live"));
  await once(agent, "listening");
  process.env.SSH_AUTH_SOCK = at("live");
  expect(sshAgentErrors()).toEqual([]);
  agent.close();
});

test("an agent whose socket is gone is an error", () => {
  process.env.SSH_AUTH_SOCK = at("gone");
  expect(sshAgentErrors()).toEqual(fault(at("gone"), "ENOENT"));
});

test("an agent that was killed and has left its socket is an error", async () => {
  const program = `require("node:net").createServer().listen(process.argv[1], () => console.log("listening"))`;
  const agent = spawn(process.execPath, ["-e", program, at("stale")], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  await once(agent.stdout, "data");
  agent.kill("SIGKILL");
  await once(agent, "exit");
  expect(sshAgentErrors(at("stale"))).toEqual(fault(at("stale"), "ECONNREFUSED"));
});

test("a path that is not a socket is an error", () => {
  writeFileSync(at("file"), "");
  expect(sshAgentErrors(at("file"))).toEqual(fault(at("file"), "ECONNREFUSED"));
});

test("nothing is made if the agent is gone", async () => {
  const world = await startRecording();
  process.env.SSH_AUTH_SOCK = at("nowhere");
  const said = /1 error in the arguments\n {2}- SSH_AUTH_SOCK: names an SSH agent that does not respond/;
  expect(() => new SwarmCluster("demo", CLUSTER)).toThrow(said);
  await quiet();
  expect(world.resources).toEqual([]);
});

test("Windows is refused before anything is created", async () => {
  const [world, { platform }] = [await startRecording(), process];
  Object.defineProperty(process, "platform", { value: "win32" });
  try {
    expect(() => new SwarmCluster("demo", CLUSTER)).toThrow(/Windows is not supported.* WSL 2/);
    expect((await checkMachine())[0]?.todo).toContain("WSL 2");
  } finally {
    Object.defineProperty(process, "platform", { value: platform });
  }
  await quiet();
  expect(world.resources).toEqual([]);
});

const DOOR = { host: "203.0.113.10", port: 2222, sshFrom: ["192.0.2.1/32", "2a00::/16"] };

describe("the warning about a silent host", () => {
  const silent =
    "no response to SSH at 203.0.113.10:2222, not even a refused connection: the host is off, or a firewall drops this machine's packets";
  const allowed = `${ALLOW_ACCESS}. firewall.sshFrom allows 192.0.2.1/32, 2a00::/16`;

  test.each([
    [
      "a public address that is not let in",
      DOOR,
      ["8.8.4.4"],
      `${allowed}; this machine's address is 8.8.4.4`,
    ],
    [
      "two such addresses",
      DOOR,
      ["8.8.4.4", "2b00::1"],
      `${allowed}; this machine's address is 8.8.4.4 or 2b00::1`,
    ],
    [
      "an address that is let in",
      DOOR,
      ["8.8.4.4", "2a00::1"],
      /public address, which `curl https:\/\/api\.ipify\.org` shows$/,
    ],
    [
      "a machine without a public address",
      DOOR,
      [],
      /check that this includes this machine's public address/,
    ],
    [
      "a host that is not behind that firewall",
      { host: DOOR.host, port: 2222 },
      [],
      "Allow this machine in the host's firewall: for the nodes of a cluster, with `access allow` in its project, or in its firewall.sshFrom",
    ],
  ])("has advice for %s", (_, door, own, end) => {
    const said = adviceOn(door, own);
    expect(said.startsWith(`${silent}. `)).toBe(true);
    expect(said.slice(silent.length + 2)).toEqual(
      typeof end === "string" ? end : (expect.stringMatching(end) as string),
    );
  });
});

test("private, local and shared addresses are not taken for public ones", () => {
  const of = (...addresses: string[]) => addresses.map(address => ({ address }) as NetworkInterfaceInfo);
  const interfaces = {
    lo: of("127.0.0.1", "::1"),
    eth0: of("8.8.4.4", "2a00:1::1", "fe80::1"),
    docker0: of("172.17.0.1", "10.0.0.1", "192.168.1.1", "100.64.0.1", "169.254.1.1", "fd00::1"),
  };
  expect(publicAddresses(interfaces)).toEqual(["8.8.4.4", "2a00:1::1"]);
});

test("a host that accepts or refuses a connection is not silent", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  expect(await dropsPackets("127.0.0.1", port)).toBe(false);
  server.close();
  await once(server, "close");
  expect(await dropsPackets("127.0.0.1", port)).toBe(false);
});

const nextTurn = <T>(value: T) => new Promise<T>(resolve => setTimeout(() => resolve(value), 0));

describe("a watch", () => {
  const resource = undefined as unknown as pulumi.Resource;
  const warnings: string[] = [];
  beforeEach(() => {
    warnings.length = 0;
    jest.spyOn(pulumi.log, "warn").mockImplementation(message => {
      warnings.push(message);
      return Promise.resolve();
    });
  });
  /** Watches hosts, of which the named ones are silent. Resolves when all have been checked. */
  async function watch(
    silent: readonly string[],
    hosts: readonly string[],
    answered: readonly string[] = [],
  ) {
    const looked: string[] = [];
    const own = new SilenceWatch(resource, 0, host => {
      looked.push(host);
      // All hosts are asked before the first one answers.
      return nextTurn(silent.includes(host));
    });
    for (const host of hosts) {
      const end = own.begin({ ...DOOR, host });
      if (answered.includes(host)) end();
    }
    // It takes a turn each to ask the hosts, to get their answers, and to warn.
    for (let turn = 0; turn < 3; turn++) await nextTurn(undefined);
    return looked;
  }

  test("warns once, however many hosts are silent", async () => {
    await watch(["a", "b"], ["a", "b"]);
    expect(warnings).toEqual([expect.stringMatching(/^no response to SSH at a:2222/)]);
  });

  test("says nothing about a host that is only slow", async () => {
    expect(await watch([], ["a"])).toEqual(["a"]);
    expect(warnings).toEqual([]);
  });

  test("does not contact a host whose Command has ended", async () => {
    expect(await watch(["a"], ["a"], ["a"])).toEqual([]);
    expect(warnings).toEqual([]);
  });
});
