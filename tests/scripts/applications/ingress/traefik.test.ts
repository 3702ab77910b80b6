import * as assert from "node:assert/strict";
import { once } from "node:events";
import * as http from "node:http";
import { json, text } from "node:stream/consumers";
import { TLSSocket } from "node:tls";

import { needing } from "../../../needs";
import { HOST, Loopback, responseTo, waitFor } from "../../helpers/traefik";

const withTraefik = needing("traefik");
const FORGED = "192.0.2.1";

let loopback: Loopback;
beforeEach(() => (loopback = new Loopback()));
afterEach(() => loopback.close());

interface Echo {
  url: string;
  headers: Record<string, string>;
}
const serveEcho = () =>
  loopback.serve(
    http.createServer(({ url, headers }, response) => response.end(JSON.stringify({ url, headers }))),
  );

async function startEcho(hasBalancer: boolean, flags?: string[]) {
  const proxy = await loopback.startProxy({ hasBalancer, flags, port: await serveEcho() });
  const echo = async (options: http.RequestOptions) => (await json(await proxy.send(options))) as Echo;
  return { ...proxy, echo };
}

describe.each([
  ["behind a load balancer", true, "http"],
  ["without a load balancer", false, "https"],
])("%s", (_, hasBalancer, entryPoint) => {
  withTraefik("a query keeps its meaning, and a path loses only repeated slashes and dots", async () => {
    const { echo } = await startEcho(hasBalancer);
    const { url } = await echo({ path: "/a%2Fb;v=1?ids=pages;1,pages;2&q=a+b%26c" });
    expect(url.split("?")[0]).toBe("/a%2Fb;v=1");
    expect([...new URLSearchParams(url.split("?")[1])]).toEqual([
      ["ids", "pages;1,pages;2"],
      ["q", "a b&c"],
    ]);

    for (const path of ["/?b=2&a=1&a=&c", "/?sale=100%&to=https://x.test//a", "/%25%3F%23%5C%3B?a[]=%3B"])
      expect((await echo({ path })).url).toBe(path);
    expect((await echo({ path: "/https://x.test/a//b/../c" })).url).toBe("/https:/x.test/a/c");
  });

  withTraefik("no spelling of a forwarding header gets through, but other headers do", async () => {
    const { echo } = await startEcho(hasBalancer);
    const spellings = (name: string, separators: string) => {
      const [x, second, third] = name.split("-");
      return separators
        .split("")
        .flatMap(a => separators.split("").map(b => `${x}${a}${second}${b}${third}`));
    };
    const forged = [
      "Forwarded",
      "x.REAL_ip",
      ...["X-Real-Ip", "X-Forwarded-For"].flatMap(name => spellings(name, "-_.!#$%&'*+^`|~")),
      ...["Host", "Proto", "Port", "Prefix", "Server", "Uri", "Method"].flatMap(word =>
        spellings(`X-Forwarded-${word}`, "-_."),
      ),
    ];
    const others = { api_key: "1", "x.trace.id": "2", x_forwarded_by: "3" };
    const sent = { ...Object.fromEntries(forged.map(name => [name, FORGED])), ...others };

    const { headers } = await echo({ headers: sent });
    expect(Object.keys(headers).filter(name => headers[name]?.includes(FORGED))).toEqual([]);
    expect(headers).toMatchObject({
      ...others,
      "x-real-ip": "127.0.0.1",
      "x-forwarded-for": "127.0.0.1",
      "x-forwarded-host": HOST,
      "x-forwarded-proto": "https",
      "x-forwarded-port": "443",
    });
  });

  withTraefik("the proxy closes an idle connection before gunicorn would", async () => {
    const server = http.createServer({ keepAliveTimeout: 0 }, (_, response) => response.end());
    const proxy = await loopback.startProxy({
      hasBalancer,
      flags: ["--log.level=DEBUG"],
      port: await loopback.serve(server),
    });
    const requested = once(server, "request") as Promise<[http.IncomingMessage]>;
    await text(await proxy.send({ method: "POST" }, "a=1"));
    const [{ socket }] = await requested;

    await waitFor("the proxy to close the connection", proxy.process, () => Promise.resolve(socket.closed));

    // The log has the timeout that Traefik has understood, so the test needs no clock. Gunicorn waits for 2 s.
    proxy.process.kill("SIGKILL");
    expect((await proxy.process).all).toContain('"idleConnTimeout":"1s"');
  });

  withTraefik("a user's flags trust a CDN, and replace a default", async () => {
    const { echo } = await startEcho(hasBalancer, [
      `--entryPoints.${entryPoint}.forwardedHeaders.trustedIPs=198.51.100.0/24,127.0.0.1`,
      `--entrypoints.${entryPoint}.forwardedheaders.trustedips=2001:db8::/32`,
      `--entrypoints.${entryPoint}.http.middlewares=retry@file`,
      `--entrypoints.${entryPoint}.http.encodequerysemicolons=false`,
    ]);
    const { url, headers } = await echo({ path: "/?a=1;b=2", headers: { "X-Forwarded-For": "203.0.113.5" } });
    expect(headers["x-forwarded-for"]).toBe("203.0.113.5, 127.0.0.1");
    expect(headers["x-forwarded-port"]).toBe("443");
    expect(url).toBe("/?a=1&b=2");
  });
});

withTraefik("the redirect to HTTPS keeps the query", async () => {
  const { ports } = await startEcho(false);
  const options = { host: "127.0.0.1", port: ports[80], path: "/?ids=a;1", headers: { host: HOST } };
  const { headers } = (await responseTo(http.get({ ...options, agent: false }))).resume();
  expect(new URL(headers.location ?? "").search).toBe("?ids=a;1");
});

withTraefik("without a load balancer, an open stream delays a stopping proxy by only a second", async () => {
  const server = http.createServer(({ url }, response) =>
    url === "/" ? response.end() : response.write("a"),
  );
  const { process, send } = await loopback.startProxy({
    hasBalancer: false,
    flags: ["--log.level=DEBUG"],
    port: await loopback.serve(server),
  });
  const stream = text(await send({ path: "/events" }));
  // The method of execa would send SIGKILL five seconds later.
  process.nodeChildProcess.kill("SIGTERM");
  await expect(stream).rejects.toThrow("aborted");

  // Each entry point logs how long it waits, so the test needs no clock.
  const { all, exitCode } = await process;
  const waits = [...all.matchAll(/Waiting (\S+) seconds before killing connections/g)];
  expect(waits.map(([, time]) => time)).toEqual(["1s", "1s"]);
  expect(exitCode).toBe(0);
});

needing(
  "traefik",
  "pebble",
  "openssl",
)("a new certificate has a P-256 key", async () => {
  const authority = await loopback.startPebble();
  const { process, send } = await loopback.startProxy({
    hasBalancer: false,
    authority,
    port: await serveEcho(),
  });
  const certificate = async () => {
    const response = await send();
    assert.ok(response.socket instanceof TLSSocket);
    const found = response.socket.getPeerCertificate();
    response.resume();
    return found;
  };
  await waitFor("a certificate", process, async () => (await certificate()).subjectaltname === `DNS:${HOST}`);
  expect((await certificate()).nistCurve).toBe("P-256");
});
