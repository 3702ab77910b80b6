/** Finds the API token, and explains one that no longer works. The CLI uses this file too, so it imports no library. */

export const API_URL = "https://api.digitalocean.com";

export interface ApiLogin {
  /** DigitalOcean's API token. Secret. */
  readonly token?: string;
  readonly endpoint?: string;
}

/** Returns the token and the endpoint in the configuration, or else those in the environment, as the provider does. */
export function loginFrom(configured: (key: string) => unknown, env: NodeJS.ProcessEnv): ApiLogin {
  return {
    token: text(configured("digitalocean:token")) ?? env.DIGITALOCEAN_TOKEN ?? env.DIGITALOCEAN_ACCESS_TOKEN,
    endpoint: text(configured("digitalocean:apiEndpoint")) ?? env.DIGITALOCEAN_API_URL,
  };
}

const text = (value: unknown): string | undefined =>
  typeof value === "string" && value !== "" ? value : undefined;

/** The meaning of the status 401. A missing scope gives 403 instead. */
export const TOKEN_EXPIRED = "the API token has expired or was revoked";

export const RENEW_TOKEN =
  "Create a token with read and write access at https://cloud.digitalocean.com/account/api/tokens, run `pulumi config set --secret digitalocean:token`, and deploy";
