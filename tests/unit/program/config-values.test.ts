import { readConfig } from "../../../components/program/config";
import { faultsOf } from "../helpers/cluster";
import { configure, faults, GOOD, setPath } from "../helpers/stack-config";

/** A key, what people write there, and what it is taken for. */
const MEANT: readonly [string, string, unknown][] = [
  ["region", "FRA1", "fra1"],
  ["region", " nyc3 ", "nyc3"],
  ["managers.count", " 3", 3],
  ["managers.size", "S-1vCPU-2GB", "s-1vcpu-2gb"],
  ["managers.size", "c-2 ", "c-2"],
  ["managers.image", "Ubuntu-24-04-x64", "ubuntu-24-04-x64"],
  ["managers.monitoring", "yes", true],
  ["managers.monitoring", "True", true],
  ["managers.backups", "off", false],
  ["managers.availability", "Drain", "drain"],
  ["managers.revision", "R2", "r2"],
  ["managers.labels.tier", " web", "web"],
  ["workers.web.skip", "0,2", [0, 2]],
  ["firewall.sshFrom", "203.0.113.7", ["203.0.113.7/32"]],
  ["firewall.sshFrom", "203.0.113.7, 198.51.100.0/24", ["203.0.113.7/32", "198.51.100.0/24"]],
  ["firewall.sshFrom[0]", " 203.0.113.7/32 ", "203.0.113.7/32"],
  ["firewall.sshFrom[1]", "2001:db8::7", "2001:db8::7/128"],
  ["firewall.sshFrom[1]", "2001:DB8::/32", "2001:DB8::/32"],
  ["firewall.dockerApiFrom", "203.0.113.7", ["203.0.113.7/32"]],
  ["firewall.publish", "80", ["80"]],
  ["firewall.publish", "80,443", ["80", "443"]],
  ["firewall.publish[0]", "80/TCP", "80/tcp"],
  ["firewall.publish[0]", "8000 - 8100/udp", "8000-8100/udp"],
  ["firewall.publish[0]", "443 / tcp", "443/tcp"],
  ["firewall.inbound[0]", '{"ports": "ICMP", "addresses": ["0.0.0.0/0", "::/0"]}', undefined],
  ["firewall.inbound[0]", '{"ports": "9000", "addresses": "10.0.0.5"}', undefined],
  ["vpc.range", " 10.120.0.0/20", "10.120.0.0/20"],
  ["ssh.user", "ops ", "ops"],
  ["ssh.additionalKeys", "512190", ["512190"]],
  ["swarm.autolock", "on", true],
  ["swarm.addressPools", "10.200.0.0/16", ["10.200.0.0/16"]],
  ["swarm.reconcile", "2026-12-01 00:00:00 +0000 UTC", "2026-12-01"],
  ["controlEndpoint", "firstmanager", "firstManager"],
  ["dockerVersion", "v28.5.1", "28.5.1"],
  ["dockerVersion", "Any", "any"],
  ["dockerMirror", "https://download.docker.com/", "https://download.docker.com"],
  ["maintenance", "2026-12-01 00:00:00 +0000 UTC", "2026-12-01"],
  ["maintenance", "2026-12", "2026-12"],
  ["securityUpdates", "true", "on"],
  ["securityUpdates", "On", "on"],
  ["daemon.registryMirrors", "https://mirror.example", ["https://mirror.example"]],
  ["tags", "prod,web", ["prod", "web"]],
  ["tags", "env:prod", ["env:prod"]],
];

/** A key, what people write there, and what the one fault says. */
const REFUSED: readonly [string, string, RegExp][] = [
  ["firewall.sshFrom[0]", "2001:db8::7", /^allows only IPv6 addresses/],
  ["managers.count", "three", /^is "three"; expected a number$/],
  ["managers", "3", /^is 3; set the number of managers with `\{ count: 3 \}`$/],
  ["managers.labels", "tier=web", /expected a map from names to values/],
  ["workers.count", "2", /^name the pool: `workers: \{ web: \{ count: 2 \} \}`$/],
  ["workers", "2", /^is 2; name the pool/],
  ["workers.Web", '{"count": 2}', /lower case/],
  ["workers.web.volumes.data.size", "100GB", /expected a number/],
  ["workers.web.volumes.data", "100", /name/],
  ["firewall.sshFrom[0]", "203.0.113.*", /is not a CIDR range/],
  ["firewall.publish[0]", "8080:80", /is not a port such as/],
  ["firewall.publish[0]", "2377/tcp", /the swarm's management port/],
  ["firewall.publish[0]", "1-65535", /to the world/],
  ["firewall.inbound[0]", '{"addresses": ["0.0.0.0/0"]}', /is missing; name a port/],
  ["firewall.inbound[0].port", "9000", /did you mean ports\?/],
  ["swarm.autolock", "1", /`true` or `false`/],
  ["dockerVersion", "5:28.5.1-1~debian.12~bookworm", /a version such as/],
  ["dockerMirror", "download.docker.com", /http or https/],
  ["maintenance", "next week", /is not valid: use at most 64/],
  ["worker.web.count", "2", /did you mean workers\?/],
  ["managers.replicas", "3", /is not a key of this program; the valid keys are/],
];

/** Returns the value at a path such as `firewall.sshFrom[0]`. */
const at = (values: object, path: string): unknown =>
  path
    .split(/[.[\]]+/)
    .filter(Boolean)
    .reduce<unknown>((value, key) => (value as Record<string, unknown> | undefined)?.[key], values);

/** Returns the smallest configuration, with a value as `pulumi config set --path` stores it. */
function written(path: string, text: string): Record<string, unknown> {
  const values = structuredClone(
    path.startsWith("workers.web.") ? { ...GOOD, workers: { web: { count: 1 } } } : GOOD,
  );
  if (text.startsWith("{")) setPath(values, `${path}.x`, "");
  else setPath(values, path, text);
  if (text.startsWith("{")) {
    const steps = path.split(/[.[\]]+/).filter(Boolean);
    const last = steps.pop() ?? "";
    (at(values, steps.join(".")) as Record<string, unknown>)[last] = JSON.parse(text);
  }
  return values;
}

test.each(MEANT)("%s: %j is taken as it is meant", async (path, text, meant) => {
  await configure(written(path, text));
  const { name, args } = readConfig();
  expect(faultsOf(name, args)).toEqual([]);
  if (meant !== undefined) expect(at(args, path)).toEqual(meant);
});

test.each(REFUSED)("%s: %j is refused, and the error says what to do", async (path, text, reason) => {
  const values = written(path, text);
  const found = Object.values(await faults(values));
  if (found.length === 0) {
    const { name, args } = readConfig();
    found.push(...faultsOf(name, args).map(fault => fault.reason));
  }
  expect(found).not.toEqual([]);
  for (const one of found) expect(one).toMatch(reason);
});
