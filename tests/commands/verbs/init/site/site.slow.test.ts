import type { Flags } from "../../../../../commands/verbs/init/questions";
import { built, interview, plainText, printed, type Typed } from "../../../helpers/init";

describe("further ports", () => {
  const FILES = {
    "compose.yaml": built("", 'api: { image: api, ports: ["4001:4000"] },').replace(
      '3000"',
      '3000", "2222:22", "8443:8443/udp"',
    ),
  };

  test.each<[Typed, object, string[]]>([
    [{ Port: ["", "", ""] }, {}, []],
    [{ "Port 2222": ["open"], "Port 8443": ["route", "o"] }, {}, ["2222:22/tcp", "8443:8443/udp"]],
    [{ "Port 4001": ["route"] }, { "api.example.com": "api" }, []],
    [{ "Port 4001": ["route"], "Its address": ["example.com", "/api"] }, { "example.com/api": "api" }, []],
  ])("the answers %j route %j, open %j, and close the others", async (typed, routes, ports) => {
    const { urls, open, containers } = await interview(FILES, { "The service": ["web"], ...typed });
    expect(urls).toEqual({ "example.com": "web", ...routes });
    expect(Object.values(containers).flatMap(container => container.ports)).toEqual(ports);
    expect(open).toEqual(ports.map(port => port.replace(/:\d+/, "")));
  });

  test.each<[Partial<Flags>, string[]]>([
    [{ service: "web:3000" }, []],
    [{ service: "web:3000", applyChanges: true }, []],
    [{ service: "web:3000", applyChanges: false }, []],
    [{ domain: undefined, port: "8080", applyChanges: true }, ["8080/tcp"]],
  ])("--yes with %j opens only %j, and names the others", async (flags, open) => {
    expect((await interview(FILES, {}, { ...flags, yes: true })).open).toEqual(open);
    for (const port of ["2222", "8443", "4001"]) expect(printed).toContain(port);
  });
});

test.each<[Typed, Partial<Flags>, string | undefined, string[], string]>([
  [{ "The proxy": [""] }, {}, undefined, ["80/tcp", "443/tcp"], "needs its own certificate"],
  [{ "The proxy": ["drop"] }, {}, "web", [], "edge: Do not deploy this proxy"],
  [{ "The proxy": ["http"] }, {}, "edge", [], "X-Forwarded-Proto"],
  [{}, { yes: true, service: "edge:80" }, "edge", [], "X-Forwarded-Proto"],
])(
  "with the project's TLS proxy, %j and %j route to %s, and open %j",
  async (typed, flags, front, ports, message) => {
    const compose = built("depends_on: [edge]", 'edge: { image: caddy, ports: ["80:80", "443:443"] },');
    const { urls, open, services, config } = await interview({ "compose.yaml": compose }, typed, flags);
    expect([urls["example.com"], open]).toEqual([front, ports]);
    expect(["edge" in services, "shop:ingress" in config]).toEqual([front !== "web", front !== undefined]);
    expect(printed).toContain(message);
  },
);

describe("the site's address", () => {
  test.each<[object, string, object]>([
    [{ APP_URL: "http://localhost:8080/login" }, "1", { APP_URL: "https://example.com/login" }],
    [{ APP_URL: "http://shop.test" }, "1", { APP_URL: "https://example.com" }],
    [{ APP_URL: "http://localhost:8080" }, "", { APP_URL: "https://example.com" }],
    [{ APP_URL: "http://localhost", NEWS_URL: "https://news.test" }, "", { APP_URL: "https://example.com" }],
    [{ APP_URL: "http://localhost:8080" }, "none", {}],
    [{ SEARCH_URL: "http://localhost:9200", URLS: "http://0.0.0.0:3000", SELF: "http://web:3000" }, "", {}],
    [{ BASE_URL: "replace-me" }, "1", { BASE_URL: "https://example.com" }],
    [
      { NEWS_URL: "https://news.test" },
      "WEBHOOK_URL, web:HOST",
      { WEBHOOK_URL: "https://example.com", HOST: "example.com" },
    ],
  ])("in %j, the answer %j sets %j", async (before, answer, changed) => {
    const { containers } = await interview(
      { "compose.yaml": built(`environment: ${JSON.stringify(before)}`) },
      { "Which variables": [answer] },
    );
    expect(containers.web?.environment).toEqual({ ...before, ...changed });
    expect(printed).toContain("trust X-Forwarded-Proto");
  });

  test("a build argument gets the address of the service that it calls", async () => {
    const compose = built("", 'api: { image: api, ports: ["4001:4000"] },').replace(
      "build: .",
      'build: { args: ["VITE_API=http://127.0.0.1:4001/v1"] }',
    );
    const { builds } = await interview(
      { "compose.yaml": compose },
      { "The service": ["web"], "Port 4001": ["route"], "Which variables": ["1"] },
    );
    expect(builds.web?.args).toEqual({ VITE_API: "https://api.example.com/v1" });
  });

  test.each(["hook?key=Zq8vT1xKp0wLm4N", "Zq8vT1x"])(
    "the path %s from an uncommitted file stays encrypted",
    async rest => {
      const { containers } = await interview(
        {
          "compose.yaml": built("env_file: .env"),
          ".env": `ADMIN_URL=http://localhost:8080/${rest}`,
        },
        { "Which variables": ["1"] },
      );
      expect(containers.web?.environment).toEqual({ ADMIN_URL: `https://example.com/${rest}` });
      expect(plainText()).not.toContain("Zq8");
    },
  );
});
