import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer as createPlainServer, type RequestListener } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { urlProblems, urlTable, withAssetProblem } from "../../../commands/verbs/status/urls";
import { lookUp } from "../../../components/network/name-lookup";
import { httpRanges } from "../../../components/network/ports";
import { checkPort, checkUrl, isProxyUp } from "../../../components/network/url-check";
import { needing } from "../../needs";

const test = needing("openssl");

jest.mock("../../../components/network/name-lookup");

const DAY_MS = 86_400_000;
const ROUTE = { url: "https://shop.example.org/api", service: "shop_web", ids: ["own"] };
const PROXIED = { via: "1.1 traefik", "x-route-id": "own" };
let server: Server;
let answer: { status: number; headers: Record<string, string>; login?: number };
let asked: string;
/** Statuses that the next requests get instead. 0 closes the connection. */
let statuses: number[] = [];
const respond: RequestListener = (request, response) => {
  asked = `${request.headers.host}${request.url}`;
  const isLogin = request.url?.startsWith("/login") && request.headers.cookie === "visit=1";
  const status = isLogin ? answer.login : (statuses.shift() ?? answer.status);
  if (status) response.writeHead(status, answer.headers).end();
  else response.destroy();
};
const address = () => `127.0.0.1:${(server.address() as AddressInfo).port}`;

beforeAll(async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "urls-"));
  const file = path.join(folder, "key.pem");
  const key = ["-newkey", "rsa:2048", "-nodes", "-keyout", file];
  const names = ["-subj", "/CN=test", "-addext", "subjectAltName=DNS:*.example.org"];
  const pem = execFileSync("openssl", ["req", "-x509", "-days", "60", ...key, ...names], { stdio: "pipe" });
  const privateKey = readFileSync(file);
  rmSync(folder, { recursive: true });
  server = createServer({ key: privateKey, cert: pem }, respond);
  await once(server.listen(0, "127.0.0.1"), "listening");
});
afterAll(() => void server.close());
beforeEach(() => {
  answer = { status: 200, headers: PROXIED };
  pointsTo(["127.0.0.1"]);
});

function pointsTo(addresses: string[]): void {
  jest.mocked(lookUp).mockImplementation((_, type) => Promise.resolve(type === "A" ? addresses : []));
}

async function problems(kind: string, route = ROUTE, now?: Date): Promise<string> {
  const status = await checkUrl(route, address(), now);
  return status.problems.flatMap(problem => (problem.kind === kind ? problem.what : [])).join();
}

test("a maintenance page is no failure, and a server that is not trusted never gets the pass", async () => {
  answer = { status: 503, headers: { ...PROXIED, "x-route-id": "maintenance-page" } };
  const received: unknown[] = [];
  const record: RequestListener = ({ headers }) => void received.push(headers["x-route-pass"]);
  server.on("request", record);
  const status = await checkUrl({ ...ROUTE, findPass: () => Promise.resolve("secret") }, address());
  server.off("request", record);

  expect(received).toEqual([undefined]);
  expect(status.problems.map(({ kind }) => kind)).toEqual(["setup", "trust"]);
  expect(status.problems[0]?.what).toMatch(
    /shows a maintenance page, so this machine has not checked shop_web/,
  );
});

test.each([
  [404, PROXIED, /^$/],
  [401, PROXIED, /^$/],
  [404, {}, /responds with 404, and the request does not reach shop_web/],
  [503, {}, /responds with 503, and the request does not reach/],
  [200, { ...PROXIED, "x-route-id": "other" }, /reaches a service other than/],
  [200, { via: "1.1 traefik" }, /reaches a service other than/],
  [502, PROXIED, /shop_web does not respond to the proxy/],
])("the answer %d with %j", async (status, headers, expected) => {
  answer = { status, headers };
  expect(await problems("answer")).toMatch(expected);
  expect(asked).toBe("shop.example.org/api");
});

test.each([500, 503])("the service's own %d is a problem, unless the route allows it", async status => {
  answer = { status, headers: PROXIED };
  expect([await problems("answer"), await problems("status")]).toEqual([
    "",
    `${ROUTE.url} responds with ${status}`,
  ]);
  const allowing = { ...ROUTE, allows5xx: true };
  expect(await problems("status", allowing)).toBe("");
});

test("a service of an earlier version responds without an ID", async () => {
  const route = { ...ROUTE, ids: [] };
  expect(await problems("answer", route)).toMatch(/a service other than/);
  answer = { status: 200, headers: { via: "1.1 traefik" } };
  expect(await problems("answer", route)).toBe("");
});

test("a name must point to the ingress, and to nothing else", async () => {
  expect(await problems("dns")).toBe("");
  pointsTo(["127.0.0.1", "192.0.2.9"]);
  expect(await problems("dns")).toBe("shop.example.org points to 192.0.2.9, not to the ingress");
  pointsTo([]);
  expect(await problems("dns")).toBe("shop.example.org has no DNS record yet");
});

test("a certificate must be trusted, for the name, and renewed in time", async () => {
  const inDays = (days: number) => new Date(Date.now() + days * DAY_MS);
  expect(await problems("trust")).toMatch(/does not trust the certificate/);
  expect(await problems("trust", { ...ROUTE, url: "https://example.net" })).toMatch(/has no certificate/);
  expect(await problems("expiry", ROUTE, inDays(40))).toBe("");
  expect(await problems("expiry", ROUTE, inDays(50))).toMatch(/expires on/);
  expect(await problems("expiry", ROUTE, inDays(70))).toMatch(/has expired/);
});

test.each([
  [false, /logs traefik/, /restart traefik/, /`domains`|upload/],
  [true, /`domains`/, /upload a new one/, /traefik/],
])(
  "the advice for a certificate fits the ingress (load balancer: %s)",
  async (hasBalancer, missing, expiring, unfit) => {
    const adviceFor = async (url: string) => {
      const status = await checkUrl(
        { ...ROUTE, url, hasBalancer },
        address(),
        new Date(Date.now() + 70 * DAY_MS),
      );
      return status.problems.map(({ todo }) => todo).join();
    };
    const advice = [await adviceFor("https://example.net"), await adviceFor(ROUTE.url)];
    expect(advice).toEqual([expect.stringMatching(missing), expect.stringMatching(expiring)]);
    expect(advice.join()).not.toMatch(unfit);
  },
);

test("status lists a URL, and fails only for what nobody can have meant", async () => {
  const wrong = async (url: string) =>
    urlProblems([await checkUrl({ ...ROUTE, url }, address())]).filter(({ mayBeMeant }) => !mayBeMeant);
  expect(await wrong("https://*.example.org")).toEqual([]);
  expect(await wrong("https://example.net")).toHaveLength(1);
  pointsTo([]);
  expect(await wrong("https://example.net")).toEqual([]);
  expect(urlTable([await checkUrl(ROUTE, address())], new Date())).toMatch(
    /api +shop_web +200 +\d+ ms +[\d-]{10} \(in 59 days\)/,
  );
});

test.each([
  [200, true, [false]],
  [200, false, [true]],
  [undefined, false, []],
])("the assets of a page with status %s, if most of them fail: %s", (status, mostlyFail, mayBeMeant) => {
  const assets = [
    { url: "https://*.example.org", mostlyFail: true, what: "another page", todo: "" },
    { url: ROUTE.url, mostlyFail, what: "this page", todo: "" },
  ];
  const page = withAssetProblem({ ...ROUTE, status, problems: [] }, assets);
  expect(urlProblems([page]).map(cause => cause.mayBeMeant)).toEqual(mayBeMeant);
});

test("a host's problems are reported once, and the problems of each path separately", async () => {
  pointsTo([]);
  answer.status = 500;
  const urls = await Promise.all(
    ["a", "b"].map(page => checkUrl({ ...ROUTE, url: `https://example.net/${page}` }, address())),
  );
  expect(urlProblems(urls).map(({ what }) => what)).toEqual([
    "https://example.net/a responds with 500",
    "example.net has no DNS record yet",
    "example.net has no certificate yet",
    "https://example.net/b responds with 500",
  ]);
});

test("if another service responds, the advice begins with the tasks", async () => {
  answer.headers = { ...PROXIED, "x-route-id": "other" };
  const status = await checkUrl(ROUTE, address());
  expect(status.problems[0]?.todo).toMatch(/shop_web has a task.*If shop_web has a task, narrow/);
});

test.each([
  [404, {}],
  [503, { ...PROXIED, "x-route-id": "unavailable" }],
])("without a route (%d), the advice names the service's log before the proxy's", async (status, headers) => {
  answer = { status, headers };
  const { problems } = await checkUrl(ROUTE, address());
  expect(problems[0]?.todo).toMatch(/^[^`]*`digitalocean-swarm logs shop_web`.*logs traefik/);
});

test.each([
  [200, PROXIED, true],
  [403, PROXIED, true],
  [503, PROXIED, false],
  [404, {}, false],
  [503, {}, false],
])("whether %d with %j shows that the proxy is up: %s", async (status, headers, isUp) => {
  answer = { status, headers };
  expect(await isProxyUp("check.invalid", "/", address())).toBe(isUp);
});

test("the time limits are those of the alerts", async () => {
  const limits = JSON.parse(readFileSync(path.join(__dirname, "../../url-limits.json"), "utf8")) as object;
  const timeout = jest.spyOn(AbortSignal, "timeout").mockImplementation(() => AbortSignal.abort());
  const secondsOf = async (check: Promise<unknown>) => {
    await check;
    return Number(timeout.mock.lastCall?.[0]) / 1000;
  };
  const port = { port: (server.address() as AddressInfo).port, service: "shop_web" };

  const requestSeconds = await secondsOf(checkUrl(ROUTE, address()));
  const portSeconds = await secondsOf(checkPort({ ...port, isHttp: true }, "127.0.0.1"));
  const shortSeconds = await secondsOf(checkPort({ ...port, isHttp: false }, "127.0.0.1"));
  timeout.mockRestore();
  expect([{ requestSeconds, shortSeconds }, portSeconds]).toEqual([limits, requestSeconds]);
});

/** nodes-program/tests/checks/test_urls.py gives the same cases to the alerts, for which a warning is no problem. */
const CASES = JSON.parse(readFileSync(path.join(__dirname, "../../url-cases.json"), "utf8")) as ({
  name: string;
  statuses: number[];
  headers: Record<string, string>;
  /** The status of /login, for a request with its cookie. */
  login?: number;
  result: string;
} & Partial<Record<"allows5xx" | "needsPage" | "isPort" | "hasCertificate" | "pointsHere", boolean>>)[];

test.each(CASES)(
  "$name",
  async ({ allows5xx, needsPage, isPort, hasCertificate = true, pointsHere = true, ...given }) => {
    statuses = given.statuses.slice(0, -1);
    answer = { status: given.statuses.at(-1) ?? 0, headers: given.headers, login: given.login };
    if (!pointsHere) pointsTo([]);
    const plain = createPlainServer(respond);
    await once(plain.listen(0, "127.0.0.1"), "listening");
    const route = {
      ...ROUTE,
      allows5xx,
      needsPage,
      url: `https://shop.example.${hasCertificate ? "org" : "net"}`,
    };
    const { port } = plain.address() as AddressInfo;
    const status = await (isPort ? checkPort({ ...route, port }, "127.0.0.1") : checkUrl(route, address()));
    plain.close();
    const causes = urlProblems(status ? [status] : []).filter(({ what }) => !what.includes("does not trust"));
    const error = causes.find(({ mayBeMeant }) => !mayBeMeant);
    if (error) expect(`${error.what}. ${error.todo}`).toContain(given.result);
    expect(error ? "error" : causes.length > 0 ? "warning" : "ok").toBe(
      ["ok", "warning"].includes(given.result) ? given.result : "error",
    );
  },
);

test("the alerts get the open ports without those of databases", () => {
  const toAll = ["80/tcp", "81/udp", "5432/tcp", "6000-7000/tcp"];
  expect(httpRanges({ toAll, toSome: ["82/tcp"] }).join(" ")).toBe("80,80 6000,6378 6380,7000");
});
