import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

import { Api } from "../../../commands/common/api";

test.each<["GET" | "POST" | "DELETE", number[], string, number, number]>([
  ["POST", [429, 429], "0", 200, 3],
  ["GET", [500, 429, 503], "0", 200, 4],
  ["DELETE", [502], "soon", 200, 2],
  ["POST", [500], "0", 500, 1],
  ["GET", [403], "0", 403, 1],
  ["GET", [429], "3600", 429, 1],
  ["GET", Array<number>(20).fill(429), "0", 429, 7],
])(
  "a %s that gets %j, with Retry-After: %s, ends with %i after %i requests",
  async (method, statuses, pause, last, count) => {
    const stderr = jest.spyOn(process.stderr, "write").mockReturnValue(true);
    let requests = 0;
    const server = createServer((_, response) =>
      response.writeHead(statuses[requests++] ?? 200, { "retry-after": pause }).end("{}"),
    );
    await once(server.listen(0, "127.0.0.1"), "listening");
    const api = new Api("token", `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    const { status } = await api.request(method, "firewalls").finally(() => server.close());
    expect([status, requests, stderr.mock.calls.length]).toEqual([last, count, count - 1]);
    stderr.mockRestore();
  },
);

test.each([
  [
    "names a key that the client has just created",
    7,
    "7 are invalid key identifiers for Droplet creation.",
    3,
  ],
  ["names another key", 8, "8 are invalid key identifiers for Droplet creation.", 1],
  ["is refused for another reason", 7, "You specified an invalid size for Droplet creation.", 1],
])("a refused request is repeated only for a new resource: it %s", async (_, key, message, count) => {
  const stderr = jest.spyOn(process.stderr, "write").mockReturnValue(true);
  let requests = 0;
  const server = createServer(({ url }, response) =>
    url === "/v2/droplets" && ++requests < 3
      ? response.writeHead(422, { "retry-after": "0" }).end(JSON.stringify({ message }))
      : response.end(JSON.stringify({ ssh_key: { id: 7 } })),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const api = new Api("token", `http://127.0.0.1:${(server.address() as AddressInfo).port}`);

  await api.make("account/keys", {}, "ssh_key");
  await api.request("POST", "droplets", { ssh_keys: [key] }).finally(() => server.close());
  expect(requests).toBe(count);
  stderr.mockRestore();
});
