/** A release with a warning, a failed migration and a page that fails, first with one stack and then with two. */
import * as assert from "node:assert/strict";

import { execa } from "execa";
import { parse, stringify } from "yaml";

import type { Example } from "../../fixtures/first-example";
import { recordingEvents } from "../../runner/recorded-events";

const SERVER = "exec busybox httpd -f -vv -p 8000";
const LOG_ERROR = `[ -e /broken ] && [ "$HTTP_HOST" = shop.example.org ] && echo 'Error: the template cart.html is missing' >&2`;
const MIGRATION = `const query = () => {
  throw new Error('column "owner" does not exist');
};
const migrate = () => query();
migrate();`;

const WITH_BLOG = {
  "ingress.domains": ["shop.example.org", "blog.example.org"],
  "stacks.blog": { compose: "../blog.yaml", build: { repository: "cluster" } },
};

const RELEASES = [
  {
    name: "warning",
    outcome: "succeeds",
    web: {},
    ending: /warning: [^]*Release \d+ is live: https:\/\/shop/,
  },
  {
    name: "migration",
    outcome: "fails",
    web: { pre_start: [{ command: ["sh", "-c", "echo Applying 0042_add_cart.sql; cat trace.txt; exit 1"] }] },
    ending: /column "owner" does not exist/,
  },
  {
    name: "500",
    outcome: "fails",
    web: { command: ["sh", "-c", `touch /broken; ${SERVER}`] },
    ending: /cart\.html is missing/,
  },
] as const;

export async function showScreens(
  { reader, compose }: Example,
  deploy: (outcome: "succeeds" | "fails") => Promise<string>,
): Promise<void> {
  // The image has no Node.js, so its migration prints the stack trace of this machine's Node.js.
  const { stderr } = await execa(process.execPath, ["--eval", MIGRATION], { reject: false });
  await reader.save("../trace.txt", `${stderr}\n`);
  await reader.run(`cat >>../page.sh <<'END'\n${LOG_ERROR}\nEND`);

  const file = parse(compose) as { services: { web: { healthcheck: object } } };
  const healthcheck = { ...file.services.web.healthcheck, interval: "1s" };
  // A single replica with a volume stops first, which gives the warning.
  const shop = {
    ...file.services.web,
    healthcheck,
    command: ["sh", "-c", SERVER],
    deploy: { replicas: 1 },
    volumes: ["./uploads:/uploads"],
  };
  const saveShop = (web: object) =>
    reader.save(
      "../compose.yaml",
      stringify({ ...file, services: { ...file.services, web: { ...shop, ...web } } }),
    );
  const blog = { build: ".", healthcheck, "x-ports": ["blog.example.org:8000/https"] };
  await reader.save("../blog.yaml", stringify({ services: { web: blog } }));

  const endings: [string, RegExp][] = [];
  for (const stacks of ["one", "two"]) {
    if (stacks === "two") {
      await reader.configure(WITH_BLOG, "prod");
      await saveShop({});
      await deploy("succeeds");
    }

    for (const { name, outcome, web, ending } of RELEASES) {
      await saveShop(web);
      await reader.save("../VERSION", `${stacks}-${name}`);
      const screen = await recordingEvents(reader, `${stacks}-${name}`, () => deploy(outcome));
      endings.push([
        screen
          .replace(/\nexit \d+\s*$/, "")
          .split("\n")
          .slice(-15)
          .join("\n"),
        ending,
      ]);
    }
  }
  for (const [lastLines, expected] of endings) assert.match(lastLines, expected);
}
