/** Sends requests while something changes, and counts those that fail. Like a browser, it tries none of them again. */
import * as http from "node:http";
import * as https from "node:https";

import { messageOf } from "../../../lab/engine/errors";
import { say } from "../runner/make-world";

/** An emulated machine takes its time. */
const ANSWER_SECONDS = 20;
const SHOWN_FAILURES = 5;

/** Returns a page, by a connection of its own. @throws Unless its status is 200. */
export function pageAt(
  url: string,
  seconds = ANSWER_SECONDS,
  more: https.RequestOptions = {},
): Promise<string> {
  const { get } = url.startsWith("https:") ? https : http;
  return new Promise((resolve, reject) => {
    const request = get(url, { ...more, agent: false, timeout: seconds * 1000 }, answer => {
      let text = "";
      answer.on("data", (part: Buffer) => (text += part.toString())).on("error", reject);
      answer.on("end", () =>
        answer.statusCode === 200 ? resolve(text) : reject(new Error(`answered ${answer.statusCode}`)),
      );
    });
    request.on("timeout", () => request.destroy(new Error(`${url} gave no answer within ${seconds} s`)));
    request.on("error", reject);
  });
}

/** Requests that are sent in the background of a scenario. */
export interface Traffic {
  /** Waits for the open requests, prints the counts, and returns why requests have failed. */
  stop(): Promise<string[]>;
}

/**
 * Begins a request every `everyMs`, even while earlier requests wait, as independent visitors do.
 *
 * @param mostOpen No request begins while this many requests are open. By default, there is no limit.
 */
export function startTraffic(
  title: string,
  send: () => Promise<unknown>,
  everyMs = 200,
  mostOpen = Infinity,
): Traffic {
  const started = Date.now();
  const requests: Promise<unknown>[] = [];
  const failures: { second: number; reason: string }[] = [];
  let open = 0;
  const timer = setInterval(() => {
    if (open >= mostOpen) return;
    open++;
    const second = (Date.now() - started) / 1000;
    requests.push(
      send()
        .catch((error: unknown) => failures.push({ second, reason: messageOf(error) }))
        .finally(() => open--),
    );
  }, everyMs);

  const finish = async () => {
    clearInterval(timer);
    await Promise.all(requests);
    const seconds = failures.map(({ second }) => second);
    const span = failures.length > 0 ? `, from ${Math.min(...seconds)} s to ${Math.max(...seconds)} s` : "";
    say(`       ${title}: ${failures.length} of ${requests.length} requests failed${span}`);
    for (const { second, reason } of failures.slice(0, SHOWN_FAILURES))
      say(`         ${second} s: ${reason}`);
    return failures.map(({ reason }) => `${title}: ${reason}`);
  };
  let result: Promise<string[]> | undefined;
  return { stop: () => (result ??= finish()) };
}
