import * as pulumi from "@pulumi/pulumi";

import type { FirewallOptions } from "../../../components";
import { resolve } from "../../../components/cluster/resolve";
import { inboundRules, outboundRules, type Rule } from "../../../components/network/firewall";
import { parsePorts, type PortRange, portText } from "../../../components/network/ports";
import { CLUSTER, faultsOf, makeCluster, ONE_NODE } from "../helpers/cluster";
import { UNKNOWN } from "../helpers/unwrap";

const SSH = ["192.0.2.7/32"];
/** Returns the parsed settings of a firewall. */
function parsed(firewall: Partial<FirewallOptions>) {
  const settings = resolve("demo", { ...CLUSTER, firewall: { sshFrom: SSH, ...firewall } });
  const { firewall: known } = settings.network;
  return { firewall: known, publish: known.publish as PortRange[], ports: settings.swarm.ports };
}
/** Returns rules in the form `22/tcp from 192.0.2.7/32`. */
const text = (rules: Rule[], word = "from") =>
  rules.map(
    ({ protocol, portRange = "", peers }) =>
      `${portRange as string}/${protocol as string} ${word} ${peers === "members" ? peers : Object.values(peers).flat().join(" ")}`,
  );
const rules = (firewall: Partial<FirewallOptions> = {}) => {
  const known = parsed(firewall);
  return text(inboundRules(known.firewall, known.publish, known.ports));
};

describe("inbound rules", () => {
  test("SSH is open to its ranges, published ports to everyone, and the Docker API to nobody", () => {
    const publish = ["80/tcp", "443", "8000-8100/udp", "9000-9000"];
    expect(rules({ sshFrom: ["192.0.2.0/24", "2001:db8::/32"], dockerApiFrom: [], publish })).toEqual([
      "22/tcp from 192.0.2.0/24 2001:db8::/32",
      "2377/tcp from members",
      "7946/tcp from members",
      "7946/udp from members",
      "4789/udp from members",
      "80/tcp from 0.0.0.0/0 ::/0",
      "443/tcp from 0.0.0.0/0 ::/0",
      "8000-8100/udp from 0.0.0.0/0 ::/0",
      "9000/tcp from 0.0.0.0/0 ::/0",
    ]);
  });

  test("further rules name ranges, tags and load balancers", () => {
    const inbound = [
      { ports: "icmp", addresses: ["192.0.2.0/24"] },
      { ports: "8080/tcp", loadBalancers: ["4de7ac8b"], tags: ["office"] },
      { ports: "22", tags: ["bastion"] },
    ];
    expect(rules({ inbound }).slice(5)).toEqual([
      "/icmp from 192.0.2.0/24",
      "8080/tcp from office 4de7ac8b",
      "22/tcp from bastion",
    ]);
  });

  test.each<[Partial<FirewallOptions>, string, RegExp]>([
    [
      { inbound: [{ ports: "80" }] },
      "firewall.inbound[0]",
      /^has no source or destination: set `addresses`, `tags` or/,
    ],
    [
      { inbound: [{ ports: "http", tags: ["a"] }] },
      "firewall.inbound[0].ports",
      /^"http" is not a port such as/,
    ],
    [
      {
        inbound: [
          { ports: "80", addresses: SSH },
          { ports: "81", addresses: [...SSH, "x"] },
        ],
      },
      "firewall.inbound[1].addresses[1]",
      /^"x" is not a CIDR range/,
    ],
    [
      { inbound: [{ ports: "7900-8000", tags: ["monitor"] }] },
      "firewall.inbound[0].ports",
      /opens the swarm's gossip port \(7946\/tcp\) to hosts outside the cluster; the swarm's nodes can reach that port without a rule$/,
    ],
    [
      { inbound: [{ ports: "22", addresses: ["::/0"] }] },
      "firewall.inbound[0].ports",
      /^"22" opens SSH .* to the world: list only the addresses that need the port$/,
    ],
    [{ outbound: [{ ports: "53/udp" }] }, "firewall.outbound[0]", /^has no source or destination/],
  ])("a wrong rule is an error: %j", (firewall, path, reason) => {
    expect(faultsOf("demo", { ...CLUSTER, firewall: { sshFrom: SSH, ...firewall } })).toEqual([
      { path, reason: expect.stringMatching(reason) as string },
    ]);
  });
});

describe("outbound rules", () => {
  test("restricted nodes reach the named targets, the members, and the address for joining", () => {
    const { firewall, ports } = parsed({ outbound: [{ ports: "443", addresses: ["0.0.0.0/0"] }] });
    expect(text(outboundRules(firewall, ports, "198.51.100.1/32"), "to")).toEqual([
      "2377/tcp to members",
      "7946/tcp to members",
      "7946/udp to members",
      "4789/udp to members",
      "2377/tcp to 198.51.100.1/32",
      "443/tcp to 0.0.0.0/0",
    ]);
  });

  test("with an empty list, nodes reach only the members and the address for joining", () => {
    const { firewall, ports } = parsed({ outbound: [] });
    expect(text(outboundRules(firewall, ports, "198.51.100.1/32"), "to")).toHaveLength(5);
  });

  test("the firewall resource has them in DigitalOcean's format", async () => {
    const world = await makeCluster({
      ...ONE_NODE,
      firewall: { sshFrom: SSH, outbound: [{ ports: "25/tcp", tags: ["mail"], loadBalancers: ["lb"] }] },
    });
    expect((world.get("demo", "Firewall").inputs.outboundRules as object[]).slice(3)).toEqual([
      { protocol: "udp", portRange: "4789", destinationTags: ["demo-tag"] },
      { protocol: "tcp", portRange: "2377", destinationAddresses: ["198.51.100.1/32"] },
      { protocol: "tcp", portRange: "25", destinationTags: ["mail"], destinationLoadBalancerUids: ["lb"] },
    ]);
  });
});

test.each([
  ["1-65535/udp", { portRange: "1-65535", protocol: "udp" }],
  ["0", undefined],
  ["65536", undefined],
  ["90-80", undefined],
  ["80/icmp", undefined],
  ["80/TCP", undefined],
  ["http", undefined],
  ["-80", undefined],
  [" 80", undefined],
  ["", undefined],
])("the port %p is %p", (written, expected) => {
  const range = parsePorts(written);
  expect(range && { portRange: portText(range), protocol: range.protocol }).toEqual(expected);
});

test("the firewall resource has the rules in DigitalOcean's format: members are the droplets with the cluster's tag", async () => {
  const world = await makeCluster({
    firewall: { sshFrom: ["192.0.2.7/32"], dockerApiFrom: ["192.0.2.9/32"], publish: ["80"] },
    swarm: { listenPort: 3377, dataPathPort: 5789 },
    tags: ["prod"],
  });
  const members = { sourceTags: ["demo-tag"] };
  const world4and6 = ["0.0.0.0/0", "::/0"];
  expect(world.get("demo", "Firewall").inputs).toEqual({
    tags: ["demo-tag"],
    inboundRules: [
      { protocol: "tcp", portRange: "22", sourceAddresses: ["192.0.2.7/32"] },
      { protocol: "tcp", portRange: "3377", ...members },
      { protocol: "tcp", portRange: "7946", ...members },
      { protocol: "udp", portRange: "7946", ...members },
      { protocol: "udp", portRange: "5789", ...members },
      { protocol: "tcp", portRange: "2376", sourceAddresses: ["192.0.2.9/32"] },
      { protocol: "tcp", portRange: "80", sourceAddresses: world4and6 },
    ],
    outboundRules: [
      { protocol: "tcp", portRange: "1-65535", destinationAddresses: world4and6 },
      { protocol: "udp", portRange: "1-65535", destinationAddresses: world4and6 },
      { protocol: "icmp", destinationAddresses: world4and6 },
    ],
  });
  for (const droplet of ["demo-manager-0", "demo-web-1"])
    expect(world.get(droplet).inputs.tags).toEqual(["demo-tag", "prod"]);
});

describe("in a preview, if a rule names a resource that does not exist yet", () => {
  const late = pulumi.output(pulumi.unknown) as unknown as pulumi.Output<string>;
  const outbound = [{ ports: "443", addresses: [late] }];
  const inbound = [{ ports: late, loadBalancers: [late] }];
  const each: Record<string, Partial<FirewallOptions>> = {
    "inbound rules": { sshFrom: [late], dockerApiFrom: [late], publish: [late], inbound },
    "outbound rules": { outbound },
    both: { sshFrom: [late], dockerApiFrom: [late], publish: [late], inbound, outbound },
  };

  // The provider says "At least one rule must be specified" if neither list is known, or if it holds an unknown rule.
  test.each(Object.entries(each))("%s: the firewall has rules", async (_, firewall) => {
    const world = await makeCluster(
      { ...ONE_NODE, firewall: { sshFrom: SSH, ...firewall } },
      { preview: true },
    );
    const { inboundRules: inbound, outboundRules: outbound } = world.get("demo", "Firewall").inputs;
    expect([inbound, outbound].filter(list => Array.isArray(list) && !list.includes(UNKNOWN))).not.toEqual(
      [],
    );
  });
});

test("a reserved IP takes one of the 50 rules, as nodes connect to it", () => {
  const publish = Array.from({ length: 40 }, (_, i) => String(8000 + i));
  const outbound = [{ ports: "443/tcp", addresses: ["0.0.0.0/0"] }];
  const args = { ...CLUSTER, firewall: { sshFrom: SSH, publish, outbound } };
  expect(faultsOf("demo", args)[0]?.reason).toMatch(/^results in 51 rules/);
  expect(faultsOf("demo", { ...args, controlEndpoint: "firstManager" })).toEqual([]);
});
