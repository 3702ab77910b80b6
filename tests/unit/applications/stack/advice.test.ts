/** Advice that needs no action is printed only when its subject changes. */
import * as pulumi from "@pulumi/pulumi";

import { commit, deployShop, type RunOptions, useCheckout } from "../../helpers/deployments";

useCheckout();

const SOCKET = "/var/run/docker.sock:/var/run/docker.sock";

const save = (services: object) =>
  commit({ "compose.yaml": JSON.stringify({ services }), "site/index.html": "hello" });

/** Returns a run with its notes and warnings as one text. */
async function run(options: RunOptions = {}) {
  const info = jest.spyOn(pulumi.log, "info").mockResolvedValue();
  info.mockClear();
  const world = await deployShop({ cluster: {}, ...options });
  return { ...world, said: [...info.mock.calls.map(([text]) => text), ...world.warnings].join("\n") };
}

test.each<[string, object]>([
  ["do not pull the tag `latest` again", { image: "redis:latest" }],
  ["do not pull the tag `latest` again", { image: "redis" }],
  ["ports on 127.0.0.1 are not published", { ports: ["127.0.0.1:80:80"] }],
  ["which the cluster's firewall blocks", { ports: ["9090:80"] }],
  ["sees only the containers of its own node", { volumes: [SOCKET] }],
  ["./site is uploaded", { volumes: ["./site:/site"] }],
  ["Traefik ignores", { labels: { "traefik.enable": "true" } }],
])("%s: %j", async (text, settings) => {
  const subject = { image: "app:1", ...settings };
  save({ web: { image: "web:1" }, first: subject });
  expect((await run({ preview: true })).said).toContain(text);
  const first = await run();
  expect(first.said).toContain(text);
  expect((await run({ last: first, preview: true })).said).not.toContain(text);

  save({ web: { image: "web:2" }, first: subject });
  const second = await run({ last: first });
  expect(second.said).not.toContain(text);

  save({ web: { image: "web:3" }, first: subject });
  expect((await run({ last: second, preview: true })).said).not.toContain(text);
  save({ web: subject });
  expect((await run({ last: second, preview: true })).said).toContain(text);
});

test.each([
  { image: "redis:7" },
  { image: "localhost:5000/redis:7" },
  { image: "redis", pull_policy: "always" },
])("%j gets no advice about `latest`", async cache => {
  save({ cache });
  expect((await run()).said).not.toContain("latest");
});

test("a warning that needs action is repeated", async () => {
  save({ web: { image: "web:1" } });
  const args = { variables: { TOKEN: "1" } };
  expect((await run({ last: await run({ args }), args })).said).toContain(
    "no compose file uses this variable",
  );
});

test("the cluster's advice returns only if its subject returns", async () => {
  const options = (sshFrom: string) => ({
    withoutStack: true,
    cluster: { firewall: { sshFrom: [sshFrom] } },
  });
  const first = await run(options("0.0.0.0/0"));
  expect(first.said).toContain("opens SSH to the world");
  const second = await run({ ...options("0.0.0.0/0"), last: first });
  expect(second.said).not.toContain("opens SSH to the world");

  const closed = await run({ ...options("203.0.113.7/32"), last: second });
  expect((await run({ ...options("0.0.0.0/0"), last: closed })).said).toContain("opens SSH to the world");
});
