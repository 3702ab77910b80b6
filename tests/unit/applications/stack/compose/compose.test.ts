import { parse } from "yaml";

import { SERVICE_KEYS } from "../../../../../components/applications/stack/compose/table";
import { pageAt } from "../../../../docs/pages";
import { read, web } from "../../../helpers/compose/folder";

test.each([
  ["restart: unless-stopped", "deploy: {restart_policy: {condition: any}}"],
  ["restart: no", "deploy: {restart_policy: {condition: none}}"],
  ["restart: 'on-failure:3'", "deploy: {restart_policy: {condition: on-failure, max_attempts: 3}}"],
  ["cpus: 0.5, mem_limit: 1g", "deploy: {resources: {limits: {cpus: '0.5', memory: 1g}}}"],
  ["scale: 2, deploy: {replicas: '3'}", "deploy: {replicas: 3}"],
  ["platform: linux/amd64", "deploy: {placement: {constraints: [node.platform.arch == x86_64]}}"],
  ["container_name: site", "networks: {default: {aliases: [site]}}"],
  ["shm_size: 1kb", "volumes: [{type: tmpfs, target: /dev/shm, tmpfs: {size: 1024}}]"],
  ["tmpfs: /run", "volumes: [{type: tmpfs, target: /run}]"],
  ["volumes: ['/a:/b:ro,z']", "volumes: [{type: bind, source: /a, target: /b, read_only: true}]"],
  ["ports: ['0.0.0.0:22:22/UDP']", "ports: [{published: 22, target: 22, protocol: udp}]"],
  ["ports: [1-2]", "ports: [{target: 1, protocol: tcp}, {target: 2, protocol: tcp}]"],
  ["extra_hosts: [a=10.0.0.1]", "extra_hosts: ['a:10.0.0.1']"],
  ["environment: {V: 1.10, T: true, A: , B: }", "environment: {V: '1.10', T: 'true', A: a}"],
  ["build: ., expose: [80], privileged: false, x-mine: 1, depends_on: {no: {required: false}}", ""],
  ["command: a 'b c'", "command: a 'b c'"],
  ["command: 'serve --pass #abc --yes'", "command: [serve, --pass, '#abc', --yes]"],
  ["entrypoint: [], command: [a]", "entrypoint: [''], command: [a]"],
  [
    "ports: [1-2, 2], cap_add: [A, A]",
    "ports: [{target: 1, protocol: tcp}, {target: 2, protocol: tcp}], cap_add: [A]",
  ],
  ["ports: ['${BIND:-}:80:80', '[::]:80:80']", "ports: [{published: 80, target: 80, protocol: tcp}]"],
  ["extra_hosts: ['db=10.0.0.1,[::1]']", "extra_hosts: ['db:10.0.0.1', 'db:::1']"],
  ["privileged: False, ulimits: {nofile: 65_536}", "ulimits: {nofile: 65536}"],
  ["ports: [{target: 80, protocol: TCP}]", "ports: [{target: 80, protocol: tcp}]"],
  ["oom_score_adj: -500, network_mode: bridge, build: $UNSET", ""],
  ["healthcheck: {disable: true, test: a}", "healthcheck: {disable: true}"],
  ["user: '$A ${A}b $$A ${B:-${A}} ${EMPTY:-d}${EMPTY-e} ${A:+f}${B+g} 5$'", "user: a ab $A a d f 5$"],
])("a swarm gets `%s` as `%s`", (given, wanted) => {
  const { file, errors } = read({ "compose.yaml": web(given) });
  expect(errors).toEqual([]);
  expect(file.services.web).toEqual(parse(`{image: i, ${wanted}}`));
});

test.each([
  ["enviroment: {}", "enviroment: is not a known key; did you mean environment?"],
  ["ports: [1-9, '10.0.0.1:10000-10100:10000-10100/udp']", "ports[1]: has a host address"],
  ["ports: ['80:1', '80:2']", "ports[1]: publishes a port that is already mapped to another target"],
  ["ports: [{published: 70000, target: 1}]", "ports[0].published: must be a single port up to 65535"],
  ["valueOf: x", "valueOf: is not a known key"],
  ["networks: [constructor]", "networks.constructor: is not declared under `networks`"],
  [
    "user: $toString",
    "user: the variable toString has no value; add it to `variables`, or write ${toString:-}",
  ],
  ["volumes: ['${EMPTY}:/data']", "volumes[0]: must be SOURCE:TARGET"],
  ["volumes: ['${UNSET}:/data']", "volumes[0].source: the variable UNSET has no value"],
  ["volumes: ['/a:/b:$UNSET']", "volumes[0]: the variable UNSET has no value"],
  ["volumes: ['C:\\data:/data']", "volumes[0]: is a Windows path"],
  ["volumes: ['/a:b']", "volumes[0]: needs a `type`, and a target"],
  ["environment: ['$UNSET=1']", "environment: the variable UNSET has no value"],
  ["mem_limit: 1Gi", "mem_limit: must be a size"],
  ["scale: 010", "scale: must be a non-negative integer without a leading 0"],
  ["ulimits: {nofile: {soft: 1}}", "ulimits.nofile: must be one number, or have both"],
  ["healthcheck: {test: [curl]}", "healthcheck.test: must begin with CMD"],
  ["deploy: {mode: global, replicas: 1}", "deploy.replicas: a global service"],
  ["command: a && b", "command: has one of the characters"],
  [`command: "a 'b"`, "command: has an unclosed quote"],
  ["entrypoint: []", "entrypoint: is empty"],
  ['user: "a\\0"', "user: contains a NUL character"],
  ["ports: ['1-3:80']", "ports[0]: must be a port mapping such as"],
  ["volumes: ['data:/data']", "volumes[0]: is not declared under `volumes`"],
  ["networks: [back]", "networks.back: is not declared under `networks`"],
  ["secrets: [key]", "secrets[0]: is not declared under `secrets`"],
  ["depends_on: [db]", "depends_on.db: refers to a service that is not deployed"],
  ["stop_grace_period: 10", "stop_grace_period: must be a duration with a unit"],
  ["scale: $N", "scale: the variable N has no value"],
  ["user: '${EMPTY:?name one}'", "user: the variable EMPTY has no value (name one)"],
  ["user: '${A'", 'user: has a "${" that does not start a valid variable'],
  ["env_file: none.env", "env_file: none.env does not exist"],
  ["extends: web", "extends: names a service that does not exist, or that extends this service"],
])("`%s` is refused, with its file and path", (given, error) => {
  expect(read({ "compose.yaml": web(given) }).errors).toEqual([
    expect.stringContaining(`compose.yaml: services.web.${error}`),
  ]);
});

test("all errors come at once, each with the file that has it", () => {
  const { errors } = read({
    "compose.yaml": "services: { web: { build: ., pid: host, configs: [a] } }\nconfigs: { a: { file: a } }",
    "compose.prod.yaml": "services: { web: { user: $U$G } }\ninclude: [bad.yaml, compose.prod.yaml]",
    "bad.yaml": "services:\n\tweb: hunter2",
  });
  expect(errors.map(error => error.split(": ", 2).join(" "))).toEqual([
    "bad.yaml line 2",
    "compose.prod.yaml include[1]",
    "compose.yaml services.web.pid",
    "compose.prod.yaml services.web.user",
    "compose.prod.yaml services.web.user",
    "compose.yaml configs.a.file",
    "compose.prod.yaml services.web.image",
  ]);
  expect(errors.join()).not.toContain("hunter2");
});

test("anchors, extends, include, overrides and profiles make one file", () => {
  const files = {
    "compose.yaml": `x-base: &base { image: i, dns: 1.1.1.1, cap_add: [A], command: [a], volumes: [./src:/app] }
include: [sub/db.yaml]
services:
  web: { <<: *base, extends: { file: sub/db.yaml, service: db }, environment: [B=1] }
  debug: { build: ., profiles: [debug] }`,
    "compose.prod.yaml": web("dns: [9.9.9.9], cap_add: !override [B], command: [b], volumes: !reset []"),
    "sub/db.yaml": `services: { db: { image: d, env_file: e, secrets: [{ source: s, mode: 0440 }] } }
secrets: { s: { file: e }, unused: { file: none } }`,
    "sub/e": "B=0\nC=2",
  };
  const { file, contents, errors } = read(files);
  const secrets = [{ source: "s", mode: 0o440 }];
  expect(errors).toEqual([]);
  expect(file.services).toEqual({
    db: { image: "d", environment: { B: "0", C: "2" }, secrets },
    web: {
      image: "i",
      dns: ["1.1.1.1", "9.9.9.9"],
      cap_add: ["B"],
      command: ["b"],
      environment: { B: "1", C: "2" },
      secrets,
    },
  });
  expect(contents.secrets).toEqual({ s: btoa(files["sub/e"]) });
  expect(read(files, { profiles: ["debug", "debgu"] }).errors.join()).toMatch(
    /"debgu".*debug.image: is missing/,
  );
});

test.each(["utf8", "utf16le"] as const)(
  "files that Windows has saved as %s are read, and a preview hides the values of env files",
  encoding => {
    const saved = (text: string) => Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, encoding);
    const files = {
      "compose.yaml": saved(web("user: $A$U, env_file: [e, { path: none, required: false }]")),
      ".env": saved("A=loses\nU=u\n"),
      e: saved(`# NO=1\nexport B = b#1 # why\nC='$B'\nD="$B\\n\\$\nend"\nE=\nA\n`),
    };
    const environment = { A: "a", B: "b#1", C: "$B", D: "b#1\n$\nend", E: "" };
    expect(read(files).file.services.web).toEqual({ image: "i", user: "au", environment });
    expect(read(files, { hides: true }).file.services.web).toMatchObject({
      user: "a[secret]",
      environment: { B: "[secret]" },
    });
  },
);

test("docs/compose.md says what becomes of each key of a service", () => {
  const page = pageAt("docs/compose.md");
  expect(Object.keys(SERVICE_KEYS).filter(key => !page.includes(`\`${key}\``))).toEqual([]);
});

test.each([
  ["MODE=production", ["production"]],
  ["PORT=5432\nHOST=db.example.com\nROOT=/srv/files", ["5432", "db.example.com", "/srv/files"]],
  ["DB_PASSWORD=hunter\nUSER=hunter", []],
  ["URL=postgres://me:hunter@db/shop\nA=f00dfeed1\nB=correctHorse\nC=123456", []],
])("errors may show only the plain values of the env file %j", (text, plain) => {
  expect(read({ "compose.yaml": web("env_file: app.env"), "app.env": text })).toMatchObject({
    errors: [],
    plain,
  });
});

test.each([
  ["linux/arm64", "linux/arm64"],
  // Every droplet has this platform, so it is never the cause of a refusal.
  ["linux/amd64", undefined],
])("a manager learns of `platform: %s` as %s, for its refusal", (platform, sent) =>
  expect(read({ "compose.yaml": web(`platform: ${platform}`) }).release.web?.platform).toBe(sent),
);
