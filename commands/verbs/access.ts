/**
 * Temporarily opens SSH to one more address, such as a CI runner's. The rule goes into a separate firewall, so Pulumi's
 * state does not change. DigitalOcean combines the rules of that firewall with those of the cluster's firewall.
 * Each owner, a person or CI, has one such firewall.
 */
import { createHash } from "node:crypto";
import { isIP } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

import { currentUser } from "../../components/common/git";
import { type Account, withAccount } from "../account/cluster-account";
import { isBlocked, type Rule } from "../account/firewall-rules";
import {
  accessPrefix,
  type ApiFirewall,
  isAccessFirewall,
  listFirewalls,
  rulesOf,
} from "../account/firewalls";
import { describeToken } from "../account/logins";
import type { Api } from "../common/api";
import { print, report } from "../common/print";
import { CommandFailed } from "../common/process";
import type { Source } from "../pulumi/cli";
import { readConfig } from "../pulumi/config";
import { clusterOf } from "../pulumi/current-cluster";
import { settingsOf } from "../pulumi/settings";
import { clusterTags, readStack, type Stack } from "../pulumi/state";
import { wantedBy } from "../pulumi/wanted";

/** The longest wait for DigitalOcean to apply a firewall, in seconds. */
const MAX_WAIT_SECONDS = 120;

interface RevokeOptions {
  readonly own?: boolean;
}

/** Returns the name of the current user's temporary firewall for a cluster's tag. All CI runs share one name. */
function userFirewallName(tag: string): string {
  const isCi = !["", "false", "0"].includes(process.env.CI ?? "");
  if (isCi) return `${accessPrefix(tag)}-ci`;

  // A firewall's name allows few characters, so a hash keeps similar names apart.
  const person = currentUser(process.cwd());
  const words =
    person
      .slice(0, 20)
      .toLowerCase()
      .match(/[a-z\d]+/g) ?? [];
  const hash = createHash("sha256").update(person).digest("hex").slice(0, 8);
  return [accessPrefix(tag), ...words, hash].join("-");
}

/** `access allow`: opens SSH to an address, in place of the address that this user allowed before. */
export async function allowAccess(source: Source, typedAddress: string): Promise<void> {
  const address = typedAddress.trim();
  if (!isIP(address)) throw new CommandFailed(`"${typedAddress}" is not an IP address such as 203.0.113.7`);

  const stack = await readStack({ stack: source.stack });
  const tags = clusterTags(stack.state);
  if (tags.length === 0)
    throw new CommandFailed(
      "the stack has no cluster yet: create the cluster from an address in `firewall.sshFrom`",
    );

  const { port } = clusterOf(source.outputs === undefined ? stack : await readStack(source));
  for (const tag of tags)
    await inAccount(source, stack, tag, ({ api }) => setFirewall(api, tag, address, port));
  print(`SSH is open to ${address} until \`digitalocean-swarm access revoke --own\`.\n`);
}

/** `access revoke`: deletes everybody's temporary firewalls, or only this user's with `--own`. */
export async function revokeAccess(source: Source, options: RevokeOptions): Promise<void> {
  const stack = await readStack({ stack: source.stack });
  const tags = clusterTags(stack.state);
  if (tags.length === 0) {
    const config = await readConfig(source);
    const query = { state: stack.state, readConfig: () => Promise.resolve(config) };
    return withAccount(query, account => deleteUnusedFirewalls(account, wantedBy(settingsOf(config)).name));
  }

  const remaining: string[] = [];
  for (const tag of tags)
    remaining.push(...(await inAccount(source, stack, tag, ({ api }) => deleteFirewalls(api, tag, options))));
  print(
    options.own
      ? "Your temporary SSH access is revoked.\n"
      : "Temporary SSH access is revoked. Only the cluster's own firewall rules apply.\n",
  );
  if (remaining.length > 0)
    print(`SSH stays open through ${remaining.join(", ")}, until \`digitalocean-swarm access revoke\`.\n`);
}

/**
 * Deletes the unused temporary firewalls of a destroyed cluster. They are found by name, because the state no
 * longer has the cluster's tag, which was the cluster's name with a random suffix.
 */
async function deleteUnusedFirewalls({ api, login }: Account, cluster: string): Promise<void> {
  const tags = (await api.list<{ name: string }>("tags", "tags")).map(({ name }) => name);
  const leftovers = (await listFirewalls(api)).filter(firewall => {
    // The name is `TAG-access` or `TAG-access-OWNER`, where TAG is the cluster's name and seven hex digits.
    const [, tag = "", name] = /^((.+)-[\da-f]{7})-access(?:-|$)/.exec(firewall.name) ?? [];
    const isInUse =
      [tag, ...(firewall.tags ?? [])].some(firewallTag => tags.includes(firewallTag)) ||
      Boolean(firewall.droplet_ids?.length);
    return name === cluster && !isInUse;
  });

  for (const { id } of leftovers) await api.remove(`firewalls/${id}`);
  print(
    leftovers.length > 0
      ? `The stack has no cluster. Deleted these unused firewalls: ${leftovers.map(({ name }) => name).join(", ")}.\n`
      : `The stack has no cluster, and no firewall is left from a cluster named ${cluster}. This search used ${describeToken(login)}.\n`,
  );
}

/** Runs `act` in the account of the cluster with this tag. */
function inAccount<T>(
  source: Source,
  { state }: Stack,
  tag: string,
  act: (account: Account) => Promise<T>,
): Promise<T> {
  return withAccount({ state, tag, readConfig: () => readConfig(source) }, act);
}

/**
 * Lets the user's firewall open a port of the tagged droplets to one address, and waits until DigitalOcean has
 * applied the firewall. An existing firewall is updated, so that its address stays if DigitalOcean refuses the request.
 */
async function setFirewall(api: Api, tag: string, address: string, port: number): Promise<void> {
  const rule = { protocol: "tcp", ports: String(port), sources: { addresses: [address] } };
  const desired = { name: userFirewallName(tag), tags: [tag], inbound_rules: [rule] };
  const firewalls = await listFirewalls(api);
  const existing = firewalls.find(({ name }) => name === desired.name);
  let firewall = existing
    ? await api.update<ApiFirewall>(`firewalls/${existing.id}`, desired, "firewall")
    : await api.make<ApiFirewall>("firewalls", desired, "firewall");
  for (const end = Date.now() + MAX_WAIT_SECONDS * 1000; firewall.status === "waiting" && Date.now() < end;) {
    await sleep(1000);
    firewall = await api.get<ApiFirewall>(`firewalls/${firewall.id}`, "firewall");
  }

  warnIfDenied(
    firewalls.filter(other => other !== existing),
    tag,
    address,
    port,
  );
  // Only warn, and do not fail, if DigitalOcean has not applied the firewall to every droplet yet. A powered-off droplet can
  // cause that delay, and the deployment that needs SSH access may be about to replace that very droplet.
  if (firewall.status !== "succeeded")
    process.stderr.write(
      `warning: DigitalOcean has not applied the firewall ${firewall.name} to all nodes (its status is "${firewall.status}"), so SSH to some nodes may fail\n`,
    );
}

/** Warns of each firewall that denies the address, because a deny rule wins over the rule that `access allow` adds. */
function warnIfDenied(firewalls: readonly ApiFirewall[], tag: string, address: string, port: number): void {
  const ssh: Rule = { direction: "inbound", protocol: "tcp", ports: String(port), addresses: [address] };
  for (const firewall of firewalls)
    if (firewall.tags?.includes(tag) && isBlocked(ssh, rulesOf(firewall)))
      report(
        `warning: the firewall ${firewall.name} denies SSH from ${address}, so SSH fails until you remove that rule in DigitalOcean's control panel`,
      );
}

/**
 * Deletes the temporary firewalls of a tag, or only this user's with `own`. Returns the names of the
 * firewalls that remain.
 */
async function deleteFirewalls(api: Api, tag: string, { own }: RevokeOptions): Promise<string[]> {
  const temporary = (await listFirewalls(api)).filter(firewall => isAccessFirewall(firewall, tag));
  const revoked = own ? temporary.filter(({ name }) => name === userFirewallName(tag)) : temporary;

  for (const { id } of revoked) await api.remove(`firewalls/${id}`);
  return temporary.filter(firewall => !revoked.includes(firewall)).map(({ name }) => name);
}
