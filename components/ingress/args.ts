import type * as pulumi from "@pulumi/pulumi";

import {
  all,
  type Argument,
  type Keys,
  keys,
  list,
  needed,
  now,
  number,
  text,
  truth,
  word,
} from "../common/kinds";
import { type ClusterAccess, STACK } from "../stack/args";

/** Who answers for a domain's names. */
export const Dns = { DigitalOcean: "digitalocean", Elsewhere: "elsewhere" } as const;
export type Dns = (typeof Dns)[keyof typeof Dns];

/** Arguments of `SwarmIngress`. */
export interface SwarmIngressArgs {
  /** `access` of a `SwarmCluster` of the same program. */
  readonly cluster: pulumi.Input<ClusterAccess>;
  /** The domain of the services' names: `example.com`, for that name and for `shop.example.com`. */
  readonly domain: string;
  /**
   * Whether a load balancer ends HTTPS, and passes requests to a proxy on each manager. Without one, a single proxy at the control
   * endpoint gets its certificates from Let's Encrypt, and the sites are down while the first manager is. @default true
   */
  readonly loadBalancer?: boolean;
  /** Who answers for the domain. With `elsewhere`, you set the records that `pulumi up` prints. @default "digitalocean" */
  readonly dns?: Dns;
  /** The A records to make, below `domain`. `@` is the domain itself. @default ["@", "*"] */
  readonly records?: string[];
  /**
   * Name of a certificate that you have uploaded to DigitalOcean, for the load balancer. Needed with `dns: elsewhere`.
   * @default one that DigitalOcean gets and renews, for the domain and its wildcard
   */
  readonly certificate?: pulumi.Input<string>;
  /** How the proxy gets certificates if there is no load balancer. @default {} */
  readonly letsEncrypt?: LetsEncryptOptions;
}

/** The authority that gives certificates, by ACME's challenge HTTP-01. */
export interface LetsEncryptOptions {
  /** Address of the account there. @default none */
  readonly email?: pulumi.Input<string>;
  /** URL of its directory. @default that of Let's Encrypt */
  readonly server?: pulumi.Input<string>;
  /** The certificate by which that server is verified, in PEM, if no public authority has signed its own. @default none */
  readonly serverCertificate?: pulumi.Input<string>;
  /**
   * Seconds until a certificate is asked for again after a failure: 10 to 86400. Let's Encrypt allows five failures an hour for a
   * name. @default 720
   */
  readonly retrySeconds?: number;
}

const name: Argument = { ...now(text), form: written => written.toLowerCase().replace(/\.$/, "") };

/** The arguments of a `SwarmIngress`. */
export const INGRESS = {
  cluster: STACK.cluster,
  domain: needed(name, "name a domain such as `example.com`"),
  loadBalancer: now(truth),
  dns: now(word(Dns)),
  records: now(list(name)),
  certificate: text,
  letsEncrypt: keys({
    ...all(text, "email", "server", "serverCertificate"),
    retrySeconds: now(number),
  } satisfies Keys<LetsEncryptOptions>),
} satisfies Keys<SwarmIngressArgs>;
