/** An application for the scenarios of the ingress, and clients for it. */
import * as assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import * as path from "node:path";
import type { Duplex } from "node:stream";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

import type { Site } from "../clients/https";

export const DOMAIN = "example.org";
const SCRIPT = readFileSync(path.join(__dirname, "server.sh"), "utf8").replaceAll("$", "$$$$");

/** Returns a service whose page begins with its name. It has a health check, so that an update loses no request. */
export const server = (urls: readonly string[], more: object = {}, port = 8000) => ({
  image: "lab/workload:1",
  init: true,
  command: `nc -ll -p ${port} -e sh /server.sh`,
  environment: { SERVICE: "{{.Service.Name}}" },
  configs: [{ source: "server", target: "/server.sh" }],
  healthcheck: { test: `wget -q -O /dev/null 127.0.0.1:${port}`, interval: "5s", start_period: "5m" },
  "x-ports": urls.map(url => `${url}:${port}`),
  ...more,
});

/** Returns a compose file with such services. */
export const fileOf = (services: object, more: object = {}) => ({
  services,
  configs: { server: { content: SCRIPT } },
  ...more,
});

function send({ name, address, ca }: Site, url: string, method = "GET", headers: object = {}) {
  const options = { servername: name, ca, method, headers: { host: name, ...headers }, agent: false };
  return request(`https://${address}${url}`, { ...options, signal: AbortSignal.timeout(200_000) });
}

async function answerTo(sent: ReturnType<typeof send>): Promise<string> {
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  return `${response.statusCode} ${await text(response)}`;
}

/** Returns the status and the page. */
export const visit = (site: Site, url = "/", headers: object = {}): Promise<string> =>
  answerTo(send(site, url, "GET", headers).end());

/** Uploads a kilobyte each second, and returns the status and the number of bytes that have arrived. */
export async function upload(site: Site, seconds: number): Promise<string> {
  const sent = send(site, "/upload", "POST", { "content-length": seconds * 1000 });
  const write = async () => {
    for (let i = 0; i < seconds && !sent.destroyed; i++) {
      await sleep(1000);
      sent.write("x".repeat(1000));
    }
    sent.end();
  };
  return (await Promise.all([answerTo(sent), write()]))[0];
}

/** Asserts that a websocket still echoes a frame after it was idle. */
export async function idleWebsocket(site: Site, seconds: number): Promise<void> {
  const sent = send(site, "/websocket", "GET", {
    connection: "Upgrade",
    upgrade: "websocket",
    "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==",
    "sec-websocket-version": "13",
  });
  const [, socket] = (await once(sent.end(), "upgrade")) as [unknown, Duplex];
  const echoed = Promise.race([once(socket, "data"), once(socket, "close")]);
  await sleep(seconds * 1000);
  const ping = Buffer.from([0x89, 0x80, 1, 2, 3, 4]);
  if (socket.writable) socket.write(ping);
  assert.deepEqual(await echoed, [ping], "the websocket was closed");
  socket.destroy();
}
