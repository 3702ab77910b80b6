/** Asks what becomes of the published ports. */
import type { Draft } from "../draft/draft";
import { type Change, type Port, portText, type Suggestion } from "../draft/suggestion";
import { apply } from "../draft/verify";
import type { ServiceView, View } from "../draft/view";
import { type Questions, refuse, say } from "../questions";
import { printNewChanges } from "../review/review";
import { defaultFront, frontsOf, publishedPortsOf } from "./fronts";
import { type Route, routeSuggestion, routeUrl } from "./routes";

/** The ports of the cluster's HTTPS proxy, if there is no load balancer. */
const PROXY_PORTS = [80, 443];
/** A service with more ports than this has a range, which gets one question. */
const MAX_QUESTIONS = 5;

export interface ServicePort {
  readonly service: ServiceView;
  readonly port: Port;
}

/** The ways into the application that are decided so far. */
export interface Entrances {
  readonly draft: Draft;
  /** The routes that `init` adds. */
  readonly routes: readonly Route[];
  /** The ports to open in the firewall, such as `2222/tcp`. */
  readonly open: readonly string[];
}

export interface Ingress {
  readonly host: string;
  readonly hasBalancer: boolean;
}

const isTcp = ({ protocol = "tcp" }: Port): boolean => protocol === "tcp";

export const firewallRule = ({ published, protocol = "tcp" }: Port): string => `${published}/${protocol}`;

export const isProxyPort = (port: Port): boolean => isTcp(port) && PROXY_PORTS.includes(port.published ?? 0);

/**
 * Prompts for the public port of a site without a domain. The compose file may not publish the chosen port
 * yet.
 */
export async function promptForMainPort(questions: Questions, view: View): Promise<ServicePort | undefined> {
  const { flags } = questions;
  const published = view.services
    .flatMap(service => publishedPortsOf(service, view).map(port => ({ service, port })))
    .filter(({ port }) => port.published && isTcp(port));

  // The front may publish its port only on 127.0.0.1, or not at all.
  const fronts = frontsOf(view).flatMap(({ service, target }): ServicePort[] => {
    const existing = published.find(other => other.service === service && other.port.target === target);
    if (existing) return [existing];
    const local = service.declared.ports?.find(port => port.target === target)?.published ?? target;
    const isFree = !published.some(({ port }) => port.published === local);
    return isFree ? [{ service, port: { published: local, target } }] : [];
  });

  // Offer each port number once, beginning with the likeliest HTTP ports.
  const candidates = [...fronts, ...published].filter(
    ({ port }, i, ports) => ports.findIndex(other => other.port.published === port.published) === i,
  );
  if (candidates.length === 0 && flags.port === undefined) {
    say("No service publishes a port for a site.");
    return undefined;
  }

  const labels = candidates.slice(0, 10).map(({ service, port }) => `${port.published} (${service.name})`);
  const choices = [...labels, "or none"].join(", ");
  const front = defaultFront(view.services);
  // Only the user can open a port that the compose file keeps private.
  const proposed = published.find(
    ({ service, port }) => service === front?.service && port.target === front.target,
  );
  const byDefault = fronts.length > 0 ? proposed?.port.published?.toString() : "none";

  return questions.prompt({
    text: `Which port should be open to everyone: ${choices}`,
    flag: "port",
    byDefault,
    parse(typed) {
      const number = typed.toLowerCase().replace(/\/tcp$/, "");
      const chosen = candidates.find(({ port }) => String(port.published) === number);
      if (!chosen && number !== "none")
        refuse(`no service publishes "${typed}" in its \`ports\`. Choose from ${choices}`);
      return chosen;
    },
  });
}

/** Returns the suggestion to stop publishing these ports of a service. */
export function suggestClosingPorts({ name, keys }: ServiceView, ports: readonly Port[]): Suggestion {
  return {
    where: name,
    what: "publishes a port that production does not need",
    fix: `Do not publish ${rangeText(ports)}`,
    changes: ports.map((port): Change => ({ kind: "remove-port", keys, port })),
  };
}

const rangeText = (ports: readonly Port[]): string =>
  ports.length > MAX_QUESTIONS
    ? `${portText(ports[0] ?? {})} and ${ports.length - 1} more`
    : ports.map(portText).join(", ");

/**
 * Prompts whether to route, open or close each published port that the firewall does not open yet. Returns
 * the updated stack, routes and open ports.
 * With `--no-apply-changes`, only a routed service and a service with a port of the HTTPS proxy lose their ports.
 */
export async function promptForFurtherPorts(
  questions: Questions,
  start: Entrances,
  ingress?: Ingress,
): Promise<Entrances> {
  let entrances = start;
  for (const service of start.draft.view.services) {
    const ports = publishedPortsOf(service, start.draft.view).filter(
      port => !start.open.includes(firewallRule(port)),
    );
    if (ports.length === 0) continue;

    const takesProxyPort = ingress?.hasBalancer === false && ports.some(isProxyPort);
    if (questions.mayChange || takesProxyPort)
      for (const group of ports.length > MAX_QUESTIONS ? [ports] : ports.map(port => [port]))
        entrances = await promptForServicePorts(questions, { service, ports: group }, entrances, ingress);
    else if (start.routes.some(route => route.service.name === service.name)) {
      const { draft } = entrances;
      entrances = {
        ...entrances,
        draft: printNewChanges(draft, apply(draft, suggestClosingPorts(service, ports))),
      };
    }
  }
  return entrances;
}

/**
 * Prompts whether to route, open or close a service's port or port range. Returns the draft, routes and
 * open ports after that choice.
 */
async function promptForServicePorts(
  questions: Questions,
  { service, ports }: { service: ServiceView; ports: readonly Port[] },
  entrances: Entrances,
  ingress?: Ingress,
): Promise<Entrances> {
  const { draft, routes, open } = entrances;
  const mayRoute = ingress && ports.length === 1 && ports.every(isTcp);
  const mayOpen = ports.every(
    port => port.published && !(ingress?.hasBalancer === false && isProxyPort(port)),
  );
  const explanations = [
    mayRoute && "route the port over HTTPS if browsers call it",
    mayOpen && "open the port to everyone in the firewall",
  ];
  say(
    `${service.name} also publishes ${rangeText(ports)}. The stack's other services do not need a published port.`,
  );
  if (explanations.some(Boolean)) questions.explain(`You can ${explanations.filter(Boolean).join(", or ")}.`);

  const choices = [...(mayRoute ? ["route"] : []), ...(mayOpen ? ["open"] : []), "close"];
  const answer =
    choices.length > 1 &&
    (await questions.choose(`Port ${rangeText(ports)} of ${service.name}`, choices, "close"));
  if (answer === "open") return { ...entrances, open: [...open, ...ports.map(firewallRule)] };
  if (answer !== "route" || !ingress)
    return { ...entrances, draft: printNewChanges(draft, apply(draft, suggestClosingPorts(service, ports))) };

  return questions.prompt({
    text: `Its address: a host name, or a path such as ${ingress.host}/api`,
    byDefault: `${service.name.replaceAll("_", "-")}.${ingress.host}`,
    parse(typed) {
      const url = routeUrl(typed.startsWith("/") ? ingress.host + typed : typed);
      const route = { url, service, target: ports[0]?.target ?? 0 };
      const routed = apply(draft, routeSuggestion(route, draft.view));
      const [error] = routed.view.compose.errors;
      if (error && draft.view.compose.errors.length === 0) refuse(`${url}: ${error.reason}`);
      return { draft: routed, routes: [...routes, route], open };
    },
  });
}
