/**
 * A client for DigitalOcean's API. It is used by the rehearsal (the stand-in for the Pulumi CLI), by benchmarks, and by
 * tests that change resources outside Pulumi.
 */
import { setTimeout as sleep } from "node:timers/promises";

import { messageOf } from "./engine/errors";
import { waitFor } from "./engine/wait";

/** Thrown when the API responds with a status other than 2xx, or cannot be reached. */
export class RequestFailed extends Error {
  public constructor(
    message: string,
    /** The HTTP status, or {@link NO_RESPONSE} if the connection failed. */
    public readonly status: number,
  ) {
    super(message);
    this.name = "RequestFailed";
  }
}

/** A pseudo HTTP status for a failed connection. It is in the 5xx range, so the request is retried like a server error. */
const NO_RESPONSE = 599;
/** The time between two polls, in ms. */
export const POLL_MS = 500;
/** How long to wait for a DigitalOcean action to finish, in ms. */
const ACTION_MS = 300_000;

/** The part of an action that this client reads. */
export interface Action {
  readonly id: number;
  readonly status: string;
}

/** A client that retries failed requests, as DigitalOcean's own client does. */
export class ApiClient {
  /** @param firstRetry - The delay before the first retry, in ms. It doubles with each retry. */
  public constructor(
    private readonly endpoint: string,
    private readonly token: string,
    private readonly firstRetry = 1000,
  ) {}

  /** Sends a request. @param path - The part after `/v2/`. @throws RequestFailed */
  public async call<T>(method: string, path: string, body?: object): Promise<T> {
    const url = new URL(`/v2/${path}`, this.endpoint).href;
    for (let attempt = 0; ; attempt++) {
      const response = await this.send(method, url, body);
      const again = response.status === 429 || (response.status >= 500 && response.status !== 501);
      if (again && attempt < 4) {
        await sleep(response.retryAfter * 1000 || this.firstRetry * 2 ** attempt);
        continue;
      }
      if (response.status >= 200 && response.status < 300) return JSON.parse(response.text || "{}") as T;
      const status = response.status === NO_RESPONSE ? "" : `${response.status} `;
      throw new RequestFailed(`${method} ${url}: ${status}${reason(response.text)}`, response.status);
    }
  }

  /** Fetches a resource. Returns `undefined` if the API responds with 404. */
  public async find<T>(path: string): Promise<T | undefined> {
    try {
      return await this.call<T>("GET", path);
    } catch (error) {
      if (error instanceof RequestFailed && error.status === 404) return undefined;
      throw error;
    }
  }

  /** Fetches all pages of a list. `key` is the field of each response that contains the items. */
  public async list<T>(path: string, key: string): Promise<T[]> {
    const found: T[] = [];
    for (let page = 1; ; page++) {
      const response = await this.call<Record<string, T[]> & { links?: { pages?: { next?: string } } }>(
        "GET",
        `${path}${path.includes("?") ? "&" : "?"}page=${page}&per_page=200`,
      );
      found.push(...(response[key] ?? []));
      if (!response.links?.pages?.next) return found;
    }
  }

  /** Starts an action on `droplets/ID`, `volumes/ID` or `reserved_ips/IP`, and waits until it finishes. */
  public async act(target: string, body: object): Promise<void> {
    const { action } = await this.call<{ action: Action }>("POST", `${target}/actions`, body);
    const what = `action ${action.id} of ${target}`;
    const { status } = await waitFor({ what, timeoutMs: ACTION_MS, intervalMs: POLL_MS }, async () => {
      const current = await this.call<{ action: Action }>("GET", `${target}/actions/${action.id}`);
      return current.action.status === "in-progress" ? undefined : current.action;
    });
    if (status !== "completed")
      throw new Error(`${JSON.stringify(body)} on ${target}: the action finished with status ${status}`);
  }

  private async send(method: string, url: string, body?: object) {
    try {
      const response = await fetch(url, {
        method,
        headers: { authorization: `Bearer ${this.token}`, "content-type": "application/json" },
        ...(body ? { body: JSON.stringify(body) } : {}),
      });
      const retryAfter = Number(response.headers.get("retry-after") ?? 0);
      return { status: response.status, text: await response.text(), retryAfter };
    } catch (error) {
      const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
      return { status: NO_RESPONSE, text: JSON.stringify({ message: messageOf(cause) }), retryAfter: 0 };
    }
  }
}

function reason(text: string): string {
  try {
    return (JSON.parse(text) as { message?: string }).message ?? text;
  } catch {
    return text;
  }
}
