/** Asks how visitors reach the application: by its host names through the ingress, or at one port of the droplet. */
import { domainToASCII } from "node:url";

import { Dns, type SwarmIngressArgs } from "../../../components/ingress/args";
import { isHostName } from "../../../components/network/ingress";
import { mayBeHttp, urlAt } from "../../../components/network/ports";
import type { Compose } from "../../../components/stack/compose/compose";
import { portsOf } from "../../../components/stack/ports";
import type { Api } from "../../common/api";
import type { Draft, View } from "./draft";
import { containerPorts, type Front, frontsOf, imagePorts, isTool } from "./fronts";
import { type Flags, type Questions, refuse, say, warn, yesOrNo } from "./questions";

/** In US dollars a month. The API has no prices of load balancers. */
export const BALANCER_PRICE = 12;

export interface Site {
  readonly urls: readonly string[];
  readonly ingress?: Omit<SwarmIngressArgs, "cluster">;
  /** The port to open in the firewall. */
  readonly port?: number;
  /** The services that visitors reach. */
  readonly services: readonly string[];
}

/** A route that the compose file lacks. */
interface Route {
  readonly host: string;
  readonly service: string;
  readonly port: number;
}

/** Refuses flags that contradict the compose file or each other. */
export function checkSiteFlags({ domain, service, port }: Flags, compose: Compose): void {
  const written = Object.keys(compose.urls);
  if (
    written.length > 0 &&
    (service ?? (domain && !written.some(url => isIn(hostOf(url), hostName(domain)))))
  )
    refuse(
      `the compose file already routes ${written.join(", ")}. Edit its \`x-ports\`, and leave out --domain and --service`,
    );
  if (port !== undefined && (domain ?? written[0]))
    refuse("--port is for a site without a domain: leave it out");
}

/** Adds the route, or the published port, to the draft. */
export async function askSite(
  questions: Questions,
  api: (isRepeated: boolean) => Promise<Api>,
  draft: Draft,
): Promise<Site> {
  const { service, loadBalancer } = questions.flags;
  const view = draft.read();
  const written = Object.keys(view.compose.urls);
  const route = written.length > 0 ? undefined : await askRoute(questions, view);
  const urls = route ? [route.host] : written;
  if (urls.length === 0) {
    if (service ?? loadBalancer) refuse("--service and --load-balancer need a domain: add --domain");
    return askPort(questions, view, draft);
  }
  const ingress = await questions.retry(async isRepeated =>
    askIngress(questions, await api(isRepeated), [...new Set(urls.map(hostOf))]),
  );
  const chosen = ingress.loadBalancer ? route : await freeProxyPorts(questions, draft, route);
  if (chosen) addRoute(chosen, view, draft);
  const services = chosen
    ? [`${chosen.service}:${chosen.port}`]
    : [...new Set(Object.values(view.compose.urls))];
  return { urls: urls.map(url => `https://${url}`), ingress, services };
}

/** Without a load balancer, the HTTPS proxy needs the ports 80 and 443. Returns the route, which the user may change. */
async function freeProxyPorts(questions: Questions, draft: Draft, route?: Route): Promise<Route | undefined> {
  const view = draft.read();
  const taken = tcpPorts(view.compose).find(
    ({ name, published = 0 }) => name !== route?.service && [80, 443].includes(published),
  );
  if (!taken) return route;
  const { name, published, target } = taken;
  const problem = `services.${name} publishes port ${published}, which the HTTPS proxy needs`;
  if (!questions.isInteractive)
    refuse(
      `${problem}. ${route ? `If ${name} is the front of your application, use --service ${name}:${target}. Otherwise remove` : "Remove"} that port, or publish another one`,
    );
  say(`${problem}.`);
  const answer = await questions.ask({
    text: `Stop publishing the ports of ${name}`,
    byDefault: route ? "no" : "yes",
    parse: yesOrNo,
  });
  if (answer === "yes")
    draft.override.remove([...keysOf(name, view), "ports"], `The HTTPS proxy needs port ${published}.`);
  else if (route)
    return freeProxyPorts(
      questions,
      draft,
      await askService(questions, view, route.host, `${name}:${target}`),
    );
  else say("Then publish another port in the compose file, and answer again.");
  return freeProxyPorts(questions, draft, route);
}

const keysOf = (name: string, { services }: View): readonly string[] =>
  services.find(service => service.name === name)?.keys ?? [];

function addRoute({ host, service, port }: Route, view: View, { override }: Draft): void {
  const comment = "Visitors reach this service through the HTTPS proxy, and it publishes no port.";
  override.set([...keysOf(service, view), "x-ports"], [`${host}:${port}/https`], comment);
  override.remove([...keysOf(service, view), "ports"], comment);
  for (const label of Object.keys(view.file.services?.[service]?.labels ?? {}))
    if (/^traefik\.(docker\.|http\.(routers|services)\.)/.test(label) && !label.endsWith(".middlewares"))
      override.remove([...keysOf(service, view), "labels", label], "`x-ports` replaces this label.");
  if (tcpPorts(view.compose).some(({ name, target }) => name === service && target === 443))
    warn(
      `${service} serves HTTPS itself, but now gets plain HTTP from the cluster's proxy. Make it serve ${host} on port ${port}, without a certificate or a redirect to HTTPS`,
    );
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

function tcpPorts({ file }: Compose): { name: string; published?: number; target: number }[] {
  return Object.entries(file.services)
    .flatMap(([name, service]) => portsOf(service).map(port => ({ ...port, name })))
    .filter(({ protocol = "tcp" }) => protocol === "tcp");
}

async function askRoute(questions: Questions, view: View): Promise<Route | undefined> {
  const host =
    questions.flags.port !== undefined && !questions.flags.domain
      ? ""
      : await questions.ask({
          text: "Domain for HTTPS, such as shop.example.com (Enter for none)",
          flag: "domain",
          byDefault:
            questions.isInteractive && (questions.flags.service ?? questions.flags.loadBalancer)
              ? undefined
              : "",
          parse: typed => (/^(none|no|n)$/i.test(typed) ? "" : hostName(typed)),
        });
  return host ? askService(questions, view, host) : undefined;
}

/** @param proposed - Replaces the flag and the usual proposal. */
async function askService(questions: Questions, view: View, host: string, proposed?: string): Promise<Route> {
  const label = ({ name, target }: Front) => `${name}:${target}`;
  const fronts = frontsOf(view).map(label);
  const published = tcpPorts(view.compose)
    .filter(({ target }) => mayBeHttp(target))
    .map(label);
  // Without a terminal, a service is chosen only if it has no alternative.
  const [first, other] =
    [fronts.filter(front => published.includes(front)), fronts, published].find(all => all.length > 0) ?? [];
  const only = other ? undefined : first;
  if (fronts.length > 1) say(`These may serve the site: ${fronts.join(", ")}.`);
  const answer = await questions.ask({
    text: "The service and container port behind it, as SERVICE:PORT",
    flag: proposed ? undefined : "service",
    byDefault: proposed ?? (questions.isInteractive ? fronts[0] : only),
    parse: typed => label(readFront(typed, view)),
  });
  const [service = "", port] = answer.split(":");
  return { host, service, port: Number(port) };
}

function readFront(typed: string, view: View): Front {
  const [, written = "", digits] = /^([^:\s]+)(?:[:\s]+([1-9]\d*))?$/.exec(typed) ?? [];
  const service = view.services.find(({ name, keys }) => [name, keys[1]].includes(written));
  const port = Number(digits ?? frontsOf(view).find(({ name }) => name === service?.name)?.target);
  const names = view.services.map(({ name }) => name);
  if (!service || !(port <= 65_535))
    refuse(
      `write a service and its port, such as ${service?.name ?? names[0]}:8000. The services are ${names.join(", ")}`,
    );
  const { name, declared } = service;
  if (isTool(service)) warn(`${name} is a development tool, and everyone will be able to use it`);
  const mapped = portsOf(declared).find(({ published }) => published === port);
  if (!mapped || [...containerPorts(service), ...imagePorts(service)].includes(port))
    return { name, target: port };
  say(`${port} is the published port of ${name}, so its container port ${mapped.target} is used.`);
  return { name, target: mapped.target };
}

async function askPort(questions: Questions, view: View, { override }: Draft): Promise<Site> {
  const open = tcpPorts(view.compose).filter(({ published }) => published);
  const fronts = frontsOf(view).map(({ name, target }) => {
    const local = portsOf(view.file.services?.[name] ?? {}).find(port => port.target === target);
    return (
      open.find(port => port.name === name && port.target === target) ?? {
        name,
        target,
        published: local?.published ?? target,
      }
    );
  });
  // The front may publish its port only on 127.0.0.1, or not at all.
  const isOffered = questions.isInteractive || questions.flags.port !== undefined;
  const offered = fronts.filter(
    (front, i) =>
      open.includes(front) ||
      (i === 0 && isOffered && !open.some(({ published }) => published === front.published)),
  );
  const ports = [...new Set([...offered, ...open])];
  if (ports.length === 0 && questions.flags.port === undefined) {
    say("No service publishes a port, so none is opened.");
    return { urls: [], services: [] };
  }
  const choices = [
    ...ports.slice(0, 10).map(({ name, published }) => `${published} (${name})`),
    "or none",
  ].join(", ");
  const guess = offered[0]?.published ?? "none";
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
  const chosen = ports.find(({ published }) => String(published) === answer);
  if (!chosen) return { urls: [], services: [] };
  const { name, target } = chosen;
  if (!open.includes(chosen))
    override.set(
      [...keysOf(name, view), "ports"],
      [`${answer}:${target}`],
      "Visitors reach the site at this port.",
    );
  return { urls: [urlAt("IP", Number(answer))], port: Number(answer), services: [`${name}:${target}`] };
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
    text: `Add a load balancer for $${BALANCER_PRICE} a month, so that a site without volumes stays up while a droplet is replaced`,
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
