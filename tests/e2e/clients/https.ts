/** Helps scenarios with the ingress. */
import { readFile } from "node:fs/promises";

import { provide } from "../images/images";
import { say } from "../runner/make-world";
import { needs } from "../runner/scenario";
import { pageAt } from "./traffic";
import type { World } from "../runner/world";

/** The images of the ingress. */
export const PROXY = ["traefik:v3.7", "haproxy:3.0-alpine"] as const;

/** Gives them to each droplet whose hostname matches, until the scenario ends. */
export async function provideProxy(world: World, only?: RegExp): Promise<void> {
  needs("traefik");
  await provide(world, "traefik", "v3.7", only);
  await provide(world, "haproxy", "3.0-alpine", only);
}

/** Returns the certificate by which a client trusts the lab's load balancers. */
export const labAuthority = async (world: World): Promise<string> =>
  readFile(await world.lab.authority(), "utf8");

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
  return pageAt(`https://${address}/`, 10, { servername: name, ca, headers: { host: name, ...headers } });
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
