/** Validates the arguments of a `SwarmIngress`, and fills in their defaults. */
import { integer, type Reader } from "../../common/reader";
import { isHostName } from "../../network/ingress";
import { Dns, type SwarmIngressArgs } from "./args";
import { certificateNames } from "./certificate";
import type { WantedRecords } from "./dns";
import { CHECK_ENTRY_POINT } from "./health-check";
import { entryPointsOf } from "./traefik";

/** The lowest and highest value that DigitalOcean accepts for a load balancer's `http_idle_timeout_seconds`. */
const SHORTEST_TIMEOUT = 30;
const LONGEST_TIMEOUT = 600;
const DAY = 86_400;
/** The maximum number of names in one certificate: https://letsencrypt.org/docs/rate-limits/ */
const MAX_NAMES = 100;
/** The flags that would take away the proxy's middlewares, or hide its certificates from the manager's scripts. */
const RESERVED_FLAG =
  /^--(configfile|providers\.file(\.(directory|filename|watch))?|certificatesresolvers\.acme\.acme\.storage)(=|$)/i;

export interface IngressSettings {
  readonly hasBalancer: boolean;
  readonly hasDns: boolean;
  readonly domains: readonly WantedRecords[];
  /** The host names for the certificate. Undefined unless DigitalOcean obtains the certificate. */
  readonly certificateNames?: readonly string[];
  readonly timeoutSeconds: number;
}

/** Returns the settings of an ingress. @throws InvalidArgsError that lists all validation errors. */
export function resolveIngress(args: SwarmIngressArgs, reader: Reader): IngressSettings {
  const { loadBalancer = true, dns = Dns.DigitalOcean, records = ["@", "*"], timeoutSeconds } = args;
  const paths = pathsOfDomains(args, reader);
  records.forEach((record, i) => {
    if (record !== "@" && !isHostName(`${record.replace(/^\*(?=\.|$)/, "all")}.example`))
      reader.addError(`records[${i}]`, `"${record}" must be \`@\`, \`*\` or a subdomain such as \`shop\``);
  });
  checkCertificate(args, reader);
  checkFlags(args, reader);

  integer(
    timeoutSeconds,
    [SHORTEST_TIMEOUT, loadBalancer ? LONGEST_TIMEOUT : DAY],
    reader.at("timeoutSeconds"),
  );

  // Expand the records to full names. A name that two domains share belongs only to the first domain.
  const seen = new Set<string>();
  const domains = [...paths].map(([domain, path]) => {
    const fullNames = records.map(record => (record === "@" ? domain : `${record}.${domain}`));
    const names = fullNames.filter(name => !seen.has(name) && seen.add(name));
    return { domain, path, names, adviceIfElsewhere: adviceIfElsewhere(args, paths.size) };
  });
  const names =
    loadBalancer && !args.certificate ? certificateNames([...paths.keys()], [...seen]) : undefined;

  if (names && names.length > MAX_NAMES)
    reader.addError(
      "domains",
      `a certificate can cover at most ${MAX_NAMES} names, but these domains need ${names.length}; list fewer domains`,
    );
  reader.raise();

  return {
    hasBalancer: loadBalancer,
    hasDns: dns === Dns.DigitalOcean,
    domains,
    certificateNames: names,
    timeoutSeconds: timeoutSeconds ?? LONGEST_TIMEOUT,
  };
}

/** Returns the advice for a domain that another provider hosts. `dns` applies to all domains, so it suits only a single domain. */
function adviceIfElsewhere(
  { loadBalancer = true, certificate }: SwarmIngressArgs,
  domainCount: number,
): string {
  const edit = domainCount > 1 ? "leave this name out of the ingress" : "set `dns: elsewhere`";
  const certificateAdvice = loadBalancer
    ? "The load balancer then needs a `certificate` of your own that covers all your names"
    : "The proxy still gets a certificate for each name in `x-ports`";
  const advice = `${edit}, and point its A record there to the ingress's address`;
  return certificate === undefined ? `${advice}. ${certificateAdvice}` : advice;
}

/** Maps each domain to the path of the argument that lists it, such as `domains[0]`. */
function pathsOfDomains({ domain, domains = [] }: SwarmIngressArgs, reader: Reader): Map<string, string> {
  const paths = new Map([
    ...(domain === undefined ? [] : [[domain, "domain"] as const]),
    ...domains.map((name, i) => [name, `domains[${i}]`] as const),
  ]);
  if (paths.size === 0 && reader.errors.length === 0)
    reader.addError("domain", "is missing; set a domain such as `example.com`");

  for (const [name, path] of paths)
    if (!isHostName(name))
      reader.addError(
        path,
        `"${name}" is not a domain name such as \`example.com\`; use only letters, digits, "-" and "."`,
      );
  return paths;
}

/** Validates that `certificate` and `letsEncrypt` fit the arguments `loadBalancer` and `dns`. */
function checkCertificate(args: SwarmIngressArgs, reader: Reader): void {
  const { loadBalancer = true, dns, certificate, letsEncrypt } = args;
  if (loadBalancer && dns === Dns.Elsewhere && certificate === undefined)
    reader.addError(
      "certificate",
      "is missing: DigitalOcean issues certificates only for domains in its own DNS. Upload a certificate and set its name here, or set `loadBalancer: false`",
    );
  if (!loadBalancer && certificate !== undefined)
    reader.addError("certificate", "applies only with a load balancer: remove `certificate`");
  if (loadBalancer && letsEncrypt)
    reader.addError("letsEncrypt", "applies only with `loadBalancer: false`: remove `letsEncrypt`");
  integer(letsEncrypt?.retrySeconds, [10, DAY], reader.at("letsEncrypt.retrySeconds"));
}

/**
 * Refuses the mistakes in `flags` that no deployment would notice. Only Traefik knows its options. Any other mistake stops
 * the new proxy or breaks a site, and the deployment is rolled back.
 */
function checkFlags({ flags = [], loadBalancer = true }: SwarmIngressArgs, reader: Reader): void {
  const addedEntryPoints = flags.flatMap(flag => /^--entrypoints\.([^.=]+)\.address=/i.exec(flag)?.[1] ?? []);
  const entryPoints = [...entryPointsOf(loadBalancer), ...addedEntryPoints.map(name => name.toLowerCase())];

  flags.forEach((flag, i) => {
    // Traefik ignores all flags after a word without dashes, and reads a second flag in one entry as part of the value.
    if (!/^--[^\s=]+(=|$)/.test(flag) || /\s--[a-z]/i.test(flag)) {
      const reason = `"${flag}" must be one flag of the form \`--name=value\`, such as \`--log.level=INFO\``;
      reader.addError(`flags[${i}]`, reason);
      return;
    }

    if (RESERVED_FLAG.test(flag))
      reader.addError(
        `flags[${i}]`,
        `the ingress needs Traefik's files where they are, for its middlewares and certificates; remove "${flag}"`,
      );

    const entryPoint = /^--entrypoints\.([^.=]+)/i.exec(flag)?.[1];
    if (loadBalancer && entryPoint?.toLowerCase() === CHECK_ENTRY_POINT) {
      const reason = `the entry point "${entryPoint}" is reserved for the load balancer's health check. Write \`http\`, the entry point that serves the sites`;
      reader.addError(`flags[${i}]`, reason);
      return;
    }

    // Traefik would open an unknown entry point on a random port.
    if (entryPoint && !entryPoints.includes(entryPoint.toLowerCase()))
      reader.addError(
        `flags[${i}]`,
        `the proxy has no entry point "${entryPoint}". ${loadBalancer ? "With a load balancer, write `http`" : "Without a load balancer, write `https`"}, the entry point that serves the sites`,
      );
  });
}
