/** Tells the values that staging may copy from those that it needs its own of. */
import { isOrdinaryText } from "../../../components/applications/stack/compose/ordinary-text";
import { isNamedSecret, passwordIn, secrecyOf } from "../../../components/applications/stack/compose/secrecy";
import { isSigningKey } from "../../../components/applications/stack/compose/weak-secrets";
import { hostNamesOf, type ServiceView } from "../init/draft/view";
import { anyOf, LOCAL_ADDRESS } from "../init/guesses";

export interface Setting {
  readonly name: string;
  readonly value: string;
  /** Whether production encrypts the value, or keeps it out of the repository. */
  readonly isPrivate: boolean;
}

export type Kind =
  | "harmless"
  /** A key that only the application checks. */
  | "signing-key"
  | "secret"
  /** The address of a database or a queue outside the stack. */
  | "data-store"
  /** Anything else that may be secret, or may lead to production. A random value cannot replace it. */
  | "other";

const DATA_STORE_ADDRESS = anyOf(
  /(DATABASE|DB|PG|POSTGRES|MYSQL|MARIADB|MONGO|REDIS|VALKEY|MEMCACHED?)\w*(UR[IL]|HOST|SERVER|ADDR|DSN)/,
  /(BROKER|AMQP|RABBITMQ|KAFKA|QUEUE|CACHE|SEARCH|ELASTIC|MEILI)\w*(UR[IL]|HOST|SERVER|ADDR|DSN)/,
  /CONNECTION_?STRING/,
);
/** Whoever knows such an address can write to it. */
const RECEIVER = /WEBHOOK|(^|_)PING|HEARTBEAT|ALERT|NOTIFY|DSN/;
const RECEIVER_URL = /\/\/(hc-ping\.com|hooks\.[\w.-]+)\/|\/webhooks\/\d/;
const PRIVATE_HOST = /^(10\.\d+|192\.168|172\.(1[6-9]|2\d|3[01]))\.\d+\.\d+$|\.db\.ondigitalocean\.com$/;

/** Returns the host in a URL, a connection string or a plain address. */
function hostIn(value: string): string | undefined {
  const match =
    /:\/\/(?:.*@)?([\w.-]*)/.exec(value) ??
    /\b(?:host|server|data source)=([\w.-]*)/i.exec(value) ??
    /^((?:[\w-]+\.)+[a-zA-Z]+|\d+(?:\.\d+){3})(?::\d+)?(?:,|$)/.exec(value);
  return match?.[1];
}

export class Kinds {
  private readonly ownHosts: readonly string[];

  /** @param siteHosts - The host names of production and of staging. */
  public constructor(
    private readonly services: readonly ServiceView[],
    siteHosts: readonly string[],
  ) {
    const names = services.flatMap(hostNamesOf);
    this.ownHosts = [...names, ...names.map(name => `tasks.${name}`), ...siteHosts, "0.0.0.0"];
  }

  /** Returns the password in an address of one of the stack's own services. */
  public ownPasswordIn(value: string): string | undefined {
    const password = hostIn(value) === undefined || this.outsideHostIn(value) ? undefined : passwordIn(value);
    return password === "" ? undefined : password;
  }

  public of({ name: written, value, isPrivate }: Setting): Kind {
    const name = written.toUpperCase();
    const outsideHost = this.outsideHostIn(value);
    if (outsideHost) {
      const hasOtherProtocol = /^(?!https?:|wss?:|smtps?:)[\w+:]+:\/\//i.test(value);
      const hasLogin = /:\/\/[^/]*@/.test(value) || passwordIn(value) !== undefined;
      if (DATA_STORE_ADDRESS.test(name) || PRIVATE_HOST.test(outsideHost)) return "data-store";
      const isReceiver = (RECEIVER.test(name) && value.includes("://")) || RECEIVER_URL.test(value);
      if (hasOtherProtocol || hasLogin || isReceiver) return "other";
    }

    if (isSigningKey(name, value) && value !== "") return "signing-key";
    if (/BUCKET(_NAME)?$/.test(name) && value && !this.services.some(({ software }) => software === "minio"))
      return "other";

    // Staging generates the password of the stack's own service.
    const password = this.ownPasswordIn(value);
    const rest = password ? value.replace(password, "${PASSWORD}") : value;
    const secrecy = secrecyOf(written, rest);
    // A key for browsers leads to production's account.
    if (secrecy === "public") return isPrivate && !isOrdinaryText(value) ? "other" : "harmless";
    if (secrecy !== "secret") return "harmless";

    // A random key would not open the application's credentials, and so keep it from starting.
    if (isNamedSecret(written, rest))
      return name === "RAILS_MASTER_KEY" || value.includes("\n") ? "other" : "secret";
    return isPrivate || (password === undefined && passwordIn(value) !== undefined) ? "other" : "harmless";
  }

  private outsideHostIn(value: string): string | undefined {
    const host = hostIn(value)?.toLowerCase();
    const isOwn = (own: string) => own.toLowerCase() === host;
    return host && !this.ownHosts.some(isOwn) && !LOCAL_ADDRESS.test(host) ? host : undefined;
  }
}
