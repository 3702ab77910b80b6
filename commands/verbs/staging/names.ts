/** Asks for staging's host names, and replaces production's names in a text. */
import { Dns } from "../../../components/applications/ingress/args";
import { routerOfUrl } from "../../../components/applications/stack/compose/translate/routes";
import { type Tree, treeOf } from "../../../components/applications/stack/compose/tree";
import { MANAGERS } from "../../../components/nodes/resolve";
import type { Values } from "../../values/values";
import { type Questions, refuse } from "../init/questions";
import { escaped } from "../init/review/password-text";
import { hostName, hostOf } from "../init/site/routes";
import { dnsNamesFor } from "../init/site/site";
import type { Production } from "./production";

/** Staging's host name for each of production's. */
export type Hosts = ReadonlyMap<string, string>;

const WILDCARD = /^\*\./;

/** Returns the host names of a stack's `x-ports` and of its own Traefik routers. */
export function hostsOf({ compose }: Values): string[] {
  const labels = Object.values(compose.file.services).flatMap(({ deploy }) =>
    Object.entries(treeOf(treeOf(deploy).labels)),
  );
  const inRules = labels
    .filter(([key]) => key.endsWith(".rule"))
    .flatMap(([, rule]) => [...String(rule).matchAll(/\bHost(?:SNI)?\([`"]([\w.-]+)[`"]\)/g)])
    .map(([, host = ""]) => host.toLowerCase());
  return [...Object.keys(compose.urls).map(hostOf), ...inRules];
}

/**
 * Returns a new host name for each of production's.
 * @param given - The values of `--domain`: `OLD=NEW`, or only the new name for production's first host name.
 */
export async function promptForHosts(
  questions: Questions,
  { stacks, settings }: Production,
  name: string,
  given: readonly string[],
): Promise<Hosts> {
  const partsOf = (host: string) => host.split(".").length;
  const old = [...new Set([...stacks.values()].flatMap(hostsOf))].sort((a, b) => partsOf(a) - partsOf(b));
  const presets = presetsOf(given, old);

  const { domain, domains = [], records = ["@", "*"] } = settings.ingress ?? {};
  const recorded = [domain ?? [], domains]
    .flat()
    .flatMap(zone => records.map(record => (record === "@" ? zone : `${record}.${zone}`)));
  const branches = old.flatMap(host => wildcardBranchOf(host, recorded) ?? []);

  const hosts = new Map<string, string>();
  for (const host of old) {
    const parse = (typed: string) => {
      const plain = hostName(typed.replace(WILDCARD, ""));
      const chosen = host.startsWith("*.") ? `*.${plain}` : plain;
      if ([...old, ...recorded].some(taken => taken === chosen || taken === plain))
        refuse(`${plain} belongs to production. Choose another host name`);
      const hidden = branches.find(branch => `.${plain}`.endsWith(`.${branch}`));
      if (hidden)
        refuse(
          `a DNS record for ${plain} would hide ${hidden} from production's wildcard record. Choose a host name outside ${hidden}`,
        );
      return [...hosts.values()].includes(chosen) ? refuse(`${chosen} is already taken`) : chosen;
    };
    const preset = presets.get(host);
    const text = `Host name in place of ${host}`;
    const byDefault = proposalFor(host, hosts, name, wildcardBranchOf(host, recorded));
    hosts.set(host, preset ? parse(preset) : await questions.prompt({ text, byDefault, parse }));
  }
  return hosts;
}

function presetsOf(given: readonly string[], old: readonly string[]): Map<string, string> {
  const presets = new Map<string, string>();
  for (const item of given) {
    const [host = "", chosen = ""] = item.includes("=") ? item.split("=") : [old[0], item];
    if (old.length === 0) refuse("production routes no host name: leave out --domain");
    if (!old.includes(host.toLowerCase()) || presets.has(host.toLowerCase()))
      refuse(`write each --domain as OLD=NEW, where OLD is one of ${old.join(", ")}`);
    presets.set(host.toLowerCase(), chosen);
  }
  return presets;
}

/**
 * Returns the name directly below the wildcard record through which a host resolves, if the host has no record of its
 * own. Any record at or below that name would keep the wildcard from matching: https://www.rfc-editor.org/rfc/rfc4592
 */
function wildcardBranchOf(host: string, recorded: readonly string[]): string | undefined {
  if (recorded.includes(host)) return undefined;
  const names = host.split(".").map((_, i, labels) => labels.slice(i).join("."));
  return names.find(name => recorded.includes(name.replace(/^[^.]+/, "*")));
}

/**
 * Proposes a name in the same DNS zone: below production's name, or beside its wildcard's `branch`. A subdomain follows
 * its parent.
 */
function proposalFor(host: string, chosen: Hosts, name: string, branch?: string): string {
  const [parent, replacement] = [...chosen].find(([other]) => host.endsWith(`.${other}`)) ?? [];
  if (parent) return `${host.slice(0, -parent.length)}${replacement}`;
  if (branch) return `${host.slice(0, -branch.length)}${branch.replace(".", `-${name}.`)}`;
  return host.replace(/^(\*\.)?/, `$1${name}.`);
}

/** Returns the settings of staging's ingress, whose DNS records have only staging's names. */
export function ingressFor(copied: Tree, hosts: Hosts): Tree {
  // With DNS elsewhere, a load balancer needs an uploaded certificate, and production's does not fit.
  const lacksCertificate = copied.dns === Dns.Elsewhere;
  return { ...copied, ...dnsNamesFor([...hosts.values()]), ...(lacksCertificate && { loadBalancer: false }) };
}

/** Returns a function that gives a text staging's host names, router names and node names. */
export function renamer(
  { clusterName, settings }: Production,
  hosts: Hosts,
  cluster: string,
): (text: string) => string {
  const replacer = (spell: (host: string) => string, before: string, after: string) => {
    const names = new Map([...hosts].map(([old, chosen]) => [spell(old), spell(chosen)]));
    const anyName = [...names.keys()].sort((a, b) => b.length - a.length).map(escaped);
    const pattern = new RegExp(`(?<!${before})(${anyName.join("|")})(?!${after})`, "gi");
    return (text: string) => text.replaceAll(pattern, old => names.get(old.toLowerCase()) ?? old);
  };
  const replacers = [
    // Neither a subdomain nor a mail address counts.
    replacer(host => host, String.raw`[\w@-]|[\w*-]\.`, String.raw`[\w-]|\.\w`),
    // The name in a regular expression.
    replacer(host => host.replaceAll(".", "\\."), String.raw`[\w-]|\w\\\.`, String.raw`[\w-]|\\\.\w`),
    replacer(routerOfUrl, String.raw`[\w-]`, String.raw`_?[a-z\d-]`),
  ];

  const pools = [MANAGERS, ...Object.keys(settings.workers ?? {})].map(escaped).join("|");
  const node = new RegExp(String.raw`(?<![\w-])${escaped(clusterName)}(?=-(${pools})-\d)`, "g");
  return text => replacers.reduce((result, replace) => replace(result), text).replaceAll(node, cluster);
}
