/** Asks how visitors reach the application: by its host names through the ingress, or at one port of the droplet. */
import { domainToASCII } from "node:url";

import { Dns, type SwarmIngressArgs } from "../../components/ingress/args";
import { isHostName } from "../../components/network/ingress";
import { mayBeHttp, urlAt } from "../../components/network/ports";
import type { Compose } from "../../components/stack/compose/compose";
import { portsOf } from "../../components/stack/ports";
import type { Api } from "../api";
import { type Questions, refuse, say, yesOrNo } from "./questions";

/** In US dollars a month. The API has no prices of load balancers. */
export const BALANCER_PRICE = 12;

export interface Site {
  readonly urls: readonly string[];
  readonly ingress?: Omit<SwarmIngressArgs, "cluster">;
  /** The port to open in the firewall. */
  readonly port?: number;
  /** A route that the compose file lacks. */
  readonly route?: { readonly host: string; readonly service: string; readonly port: number };
}

export async function askSite(questions: Questions, api: Api, compose: Compose): Promise<Site> {
  const { domain, service, port, loadBalancer } = questions.flags;
  const written = Object.keys(compose.urls);
  if (
    written.length > 0 &&
    (service ?? (domain && !written.some(url => isIn(hostOf(url), hostName(domain)))))
  )
    refuse(
      `the compose file already routes ${written.join(", ")}. Edit its \`x-ports\`, and leave out --domain and --service`,
    );
  const route = written.length > 0 ? undefined : await askRoute(questions, compose);
  const urls = route ? [route.host] : written;
  if (urls.length === 0) {
    if (service ?? loadBalancer) refuse("--service and --load-balancer need a domain: add --domain");
    return askPort(questions, compose);
  }
  if (port !== undefined) refuse("--port is for a site without a domain: leave it out");
  const ingress = await askIngress(questions, api, [...new Set(urls.map(hostOf))]);
  const taken = tcpPorts(compose).find(
    ({ name, published = 0 }) => name !== route?.service && [80, 443].includes(published),
  );
  if (taken && !ingress.loadBalancer)
    refuse(
      `services.${taken.name} publishes port ${taken.published}, which the HTTPS proxy needs. Remove that port, or publish another one`,
    );
  return { urls: urls.map(url => `https://${url}`), ingress, route };
}

const hostOf = (url: string): string => url.replace(/\/.*/, "");
const isIn = (host: string, zone: string): boolean => `.${host}`.endsWith(`.${zone}`);

function hostName(typed: string): string {
  const written = typed.trim().replaceAll(/^https?:\/\/|\.?\/?$/gi, "");
  const host = /[/?#\\]/.test(written) ? "" : domainToASCII(written);
  return isHostName(host) && !/\.\d+$/.test(host)
    ? host
    : refuse(`"${typed}" is not a host name such as shop.example.com`);
}

/** Returns the services' TCP ports, those of built services first. */
function tcpPorts({ file, builds }: Compose): { name: string; published?: number; target: number }[] {
  return Object.entries(file.services)
    .flatMap(([name, service]) => portsOf(service).map(port => ({ ...port, name })))
    .filter(({ protocol = "tcp" }) => protocol === "tcp")
    .sort((one, other) => Number(other.name in builds) - Number(one.name in builds));
}

async function askRoute(questions: Questions, compose: Compose): Promise<Site["route"]> {
  const host =
    questions.flags.port !== undefined && !questions.flags.domain
      ? ""
      : await questions.ask({
          text: "Domain for HTTPS, such as shop.example.com (Enter for none)",
          flag: "domain",
          byDefault: "",
          parse: hostName,
        });
  if (!host) return undefined;
  const names = Object.keys(compose.file.services);
  const [guess, other] = tcpPorts(compose).filter(({ target }) => mayBeHttp(target));
  const answer = await questions.ask({
    text: "The service and container port behind it, as SERVICE:PORT",
    flag: "service",
    byDefault: guess && (!other || questions.isInteractive) ? `${guess.name}:${guess.target}` : undefined,
    parse(typed) {
      const [, name = "", port] = /^([^:]+):([1-9]\d*)$/.exec(typed) ?? [];
      if (names.includes(name) && Number(port) <= 65_535) return typed;
      return refuse(
        `write a service and its port, such as ${names[0]}:8000. The services are ${names.join(", ")}`,
      );
    },
  });
  const [service = "", port] = answer.split(":");
  return { host, service, port: Number(port) };
}

async function askPort(questions: Questions, compose: Compose): Promise<Site> {
  const ports = tcpPorts(compose).filter(({ published }) => published);
  if (ports.length === 0 && questions.flags.port === undefined) {
    say("No service publishes a port, so none is opened.");
    return { urls: [] };
  }
  const choices = [
    ...ports.slice(0, 10).map(({ name, published }) => `${published} (${name})`),
    "or none",
  ].join(", ");
  const guess = ports.find(({ target }) => mayBeHttp(target))?.published ?? "none";
  const answer = await questions.ask({
    text: `Which port should be open to everyone: ${choices}`,
    flag: "port",
    // No port is opened that the user has not seen.
    byDefault: questions.isInteractive ? String(guess) : undefined,
    parse(typed) {
      const port = typed.toLowerCase().replace(/\/tcp$/, "");
      if (port === "none" || ports.some(({ published }) => String(published) === port)) return port;
      return refuse(`no service publishes "${typed}" in its \`ports\`. Choose from ${choices}`);
    },
  });
  return answer === "none" ? { urls: [] } : { urls: [urlAt("IP", Number(answer))], port: Number(answer) };
}

async function askIngress(
  questions: Questions,
  api: Api,
  hosts: readonly string[],
): Promise<NonNullable<Site["ingress"]>> {
  const zones = await api.list<{ name: string }>("domains", "domains");
  const foreign = hosts.filter(host => !zones.some(({ name }) => isIn(host, name)));
  const hasWildcard = hosts.some(host => host.startsWith("*"));
  // Each host is a domain of its own, so that the other records of its zone are left alone.
  const names = {
    domains: [...new Set(hosts.map(host => host.replace("*.", "")))],
    records: hasWildcard ? ["@", "*"] : ["@"],
  };
  if (foreign.length > 0) {
    const elsewhere = `${foreign.join(", ")} is not in DigitalOcean's DNS`;
    if (hasWildcard || questions.flags.loadBalancer)
      refuse(
        `${elsewhere}, which a wildcard or a load balancer needs for its certificate. Add the domain there: see docs/https.md`,
      );
    say(`${elsewhere}. \`pulumi up\` will print the records for you to create.`);
    return { ...names, dns: Dns.Elsewhere, loadBalancer: false };
  }
  const answer = await questions.ask({
    text: `Add a load balancer for $${BALANCER_PRICE} a month, to stay up while a droplet is replaced`,
    flag: "loadBalancer",
    byDefault: hasWildcard ? "yes" : "no",
    parse(typed) {
      if (yesOrNo(typed) === "yes") return "yes";
      if (hasWildcard) refuse("a wildcard in `x-ports` needs a load balancer");
      return "no";
    },
  });
  return { ...names, loadBalancer: answer === "yes" };
}
