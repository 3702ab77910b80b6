/** What is read from several files, from env files, and from files as people save them. */
import { homedir } from "node:os";

import { parse } from "yaml";

import { type Contents, read, web } from "../../../../helpers/compose/folder";

const withEnv = (text: string | Buffer, more = ""): Contents => ({
  "compose.yaml": web(`env_file: app.env, ${more}`),
  "app.env": text,
});
const merged = (base: string, over: string, top = ""): Contents => ({
  "compose.yaml": web(base) + top,
  "compose.prod.yaml": `services: { web: { ${over} } }`,
});
const lines = (text: string): Contents => ({ "compose.yaml": `services:\n  web:\n    image: i\n${text}\n` });
const [DATA, SECRETS] = ["volumes: {data: }", "secrets: {token: {external: true}, prod: {external: true}}"];

test.each<[string, Contents, string]>([
  [
    "escapes",
    withEnv(String.raw`A="x\b\0123"` + "\nB='a\\\\'\nC='c'"),
    String.raw`environment: {A: "x\bS", B: 'a\\', C: c}`,
  ],
  [
    "an env file that uses `environment`",
    withEnv("URL=${HOST:-localhost}", "environment: {HOST: db}"),
    "environment: {URL: db, HOST: db}",
  ],
  [
    "UTF-16 with the high byte first",
    withEnv(Buffer.from("\ufeffA=1", "utf16le").swap16()),
    "environment: {A: '1'}",
  ],
  [
    "a variable that only an overridden line lacks",
    withEnv("B=$UNSET", "environment: {B: b}"),
    "environment: {B: b}",
  ],
  [
    "a raw env file",
    { "compose.yaml": web("env_file: [{path: e, format: raw}]"), e: "HASH='$2y$10$abc" },
    `environment: {HASH: "'$2y$10$abc"}`,
  ],
  [
    "empty keys in an override",
    merged("volumes: ['data:/data'], deploy: {replicas: 3}", "volumes: , deploy: {replicas: }", DATA),
    "volumes: [{type: volume, source: data, target: /data}], deploy: {replicas: 3}",
  ],
  [
    "one target in two spellings",
    merged(
      "secrets: [token], volumes: ['/a:/data/']",
      "secrets: [{source: prod, target: /run/secrets/token}], volumes: ['/b:/data']",
      SECRETS,
    ),
    "secrets: [{source: prod, target: /run/secrets/token}], volumes: [{type: bind, source: /b, target: /data}]",
  ],
  [
    "a tmpfs twice",
    merged("tmpfs: '/t:size=1k'", "tmpfs: '/t:size=2k'"),
    "volumes: [{type: tmpfs, target: /t, tmpfs: {size: 2048}}]",
  ],
  [
    "another driver of the log",
    merged("logging: {driver: a, options: {b: c}}", "logging: {driver: d}"),
    "logging: {driver: d}",
  ],
  ["a variable that an override makes needless", merged("user: $UNSET", "user: me"), "user: me"],
  [
    "`!override` over an include",
    { "compose.yaml": "include: [b]\nservices: {web: {ports: !override [443]}}", b: web("ports: [80]") },
    "ports: [{target: 443, protocol: tcp}]",
  ],
  [
    "`!reset` by an anchor",
    {
      ...merged("ports: [80]", ""),
      "compose.prod.yaml": "x-a: &a {ports: !reset []}\nservices: {web: {<<: *a}}",
    },
    "",
  ],
  [
    "`extends` of an included service",
    { "compose.yaml": "include: [b]\nservices: {web: {extends: base}}", b: "services: {base: {image: i}}" },
    "",
  ],
  [
    "the `.env` of an included file",
    { "compose.yaml": "include: [db/c]\n", "db/c": web("environment: [PW]"), "db/.env": "PW=s" },
    "environment: {PW: s}",
  ],
  [
    "the `env_file` of an include",
    { "compose.yaml": "include: [{path: c, env_file: e}]\n", c: web("user: $U"), e: "U=u" },
    "user: u",
  ],
  ["COMPOSE_PROFILES", { "compose.yaml": web("profiles: [jobs]"), ".env": "COMPOSE_PROFILES=a,jobs" }, ""],
  [
    "variables that no deployed service uses",
    {
      ...lines("  debug: {image: $TAG, profiles: [debug]}\nvolumes: {a: {name: $B}}"),
      ".env": "CACHE=${HOME}/.cache",
    },
    "",
  ],
  ["a folder named .env", { ...lines(""), ".env/": "" }, ""],
  ["a comment right after a quote", lines('    user: "app"# not root'), "user: app"],
  ["two documents", lines("---\nservices: {web: {user: app}}"), "user: app"],
  [
    "a list that is not indented",
    lines('    healthcheck:\n      test: ["CMD",\n      "true"]'),
    "healthcheck: {test: [CMD, 'true']}",
  ],
  ["a quote that is not indented", lines("    user: '{\n      a\n    }'"), "user: '{ a }'"],
  [
    "a subpath",
    lines(`    volumes: [{type: volume, source: data, target: /d, volume: {subpath: web}}]\n${DATA}`),
    "volumes: [{type: volume, source: data, target: /d, volume: {subpath: web}}]",
  ],
])("%s: the service is as in Compose", (_, files, wanted) => {
  const { file, errors } = read(files);
  expect(errors).toEqual([]);
  expect(file.services.web).toEqual(parse(`{image: i, ${wanted}}`));
});

test.each<[string, Contents, string]>([
  [
    "a quote inside quotes",
    withEnv("A=1\nPASSWORD='hunter's-long'"),
    "app.env: line 2: has an unclosed quote, or text after the closing quote",
  ],
  ["an open quote", withEnv('A="hunter\nB=two\nC="three"'), "app.env: line 1: has an unclosed quote"],
  [
    "a key without quotes",
    withEnv("KEY=-----BEGIN KEY-----\nhunter+b/c\n"),
    "app.env: line 2: is not in the form NAME=value",
  ],
  [
    "a dollar sign in a password",
    withEnv("PW=a$hunter"),
    "compose.yaml: services.web.environment.PW: the value of PW in app.env has a",
  ],
  [
    "a password that looks like an alias",
    lines("    user: *hunter"),
    "compose.yaml: line 4: is not valid YAML: it has an unknown alias",
  ],
  ["UTF-16 without its mark", withEnv(Buffer.from("A=1", "utf16le")), "app.env: line 1: is not UTF-8"],
  [
    "Windows-1252",
    { "compose.yaml": Buffer.from(`\n${web("user: M\xfcnchen")}`, "latin1") },
    "compose.yaml: line 2: is not UTF-8",
  ],
  [
    "an override that is a list",
    { ...lines(""), "compose.prod.yaml": "- services: {}" },
    "compose.prod.yaml: is not a compose file",
  ],
  [
    "an alias inside itself",
    { "compose.yaml": "services:\n  web: &web {image: i, labels: *web}" },
    "compose.yaml: services.web.labels: contains itself",
  ],
  [
    "a relative device",
    lines("    volumes: ['data:/d']\nvolumes: {data: {driver_opts: {o: bind, device: ./data}}}"),
    "compose.yaml: services.web.volumes[0]: is a volume whose `device` is a path on this machine",
  ],
  [
    "a secret in the home folder",
    lines("    secrets: [key]\nsecrets: {key: {file: ~/no-such-key}}"),
    `compose.yaml: secrets.key.file: ${homedir()}/no-such-key does not exist`,
  ],
  [
    "a fault in the first of two merged lists",
    merged("ports: ['10.0.0.1:1:1']", "ports: [2]"),
    "compose.yaml: services.web.ports[0]: has a host address",
  ],
  [
    "a fault in the second one",
    merged("ports: [2]", "ports: ['10.0.0.1:1:1']"),
    "compose.prod.yaml: services.web.ports[0]: has a host address",
  ],
  [
    "an env file that never ends",
    lines("    env_file: /dev/zero"),
    "compose.yaml: services.web.env_file: /dev/zero is not a regular file",
  ],
  [
    "a large env file",
    withEnv(Buffer.alloc(6 << 20, "\n")),
    "compose.yaml: services.web.env_file: app.env is too large",
  ],
  [
    "a variable that doubles",
    withEnv(`B=b\n${"B=$B$B\n".repeat(22)}`),
    "compose.yaml: services.web.environment.B: is longer than 1 MiB",
  ],
  [
    "defaults without an end",
    lines(`    user: "${"${B:-".repeat(9000)}${"}".repeat(9000)}"`),
    "compose.yaml: services.web.user: has variables nested more than 50 levels deep; reduce the nesting",
  ],
  [
    "anchors that double",
    {
      "compose.yaml": `x-0: &0 [a]\n${Array.from({ length: 40 }, (_, i) => `x-${i + 1}: &${i + 1} [*${i}, *${i}]\n`).join("")}${web("dns: *40")}`,
    },
    "compose: the stack has more than 500000 values",
  ],
])("%s is refused", (_, files, fault) => {
  const { errors } = read(files);
  expect(errors.map(one => one.slice(0, fault.length))).toEqual([fault]);
  expect(errors.join()).not.toContain("hunter");
});

test("an override replaces the subnets of a network, and adds to its labels", () => {
  const network = (labels: string, n: number) =>
    `networks: {back: {labels: ${labels}, ipam: {config: [{subnet: 10.${n}.0.0/24}]}}}\n`;
  const { file } = read({
    "compose.yaml": web("networks: [back]") + network("[a=1]", 1),
    "compose.prod.yaml": network("{b: 2}", 2),
  });
  expect(file).toHaveProperty("networks.back", {
    labels: { a: "1", b: "2" },
    ipam: { config: [{ subnet: "10.2.0.0/24" }] },
  });
});

test("a secret keeps its driver", () => {
  const { file, errors } = read(lines("    secrets: [pw]\nsecrets: {pw: {driver: vault}}"));
  expect([errors, file]).toMatchObject([[], { secrets: { pw: { driver: "vault" } } }]);
});

test("a preview says what is left out", () => {
  const ports = "['127.0.0.1:10000-10100:10000-10100/udp', '[::1]:1:1', '80:80']";
  const { file, notes } = read({ "compose.yaml": web(`ports: ${ports}, oom_score_adj: 5`) });
  expect(file.services.web?.ports).toEqual([{ published: 80, target: 80, protocol: "tcp" }]);
  expect(notes).toEqual([
    expect.stringMatching(/^services.web.oom_score_adj: is ignored/),
    expect.stringMatching(
      /^services.web.ports: .* not published. Other services reach this service as web:10000 and 101 more/,
    ),
  ]);
});
