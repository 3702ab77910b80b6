/** Compares the settings of the load balancer that decide whether a request arrives, and whether it is encrypted. */
import type { Api } from "../../../common/api";
import { changed, changesBetween, type Comparison, deleted, REFRESH } from "./difference";

interface ForwardingRule {
  readonly entryProtocol: string;
  readonly entryPort: number;
  readonly targetProtocol: string;
  readonly targetPort: number;
  readonly certificateName?: string;
}

interface HealthCheck {
  readonly protocol: string;
  readonly port: number;
  readonly path?: string;
}

/** The compared settings, as Pulumi's state names them. */
interface Settings {
  readonly forwardingRules: readonly ForwardingRule[];
  readonly dropletTag?: string;
  readonly healthcheck?: HealthCheck;
  readonly redirectHttpToHttps?: boolean;
  readonly enableProxyProtocol?: boolean;
}

interface SavedBalancer extends Settings {
  readonly id: string;
  readonly name: string;
}

interface ApiBalancer {
  readonly forwarding_rules: readonly {
    readonly entry_protocol: string;
    readonly entry_port: number;
    readonly target_protocol: string;
    readonly target_port: number;
    readonly certificate_id?: string;
  }[];
  readonly tag?: string;
  readonly health_check?: HealthCheck;
  readonly redirect_http_to_https?: boolean;
  readonly enable_proxy_protocol?: boolean;
}

export const compareBalancer: Comparison<SavedBalancer> = async (saved, { api }) => {
  const subject = `the load balancer ${saved.name}`;
  const actual = await api.find<ApiBalancer>(`load_balancers/${saved.id}`, "load_balancer");
  if (!actual)
    return deleted(
      subject,
      `${REFRESH}, which creates a load balancer with a new address. If your DNS is elsewhere, point your records to that address`,
    );

  const changes = changesBetween(describe(saved), describe(await settingsOf(actual, api)));
  return changed(subject, changes, `${REFRESH}, which undoes these changes`);
};

/** Reads a load balancer's settings. Identifies a certificate by its name, because each renewal changes its ID. */
async function settingsOf(balancer: ApiBalancer, api: Api): Promise<Settings> {
  const nameOf = async (id: string) =>
    (await api.find<{ name: string }>(`certificates/${id}`, "certificate"))?.name ?? id;
  const rules = balancer.forwarding_rules.map(async rule => ({
    entryProtocol: rule.entry_protocol,
    entryPort: rule.entry_port,
    targetProtocol: rule.target_protocol,
    targetPort: rule.target_port,
    certificateName: rule.certificate_id && (await nameOf(rule.certificate_id)),
  }));

  return {
    forwardingRules: await Promise.all(rules),
    dropletTag: balancer.tag,
    healthcheck: balancer.health_check,
    redirectHttpToHttps: balancer.redirect_http_to_https,
    enableProxyProtocol: balancer.enable_proxy_protocol,
  };
}

/** Lists the settings in words. The targets are compared by their tag, because the droplets with that tag change. */
function describe(settings: Settings): string[] {
  const { forwardingRules, dropletTag, healthcheck: check } = settings;
  return [
    ...forwardingRules.map(
      ({ entryProtocol, entryPort, targetProtocol, targetPort, certificateName }) =>
        `the rule from ${entryPort}/${entryProtocol} to ${targetPort}/${targetProtocol}` +
        (certificateName ? ` with the certificate ${certificateName}` : ""),
    ),
    ...(dropletTag ? [`the target tag ${dropletTag}`] : []),
    ...(check ? [`the health check of ${check.port}/${check.protocol} ${check.path ?? ""}`.trim()] : []),
    ...(settings.redirectHttpToHttps ? ["the redirect from HTTP to HTTPS"] : []),
    ...(settings.enableProxyProtocol ? ["the PROXY protocol"] : []),
  ];
}
