/** Makes up compose files, overrides and env files, in the many ways in which people write them. */
import * as fc from "fast-check";

const some = <T>(...values: T[]) => fc.constantFrom(...values);
const joined = (part: fc.Arbitrary<string>, maxLength: number, between = "") =>
  fc.array(part, { minLength: 1, maxLength }).map(parts => parts.join(between));
const rarely = (usual: fc.Arbitrary<string>, rare: fc.Arbitrary<string>, weight = 40) =>
  fc.oneof({ weight, arbitrary: usual }, { weight: 1, arbitrary: rare });
const listOf = (item: fc.Arbitrary<string>) => joined(item, 3, ", ").map(items => `[${items}]`);
/** Returns a list with at most one item of each group. docs/compose.md names the difference for one target twice. */
const oneOfEach = (...groups: string[][]) =>
  fc
    .tuple(...groups.map(group => some("", "", ...group)))
    .map(items => `[${items.filter(Boolean).join(", ")}]`);
const quoted = (text: fc.Arbitrary<string>) => text.map(one => JSON.stringify(one));
const mapOf = (key: fc.Arbitrary<string>, value: fc.Arbitrary<string>) =>
  fc
    .uniqueArray(fc.tuple(key, value), { selector: ([name]) => name, maxLength: 3 })
    .map(entries => `{${entries.map(([name, one]) => `${name}: ${one}`).join(", ")}}`);

/** The variables of every stack. */
export const VARIABLES = { A: "a", EMPTY: "", PW: "#p w" };
const NAME = some("A", "B", "C", "EMPTY", "constructor");
const VARIABLE = some(
  ...[
    "$A",
    "${A}",
    "${PW}",
    "$$",
    "$$A",
    "${B:-d}",
    "${C-$A}",
    "${EMPTY:-${A}}",
    "${EMPTY-e}",
    "${A:+f}",
    "${C+g}",
  ],
  ...["${A:?h}", "${C:-{x}}", "${B:-a:-b}", "$-", "${C:-${B:-i}j}"],
);
const TEXT = joined(
  fc.oneof(some("x", "y z", "#", " #", "=", ":", "ü", "}", "{", "\\n", "\\t"), VARIABLE),
  4,
);

const ENV_VALUE = fc.oneof(
  TEXT,
  some("", " ", "x\t# y", "it's", 'a"b', "# c"),
  joined(fc.oneof(TEXT, some("\n", "\\\\", '\\"', "\\$A", "\\b", "\\0123", "\\0", "\\c", "'")), 3).map(
    text => `"${text}"`,
  ),
  joined(fc.oneof(TEXT, some("\n", "\\\\", "\\'", '"', "$2y$10")), 3).map(text => `'${text}' # why`),
);
const ENV_LINE = rarely(
  fc.oneof(
    {
      weight: 5,
      arbitrary: fc
        .tuple(some("", "export ", "  "), NAME, some("=", " = ", ": "), ENV_VALUE)
        .map(parts => parts.join("")),
    },
    { weight: 1, arbitrary: some("", "# A=1", "A", "C") },
  ),
  some("B='it's-long'", 'B="open', "-----END KEY-----", 'B="a"b'),
  100,
);
const ENV_FILE = joined(ENV_LINE, 6, "\n").map(text => `${text}\n`);

const PAIRS = fc.oneof(
  mapOf(NAME, fc.oneof(quoted(TEXT), some("", "~", "12", "true"))),
  fc
    .uniqueArray(fc.tuple(NAME, fc.option(TEXT)), { selector: ([name]) => name, maxLength: 3 })
    .map(entries =>
      JSON.stringify(entries.map(([name, value]) => (value === null ? name : `${name}=${value}`))),
    ),
);
const WORD = rarely(
  some("a", "'b c'", '"d \\" e"', "f\\ g", "#h", "''", "${PW}", "\\n", "`i j`", "$$(k l)", "'\\'"),
  some("&&", "'"),
);
const COMMAND = fc.oneof(quoted(joined(WORD, 4, " ")), listOf(quoted(TEXT)));

/** The ways to write each key of a service. */
const KEYS: Readonly<Record<string, fc.Arbitrary<string>>> = {
  environment: PAIRS,
  labels: PAIRS,
  env_file: fc.oneof(
    some("a.env"),
    listOf(some("a.env", "b.env", "{path: raw.env, format: raw}", "{path: none, required: false}")),
  ),
  command: COMMAND,
  entrypoint: COMMAND,
  user: quoted(TEXT),
  ports: listOf(
    some(
      "80",
      '"8080:80"',
      '":81:81"',
      '"8000-8002:8000-8002"',
      '"8001:8001"',
      "53:53/UDP",
      "127.0.0.1:5432:5432",
      '"[::1]:6:6"',
      '{target: 80, published: "8080", mode: host}',
    ),
  ),
  volumes: oneOfEach(
    ["data:/data", "/a:/data/", '"/b:/data:ro,z"'],
    ["data:/d:nocopy", "{type: tmpfs, target: /d, tmpfs: {size: 1m}}"],
    [
      "/tmp",
      "/c:/c:rshared",
      "./rows:/rows",
      "{type: volume, source: data, target: /s, volume: {subpath: s}}",
    ],
  ),
  secrets: oneOfEach(
    ["one", "{source: two, target: /run/secrets/one}", "{source: one, mode: 256}"],
    ["{source: two, mode: 0440}", '{source: one, target: x, mode: "400"}'],
  ),
  networks: fc.oneof(
    some("[back]", "[default, back]"),
    mapOf(some("back", "default"), some("", "{aliases: [x]}", "{aliases: [y, x]}")),
  ),
  depends_on: some(
    "[db]",
    "{db: {condition: service_healthy}}",
    "{db: {condition: service_started, required: false}}",
  ),
  deploy: some(
    "{replicas: 3}",
    "{labels: [a=1, b]}",
    "{labels: {a: 2}}",
    "{resources: {limits: {memory: 1.5G}}}",
    "{placement: {constraints: [node.role==worker]}}",
  ),
  healthcheck: some("{test: a b}", "{test: [CMD, a]}", "{interval: 90s}", "{disable: True}"),
  logging: some("{driver: syslog}", "{driver: local, options: {a: b}}", "{options: {c: 1}}"),
  extra_hosts: some('["db=10.0.0.1,10.0.0.2"]', '["db:10.0.0.1"]', '{v6: "[::2]"}', '{db: ["10.0.0.3"]}'),
  ulimits: some("{nofile: 65_536}", "{nofile: {soft: 1, hard: 2}}", "{nproc: 0x10}"),
  cap_add: listOf(some("NET_ADMIN", "SYS_TIME")),
  dns: some("1.1.1.1", "[9.9.9.9, 1.1.1.1]", '""'),
  tmpfs: some("/t:size=1m", "[/t:size=2m, /u]"),
  sysctls: some("[a.b=1]", "{a.b: 2, c: 3}"),
  restart: some("always", "on-failure:2", '"no"'),
};

/** Returns the lines of a service. @param isOver - Whether another one is below it, so that keys may be reset. */
function service(isOver: boolean): fc.Arbitrary<string> {
  const lines = Object.entries(KEYS).map(([key, value]) => {
    const tagged = fc.oneof(
      value.map(one => `!override ${one}`),
      some("!reset []", "!reset null"),
    );
    return (isOver ? rarely(value, tagged, 4) : value).map(one => `    ${key}: ${one}\n`);
  });
  const chosen = lines.map(line => fc.oneof(line, some(""), some("")));
  return fc.tuple(...chosen).map(all => `    image: i\n${all.join("")}`);
}

const NETWORK = some(
  "{}",
  "{labels: [a=1]}",
  '{labels: {b: "2"}}',
  "{ipam: {config: [{subnet: 10.1.0.0/24}]}}",
  "{ipam: {config: [{subnet: 10.2.0.0/24}]}}",
);
const RAW = `# why\n B="$A" # b\nA\nC=it's\n`;
const OBJECTS = "volumes: {data: }\nsecrets: {one: {external: true}, two: {external: true}}\n";

/** The files of a stack, by their names. Its own are compose.yaml and override.yaml. */
export const STACK: fc.Arbitrary<Record<string, string>> = fc
  .record({
    bases: fc.tuple(service(false), service(false), service(false)),
    overs: fc.tuple(service(true), service(true), service(true), service(true), service(true)),
    envs: fc.tuple(ENV_FILE, ENV_FILE, ENV_FILE, ENV_FILE),
    networks: fc.tuple(NETWORK, NETWORK),
    isOneFile: fc.boolean(),
  })
  .map(({ bases, overs, envs, networks, isOneFile }) => {
    // docs/compose.md names the difference of `!reset` beside `<<`.
    const first = `include: [sub/included.yaml]
x-web: &web
${bases[0]}services:
  db: {image: d}
  web: *web
  merged:
    <<: *web
${overs[0].replaceAll(/.*!reset.*\n/g, "")}  included:
${overs[1]}  near:
    extends: web
${overs[2]}  far:
    extends: {file: sub/base.yaml, service: base}
${overs[3]}networks: {back: ${networks[0]}}
${OBJECTS}`;
    // An override may leave keys empty that the first file has.
    const empty = ["volumes", "ports", "environment", "deploy", "user"].filter(
      key => bases[0].includes(` ${key}: `) && !overs[4].includes(` ${key}: `),
    );
    const second = `services:\n  web:\n${overs[4]}${empty.map(key => `    ${key}:\n`).join("")}networks: {back: ${networks[1]}}\n`;
    return {
      "compose.yaml": isOneFile ? `${first}---\n${second}` : first,
      "override.yaml": isOneFile ? "services: {}\n" : second,
      "sub/included.yaml": `services:\n  included:\n${bases[1]}`,
      "sub/base.yaml": `services:\n  base:\n${bases[2]}`,
      ...{ ".env": envs[0], "sub/.env": envs[1], "a.env": envs[2], "b.env": envs[3] },
      ...{ "raw.env": RAW, "sub/raw.env": RAW },
      ...{ "sub/a.env": envs[3], "sub/b.env": envs[2] },
    };
  });
