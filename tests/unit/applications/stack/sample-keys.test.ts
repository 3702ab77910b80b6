import { randomBytes } from "node:crypto";

import * as pulumi from "@pulumi/pulumi";

import * as clusters from "../../../../commands/pulumi/current-cluster";
import { buildReport, formatReport } from "../../../../commands/verbs/status/report";
import { clusterWithStacks } from "../../../../commands/verbs/status/services";
import { CLUSTER as LISTED, found } from "../../../commands/helpers/fixtures";
import { CLUSTER } from "../../helpers/cluster";
import type { Contents } from "../../helpers/compose/folder";
import {
  commit,
  deployShop,
  failed,
  type Run,
  type RunOptions,
  unrecorded,
  useCheckout,
  withFormerRules,
} from "../../helpers/deployments";

useCheckout();

const KEY = "5b1f0c7e9a2d4486b3e1c05f7d9a6e22";
const RANDOM = randomBytes(32).toString("hex");
const WITH_DEFAULT = { image: "web", environment: { SECRET_KEY_BASE: `\${SECRET_KEY_BASE:-${KEY}}` } };
const PUBLIC = { ports: ["80:80"] };
const WEB = { ...WITH_DEFAULT, ...PUBLIC };
const FROM_FILE = { image: "web", env_file: "app.env", ...PUBLIC };

function write(services: object, files: Contents = {}): void {
  commit({ ".gitignore": "app.env\n.env\n", "compose.yaml": JSON.stringify({ services }), ...files });
}
const linesOf = ({ warnings }: Run) => warnings.filter(text => text.includes("forge logins"));
const secret = (value: string) => ({ variables: { SECRET_KEY_BASE: pulumi.secret(value) } });
const BUILDS = { args: { build: { repository: "ghcr.io/team/shop" } } };

test.each<[string, string, object, Contents?, RunOptions?]>([
  [
    "a default",
    "services.web: the value of SECRET_KEY_BASE is in compose.yaml",
    { web: WEB, worker: WITH_DEFAULT },
  ],
  ["a placeholder", "SECRET_KEY is a sample", { web: FROM_FILE }, { "app.env": "SECRET_KEY=change-me" }],
  [
    "a copied sample",
    "JWT_SECRET is in .env.example",
    { web: FROM_FILE },
    { "app.env": `JWT_SECRET=${KEY}`, ".env.example": `JWT_SECRET=${KEY}` },
  ],
  [
    "a committed env file",
    "is in app.env",
    { web: FROM_FILE },
    { ".gitignore": "", "app.env": `SECRET_KEY=${KEY}` },
  ],
  [
    "a stored copy that is mounted",
    "APP_KEY is in .env.example",
    { web: { image: "web", volumes: ["./.env:/app/.env:ro"], ...PUBLIC } },
    { ".env.example": `APP_KEY=base64:${KEY}` },
    { args: { storedFiles: { ".env": `APP_KEY="base64:${KEY}"\n` } } },
  ],
  [
    "a Dockerfile",
    "is in Dockerfile",
    { web: { build: ".", ...PUBLIC } },
    { Dockerfile: `FROM python\nENV SECRET_KEY=${KEY}` },
    BUILDS,
  ],
  ["a route", "services.web: ", { web: { ...WITH_DEFAULT, "x-ports": ["shop.example.com:80"] } }],
  [
    "an application behind nginx",
    "services.app: ",
    {
      nginx: { image: "nginx", volumes: ["./a.conf:/etc/a.conf:ro"], ...PUBLIC },
      app: WITH_DEFAULT,
      worker: WITH_DEFAULT,
    },
    { "a.conf": "proxy_pass http://app:8000;" },
  ],
])("a known key is refused: %s", async (...[, error, services, files, options]) => {
  write(services, files);
  const { refusal } = await deployShop(options);
  expect(refusal).toContain(error);
  expect(refusal).toContain("1 error");
  expect(refusal).not.toContain(KEY);
});

test.each<[string, object, Contents?, RunOptions?]>([
  ["a key of its own", { web: WEB }, {}, { args: secret(RANDOM) }],
  ["a key in an uncommitted file", { web: FROM_FILE }, { "app.env": `SECRET_KEY=${RANDOM}` }],
  ["a compose file that Git ignores", { web: WEB }, { ".gitignore": "compose.yaml" }],
  ["a key in the program's text", {}, {}, { args: { compose: JSON.stringify({ services: { web: WEB } }) } }],
  ["no way in", { web: { image: "web", ...PUBLIC }, worker: WITH_DEFAULT }],
  [
    "a port for the office",
    { web: WEB },
    {},
    {
      cluster: { firewall: { ...CLUSTER.firewall, inbound: [{ ports: "80", addresses: ["192.0.2.0/24"] }] } },
    },
  ],
  [
    "other names and values",
    { web: FROM_FILE },
    { "app.env": "APP_KEY=test\nSECRET_KEY=\nJWT_SECRET=/run/secrets/jwt" },
  ],
])("nothing is said about %s", async (...[, services, files, options]) => {
  write(services, files);
  const run = await deployShop(options);
  expect([run.refusal, linesOf(run)]).toEqual([undefined, []]);
});

test.each([WEB, { ...WEB, environment: { SECRET_KEY_BASE: KEY } }])(
  "the consent deploys, with one warning (%#)",
  async web => {
    write({ web });
    expect((await deployShop()).refusal).toContain("as the secret `variables.SECRET_KEY_BASE`");

    const { refusal, warnings } = await deployShop({ args: secret(KEY) });
    expect([refusal, warnings]).toEqual([undefined, [expect.stringContaining("forge logins")]]);
  },
);

test("a key that 0.12.0 has deployed gets one line, but a new public service may not use it", async () => {
  const services = { web: WEB, api: { ...WEB, ports: ["81:80"] } };
  write(services);
  const old = unrecorded(await deployShop({ args: secret(KEY) }));

  write({ ...services, worker: WITH_DEFAULT });
  const hotfix = await deployShop({ last: old });
  for (const last of [old, hotfix, failed(hotfix)]) {
    const run = await deployShop({ last, preview: true });
    expect([run.refusal, linesOf(run).length]).toEqual([undefined, 1]);
  }

  write({ ...services, admin: { ...WEB, ports: ["82:80"] } });
  for (const last of [old, hotfix]) expect((await deployShop({ last })).refusal).toContain("services.admin");
});

test("another setting with the same value is no consent", async () => {
  write({ web: WEB });
  for (const args of [
    { variables: { DB_PASSWORD: pulumi.secret(KEY) } },
    { environment: { web: { DB_PASSWORD: KEY } } },
  ])
    expect((await deployShop({ args })).refusal).toContain("forge logins");
});

test("a key that 0.12.0 has kept internal may not become public", async () => {
  write({ admin: WITH_DEFAULT });
  const last = unrecorded(await deployShop());
  write({ admin: WEB });
  expect((await deployShop({ last })).refusal).toContain("forge logins");
});

test("a service that loses its own key is refused", async () => {
  write({ web: WEB });
  const recorded = await deployShop({ args: secret(RANDOM) });
  for (const last of [recorded, unrecorded(recorded)])
    expect((await deployShop({ last, args: { envFiles: [] } })).refusal).toContain("forge logins");
});

test("`status` repeats the line of the last deployment", async () => {
  write({ web: WEB });
  const statusAfter = async (key: string) => {
    const cluster = { firewall: { ...CLUSTER.firewall, publish: ["80"] } };
    const run = await deployShop({ cluster, args: secret(key) });
    const state = Object.entries(run.state).map(([urn, { outputs }]) => ({
      urn,
      type: "",
      outputs,
      deletedWith: "demo",
    }));
    jest.spyOn(clusters, "clusterOf").mockReturnValue(LISTED);
    jest.spyOn(clusters, "componentOf").mockReturnValue({ urn: "demo", type: "" });
    return formatReport(buildReport(clusterWithStacks({ outputs: {}, state }), found()));
  };

  expect(await statusAfter(KEY)).toMatch(
    /^Warning: stack shop: services.web: the value of SECRET_KEY_BASE is in compose.yaml/m,
  );
  expect(await statusAfter(RANDOM)).not.toContain("SECRET_KEY_BASE");
});

test("a key that 0.13.0 has kept internal may not get a public proxy", async () => {
  write({ app: WITH_DEFAULT });
  const last = withFormerRules(await deployShop());
  write({ app: WITH_DEFAULT, nginx: { image: "nginx", depends_on: ["app"], ...PUBLIC } });
  expect((await deployShop({ last })).refusal).toContain("forge logins");
});

test.each(["True", 1, "t"])("traefik.enable: %s makes a service public", async value => {
  write({ web: { ...WITH_DEFAULT, deploy: { labels: { "traefik.enable": value } } } });
  expect((await deployShop()).refusal).toContain("forge logins");
});

describe("a placeholder under another secret's name", () => {
  const app = (value: string) => ({ image: "web", environment: { ADMIN_PW: value } });
  const db = (value: string) => ({ image: "postgres:17", environment: { POSTGRES_PASSWORD: value } });
  const SAMPLE = "the value of ADMIN_PW is a sample";

  test.each([
    { web: { ...app("change-me"), ...PUBLIC } },
    { web: { ...app("password"), ...PUBLIC } },
    { web: { ...app("change-me"), ...PUBLIC }, db: db("change-me") },
    { nginx: { image: "nginx:1", depends_on: ["app"], ...PUBLIC }, app: app("change-me") },
  ])("is refused in a public service (%#)", async services => {
    write(services);
    expect((await deployShop()).refusal).toContain(SAMPLE);
  });

  test.each([
    {
      web: { image: "web", depends_on: ["db", "app"], ...PUBLIC },
      db: db("change-me"),
      app: app("change-me"),
    },
    { web: { ...app("password"), ...PUBLIC }, db: db("password") },
  ])("is accepted if visitors cannot try it (%#)", async services => {
    write(services);
    const { refusal, warnings } = await deployShop();
    expect([refusal, warnings.join()]).toEqual([undefined, expect.not.stringContaining("sample")]);
  });

  test("only warns if 0.13.0 has deployed it, but not if it is new", async () => {
    write({ web: { ...app("change-me"), ...PUBLIC } });
    const consent = { variables: { ADMIN_PW: pulumi.secret("change-me") } };
    const old = withFormerRules(await deployShop({ args: consent }));

    write({ web: { ...app("change-me"), ...PUBLIC, image: "web:2" } });
    const hotfix = await deployShop({ last: old });
    for (const run of [hotfix, await deployShop({ last: hotfix })])
      expect([run.refusal, run.warnings.join()]).toEqual([undefined, expect.stringContaining(SAMPLE)]);

    write({ web: { ...app("your-password"), ...PUBLIC } });
    expect((await deployShop({ last: old })).refusal).toContain(SAMPLE);
  });
});
