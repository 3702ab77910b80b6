import { readCompose } from "../../../../../../components/applications/stack/compose/compose";

function read(web: object, others: object = {}) {
  const services = { web: { image: "i", ...web }, ...others };
  const compose = readCompose({
    name: "shop",
    files: [JSON.stringify({ services })],
    variables: {},
    profiles: [],
  });
  const { labels = {} } = (compose.file.services.web?.deploy ?? {}) as { labels?: Record<string, string> };
  return { ...compose, labels };
}

test.each([
  [" Shop.Example.com.:8000/HTTPS ", "shop.example.com", "shop_example_com", "Host(`shop.example.com`)"],
  [
    "example.com/API/v1.0/:8000",
    "example.com/API/v1.0",
    "example_com__API__v1_0",
    "Host(`example.com`) && (Path(`/API/v1.0`) || PathPrefix(`/API/v1.0/`))",
  ],
  ["example.com/:8000/https", "example.com", "example_com", "Host(`example.com`)"],
  ["*.example.com:8000", "*.example.com", "_example_com", "HostRegexp(`^[^.]+\\.example\\.com$`)"],
])("%s is a route", (text, url, router, rule) => {
  const { errors, urls, labels } = read({ "x-ports": [text] });
  expect({ errors, urls }).toEqual({ errors: [], urls: { [url]: "web" } });
  expect(labels[`traefik.http.routers.${router}.rule`]).toBe(rule);
});

test.each([
  ["example.com:8000/api", /A path goes before the port/],
  ["https://example.com:8000", /must be a host name and the container's port/],
  ["example.com/api/*:8000", /matches everything below it/],
  ["example.com/a`)||Path(`/b:8000", /a path may have at most/],
  ["example.com/../a:8000", /a path may have at most/],
  ["example.com//a:8000", /a path may have at most/],
  ["a*.example.com:8000", /the whole first part/],
  ["*.com:8000", /the whole first part/],
])("%s is refused", (text, reason) => {
  expect(read({ "x-ports": [text] }).errors).toEqual([
    { path: "compose: services.web.x-ports[0]", reason: expect.stringMatching(reason) as string },
  ]);
});

test("two paths with one router name are refused", () => {
  const { errors } = read(
    { "x-ports": ["a.org/v1.0:80"] },
    { api: { image: "i", "x-ports": ["a.org/v1_0:80"] } },
  );
  expect(errors[0]?.reason).toMatch(/too similar to a.org\/v1.0, which services.web already uses/);
});

test("Traefik labels under `labels` apply if they are about the routes, and get a warning otherwise", () => {
  const own = {
    "traefik.http.routers.a_org.middlewares": "login",
    "traefik.http.middlewares.login.basicauth.users": "me",
  };
  const laptop = { "traefik.enable": "true", "traefik.http.routers.web.rule": "Host(`web.localhost`)" };
  const { labels, warnings, file } = read({ "x-ports": ["a.org:80"], labels: { ...own, ...laptop } });
  expect(labels).toMatchObject(own);
  expect(Object.keys(labels).join()).not.toContain("routers.web");
  expect(warnings).toEqual([
    expect.stringMatching(/^services.web.labels: Traefik ignores traefik.http.routers.web.rule here/),
  ]);
  // Other labels of the container would restart it.
  expect(file.services.web?.labels).toEqual({ ...own, ...laptop });
  expect(read({ labels: laptop }).warnings).toEqual([expect.stringContaining("traefik.enable and 1 more")]);
});

test("`x-ports` becomes a router, and the service keeps its own network", () => {
  const { file } = read({ "x-ports": "Shop.Example.com.:8000/https" });
  expect(file.services.web).toEqual({
    image: "i",
    networks: { default: {}, "zz-ingress": {} },
    deploy: {
      labels: {
        "traefik.enable": "true",
        "digitalocean-swarm.routes": "shop.example.com",
        "traefik.http.routers.shop_example_com.rule": "Host(`shop.example.com`)",
        "traefik.http.routers.shop_example_com.service": "shop_example_com",
        "traefik.http.services.shop_example_com.loadBalancer.server.port": "8000",
      },
    },
  });
});

test.each([
  ...["a`) || Host(`b.org", 'a"b.org', "a'b.org", "a b.org", "localhost", "ü.org"].map(host => [
    [`${host}:80`],
    "has no valid host name",
  ]),
  [["a.org"], "must be a host name and the container's port"],
  [["https://a.org:80"], "must be a host name and the container's port"],
  [["a.org:80/tcp"], "the ingress serves only `/https`"],
  [["a.org:80", "A.org:81"], "has a host name that services.web already uses"],
])("the `x-ports` %j are refused", (routes, reason) => {
  expect(read({ "x-ports": routes }).errors.map(fault => fault.reason)).toEqual([
    expect.stringContaining(String(reason)),
  ]);
});
