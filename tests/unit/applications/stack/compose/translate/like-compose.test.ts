/** What works under Compose is translated for a swarm, or gets a warning or an error. */
import { listOf, treeOf } from "../../../../../../components/applications/stack/compose/tree";
import { read, web } from "../../../../helpers/compose/folder";

const of = (keys: string) => read({ "compose.yaml": web(keys) });

test.each([
  ["security_opt: ['no-new-privileges:true']", { security_opt: ["no-new-privileges"] }],
  [
    "security_opt: [no-new-privileges, 'label:disable']",
    { security_opt: ["no-new-privileges", "label=disable"] },
  ],
  ["security_opt: ['no-new-privileges=false', 'label=level:s0:c1']", { security_opt: ["label=level:s0:c1"] }],
  [
    "tmpfs: ['/run:size=8m,mode=1770,exec']",
    { volumes: [{ tmpfs: { size: 8 << 20, mode: 0o1770, exec: true } }] },
  ],
  ["tmpfs: '/run:ro,mode=700'", { volumes: [{ read_only: true, tmpfs: { mode: 0o700 } }] }],
  ...["01770", "0o1770", "1770", "1016", "'1770'"].map((mode): [string, object] => [
    `volumes: [{ type: tmpfs, target: /t, tmpfs: { mode: ${mode} } }]`,
    { volumes: [{ tmpfs: { mode: 0o1770 } }] },
  ]),
])("%s is passed on", (keys, expected) => {
  expect(of(keys)).toMatchObject({ errors: [], file: { services: { web: expected } } });
});

test("a tmpfs with the default options keeps the spec that earlier versions gave it", () => {
  expect(of("tmpfs: '/run:rw,noexec,mode=1777'").file).toEqual(of("tmpfs: /run").file);
});

test.each([
  ["security_opt: ['seccomp:unconfined']", "only `no-new-privileges` and SELinux's `label`"],
  ["tmpfs: '/run:uid=1000'", "supports only the tmpfs options"],
  ["environment: { A: '${DB_PASSWORD}' }", "DB_PASSWORD has no value"],
  ["environment: { API_KEY: '${UNSET}' }", "UNSET has no value"],
  ["environment: ['DATABASE_URL=${UNSET}']", "UNSET has no value"],
  ["environment: { A: 'https://${UNSET}' }", "UNSET has no value"],
  ["environment: { A: '${UNSET:?}' }", "UNSET has no value"],
  ["command: '${UNSET}'", "UNSET has no value"],
])("%s is refused", (keys, reason) => expect(of(keys).errors).toEqual([expect.stringContaining(reason)]));

test("a value without variables has the same limit as one with them", () => {
  expect(of(`environment: { TEXT: ${"a".repeat((1 << 20) + 1)} }`).errors).toEqual([
    expect.stringContaining("is longer than 1 MiB"),
  ]);
});

test("an optional setting whose variable is unset is empty, with a warning", () => {
  expect(of("environment: { BUCKET_REGION: '${BUCKET_REGION}' }")).toMatchObject({
    errors: [],
    file: { services: { web: { environment: { BUCKET_REGION: "" } } } },
    warnings: [expect.stringContaining("are left empty: BUCKET_REGION")],
  });
  expect(read({ "compose.yaml": web("build: { args: { SLUG: $SLUG } }") }, { builds: true })).toMatchObject({
    errors: [],
    builds: { web: { args: { SLUG: "" } } },
  });
});

test("a service with a dot in its name gets hyphens, and that name as an alias", () => {
  const files = (more: string) => ({ "compose.yaml": `services: { shop.test: { image: i }, ${more} }` });
  const { file, release, errors } = read(files("web: { image: i, depends_on: [shop.test] }"));
  expect(errors).toEqual([]);
  expect(file.services["shop-test"]).toMatchObject({ networks: { default: { aliases: ["shop.test"] } } });
  expect(JSON.stringify(release.web)).toContain("shop-test");
  expect(read(files("shop-test: { image: i }")).errors).toEqual([
    expect.stringContaining("rename one of them"),
  ]);
});

test.each([
  ["wget -q --spider http://web/", true],
  ["curl -f https://me:pass@web:8443/health", true],
  ["curl -f web", true],
  ["pg_isready -h web", true],
  ["mysqladmin ping --host=web", true],
  ["nc -z web 80", true],
  ["echo >/dev/tcp/web/80", true],
  ["mongosh web:27017/test", true],
  ["pg_isready -U web -d web", false],
  ["curl http://web:pass@localhost/web", false],
  ["curl http://web.example.com http://web-2", false],
  ["web ping", false],
])("the health check `%s` calls its own service: %s", (test, isOwn) => {
  const { file } = of(`healthcheck: { test: '${test}' }`);
  expect(file.services.web?.extra_hosts).toEqual(isOwn ? ["web:127.0.0.1"] : undefined);
});

const SOCKET = "volumes: ['/var/run/docker.sock:/var/run/docker.sock:ro']";

test.each([
  [`${SOCKET}, command: [--providers.docker]`, "only the containers of its own node.* `x-ports`"],
  ["volumes: ['/etc/timezone:/etc/timezone:ro']", "no /etc/timezone.* set `TZ`"],
  ["volumes: ['/srv/media:/media']", "/srv/media is a path on the node"],
  ["x-port: 8000", "x-port: is ignored; did you mean x-ports"],
])("%s gets a warning", (keys, warning) => {
  expect(of(keys)).toMatchObject({ errors: [], warnings: [expect.stringMatching(warning)] });
});

test.each([
  ["x-port: ['a.example.com:80']", "is ignored; did you mean x-ports"],
  ["x-Ports: ['a.example.com:80']", "is ignored; did you mean x-ports"],
  ["deploy: { x-ports: ['a.example.com:80'] }", "belongs next to `deploy`"],
])("%s is a hazard", (keys, reason) => {
  expect(of(keys)).toMatchObject({
    errors: [],
    hazards: [{ reason: expect.stringMatching(reason) as string }],
  });
});

test.each([
  `${SOCKET}, deploy: { mode: global }`,
  `${SOCKET}, command: [--providers.swarm]`,
  "volumes: ['/etc/localtime:/etc/localtime:ro', '/mnt/data/a:/a']",
  "x-logging: {}",
])("%s gets no warning", keys => expect(of(keys)).toMatchObject({ errors: [], warnings: [] }));

test("a host path gets no warning once it is deployed", () => {
  const files = { "compose.yaml": web("volumes: ['/srv/media:/media']") };
  expect(read(files, { deployed: JSON.stringify(read(files).file) }).warnings).toEqual([]);
});

describe("a repeated port gets the mode that Compose 5.5 gives it", () => {
  const SHORT = "8080:80";
  const HOST = { target: 80, published: "8080", mode: "host" };

  test.each([
    [{ ports: [SHORT, HOST] }, true],
    [{ ports: [HOST, SHORT] }, false],
    [{ ports: [SHORT, HOST, SHORT] }, true],
    [{ ports: [HOST, SHORT, HOST] }, false],
    [{ extends: "base", ports: [HOST, SHORT] }, true],
  ])("%j", (keys, isHost) => {
    const services = { base: { image: "i", ports: [SHORT] }, web: { image: "i", ...keys } };
    const { file } = read({ "compose.yaml": JSON.stringify({ services }) });
    expect(listOf(file.services.web?.ports).map(port => treeOf(port).mode === "host")).toEqual([isHost]);
  });
});
