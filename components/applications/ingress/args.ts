import type * as pulumi from "@pulumi/pulumi";

import {
  all,
  type Argument,
  boolean,
  enumOf,
  type Keys,
  keys,
  list,
  number,
  plain,
  string,
} from "../../common/kinds";
import { type ClusterAccess, type RegistryLogin, STACK } from "../stack/args";

/** Where a domain's DNS is hosted. */
export const Dns = { DigitalOcean: "digitalocean", Elsewhere: "elsewhere" } as const;
export type Dns = (typeof Dns)[keyof typeof Dns];

/** Arguments of `SwarmIngress`. */
export interface SwarmIngressArgs {
  /** The `access` output of a `SwarmCluster` in the same program. */
  readonly cluster: pulumi.Input<ClusterAccess>;
  /**
   * The name of the proxy's stack in the swarm. If you rename the `SwarmIngress` in your program, set this to the old
   * name. The configuration has no such key. @default the name of the `SwarmIngress`
   */
  readonly name?: string;
  /**
   * The domain that services are served under. `example.com` covers that name itself and subdomains such as
   * `shop.example.com`. @default only `domains`
   */
  readonly domain?: string;
  /**
   * Additional domains, each with the same `records`. For example, add `stage.example.com` to serve `api.stage.example.com`.
   * @default []
   */
  readonly domains?: string[];
  /**
   * Whether a load balancer terminates HTTPS and forwards requests to a proxy on each manager. Without a load balancer, a
   * single proxy on the first manager gets its certificates from Let's Encrypt, and the sites are down whenever that manager
   * is down. @default true
   */
  readonly loadBalancer?: boolean;
  /**
   * Where the domain's DNS is hosted. With `elsewhere`, you create the records yourself, and `pulumi up` prints the
   * records that you need. The records that the ingress has already created then stay, and are yours.
   * @default "digitalocean"
   */
  readonly dns?: Dns;
  /** The A records to create in each domain. `@` is the domain itself. @default ["@", "*"] */
  readonly records?: string[];
  /**
   * Name of a certificate that you have uploaded to DigitalOcean, for the load balancer. Required with `dns: elsewhere`.
   * A new certificate must cover the names that your stacks serve.
   * @default a certificate that DigitalOcean obtains and renews, covering each domain, its wildcard and the `records`
   */
  readonly certificate?: pulumi.Input<string>;
  /** How the proxy gets certificates if there is no load balancer. @default {} */
  readonly letsEncrypt?: LetsEncryptOptions;
  /**
   * The time limit for an upload, in seconds. With a load balancer, this is also the idle timeout for responses and
   * WebSockets. The range is 30 to 600, or up to 86400 without a load balancer. @default 600
   */
  readonly timeoutSeconds?: number;
  /** Whether the proxy logs each request. `digitalocean-swarm logs traefik` shows the log. @default false */
  readonly accessLog?: boolean;
  /**
   * Further [flags for Traefik](https://doc.traefik.io/traefik/reference/install-configuration/configuration-options/), such as
   * `--log.level=INFO`. A flag replaces the proxy's own value, but adds to its `middlewares` and `trustedIPs`. The entry point
   * that serves the sites is `http` with a load balancer, and `https` without one. A change restarts the proxy, and is rolled back
   * if the proxy does not start, or if a site that worked no longer does. Flags are not secret. @default []
   */
  readonly flags?: string[];
  /** The container images of the proxy. @default {} */
  readonly images?: ProxyImages;
  /** Credentials for the registries of the proxy's images. @default the SSH user's `docker login` on the manager */
  readonly registries?: pulumi.Input<pulumi.Input<RegistryLogin>[]>;
  /** The contents of a Docker `config.json` with additional registry credentials. Secret. @default none */
  readonly dockerConfig?: pulumi.Input<string>;
  /**
   * Change this string to update the proxy to the latest images for its tags. Changing the cluster's `maintenance` has the
   * same effect. @default none
   */
  readonly redeploy?: pulumi.Input<string>;
}

/**
 * The container images of the proxy. Each tag stays pinned to its digest until `redeploy` or the cluster's `maintenance`
 * changes.
 */
export interface ProxyImages {
  /** An image of Traefik 3.7 or newer that includes a shell. @default "traefik:v3.7" */
  readonly traefik?: pulumi.Input<string>;
  /**
   * An image of HAProxy 3.0 or newer. HAProxy filters Traefik's requests to the Docker API. @default "haproxy:3.0-alpine"
   */
  readonly haproxy?: pulumi.Input<string>;
}

/** Settings for the ACME certificate authority, which issues certificates through the HTTP-01 challenge. */
export interface LetsEncryptOptions {
  /** The email address of the ACME account. @default none */
  readonly email?: pulumi.Input<string>;
  /** The URL of the ACME directory. @default the directory of Let's Encrypt */
  readonly server?: pulumi.Input<string>;
  /**
   * A PEM certificate for verifying the ACME server. Needed only if the server's TLS certificate is not signed by a
   * public certificate authority.
   * @default none
   */
  readonly serverCertificate?: pulumi.Input<string>;
  /**
   * Seconds to wait before a failed certificate request is first retried: 10 to 86400, rounded up to whole minutes. The pause
   * then doubles, up to a day, because Let's Encrypt pauses a host name that fails too often. A deployment retries at once.
   * @default 720
   */
  readonly retrySeconds?: number;
}

const name: Argument = { ...plain(string), normalize: written => written.toLowerCase().replace(/\.$/, "") };

/** The validation schema for the arguments of a `SwarmIngress`. */
export const INGRESS = {
  cluster: STACK.cluster,
  name: STACK.name,
  domain: name,
  domains: plain(list(name)),
  loadBalancer: plain(boolean),
  dns: plain(enumOf(Dns)),
  records: plain(list(name)),
  certificate: string,
  letsEncrypt: keys({
    ...all(string, "email", "server", "serverCertificate"),
    retrySeconds: plain(number),
  } satisfies Keys<LetsEncryptOptions>),
  timeoutSeconds: plain(number),
  accessLog: plain(boolean),
  flags: plain(list({ ...plain(string), normalize: normalizeFlag })),
  images: keys(all(string, "traefik", "haproxy") satisfies Keys<ProxyImages>),
  registries: STACK.registries,
  ...all(string, "dockerConfig", "redeploy"),
} satisfies Keys<SwarmIngressArgs>;

/** Traefik's docs quote some values for the shell. The proxy has no shell, so Traefik would take the quotes as text. */
function normalizeFlag(written: string): string {
  return written.trim().replace(/^([^=]+=)(?:"([^"]*)"|'([^']*)')$/, "$1$2$3");
}
