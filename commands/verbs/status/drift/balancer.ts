/** Compares the settings of the load balancer that decide whether a request arrives, and whether it is encrypted. */
import type { Api } from "../../../common/api";
import { changed, type Changes, changesBetween, type Comparison, deleted, REFRESH } from "./difference";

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
  readonly firewall?: {
    readonly allows?: readonly string[] | null;
    readonly denies?: readonly string[] | null;
  } | null;
}

interface ApiBalancer {
  readonly forwarding_rules: readonly {
    readonly entry_protocol: string;
    readonly entry_port: number;
    readonly target_protocol: string;
    readonly target_port: number;
    readonly certificate_id?: string;
  }[];
  readonly status?: string;
  readonly firewall?: { readonly allow?: readonly string[] | null; readonly deny?: readonly string[] | null };
  readonly tag?: string;
  readonly health_check?: HealthCheck;
  readonly redirect_http_to_https?: boolean;
  readonly enable_proxy_protocol?: boolean;
}

/** The provider treats a load balancer's `firewall` as computed, so no deployment undoes a change. */
const KEEP_FILTERS =
  "Undo the change with `doctl compute load-balancer update`. To keep the change instead, run `pulumi up --refresh`";

export const compareBalancer: Comparison<SavedBalancer> = async (saved, { api }) => {
  const subject = `the load balancer ${saved.name}`;
  const actual = await api.find<ApiBalancer>(`load_balancers/${saved.id}`, "load_balancer");
  if (!actual)
    return deleted(
      subject,
      ["urls"],
      `${REFRESH}, which creates a load balancer with a new address. If your DNS is elsewhere, point your records to that address`,
    );

  if (actual.status === "errored")
    return {
      what: `DigitalOcean reports ${subject} as errored`,
      todo: "Open the load balancer in DigitalOcean's control panel, and contact DigitalOcean's support if the error stays",
      blocks: ["urls"],
    };

  const actualSettings = describe(await settingsOf(actual, saved, api));
  const changes = changesBetween(describe(saved), actualSettings);
  const neededSettings = describe({ ...saved, redirectHttpToHttps: false });
  const blocksRequests = changesBetween(neededSettings, actualSettings).missing.length > 0;
  return (
    changed(subject, changes, `${REFRESH}, which undoes these changes`, blocksRequests ? ["urls"] : []) ??
    changed(subject, changedFilters(saved, actual), KEEP_FILTERS)
  );
};

/** Compares the load balancer's own firewall, which this package does not set. */
function changedFilters({ firewall: saved }: SavedBalancer, { firewall: actual }: ApiBalancer): Changes {
  const filters = (allowed?: readonly string[] | null, denied?: readonly string[] | null) => [
    ...(allowed ?? []).map(source => `the firewall rule that allows only ${source}`),
    ...(denied ?? []).map(source => `the firewall rule that denies ${source}`),
  ];
  return changesBetween(filters(saved?.allows, saved?.denies), filters(actual?.allow, actual?.deny));
}

/** Reads a load balancer's settings. Identifies a certificate by its name, because each renewal changes its ID. */
async function settingsOf(balancer: ApiBalancer, saved: Settings, api: Api): Promise<Settings> {
  // An ID that is not found has just been renewed, or belongs to a deleted certificate, which has its own comparison.
  const savedName = saved.forwardingRules.find(rule => rule.certificateName)?.certificateName;
  const nameOf = async (id: string) =>
    (await api.find<{ name: string }>(`certificates/${id}`, "certificate"))?.name ?? savedName;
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
