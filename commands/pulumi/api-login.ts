/** Reads the settings of the DigitalOcean provider that give access to the API. */
import type { ConfigEntries } from "./config";

export interface ApiLogin {
  /** DigitalOcean's API token. Secret. */
  readonly token?: string;
  readonly endpoint?: string;
}

/** Returns the token and the endpoint in the configuration, or else those in the environment. */
export function apiLoginOf(entries: ConfigEntries, env: NodeJS.ProcessEnv = process.env): ApiLogin {
  return {
    token:
      text(entries["digitalocean:token"]?.value) ?? env.DIGITALOCEAN_TOKEN ?? env.DIGITALOCEAN_ACCESS_TOKEN,
    endpoint: text(entries["digitalocean:apiEndpoint"]?.value) ?? env.DIGITALOCEAN_API_URL,
  };
}

function text(value: unknown): string | undefined {
  return typeof value === "string" && value !== "" ? value : undefined;
}
