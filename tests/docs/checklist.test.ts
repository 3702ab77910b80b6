/** The compose files that users copy follow docs/checklist.md. */
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { parse } from "yaml";

import { fencesOf } from "../../tools/markdown";
import { PAGES, ROOT } from "./pages";

interface Service {
  readonly image?: string;
  readonly ports?: unknown;
  readonly "x-ports"?: unknown;
  readonly healthcheck?: unknown;
  readonly mem_limit?: string;
  readonly deploy?: { readonly endpoint_mode?: string };
}

const DATABASE = "(postgres|mysql|mariadb|mongo|redis)";
const SHOP = "examples/shop/compose.yaml";

const EXAMPLES = [...PAGES]
  .flatMap(([page, text]) => fencesOf(text).map(({ line, text }) => ({ place: `${page}:${line}`, text })))
  .concat({ place: SHOP, text: readFileSync(path.join(ROOT, SHOP), "utf8") })
  .filter(({ text }) => /^services:/m.test(text) && new RegExp(`image: ${DATABASE}`).test(text));

test.each(EXAMPLES)("$place: an example with a database passes the checklist", ({ text }) => {
  const services = Object.values((parse(text) as { services: Record<string, Service> }).services);
  const databases = services.filter(({ image = "" }) => new RegExp(`^${DATABASE}`).test(image));
  for (const { image } of databases) expect(image).toMatch(/:\d+/);

  // An example with a web service shows a whole application. The other examples are excerpts.
  const sites = services.filter(
    service => !databases.includes(service) && (service.ports ?? service["x-ports"]),
  );
  expect(sites.filter(({ healthcheck }) => !healthcheck)).toEqual([]);
  if (sites.length > 0) expect(services.filter(({ mem_limit }) => !mem_limit)).toEqual([]);
});
