/** Asks what becomes of a proxy with which the application serves HTTPS itself. */
import { PROXY_SOFTWARE } from "../../../../components/applications/stack/compose/translate/routes";
import type { Draft } from "../draft/draft";
import type { Suggestion } from "../draft/suggestion";
import type { ServiceView, View } from "../draft/view";
import { type Questions, say, warn } from "../questions";
import { proxyConfiguration, removalOf } from "../review/services";
import { publishedPortsOf } from "./fronts";
import type { Route } from "./routes";

const httpsPortOf = (service: ServiceView, view: View) =>
  publishedPortsOf(service, view).find(({ target, published }) => target === 443 || published === 443);

export const tlsProxyOf = (view: View): ServiceView | undefined =>
  view.services.find(
    service => PROXY_SOFTWARE.test(`${service.name} ${service.software}`) && httpsPortOf(service, view),
  );

/**
 * Prompts whether to keep the application's HTTPS proxy, to drop it, or to put it behind the cluster's
 * proxy.
 */
export function promptForTlsProxy(
  questions: Questions,
  proxy: ServiceView,
  view: View,
): Promise<"keep" | "drop" | "http"> {
  const { loadBalancer, service } = questions.flags;
  const mayKeep = httpsPortOf(proxy, view)?.published === 443 && !loadBalancer && !service;

  say(`${proxy.name} serves HTTPS itself, which the cluster's proxy can do for you.`);
  if (mayKeep)
    say("  keep: open your proxy's ports as they are. Certificates and DNS records are then up to you.");
  say("  drop: do not deploy your proxy. Choose this if it only passes requests on, and serves no files.");
  say("  http: put your proxy behind the cluster's proxy. You must then reconfigure your proxy.");

  const text = `The proxy ${proxy.name}`;
  return mayKeep
    ? questions.choose(text, ["keep", "drop", "http"], "keep")
    : questions.choose(text, ["drop", "http"], "http");
}

/** Returns the suggestion not to deploy the application's HTTPS proxy. */
export function suggestDroppingProxy(proxy: ServiceView, view: View): Suggestion {
  return {
    where: proxy.name,
    what: "the cluster's proxy serves HTTPS instead",
    fix: "Do not deploy this proxy. Its routes to other services need `x-ports`",
    changes: removalOf(proxy, view),
  };
}

/** Warns that the user must provide the certificate and the DNS record for the application's HTTPS proxy. */
export function warnOfKeptProxy(name: string, host: string, draft: Draft): void {
  const proxy = draft.view.services.find(service => service.name === name);
  const texts = proxy
    ? [proxyConfiguration(proxy, draft), JSON.stringify([proxy.environment, proxy.declared])]
    : [];
  const missingHostNote = texts.some(text => text.includes(host))
    ? ""
    : ", and the proxy's configuration does not name that domain yet";
  warn(
    `${name} needs its own certificate for ${host}${missingHostNote}. Configure the domain and its certificate in ${name}. Point the domain at the address that the deployment prints. Update that DNS record whenever the droplet is replaced`,
  );
}

/**
 * Warns if a routed service publishes an HTTPS port, because the cluster's proxy will send it plain HTTP.
 */
export function warnOfPlainHttp({ service, url, target }: Route, view: View): void {
  if (httpsPortOf(service, view))
    warn(
      `${service.name} serves HTTPS itself, but now gets plain HTTP from the cluster's proxy. Make it serve ${url} on port ${target}, without a certificate or a redirect to HTTPS. The service must pass on the X-Forwarded-Proto header: see "Your own proxy" in docs/production.md`,
    );
}
