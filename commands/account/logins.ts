/** Reads the API tokens that a Pulumi stack has: in a provider of its state, in its configuration, or in the environment. */
import { isDefaultProvider } from "../../components/common/default-provider";
import { apiLoginOf } from "../pulumi/api-login";
import type { Config, ConfigEntries } from "../pulumi/config";
import type { StateResource } from "../pulumi/state";

/** Where a token was found. */
export type TokenSource =
  | { readonly kind: "state"; readonly providerId: string }
  | { readonly kind: "configuration" }
  | { readonly kind: "environment"; readonly variable: string };

export interface Login {
  /** Secret. */
  readonly token: string;
  readonly endpoint?: string;
  readonly source: TokenSource;
}

/** Returns the login that the default provider gets in the next deployment. */
export function configuredLogin(config: Config): Login | undefined {
  return loginOf(config.entries, { kind: "configuration" });
}

/** Returns the login of a provider in the state. A provider without a token reads the environment. */
export function storedLogin({ id = "", inputs = {} }: StateResource): Login | undefined {
  const settings = Object.entries(inputs).map(
    ([key, value]) => [`digitalocean:${key}`, { value, secret: true }] as const,
  );
  return loginOf(Object.fromEntries(settings), { kind: "state", providerId: id });
}

/** @param source - Where `settings` come from. */
function loginOf(settings: ConfigEntries, source: TokenSource): Login | undefined {
  const { token, endpoint } = apiLoginOf(settings);
  if (!token) return undefined;
  if (apiLoginOf(settings, {}).token) return { token, endpoint, source };

  const variable = process.env.DIGITALOCEAN_TOKEN ? "DIGITALOCEAN_TOKEN" : "DIGITALOCEAN_ACCESS_TOKEN";
  return { token, endpoint, source: { kind: "environment", variable } };
}

/** Returns the name of a provider that a program has created, or `undefined` for Pulumi's default provider. */
export function ownProviderName({ urn }: StateResource): string | undefined {
  return isDefaultProvider(urn) ? undefined : urn.slice(urn.lastIndexOf("::") + 2);
}

/** Names a token by its source. */
export function describeToken({ source }: Login): string {
  switch (source.kind) {
    case "state":
      return "the API token in Pulumi's state";
    case "configuration":
      return "the API token in the configuration (`digitalocean:token`)";
    case "environment":
      return `the API token in ${source.variable}`;
  }
}
