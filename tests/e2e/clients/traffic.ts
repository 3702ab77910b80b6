/** Sends requests while something changes, and counts those that fail. Like a browser, it tries none of them again. */
import * as http from "node:http";
import * as https from "node:https";

import { messageOf } from "../../../lab/engine/errors";
import { say } from "../runner/make-world";
import { poll } from "./poller";
import type { World } from "../runner/world";

/** An emulated machine takes its time. */
const ANSWER_SECONDS = 20;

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

/**
 * Asks some URLs again and again during a change, and prints the counts.
 *
 * @param urls - By the names that the counts get.
 * @returns The names of the URLs at which a request has failed.
 */
export async function failingDuring(
  world: World,
  title: string,
  urls: Readonly<Record<string, string>>,
  change: () => Promise<unknown>,
): Promise<string[]> {
  const counts = Object.entries(urls).map(([name, url]) => ({ name, url, asked: 0, faults: [] as string[] }));
  const started = Date.now();
  const pollers = counts.map(count =>
    poll(500, async () => {
      count.asked++;
      await pageAt(count.url).catch((error: unknown) =>
        count.faults.push(`after ${Math.round((Date.now() - started) / 1000)} s, ${messageOf(error)}`),
      );
    }),
  );
  world.pollers.push(...pollers);
  await change();
  await Promise.all(pollers.map(poller => poller.stop()));
  say(`     ${title}`);
  for (const { name, asked, faults } of counts)
    say(
      `       ${name}: ${faults.length} of ${asked} failed${faults[0] ? ` (first ${faults[0]}; last ${faults.at(-1)})` : ""}`,
    );
  return counts.filter(({ faults }) => faults.length > 0).map(({ name }) => name);
}
