/** A client of DigitalOcean's API. */
import type { AccountDroplet } from "../components/account/checks";
import { CommandFailed, messageOf } from "./process";

/** A response of the API, which may be an error response. */
export interface Answer {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
}

interface Droplet {
  readonly id: number;
  readonly name: string;
  readonly vpc_uuid: string;
  readonly tags: readonly string[];
  readonly volume_ids: readonly string[];
}

/** The timeout of each request, in ms. */
const PATIENCE = 30_000;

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
  public async ask(method: "GET" | "POST" | "DELETE", path: string, body?: object): Promise<Answer> {
    const url = new URL(`/v2/${path}`, this.endpoint).href;
    try {
      const response = await fetch(url, {
        method,
        headers: { authorization: `Bearer ${this.token}`, "content-type": "application/json" },
        body: body && JSON.stringify(body),
        signal: AbortSignal.timeout(PATIENCE),
      });
      const text = await response.text();
      return {
        status: response.status,
        body: text.startsWith("{") ? (JSON.parse(text) as Answer["body"]) : {},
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
    return this.wanted(await this.ask("GET", path), `get ${path}`, key) as T;
  }

  /** Like `get`, but returns `undefined` if the resource does not exist. */
  public async find<T>(path: string, key: string): Promise<T | undefined> {
    const answer = await this.ask("GET", path);
    return answer.status === 404 ? undefined : (this.wanted(answer, `get ${path}`, key) as T);
  }

  /** Lists the account's droplets. @throws CommandFailed on an error response. */
  public async droplets(): Promise<AccountDroplet[]> {
    return (await this.list<Droplet>("droplets", "droplets")).map(one => ({
      id: String(one.id),
      name: one.name,
      vpcId: one.vpc_uuid,
      tags: one.tags,
      volumeIds: one.volume_ids,
    }));
  }

  /** Creates a resource. @returns the field `key` of the response. @throws CommandFailed on an error response. */
  public async make<T>(path: string, body: object, key: string): Promise<T> {
    return this.wanted(await this.ask("POST", path, body), `create ${path}`, key) as T;
  }

  /** Deletes a resource, unless it is already deleted. @throws CommandFailed on an error response. */
  public async remove(path: string): Promise<void> {
    const answer = await this.ask("DELETE", path);
    if (answer.status !== 404) this.wanted(answer, `delete ${path}, which still exists`);
  }

  /** Gets all pages of a list. `key` is the response field with the items. @throws CommandFailed on an error response. */
  public async list<T>(path: string, key: string): Promise<T[]> {
    const found: T[] = [];
    for (let page = 1; ; page++) {
      const query = `${path.includes("?") ? "&" : "?"}per_page=200&page=${page}`;
      const items = this.wanted(await this.ask("GET", path + query), `list ${path}`, key) as T[];
      found.push(...items);
      if (items.length < 200) return found;
    }
  }

  private wanted({ status, body }: Answer, what: string, key = ""): unknown {
    if (status >= 300)
      throw new CommandFailed(`DigitalOcean refused to ${what}: ${status} ${String(body.message)}`);
    return body[key];
  }
}
