/** A client of DigitalOcean's API. */
import type { AccountDroplet } from "../components/account/checks";
import { CommandFailed, messageOf } from "./process";

/** A response of the API, which may be an error response. */
export interface ApiResponse {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
}

interface Droplet {
  readonly id: number;
  readonly name: string;
  readonly status: string;
  readonly vpc_uuid: string;
  readonly tags: readonly string[];
  readonly volume_ids: readonly string[];
}

/** The timeout of each request, in ms. */
const TIMEOUT_MS = 30_000;

/** Calls DigitalOcean's API with the token of one account. */
export class Api {
  /** @param endpoint - The URL of the API. */
  public constructor(
    private readonly token: string,
    public readonly endpoint = "https://api.digitalocean.com",
  ) {}

  /**
   * Sends a request and returns the response, even if its status is an error.
   * @param path - The part of the URL after `/v2/`.
   * @throws CommandFailed if the API does not respond.
   */
  public async request(method: "GET" | "POST" | "DELETE", path: string, body?: object): Promise<ApiResponse> {
    const url = new URL(`/v2/${path}`, this.endpoint).href;
    try {
      const response = await fetch(url, {
        method,
        headers: { authorization: `Bearer ${this.token}`, "content-type": "application/json" },
        body: body && JSON.stringify(body),
        signal: AbortSignal.timeout(TIMEOUT_MS),
      });
      const text = await response.text();
      return {
        status: response.status,
        body: text.startsWith("{") ? (JSON.parse(text) as ApiResponse["body"]) : {},
      };
    } catch (error) {
      const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
      throw new CommandFailed(
        `${url} does not respond (${messageOf(cause)}): check this machine's internet connection`,
      );
    }
  }

  /** Gets a resource. @returns the field `key` of the response. @throws CommandFailed on an error response. */
  public async get<T>(path: string, key: string): Promise<T> {
    return this.fieldOf(await this.request("GET", path), `get ${path}`, key) as T;
  }

  /** Like `get`, but returns `undefined` if the resource does not exist. */
  public async find<T>(path: string, key: string): Promise<T | undefined> {
    const response = await this.request("GET", path);
    return response.status === 404 ? undefined : (this.fieldOf(response, `get ${path}`, key) as T);
  }

  /** Lists the account's droplets. @throws CommandFailed on an error response. */
  public async droplets(): Promise<AccountDroplet[]> {
    return (await this.list<Droplet>("droplets", "droplets")).map(droplet => ({
      id: String(droplet.id),
      name: droplet.name,
      status: droplet.status,
      vpcId: droplet.vpc_uuid,
      tags: droplet.tags,
      volumeIds: droplet.volume_ids,
    }));
  }

  /** Creates a resource. @returns the field `key` of the response. @throws CommandFailed on an error response. */
  public async make<T>(path: string, body: object, key: string): Promise<T> {
    return this.fieldOf(await this.request("POST", path, body), `create ${path}`, key) as T;
  }

  /** Deletes a resource, unless it is already deleted. @throws CommandFailed on an error response. */
  public async remove(path: string): Promise<void> {
    const response = await this.request("DELETE", path);
    if (response.status !== 404) this.fieldOf(response, `delete ${path}, which still exists`);
  }

  /** Gets all pages of a list. `key` is the response field with the items. @throws CommandFailed on an error response. */
  public async list<T>(path: string, key: string): Promise<T[]> {
    const found: T[] = [];
    for (let page = 1; ; page++) {
      const query = `${path.includes("?") ? "&" : "?"}per_page=200&page=${page}`;
      const items = this.fieldOf(await this.request("GET", path + query), `list ${path}`, key) as T[];
      found.push(...items);
      if (items.length < 200) return found;
    }
  }

  private fieldOf({ status, body }: ApiResponse, what: string, key = ""): unknown {
    if (status >= 300)
      throw new CommandFailed(`DigitalOcean refused to ${what}: ${status} ${String(body.message)}`);
    return body[key];
  }
}
