/** Asks which service is behind a domain, and adds its route. */
import { domainToASCII } from "node:url";

import { isHostName } from "../../../../components/network/ingress";
import { type Change, namesOf, portText, type Suggestion } from "../draft/suggestion";
import type { ServiceView, View } from "../draft/view";
import { type Questions, refuse, say, warn } from "../questions";
import {
  containerPorts,
  defaultFront,
  type Front,
  frontsOf,
  frontText,
  imagePorts,
  isTool,
  publishedPortsOf,
} from "./fronts";

/** A route that the compose file lacks. */
export interface Route extends Front {
  /** A host name, which may be followed by a path. */
  readonly url: string;
}

export const hostOf = (url: string): string => url.replace(/\/.*/, "");

/**
 * Returns the ASCII host name for a typed domain or URL.
 * @throws CommandFailed if the text is not a host name.
 */
export function hostName(typed: string): string {
  const withoutScheme = typed.trim().replaceAll(/^https?:\/\/|\.?\/?$/gi, "");
  const host = /[/?#\\]/.test(withoutScheme) ? "" : domainToASCII(withoutScheme);
  return isHostName(host) && !/\.\d+$/.test(host)
    ? host
    : refuse(`"${typed}" is not a host name such as shop.example.com`);
}

/** Converts a typed URL to `HOST[/PATH]`. Throws if the host name is invalid. */
export function routeUrl(typed: string): string {
  const written = typed.replaceAll(/^https?:\/\/|\/$/gi, "");
  return hostName(hostOf(written)) + written.slice(hostOf(written).length);
}

/**
 * Returns the suggestion to add an HTTPS route, which replaces the service's published port and its Traefik
 * routers.
 */
export function routeSuggestion({ url, service, target }: Route, view: View): Suggestion {
  const { name, keys, declared } = service;
  const ports = publishedPortsOf(service, view).filter(
    port => port.target === target && port.protocol !== "udp",
  );
  const labels = Object.keys(declared.labels ?? {}).filter(
    label => /^traefik\.(docker\.|http\.(routers|services)\.)/.test(label) && !label.endsWith(".middlewares"),
  );

  const replaced = [
    ...ports.map(port => `the port ${portText(port)}`),
    ...(labels.length > 0 ? ["its Traefik routers"] : []),
  ];

  return {
    where: name,
    what: "visitors reach this service through the HTTPS proxy",
    fix: `Route ${url} to its port ${target}${replaced.length > 0 ? `, in place of ${replaced.join(" and ")}` : ""}`,
    changes: [
      { kind: "add-route", keys, url, target },
      ...ports.map((port): Change => ({ kind: "remove-port", keys, port })),
      ...labels.map((label): Change => ({ kind: "remove", keys: [...keys, "labels", label] })),
    ],
  };
}

/**
 * Prompts for the service and the container port that serve the site's domain.
 * @param proxy - The application's proxy, if the user puts it behind the cluster's proxy.
 */
export function promptForFront(questions: Questions, view: View, proxy?: ServiceView): Promise<Front> {
  const fronts = frontsOf(view).map(frontText);
  const proposed = defaultFront(proxy ? [proxy] : view.services);

  if (fronts.length > 1) say(`These services and ports may serve the site: ${fronts.join(", ")}.`);
  return questions.prompt({
    text: "The service and container port behind the domain, as SERVICE:PORT",
    flag: "service",
    byDefault: proposed && frontText(proposed),
    parse: typed => parseServiceAndPort(typed, view),
  });
}

/**
 * Parses `SERVICE[:PORT]` into the service and container port that serve the site. The default is the
 * service's likeliest HTTP port. A published port is translated to its container port. Warns if the service
 * is a development tool.
 */
function parseServiceAndPort(typed: string, view: View): Front {
  const [, serviceName = "", digits] = /^([^:\s]+)(?:[:\s]+([1-9]\d*))?$/.exec(typed) ?? [];
  const service = view.services.find(({ name, keys }) => [name, keys[1]].includes(serviceName));
  const port = Number(digits ?? frontsOf(view).find(front => front.service === service)?.target);
  if (!service || !(port <= 65_535))
    refuse(
      `write a service and its port, such as ${(service ?? view.services[0])?.name}:8000. The services are ${namesOf(view.services)}`,
    );
  if (isTool(service))
    warn(
      `${service.name} is a development tool, and everyone will be able to use it. Make sure that it requires a login`,
    );

  const target = service.declared.ports?.find(({ published }) => published === port)?.target;
  if (!target || [...containerPorts(service), ...imagePorts(service)].includes(port))
    return { service, target: port };
  say(`${port} is the published port of ${service.name}, so its container port ${target} is used.`);
  return { service, target };
}
