/** Helps scenarios with the ingress. */
import { readFile } from "node:fs/promises";

import { provide } from "../fixtures/public-images/images";
import { needs } from "../runner/scenario";
import type { World } from "../runner/world";
import { pageAt, startTraffic } from "./traffic";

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

/** Requests a site's page throughout a change, and returns why requests have failed. */
export async function failuresDuring(
  site: Site,
  title: string,
  change: () => Promise<unknown>,
): Promise<string[]> {
  const traffic = startTraffic(title, () => pageOf(site));
  await change().finally(() => traffic.stop());
  return traffic.stop();
}
