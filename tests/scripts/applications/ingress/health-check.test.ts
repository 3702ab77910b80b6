/** A real Traefik with users' rules: what the load balancer's health check gets, and what a manager makes of the site. */
import { once } from "node:events";
import * as http from "node:http";
import { connect } from "node:net";

import { execa } from "execa";

import { CHECK_PATH } from "../../../../components/applications/ingress/health-check";
import { traefikSettings } from "../../../../components/applications/ingress/traefik";
import { SCRIPTS } from "../../../../components/common/scripts-folder";
import { needing } from "../../../needs";
import { RoutedSwarm } from "../../helpers/routed-swarm";
import { BALANCER, HOST, Loopback, responseTo, waitFor } from "../../helpers/traefik";

const withTraefik = needing("traefik", "python");
const OFFICE = "192.0.2.7";
const MIDDLEWARES = {
  "id.headers.customResponseHeaders.X-Route-Id": "own",
  "office.ipAllowList.sourceRange": `${OFFICE}/32`,
  "hidden.ipAllowList.sourceRange": `${OFFICE}/32`,
  "hidden.ipAllowList.rejectStatusCode": "404",
  "login.basicAuth.users": "me:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=",
  "loop.redirectRegex.regex": "^https?://([^/]+)/.*",
  "loop.redirectRegex.replacement": "https://$1/",
  "prefix.addPrefix.prefix": "/lost",
};
const withMiddleware = (name: string) => `--entryPoints.http.http.middlewares=${name}@swarm`;
const JUDGE = `import json, sys
from checks.proxy import Proxy
from deploy.inspect.urls import Urls
from model.spec import ServiceSpec
from model.traefik import Route
proxy = Proxy(ServiceSpec(json.loads(sys.argv[1])))
(url,) = Urls(None, None, proxy).of_routes([Route("${HOST}", "shop_web", ("own",))])
print("fails" if url.visit().fails(had_page=True) else "works")`;

let loopback: Loopback;
beforeEach(() => (loopback = new Loopback()));
afterEach(() => loopback.close());

/** @param status - What a visitor outside the office gets. */
async function start(flags: string[], status: number, labels: object = {}) {
  const server = http.createServer(({ url }, response) => response.writeHead(url === "/" ? 200 : 404).end());
  const port = await loopback.serve(server);
  const swarm = new RoutedSwarm(port);
  const settings = traefikSettings({ form: { trusted: "", address: "" }, timeoutSeconds: 600, flags });
  swarm.put({ Name: "in_traefik", Labels: settings.labels });
  swarm.put({
    Name: "shop_web",
    Labels: {
      "traefik.enable": "true",
      "traefik.http.routers.shop.rule": `Host(\`${HOST}\`)`,
      "traefik.http.routers.shop.middlewares": "id",
      "traefik.http.services.shop.loadBalancer.server.port": String(port),
      ...Object.fromEntries(
        Object.entries(MIDDLEWARES).map(([key, value]) => [`traefik.http.middlewares.${key}`, value]),
      ),
      ...labels,
    },
  });
  const proxy = await loopback.startProxy({ hasBalancer: true, port, engine: swarm.server, flags, status });
  const proxyPort = proxy.ports[8480] ?? 0;

  /** Sends a request from the load balancer's address. @param client - The addresses in the PROXY protocol's header. */
  const fromBalancer = async (path: string, client?: string) => {
    const createConnection = () => {
      const socket = connect({ host: "127.0.0.1", port: proxyPort, localAddress: BALANCER });
      if (client) socket.write(`PROXY ${client}\r\n`);
      return socket;
    };
    return (await responseTo(http.get({ path, headers: { host: HOST }, createConnection }))).resume()
      .statusCode;
  };
  const check = () => fromBalancer(CHECK_PATH, from(BALANCER));
  const judge = async () => {
    const spec = {
      TaskTemplate: { ContainerSpec: { Args: settings.flags } },
      EndpointSpec: { Ports: [{ PublishedPort: proxyPort, TargetPort: 1, Protocol: "tcp" }] },
    };
    const options = { env: { PYTHONPATH: SCRIPTS }, timeout: 60_000 };
    return (await execa("python3", ["-B", "-c", JUDGE, JSON.stringify(spec)], options)).stdout;
  };
  const checkBecomes = (expected: number) =>
    waitFor(`the health check to get ${expected}`, proxy.process, async () => (await check()) === expected);
  return { proxy, fromBalancer, checkBecomes, judge };
}

const from = (address: string) => `TCP4 ${address} 127.0.0.1 40000 443`;

describe.each([
  [withMiddleware("office"), 403, "works"],
  [withMiddleware("hidden"), 404, "works"],
  [withMiddleware("login"), 401, "works"],
  [withMiddleware("loop"), 302, "fails"],
  [withMiddleware("prefix"), 404, "fails"],
  [withMiddleware("missing"), 404, "fails"],
  ["--entryPoints.http.http.redirections.entryPoint.to=:443", 418, "fails"],
  ["--entryPoints.http.http.tls=true", 404, "fails"],
])("%s", (flag, status, verdict) => {
  withTraefik(`does not apply to the health check, and the site ${verdict}`, async () => {
    const { checkBecomes, judge } = await start([flag], status);
    await checkBecomes(200);
    expect(await judge()).toBe(verdict);
  });
});

withTraefik("no router in a user's labels takes the health check", async () => {
  const { checkBecomes } = await start([], 401, {
    "traefik.http.routers.all.rule": "PathPrefix(`/`)",
    "traefik.http.routers.all.priority": "9000000000000001",
    "traefik.http.routers.all.middlewares": "login",
  });
  await checkBecomes(200);
});

withTraefik("a health check that ends with a reset leaves no error in the log", async () => {
  const { proxy } = await start(["--log.level=DEBUG", "--log.noColor=true"], 200);
  const socket = connect({ host: "127.0.0.1", port: proxy.ports[8480] ?? 0, localAddress: BALANCER });
  socket.write(`PROXY ${from(BALANCER)}\r\nGET ${CHECK_PATH} HTTP/1.1\r\nHost: ${HOST}\r\n\r\n`);
  expect(String((await once(socket, "data"))[0])).toMatch(/^HTTP\/1.1 200/);
  socket.resetAndDestroy();

  const report = () => /.*Error while handling TCP connection.*/.exec(proxy.log())?.[0];
  await waitFor("the reset", proxy.process, () => Promise.resolve(report() !== undefined));
  expect(report()).toMatch(/ DBG /);
});

withTraefik("only the load balancer's own requests skip the allow list, and they reach no site", async () => {
  const { proxy, fromBalancer, checkBecomes } = await start([withMiddleware("office")], 403);
  for (const header of [from(BALANCER), "UNKNOWN", undefined]) {
    expect(await fromBalancer(CHECK_PATH, header)).toBe(200);
    expect(await fromBalancer("/", header)).toBe(404);
  }
  expect(await fromBalancer("/", from(OFFICE))).toBe(200);
  for (const path of ["/", CHECK_PATH]) expect(await fromBalancer(path, from("192.0.2.8"))).toBe(403);

  // A stopping proxy fails the check, and still serves.
  proxy.process.nodeChildProcess.kill("SIGTERM");
  await checkBecomes(503);
  expect(await fromBalancer("/", from(OFFICE))).toBe(200);
});
