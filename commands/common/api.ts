/** A client of DigitalOcean's API. */
import { type IncomingMessage, request as plainRequest, STATUS_CODES } from "node:http";
import { request } from "node:https";
import { text as readText } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

import type { AccountDroplet } from "../../components/account/checks";
import { API_URL, RENEW_TOKEN, TOKEN_EXPIRED } from "../../components/account/token";
import { namesUnknownResource } from "../../components/account/unknown-resource";
import { CommandFailed, messageOf } from "./process";

/** A response of the API, which may be an error response. */
export interface ApiResponse {
  readonly status: number;
  /** The pause that the API asks for before the next request, in seconds. */
  readonly retryAfter?: number;
  readonly body: Readonly<Record<string, unknown>>;
}

interface Droplet {
  readonly id: number;
  readonly name: string;
  readonly status: string;
  readonly vpc_uuid: string;
  readonly tags: readonly string[];
  readonly volume_ids: readonly string[];
  readonly created_at: string;
  readonly networks?: { readonly v4?: readonly { readonly ip_address: string }[] };
}

export interface ListedDroplet extends AccountDroplet {
  /** In ISO format. */
  readonly createdAt: string;
  /** The public and the private IPv4 address. */
  readonly addresses: readonly string[];
}

/** Limits for a command that must not wait long for the API. */
export interface ApiLimits {
  /** How often a request is repeated at most. */
  readonly retries: number;
  /** The time for all requests of a client together, from the client's creation. */
  readonly seconds: number;
}

/** The timeout of each request, in ms. */
const TIMEOUT_MS = 30_000;
/** The pauses before the retries of a request, in seconds, unless the response asks for another pause. */
const BACKOFF_SECONDS = [1, 2, 4, 8, 16, 32];
/** DigitalOcean's short rate limit lasts a minute. A longer pause is not waited for. */
const MAX_PAUSE_SECONDS = 60;

/** For how long DigitalOcean may not know a resource that it has just created. */
const NEW_FOR_MS = 120_000;

type Method = "GET" | "POST" | "PUT" | "DELETE";

/** An error response of the API. */
export class ApiRefusal extends CommandFailed {
  public constructor(
    action: string,
    public readonly status: number,
    reason: string,
  ) {
    super(
      `DigitalOcean refused to ${action}: ${status} ${status === 401 ? `(${TOKEN_EXPIRED}). ${RENEW_TOKEN}` : reason}`,
    );
  }
}

/** Calls DigitalOcean's API with the token of one account. */
export class Api {
  /** Whether this client has created, updated or deleted a resource. */
  public hasMadeChanges = false;
  private readonly deadline: number;
  /** When this client created a resource, by the resource's ID. */
  private readonly creations = new Map<string, number>();

  /** @param endpoint - The URL of the API. */
  public constructor(
    private readonly token: string,
    public readonly endpoint = API_URL,
    private readonly limits?: ApiLimits,
  ) {
    this.deadline = performance.now() + (limits?.seconds ?? Infinity) * 1000;
  }

  /**
   * Sends a request and returns the response, even if its status is an error. Retries after a 429. Also retries
   * after a 5xx, except for a POST, which may have created its resource. And retries if the API does not know a
   * resource yet that this client has just created.
   * @param path - The part of the URL after `/v2/`.
   * @throws CommandFailed if the API does not respond.
   */
  public async request(method: Method, path: string, body?: object): Promise<ApiResponse> {
    for (const backoff of BACKOFF_SECONDS.slice(0, this.limits?.retries)) {
      const response = await this.send(method, path, body);
      const { status, retryAfter: seconds = backoff } = response;
      const isTooEarly =
        namesUnknownResource(status, String(response.body.message)) && this.namesNewResource(path, body);
      const mayRetry = status === 429 || (status >= 500 && method !== "POST") || isTooEarly;
      if (!mayRetry || seconds > MAX_PAUSE_SECONDS || seconds * 1000 >= this.remainingMs()) return response;
      process.stderr.write(
        `DigitalOcean responded with ${status} to ${method} ${path}; retrying in ${seconds} s\n`,
      );
      await sleep(seconds * 1000);
    }
    return this.send(method, path, body);
  }

  private namesNewResource(path: string, body?: object): boolean {
    return `${path} ${JSON.stringify(body)}`
      .split(/[^\w-]+/)
      .some(word => performance.now() - (this.creations.get(word) ?? -Infinity) < NEW_FOR_MS);
  }

  private remainingMs(): number {
    return Math.max(0, Math.ceil(this.deadline - performance.now()));
  }

  /**
   * Sends one request, without retries, and returns the response's status, `Retry-After` header and JSON
   * body. Avoids `fetch`, whose first call takes a third of a second of CPU time.
   * @throws CommandFailed if the API does not respond.
   */
  private async send(method: Method, path: string, body?: object): Promise<ApiResponse> {
    const url = new URL(`/v2/${path}`, this.endpoint).href;
    const headers = {
      authorization: `Bearer ${this.token.trim()}`,
      "content-type": "application/json",
      "user-agent": "digitalocean-swarm",
    };

    const signal = AbortSignal.timeout(Math.min(TIMEOUT_MS, this.remainingMs()));
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        (url.startsWith("https:") ? request : plainRequest)(url, { method, headers, signal }, resolve)
          .on("error", reject)
          .end(body && JSON.stringify(body));
      });
      const text = await readText(response);
      const retryAfter = response.headers["retry-after"] ?? "";
      return {
        status: Number(response.statusCode),
        retryAfter: /^\d+$/.test(retryAfter) ? Number(retryAfter) : undefined,
        body: text.startsWith("{") ? (JSON.parse(text) as ApiResponse["body"]) : {},
      };
    } catch (error) {
      const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
      throw new CommandFailed(
        `${url} does not respond (${messageOf(cause)}): check this machine's internet connection, and https://status.digitalocean.com`,
      );
    }
  }

  /** Gets a resource. @returns the field `key` of the response. @throws CommandFailed on an error response. */
  public async get<T>(path: string, key: string): Promise<T> {
    return this.unwrap(await this.request("GET", path), `get ${path}`, key) as T;
  }

  /** Like `get`, but returns `undefined` if the resource does not exist. */
  public async find<T>(path: string, key: string): Promise<T | undefined> {
    const response = await this.request("GET", path);
    return response.status === 404 ? undefined : (this.unwrap(response, `get ${path}`, key) as T);
  }

  /** Returns whether a resource exists. @throws CommandFailed on another error response than 404. */
  public async has(path: string): Promise<boolean> {
    const response = await this.request("GET", path);
    if (response.status !== 404) this.unwrap(response, `get ${path}`);
    return response.status !== 404;
  }

  /** Lists the account's droplets. @throws CommandFailed on an error response. */
  public async droplets(): Promise<ListedDroplet[]> {
    // The API lists GPU droplets only on request, and then no others:
    // https://docs.digitalocean.com/reference/api/digitalocean/#tag/Droplets/operation/droplets_list
    const lists = ["droplets", "droplets?type=gpus"].map(path => this.list<Droplet>(path, "droplets"));
    return (await Promise.all(lists)).flat().map(droplet => ({
      id: String(droplet.id),
      name: droplet.name,
      status: droplet.status,
      vpcId: droplet.vpc_uuid,
      tags: droplet.tags,
      volumeIds: droplet.volume_ids,
      createdAt: droplet.created_at,
      addresses: (droplet.networks?.v4 ?? []).map(network => network.ip_address),
    }));
  }

  /** Creates a resource. @returns the field `key` of the response. @throws CommandFailed on an error response. */
  public async make<T>(path: string, body: object, key: string): Promise<T> {
    const resource = this.unwrapChange(await this.request("POST", path, body), `create ${path}`, key);
    const { id } = (resource ?? {}) as { id?: string | number };
    if (id !== undefined) this.creations.set(String(id), performance.now());
    return resource as T;
  }

  /** Replaces a resource's settings. @returns the field `key` of the response. @throws CommandFailed on an error response. */
  public async update<T>(path: string, body: object, key: string): Promise<T> {
    return this.unwrapChange(await this.request("PUT", path, body), `update ${path}`, key) as T;
  }

  /** Deletes a resource, unless it is already deleted. @throws CommandFailed on an error response. */
  public async remove(path: string): Promise<void> {
    const response = await this.request("DELETE", path);
    if (response.status !== 404) this.unwrapChange(response, `delete ${path}, which still exists`);
  }

  /** Gets all pages of a list. `key` is the response field with the items. @throws CommandFailed on an error response. */
  public async list<T>(path: string, key: string): Promise<T[]> {
    const allItems: T[] = [];
    for (let page = 1; ; page++) {
      const query = `${path.includes("?") ? "&" : "?"}per_page=200&page=${page}`;
      const items = this.unwrap(await this.request("GET", path + query), `list ${path}`, key) as T[];
      allItems.push(...items);
      if (items.length < 200) return allItems;
    }
  }

  private unwrapChange(response: ApiResponse, action: string, key?: string): unknown {
    const value = this.unwrap(response, action, key);
    this.hasMadeChanges = true;
    return value;
  }

  /**
   * Returns the field `key` of a response.
   * @throws CommandFailed, which names `action`, on an error response.
   */
  private unwrap({ status, body }: ApiResponse, action: string, key = ""): unknown {
    if (status >= 300)
      throw new ApiRefusal(
        action,
        status,
        typeof body.message === "string" ? body.message : (STATUS_CODES[status] ?? ""),
      );
    return body[key];
  }
}
