/** An input that is missing or ignored never becomes a default silently. */
import { rmSync } from "node:fs";

import * as pulumi from "@pulumi/pulumi";

import type { SwarmStackArgs } from "../../../../components";
import { save } from "../../helpers/compose/folder";
import { deployShop, failed, type Run, unrecorded, useCheckout } from "../../helpers/deployments";
import { VOLUME_BACKUPS } from "../../helpers/invalid-arguments/backup-cases";
import type { Recording } from "../../helpers/mocks";

useCheckout();

const write = (files: Record<string, string>) => save(process.cwd(), files);
const STATES: [string, (run: Run) => Recording][] = [
  ["this version", run => run],
  ["0.12.0", unrecorded],
];

describe("a .env that the last deployment had", () => {
  const COMPOSE = `services:
  web:
    image: shop:1
    environment: ["SECRET_KEY=\${SECRET_KEY:-dev}", DATABASE_URL]
  queue: { image: shop:1, profiles: [prod] }
`;
  const VALUES = {
    SECRET_KEY: "made-up-4f9a2c71d0",
    DATABASE_URL: "postgres://db/shop",
    COMPOSE_PROFILES: "prod",
  };
  const DOT_ENV = Object.entries(VALUES)
    .map(([name, value]) => `${name}=${value}\n`)
    .join("");

  async function deployedThenDeleted(files: Record<string, string> = {}, deleted = ".env"): Promise<Run> {
    write({ "compose.yaml": COMPOSE, [deleted]: DOT_ENV, ...files });
    const last = await deployShop();
    expect(last.refusal).toBeUndefined();
    rmSync(deleted);
    return last;
  }

  test.each(STATES)("is missed after a deployment by %s, and each advice works", async (_, stateOf) => {
    const last = stateOf(await deployedThenDeleted());
    const { refusal } = await deployShop({ last, preview: true });
    expect(refusal).toMatch(
      /envFiles: the last deployment .*read .*SECRET_KEY.* from \.env, but that file is missing/,
    );
    expect(refusal).toMatch(/DATABASE_URL.*`variables`.*`envFiles: \[\]`/);
    expect(refusal).not.toContain(VALUES.SECRET_KEY);

    expect((await deployShop({ last, args: { variables: VALUES } })).refusal).toBeUndefined();
    const consented = await deployShop({ last, args: { envFiles: [] } });
    expect(consented.refusal).toBeUndefined();
    expect((await deployShop({ last: consented })).refusal).toBeUndefined();
    write({ ".env": DOT_ENV });
    expect((await deployShop({ last })).refusal).toBeUndefined();
  });

  test.each(STATES)("only gives a warning in a recovery after a deployment by %s", async (_, stateOf) => {
    const names = ["A", "B", "C", "D", "E", "F"];
    write({
      "compose.yaml": `services: { web: { image: i, environment: [${names.join()}] } }`,
      ".env": names.map(name => `${name}=made-up-4f9a2c71d0${name}\n`).join(""),
    });
    const last = stateOf(await deployShop({ cluster: {} }));
    const cluster = { swarm: { generation: 1 } };
    const recovered = await deployShop({ last, cluster });
    rmSync(".env");

    const first = await deployShop({ last, cluster });
    expect(first.refusal).toBeUndefined();
    expect(first.warnings.join()).toMatch(/A, B, C, D, E, F from \.env.*goes on without/);
    expect((await deployShop({ last: failed(first), cluster })).refusal).toBeUndefined();
    expect((await deployShop({ last: recovered, cluster })).refusal).toContain("from .env");
  });

  test.each(["${DB_PASSWORD:-postgres}", "postgres://app:${DB_PASSWORD:-dev}@db"])(
    "is missed in %s after a deployment by 0.12.0",
    async value => {
      const compose = `services: { web: { image: i, environment: { DB: "${value}", PORT: "\${PORT:-80}" } } }`;
      const files = { "compose.yaml": compose, ".env": `DB_PASSWORD=${VALUES.SECRET_KEY}` };
      const last = unrecorded(await deployedThenDeleted(files));
      expect((await deployShop({ last })).refusal).toContain("probably read DB_PASSWORD from .env");
      const args = { variables: { DB_PASSWORD: "another-7d1c9e" } };
      expect((await deployShop({ last, args })).refusal).toBeUndefined();
    },
  );

  test("is not assumed if a secret variable changes after a deployment by 0.12.0", async () => {
    write({
      "compose.yaml": 'services: { web: { image: i, environment: ["DB=app:${KEY}@db:${PORT:-5432}"] } }',
    });
    const withKey = (key: string) => ({ variables: { KEY: pulumi.secret(key) } });
    const last = unrecorded(await deployShop({ args: withKey(VALUES.SECRET_KEY) }));
    expect((await deployShop({ last, args: withKey("another-7d1c9e") })).refusal).toBeUndefined();
  });

  test("is missed if it has only selected a profile", async () => {
    const last = await deployedThenDeleted({ ".env": "COMPOSE_PROFILES=prod\nUNUSED=1\n" });
    expect((await deployShop({ last })).refusal).toContain("read COMPOSE_PROFILES from .env");
  });

  test("is missed after a failed deployment", async () => {
    write({ "compose.yaml": COMPOSE, ".env": DOT_ENV });
    const last = failed(await deployShop({ last: await deployShop(), args: { redeploy: "2" } }));
    rmSync(".env");
    expect((await deployShop({ last })).refusal).toContain("from .env");
  });

  test("is missed if the compose file has moved without it", async () => {
    write({ "compose.yaml": COMPOSE, "app/compose.yaml": COMPOSE, ".env": DOT_ENV });
    const last = await deployShop();
    const args = { compose: "app/compose.yaml" };
    expect((await deployShop({ last, args })).refusal).toContain("from .env, but app/.env");
    write({ "app/.env": DOT_ENV });
    expect((await deployShop({ last, args })).refusal).toBeUndefined();
  });

  test("is missed beside an included file", async () => {
    const files = { "compose.yaml": "include: [app/compose.yaml]", "app/compose.yaml": COMPOSE };
    const last = await deployedThenDeleted(files, "app/.env");
    expect((await deployShop({ last })).refusal).toMatch(/from app\/\.env.*create an empty file/);
    write({ "app/.env": "" });
    expect((await deployShop({ last })).refusal).toBeUndefined();
  });

  test.each(STATES)("is missed as an optional `env_file`, after a deployment by %s", async (_, stateOf) => {
    const compose = (keys: string) => `services: { web: { image: shop:1, ${keys} } }`;
    const optional = compose("env_file: [{ path: app.env, required: false }]");
    const last = stateOf(await deployedThenDeleted({ "compose.yaml": optional }, "app.env"));
    expect((await deployShop({ last })).refusal).toMatch(
      /services.web.env_file: .*SECRET_KEY.* from app.env/,
    );

    expect((await deployShop({ last, args: { environment: { web: VALUES } } })).refusal).toBeUndefined();
    write({ "compose.yaml": compose("") });
    expect((await deployShop({ last })).refusal).toBeUndefined();
  });

  test.each<[string, Record<string, string>, Partial<SwarmStackArgs>]>([
    ["nothing has used its lines", { ".env": "UNUSED=1\n" }, {}],
    ["its values are the defaults", { ".env": "SECRET_KEY=dev\n" }, {}],
    ["it is now a stored file", {}, { storedFiles: { ".env": DOT_ENV }, redeploy: "2" }],
  ])("may vanish if %s", async (_, files, args) => {
    const last = await deployedThenDeleted(files);
    expect((await deployShop({ last, args })).refusal).toBeUndefined();
  });

  test.each(STATES)("may lose a line, or never exist, after a deployment by %s", async (_, stateOf) => {
    write({ "compose.yaml": COMPOSE });
    const without = stateOf(await deployShop());
    write({ "compose.yaml": COMPOSE.replace("shop:1", "shop:2") });
    expect((await deployShop({ last: without })).refusal).toBeUndefined();

    write({ ".env": DOT_ENV });
    const last = stateOf(await deployShop());
    write({ ".env": "SECRET_KEY=another-7d1c9e\n" });
    expect((await deployShop({ last })).refusal).toBeUndefined();
  });
});

describe.each(STATES)("after a deployment by %s", (_, stateOf) => {
  const services = (...names: string[]) =>
    write({
      "compose.yaml": JSON.stringify({
        services: Object.fromEntries(names.map(name => [name, { image: "i" }])),
      }),
    });
  const secretOf = (service: string) => ({
    environment: { [service]: { SECRET_KEY: "made-up-4f9a2c71d0" } },
  });

  test("a renamed service must take its `environment` along", async () => {
    services("old", "db");
    const last = stateOf(await deployShop({ args: secretOf("old") }));
    services("web", "db");
    expect((await deployShop({ last, args: secretOf("old") })).refusal).toContain("environment.old: ");
    expect(await deployShop({ last, args: secretOf("web") })).toMatchObject({ warnings: [] });
    expect((await deployShop({ last })).refusal).toBeUndefined();
  });

  test("the `environment` of a removed service only gives a warning, also in later deployments", async () => {
    services("old", "db");
    let last = stateOf(await deployShop({ args: secretOf("old") }));
    for (const names of [["db"], ["db", "web"]]) {
      services(...names);
      const run = await deployShop({ last, args: secretOf("old") });
      expect([run.refusal, run.warnings]).toEqual([
        undefined,
        [expect.stringContaining("environment.old: ")],
      ]);
      last = stateOf(run);
    }
  });
});

test.each<[string, string, object, RegExp]>([
  ["a key of `environment`", "", { environment: { wbe: { A: "1" } } }, /environment.wbe: .* no such service/],
  ["a label", "labels: [digitalocean-swarm.rol=database]", {}, /did you mean digitalocean-swarm.role/],
  ["an extension", "x-port: [shop.example.org:80]", {}, /did you mean x-ports/],
  ["an argument", "", { repository: "cluster" }, /repository: is ignored.*`build.repository`/],
])("%s that is certainly ignored is refused, unless it already runs", async (_, keys, args, message) => {
  write({ "compose.yaml": `services: { web: { image: i, ${keys} } }` });
  const first = await deployShop({ args });
  expect(first.refusal).toMatch(message);

  // A restore is not refused.
  const restored = { volumeBackups: { ...VOLUME_BACKUPS, takeOver: "2027-01-05" } };
  const running = await deployShop({ args, cluster: restored });
  expect(running.refusal).toBeUndefined();
  for (const last of [running, unrecorded(running)]) {
    const hotfix = await deployShop({ last, cluster: restored, args: { ...args, redeploy: "2" } });
    expect([hotfix.refusal, hotfix.warnings]).toEqual([undefined, [expect.stringMatching(message)]]);
  }
});

test("a new service's misspelled extension is refused after a deployment by 0.12.0", async () => {
  write({ "compose.yaml": "services: { web: { image: i } }" });
  const last = unrecorded(await deployShop());
  write({ "compose.yaml": "services: { web: { image: i }, api: { image: i, x-port: [a.example.org:80] } }" });
  expect((await deployShop({ last })).refusal).toContain("did you mean x-ports");
});

describe("an input that would not arrive as it was meant", () => {
  const web = (keys: string) => `services:\n  web: { image: "shop:1", ${keys} }\n`;
  type Input = [compose: string, storedFiles?: Record<string, string>];
  const deploy = ([compose, storedFiles]: Input, last?: Recording) => {
    write({ "compose.yaml": compose });
    return deployShop({ last, args: { storedFiles } });
  };

  const WITH_ENV_FILE = web("env_file: app.env");
  const WITH_KEY = web(`volumes: ["./key.p12:/key.p12:ro"]`);
  describe.each<[string, Input, Input]>([
    ["DEBUG is not set", [web("environment: [DEBUG = false]")], [web("environment: [DEBUG=false]")]],
    [
      'storedFiles["app.env"]: is damaged',
      [WITH_ENV_FILE, { "app.env": "PASSWORD=s\ufffdsam" }],
      [WITH_ENV_FILE, { "app.env": "# ge\ufffdndert\nPASSWORD=s\u00e9sam" }],
    ],
    [
      'storedFiles["key.p12"]: is damaged',
      [WITH_KEY, { "key.p12": "0\ufffd\u0001" }],
      [WITH_KEY, { "key.p12": "MIIB" }],
    ],
  ])("%s", (text, faulty, corrected) => {
    test("is refused until it is corrected", async () => {
      const first = await deploy(corrected);
      expect(first).toMatchObject({ warnings: [] });
      expect(first.refusal).toBeUndefined();
      expect((await deploy(faulty)).refusal).toContain(text);
      expect((await deploy(faulty, first)).refusal).toContain(text);
    });

    test.each(STATES)("only warns in a restore, and after a deployment by %s", async (_, stateOf) => {
      write({ "compose.yaml": faulty[0] });
      const args = { storedFiles: faulty[1] };
      const cluster = { volumeBackups: { ...VOLUME_BACKUPS, takeOver: "cluster0000000000000000001" } };
      const restored = await deployShop({ args, cluster });
      const hotfix = await deployShop({
        last: stateOf(restored),
        args: { ...args, redeploy: "2" },
        cluster: {},
      });

      for (const { refusal, warnings } of [restored, hotfix]) {
        expect(refusal).toBeUndefined();
        expect(warnings).toContainEqual(expect.stringContaining(text));
      }
    });
  });
});
