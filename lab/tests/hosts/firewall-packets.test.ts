/** Tests the cloud firewall with real packets between two network namespaces: one for a droplet, one for all other hosts. */
import * as path from "node:path";

import { execa, type Subprocess } from "execa";

import { needing } from "../../../tests/needs";
import { renderRuleset } from "../../hosts/firewall-ruleset";
import type { HostRule } from "../../hosts/hosts";

const test = needing("firewall", "mount", "ipv6", "python");

const script = path.join(__dirname, "packets.py");
const droplet = `droplet-${process.pid}`;
const others = `others-${process.pid}`;
/** The addresses of the other hosts, on the public network and in the VPC. The tested droplet's addresses end in 2. */
const OUTSIDE = "198.18.0.9";
const INSIDE = "10.114.0.9";
const OUTSIDE6 = "2001:db8::9";

const ip = (...args: string[]) => execa("ip", args);
const within = (space: string, ...command: string[]) => execa("ip", ["netns", "exec", space, ...command]);
const servers: Subprocess[] = [];

beforeAll(async () => {
  for (const space of [droplet, others]) await ip("netns", "add", space);
  for (const [number, name] of ["eth0", "eth1"].entries()) {
    await ip("link", "add", name, "netns", droplet, "type", "veth", "peer", "name", name, "netns", others);
    for (const [space, last] of [
      [droplet, "2"],
      [others, "9"],
    ] as const) {
      await ip(
        "-n",
        space,
        "address",
        "add",
        `${number === 0 ? "198.18" : "10.114"}.0.${last}/24`,
        "dev",
        name,
      );
      if (number === 0) await ip("-n", space, "address", "add", `2001:db8::${last}/64`, "dev", name, "nodad");
      await ip("-n", space, "link", "set", name, "up");
    }
  }
  for (const space of [droplet, others]) {
    const server = within(space, "python3", script, "serve");
    servers.push(server);
    void server.catch(() => undefined);
    await new Promise((resolve, reject) => {
      server.stdout.once("data", resolve);
      server.nodeChildProcess.once("exit", () => reject(new Error(`${space}: nobody answers`)));
    });
  }
});
afterAll(async () => {
  for (const server of servers) server.kill();
  await Promise.allSettled(servers);
  for (const space of [droplet, others]) await ip("netns", "delete", space);
});

const rule = (protocol: HostRule["protocol"], ports: string, ...ranges: string[]): HostRule => ({
  protocol,
  ports,
  ranges,
});
const apply = async (inbound: HostRule[], outbound: HostRule[]) => {
  const input = renderRuleset({ rules: { inbound, outbound } });
  await execa("ip", ["netns", "exec", droplet, "nft", "-f", "-"], { input });
};
/** Sends packets, and checks which are answered. It waits up to 30 s for an expected answer, and 2 s otherwise. */
async function sees(from: string, expected: Record<string, "answered" | "silent">): Promise<void> {
  const outcomes = Object.entries(expected).map(async ([what, outcome]) => {
    const [protocol = "", address = "", port = "0"] = what.split(" ");
    const seconds = outcome === "answered" ? "30" : "2";
    const { stdout } = await within(from, "python3", script, "try", protocol, address, port, seconds);
    return [what, stdout];
  });
  expect(Object.fromEntries(await Promise.all(outcomes))).toEqual(expected);
}

test("without a firewall everything passes", async () => {
  await sees(droplet, { [`tcp ${OUTSIDE} 81`]: "answered", [`icmp ${OUTSIDE6}`]: "answered" });
  await sees(others, { "tcp 10.114.0.2 22": "answered", "icmp 198.18.0.2": "answered" });
});

test("a packet that no outbound rule allows is dropped, in the VPC too", async () => {
  await apply([], [rule("tcp", "80", `${OUTSIDE}/32`), rule("udp", "all", "10.114.0.0/24")]);
  await sees(droplet, {
    [`tcp ${OUTSIDE} 80`]: "answered",
    [`tcp ${OUTSIDE} 81`]: "silent",
    [`tcp ${INSIDE} 80`]: "silent",
    [`tcp ${OUTSIDE6} 80`]: "silent",
    [`udp ${INSIDE} 53`]: "answered",
    [`udp ${OUTSIDE} 53`]: "silent",
    [`icmp ${OUTSIDE}`]: "silent",
  });
  // A cloud firewall does not filter a droplet's traffic to itself or to its own containers.
  await within(droplet, "ip", "link", "set", "lo", "up");
  await sees(droplet, { "tcp 127.0.0.1 81": "answered" });
});

test("a firewall without outbound rules lets only answers out", async () => {
  await apply([rule("tcp", "22", "0.0.0.0/0", "::/0")], []);
  await sees(droplet, { [`tcp ${OUTSIDE} 80`]: "silent", [`udp ${INSIDE} 53`]: "silent" });
  await sees(others, {
    "tcp 198.18.0.2 22": "answered",
    "tcp 10.114.0.2 22": "answered",
    "tcp 2001:db8::2 22": "answered",
    "tcp 198.18.0.2 80": "silent",
    "icmp 198.18.0.2": "silent",
  });
});

test("a deny rule wins over an earlier allow rule", async () => {
  await apply([rule("tcp", "22", "0.0.0.0/0"), { ...rule("tcp", "22", `${OUTSIDE}/32`), isDeny: true }], []);
  await sees(others, { "tcp 198.18.0.2 22": "silent", "tcp 10.114.0.2 22": "answered" });
});

test("ICMP passes by address, in both directions, over IPv4 and IPv6", async () => {
  await apply([rule("icmp", "all", `${OUTSIDE}/32`)], [rule("icmp", "all", "::/0")]);
  await sees(others, {
    "icmp 198.18.0.2": "answered",
    "icmp 10.114.0.2": "silent",
    "icmp 2001:db8::2": "silent",
  });
  await sees(droplet, { [`icmp ${OUTSIDE6}`]: "answered", [`icmp ${OUTSIDE}`]: "silent" });
});
