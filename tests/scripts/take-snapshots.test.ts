import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";

import { FakeHost } from "./helpers/fake-host";

let server: Server;
afterEach(() => void server.close());

const LONG_AGO = "2026-01-01T00:00:00Z";
const own = (count: number) =>
  Array.from({ length: count }, (_, i) => ({
    id: `own-${i}`,
    name: `data-scheduled-202601${10 + i}-000000`,
    created_at: LONG_AGO,
  }));
const byHand = (count: number, created_at = LONG_AGO) =>
  Array.from({ length: count }, (_, i) => ({ id: `hand-${i}`, name: `data-before-${i}`, created_at }));

/** Takes a snapshot of a volume that has these, and returns what was changed. */
async function take(snapshots: object[], KEEP: number, refusal = 0) {
  const changes: string[] = [];
  server = createServer(({ method = "", url = "", headers }, response) => {
    if (method !== "GET") changes.push(`${method} ${url.replace("/v2/volumes/", "")}`);
    // Cloudflare refuses Python's own User-Agent.
    const status = headers["user-agent"]?.startsWith("Python")
      ? 403
      : method === "POST" && refusal
        ? refusal
        : 200;
    response.writeHead(status).end(JSON.stringify(status === 200 ? { snapshots } : {}));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const host = new FakeHost().manager().node("control-node", { Role: "manager", Reachability: "reachable" });
  Object.assign(host.engine.node("control-node").ManagerStatus ?? {}, { Leader: true });
  const ENDPOINT = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { code, stderr } = await host.run("take-snapshots", {
    CLUSTER: "the-cluster",
    ENDPOINT,
    TOKEN: "TOKEN",
    KEEP,
    VOLUMES: { data: "id" },
  });
  return { code, stderr, changes };
}

const TAKE = "POST id/snapshots";
const remove = (i: number) => `DELETE snapshots/own-${i}`;

test.each<[string, object[], number, string[]]>([
  ["there is room", own(2), 7, [TAKE]],
  [
    "the oldest ones go, but none that was taken by hand",
    [...own(3), ...byHand(2)],
    2,
    [TAKE, remove(1), remove(0)],
  ],
  ["the oldest one goes first if the volume has 25", [...own(24), ...byHand(1)], 24, [remove(0), TAKE]],
])("a snapshot is taken: %s", async (_, snapshots, keep, changes) => {
  expect(await take(snapshots, keep)).toMatchObject({ code: 0, changes });
});

const now = () => new Date().toISOString();
test.each<[string, () => object[], number, RegExp, string[]]>([
  ["the token lacks a scope", () => own(3), 403, /403.*check volumeSnapshots.token/, [TAKE]],
  ["DigitalOcean fails", () => own(3), 500, /500(?!.*token)/, [TAKE]],
  [
    "the last one is too young",
    () => byHand(1, now()),
    429,
    /429(?!.*token).*one snapshot of a volume every 10 minutes/,
    [TAKE],
  ],
  [
    "it is too young, and the volume has 25",
    () => [...own(24), ...byHand(1, now())],
    0,
    /every 10 minutes/,
    [],
  ],
  [
    "all others were taken by hand",
    () => [...own(1), ...byHand(24)],
    0,
    /at most 25 snapshots; delete some/,
    [],
  ],
])("none is deleted if %s", async (_, snapshots, refusal, reason, changes) => {
  expect(await take(snapshots(), 1, refusal)).toEqual({
    code: 1,
    stderr: expect.stringMatching(reason) as string,
    changes,
  });
});
