/**
 * Temporarily opens SSH to one more address, such as a CI runner's. The rule goes into a separate firewall, so Pulumi's
 * state does not change. DigitalOcean combines the rules of that firewall with those of the cluster's firewall.
 */
import { isIP } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

import type { Command } from "commander";

import { Api } from "./api";
import { readCluster } from "./cluster";
import { readConfig } from "./config";
import { wantedOf } from "./doctor/wanted";
import { readOutputs, type Source } from "./outputs";
import { CommandFailed } from "./process";
import { readState, tagsIn } from "./state";

/** The longest wait for DigitalOcean to apply a firewall, in seconds. */
const MAX_WAIT_SECONDS = 120;

interface Firewall {
  readonly id: string;
  readonly name: string;
  readonly status: string;
}

const firewallOf = (tag: string): string => `${tag}-access`;

/** Adds the commands `access allow` and `access revoke` to the CLI. */
export function addAccess(program: Command, source: () => Source): void {
  const access = program
    .command("access")
    .description("temporarily opens SSH to one more IP address, such as a CI runner's");
  access
    .command("allow")
    .description("opens SSH to an address until `access revoke`; replaces the previously allowed address")
    .argument("<address>", "one IP address")
    .action(async (written: string) => {
      const address = written.trim();
      if (!isIP(address)) throw new CommandFailed(`"${written}" is not an IP address such as 203.0.113.7`);
      const { api, tags } = await accountOf(source());
      if (tags.length === 0)
        throw new CommandFailed(
          "the stack has no cluster yet: create it from an address in `firewall.sshFrom`",
        );
      const { port } = readCluster(await readOutputs(source()));
      await revoke(api, tags);
      for (const tag of tags) await allow(api, tag, address, port);
      process.stdout.write(`SSH is open to ${address} until \`digitalocean-swarm access revoke\`.\n`);
    });
  access
    .command("revoke")
    .description("removes the firewall rule that `access allow` added")
    .action(async () => {
      const { api, tags } = await accountOf(source());
      await revoke(api, tags);
      process.stdout.write("Temporary SSH access is revoked. Only the cluster's own firewall rules apply.\n");
    });
}

async function accountOf(source: Source): Promise<{ api: Api; tags: string[] }> {
  const { token, endpoint } = wantedOf(await readConfig(source));
  if (!token)
    throw new CommandFailed("there is no API token: set `digitalocean:token`, or DIGITALOCEAN_TOKEN");
  return { api: new Api(token, endpoint), tags: tagsIn(await readState(source)) };
}

async function allow(api: Api, tag: string, address: string, port: number): Promise<void> {
  const rule = { protocol: "tcp", ports: String(port), sources: { addresses: [address] } };
  const wanted = { name: firewallOf(tag), tags: [tag], inbound_rules: [rule] };
  let firewall = await api.make<Firewall>("firewalls", wanted, "firewall");
  for (const end = Date.now() + MAX_WAIT_SECONDS * 1000; firewall.status === "waiting" && Date.now() < end;) {
    await sleep(1000);
    firewall = await api.get<Firewall>(`firewalls/${firewall.id}`, "firewall");
  }
  // Only warn, and do not fail, if DigitalOcean has not applied the firewall to every droplet yet. A powered-off droplet can
  // cause that delay, and the deployment that needs SSH access may be about to replace that very droplet.
  if (firewall.status !== "succeeded")
    process.stderr.write(
      `warning: DigitalOcean has not applied the firewall ${firewall.name} to all nodes (its status is "${firewall.status}"), so SSH to some nodes may fail\n`,
    );
}

async function revoke(api: Api, tags: readonly string[]): Promise<void> {
  const names = tags.map(firewallOf);
  for (const { id, name } of await api.list<Firewall>("firewalls", "firewalls"))
    if (names.includes(name)) await api.remove(`firewalls/${id}`);
}
