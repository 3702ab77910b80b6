/** How a check recognizes a maintenance page, and gets past it. See nodes-program/src/model/maintenance_page.py. */
import type { IncomingMessage } from "node:http";

/** The header `X-Route-Id` of the page, and the label `digitalocean-swarm.unavailable` of its service. */
export const PAGE_ID = "maintenance-page";
/** The request header with the secret that gets a check past the page. */
export const PASS_HEADER = "X-Route-Pass";

export const isMaintenancePage = ({ headers }: Pick<IncomingMessage, "headers">): boolean =>
  headers["x-route-id"] === PAGE_ID;

/** Returns the pass in the labels of a page's service. */
export const passIn = (labels: Readonly<Record<string, string>>): string | undefined =>
  new RegExp(`\\(\`${PASS_HEADER}\`, \`(\\w+)\`\\)`).exec(Object.values(labels).join(" "))?.[1];

/** nodes-program/src/deploy/maintenance_page.py has the same words. */
export const pageIsOn = (stack: string): string =>
  `the maintenance page of ${stack} is on, so visitors get 503. To bring the site back, run \`digitalocean-swarm maintenance-page off ${stack}\``;
