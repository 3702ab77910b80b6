/** Helps scenarios with the ingress. */
import * as https from "node:https";

import { provide } from "./images/images";
import { say } from "./make-world";
import { needs } from "./scenario";
import type { World } from "./world";

/** The images of the ingress. */
export const PROXY = ["traefik:v3.7", "haproxy:3.0-alpine"] as const;

/** Gives them to each droplet, until the scenario ends. */
export async function provideProxy(world: World): Promise<void> {
  needs("traefik");
  await provide(world, "traefik", "v3.7");
  await provide(world, "haproxy", "3.0-alpine");
}

/** A site. This machine cannot resolve the lab's domains, so it is told the address. */
export interface Site {
  readonly name: string;
  readonly address: string;
  /** The only authority that the client trusts. */
  readonly ca: string;
}

/** Asks once for a site's page. @throws If its certificate is not valid, or the page does not come within 10 s. */
export function pageOf(
  { name, address, ca }: Site,
  headers: Readonly<Record<string, string>> = {},
): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = {
      host: address,
      servername: name,
      ca,
      headers: { host: name, ...headers },
      agent: false,
      timeout: 10_000,
    };
    const request = https.get(options, answer => {
      let text = "";
      answer.on("data", (part: Buffer) => (text += part.toString())).on("error", reject);
      answer.on("end", () =>
        answer.statusCode === 200 ? resolve(text) : reject(new Error(`answered ${answer.statusCode}`)),
      );
    });
    request.on("timeout", () => request.destroy(new Error("no answer within 10 s")));
    request.on("error", reject);
  });
}

/** Begins a request each 200 ms during a change, and tries none again. It prints the counts, and returns why requests have failed. */
export async function failuresDuring(
  site: Site,
  title: string,
  change: () => Promise<unknown>,
): Promise<string[]> {
  const requests: Promise<unknown>[] = [];
  const failures: { at: number; why: string }[] = [];
  const timer = setInterval(() => {
    const at = Date.now();
    requests.push(pageOf(site).catch((error: unknown) => failures.push({ at, why: String(error) })));
  }, 200);
  await change().finally(() => clearInterval(timer));
  await Promise.all(requests);
  const times = failures.map(({ at }) => at);
  const span = times.length > 0 ? `, within ${(Math.max(...times) - Math.min(...times)) / 1000} s` : "";
  say(`       ${title}: ${failures.length} of ${requests.length} requests failed${span}`);
  return failures.map(({ why }) => `${title}: ${why}`);
}
