/** Runs `env` with a fake Pulumi CLI. tests/commands/values/values.test.ts has the rules for where a value goes. */
import { renameSync } from "node:fs";

import { parse, stringify } from "yaml";

import { encrypted, failAt, fake } from "../../helpers/fake-pulumi";
import { type Input, runCli } from "../../helpers/in-process";

const COMPOSE = `services:
  web: { image: "shop:\${TAG}", env_file: app.env, environment: { DEBUG: "\${DEBUG:-false}" } }
  db: { image: postgres, environment: { POSTGRES_PASSWORD: "\${DB_PASSWORD}" } }
  worker: { image: shop, deploy: { replicas: "\${WORKERS:-1}" } }
`;
const SHOP = {
  compose: "compose.yaml",
  variables: { TAG: "8.0", DB_PASSWORD: encrypted("old-password") },
  storedFiles: { "app.env": { API_KEY: encrypted("API_KEY=old-key"), MODE: encrypted("MODE=old-mode") } },
};
const OLD_SECRETS = /old-(password|key|mode)/;
const SECRET = "new-s3cret";

function configure(stacks: object): void {
  const text = stringify({ config: { "shop:stacks": stacks } }, { aliasDuplicateObjects: false });
  fake.write("Pulumi.prod.yaml", `# A comment of the user\n${text}`);
}

const configText = (pulumiStack = "prod") => fake.read(`Pulumi.${pulumiStack}.yaml`);
const stored = (pulumiStack?: string) =>
  (parse(configText(pulumiStack)) as { config: Record<string, unknown> }).config["shop:stacks"];

/** Runs a command that must succeed. */
async function env(line: string, input?: Input) {
  const outcome = await runCli(`env ${line}`, input);
  expect([outcome.error, outcome.status]).toEqual([undefined, 0]);
  return outcome;
}

/** Returns the output, Pulumi's arguments and the configuration, none of which may have a secret. */
const exposed = (output: string) => [output, fake.read("calls"), configText()].join("\n");

const realEnv = process.env;
beforeEach(() => {
  process.env = { ...realEnv };
  fake.write("compose.yaml", COMPOSE);
  configure({ shop: SHOP });
});
afterEach(() => void (process.env = realEnv));

describe("list", () => {
  test("it names each variable with its services and its source, and shows no value", async () => {
    const { stdout, output } = await env("list");

    expect(stdout).toMatch(/^API_KEY +web +stored app\.env$/m);
    expect(stdout).toMatch(/^POSTGRES_PASSWORD +db +variables, as DB_PASSWORD$/m);
    expect(output).not.toMatch(OLD_SECRETS);
  });

  test("an empty value and a default count as not set", async () => {
    const storedFiles = { "app.env": { API_KEY: "API_KEY=" } };
    const environment = { worker: { MASTER_KEY: "MASTER_KEY=" } };
    configure({ shop: { ...SHOP, storedFiles, environment } });
    const { stdout } = await env("list");

    expect(stdout).toMatch(/^API_KEY +web +not set \(empty in stored app\.env\)$/m);
    expect(stdout).toMatch(/^MASTER_KEY +worker +not set \(empty in the stack's environment\)$/m);
    expect(stdout).toMatch(/^DEBUG +web +not set \(the compose file has a default\)$/m);
  });

  test("its JSON has the same, and no value", async () => {
    const { stdout, output } = await env("list --json");

    expect(JSON.parse(stdout)).toContainEqual({
      stack: "shop",
      name: "API_KEY",
      services: ["web"],
      sources: ["stored app.env"],
    });
    expect(output).not.toMatch(OLD_SECRETS);
  });
});

describe("get", () => {
  test.each([
    ["API_KEY", "old-key"],
    ["POSTGRES_PASSWORD", "old-password"],
    ["DEBUG", "false"],
  ])("a pipe gets exactly the value of %s", async (name, value) => {
    expect((await env(`get ${name}`)).stdout).toBe(value);
  });

  test("a name with two values needs --service", async () => {
    configure({ shop: { ...SHOP, environment: { db: { MODE: encrypted("MODE=strict") } } } });

    expect((await runCli("env get MODE")).error).toContain("--service");
    expect((await env("get MODE --service db")).stdout).toBe("strict");
    expect((await env("get MODE --service web")).stdout).toBe("old-mode");
  });
});

describe("set", () => {
  const withLine = (name: string) => ({
    storedFiles: { "app.env": { ...SHOP.storedFiles["app.env"], [name]: encrypted(`${name}=${SECRET}`) } },
  });

  test.each([
    ["DB_PASSWORD", { variables: { ...SHOP.variables, DB_PASSWORD: encrypted(SECRET) } }],
    ["API_KEY", withLine("API_KEY")],
    ["MAIL_KEY --service web", withLine("MAIL_KEY")],
    ["MAIL_KEY --service db", { environment: { db: { MAIL_KEY: encrypted(`MAIL_KEY=${SECRET}`) } } }],
  ])(
    "`set %s` stores the value encrypted, shows it nowhere, and changes no other",
    async (target, change) => {
      const { output } = await env(`set ${target}`, { piped: `${SECRET}\n` });

      expect(stored()).toEqual({ shop: { ...SHOP, ...change } });
      expect(configText()).toContain("# A comment of the user");
      expect(exposed(output)).not.toContain(SECRET);
      expect(output).toMatch(/Pulumi\.prod\.yaml.*deploy/);
      expect((await env(`get ${target}`)).stdout).toBe(SECRET);
    },
  );

  test.each([
    ["key\n\n", "", "key"],
    ["key\r\n \t\r\n\r\n", "", "key"],
    ["\ufeffkey\r\n", "", "key"],
    ["key\n\n", " --raw", "key\n\n"],
    ["first\nsecond\n\n", "", "first\nsecond\n\n"],
  ])("the input %j with the flag %j is stored as %j", async (piped, flag, value) => {
    await env(`set API_KEY${flag}`, { piped });
    expect((await env("get API_KEY")).stdout).toBe(value);
  });

  test("blank lines alone are no value", async () => {
    expect((await runCli("env set API_KEY", { piped: "\n\n" })).error).toContain("got no value");
  });

  test("in a terminal, it prompts for the services and the value, and does not echo the value", async () => {
    const { output } = await env("set MAIL_KEY", { typed: ["web\r", `${SECRET}\r`] });

    expect(stored()).toEqual({ shop: { ...SHOP, ...withLine("MAIL_KEY") } });
    expect(exposed(output)).not.toContain(SECRET);
  });

  test("a switch stays plain, and the output says so", async () => {
    const { output } = await env("set DEBUG", { piped: "true\n" });

    expect(stored()).toEqual({ shop: { ...SHOP, variables: { ...SHOP.variables, DEBUG: "true" } } });
    expect(output).toMatch(/DEBUG is not encrypted/);
  });

  test("an encrypted variable stays encrypted, even if its new value looks like a switch", async () => {
    const withDebug = (value: string) => ({
      shop: { ...SHOP, variables: { ...SHOP.variables, DEBUG: encrypted(value) } },
    });
    configure(withDebug("false"));

    await env("set DEBUG", { piped: "true\n" });
    expect(stored()).toEqual(withDebug("true"));
  });

  test.each([
    ["several lines", "", ' it\'s "$1" # \\ ü\nthe end\n'],
    ["a line break with --raw", " --raw", "one line\n"],
    ["an empty value with --raw", " --raw", ""],
  ])("`get` returns exactly what `set` got: %s", async (_, flag, value) => {
    await env(`set API_KEY${flag}`, { piped: value });
    expect((await env("get API_KEY")).stdout).toBe(value);
  });

  test("the same value again leaves the file as it is", async () => {
    const before = configText();
    const { output } = await env("set API_KEY", { piped: "old-key\n" });
    expect([output, configText()]).toEqual([expect.stringMatching(/nothing has changed/i), before]);
  });

  test.each([[[]], [["set-all"]]])(
    "a file that is stored whole becomes one secret for each name, if these verbs of Pulumi fail: %j",
    async verbs => {
      configure({
        shop: { ...SHOP, storedFiles: { "app.env": encrypted("MODE=old-mode\nAPI_KEY=old-key\n") } },
      });
      failAt(...verbs);
      const { output } = await env("set MAIL_KEY --service web", { piped: SECRET });

      expect(stored()).toEqual({ shop: { ...SHOP, ...withLine("MAIL_KEY") } });
      expect(exposed(output)).not.toContain(SECRET);
      expect(exposed(output)).not.toMatch(OLD_SECRETS);
    },
  );

  test("with several stacks, --in chooses the one that changes", async () => {
    configure({ blog: SHOP, shop: SHOP });
    expect((await runCli("env set API_KEY", { piped: SECRET })).error).toContain("--in blog, or --in shop");

    await env("set API_KEY --in shop", { piped: SECRET });
    expect(stored()).toEqual({ blog: SHOP, shop: { ...SHOP, ...withLine("API_KEY") } });
  });

  test("--stack replaces the selected Pulumi stack", async () => {
    renameSync(fake.at("Pulumi.prod.yaml"), fake.at("Pulumi.staging.yaml"));
    await env("set API_KEY --stack staging", { piped: SECRET });
    expect(stored("staging")).toEqual({ shop: { ...SHOP, ...withLine("API_KEY") } });
  });
});

test("`unset` removes one value, and no other", async () => {
  const { output } = await env("unset API_KEY");

  const storedFiles = { "app.env": { MODE: SHOP.storedFiles["app.env"].MODE } };
  expect(stored()).toEqual({ shop: { ...SHOP, storedFiles } });
  expect(output).toMatch(/API_KEY.*removed.*web/);
});

test("`edit` stores a changed line encrypted, and removes a deleted line", async () => {
  fake.write("editor.sh", `sed -i.old -e 's/old-key/${SECRET}/' -e /^MODE=/d "$1"`);
  process.env.VISUAL = "sh editor.sh";
  const { output } = await env("edit");

  const storedFiles = { "app.env": { API_KEY: encrypted(`API_KEY=${SECRET}`) } };
  expect(stored()).toEqual({ shop: { ...SHOP, storedFiles } });
  expect(exposed(output)).not.toContain(SECRET);
});

describe("nothing is written", () => {
  test.each([
    ["unset TAG", "", /would be invalid[^]*needs TAG/],
    ["set WORKERS", "many\n", /would be invalid[^]*replicas/],
    ["set API_KEY", "\n", /got no value/],
    ["set API_KEY", `${SECRET}\0`, /NUL/],
    ["set DB_PASSWORD", SECRET.repeat(12_000), /110 KiB/],
    [`set API_KEY=${SECRET}`, "", /only a name/],
    ["set MAIL_KEY", SECRET, /--service/],
    ["set MAIL_KEY --service mail", SECRET, /no such service/],
    ["unset DEBUG", "", /compose file/],
    ["unset MAIL_KEY", "", /has no MAIL_KEY/],
    ["get MAIL_KEY", "", /has no MAIL_KEY/],
  ])("if `%s` is refused (case %#)", async (line, piped, reason) => {
    const before = configText();
    const { error, stdout, output } = await runCli(`env ${line}`, { piped });

    expect([error, stdout, configText()]).toEqual([expect.stringMatching(reason), "", before]);
    expect(exposed(output)).not.toContain(SECRET);
  });

  test("if a secret would be a build argument, which cannot be encrypted", async () => {
    fake.write("Dockerfile", "FROM node\n");
    fake.write("compose.yaml", 'services: { web: { build: { args: { NPM_TOKEN: "${NPM_TOKEN:-}" } } } }');
    configure({ shop: { compose: "compose.yaml", build: {} } });
    const before = configText();

    const { error } = await runCli("env set NPM_TOKEN", { piped: SECRET });
    expect([error, configText()]).toEqual([expect.stringContaining("build.secrets"), before]);
  });

  test("if Pulumi fails after it has removed the old copy of a file", async () => {
    configure({ shop: { ...SHOP, storedFiles: { "app.env": encrypted("API_KEY=old-key\n") } } });
    const before = configText();
    failAt("set", "set-all");
    const { error, output } = await runCli("env set API_KEY", { piped: SECRET });

    expect([error, configText()]).toEqual([expect.stringContaining("the backend is not available"), before]);
    expect(fake.read("calls")).toContain("rm-all");
    expect(exposed(output)).not.toContain(SECRET);
  });
});

test.each([
  ["STRIPE_PUBLISHABLE_KEY", true],
  ["PUBLISHABLE_KEY", true],
  ["UNPUBLISHABLE_KEY", false],
  ["STRIPE_SECRET_KEY", false],
  ["REPUBLIC_KEY", false],
])("`env set` accepts %s in a build argument: %s", async (name, isAccepted) => {
  fake.write("Dockerfile", "FROM base\n");
  fake.write(
    "compose.yaml",
    `services: { web: { build: { context: ., args: { ARGUMENT: "\${${name}}" } } } }`,
  );
  configure({ shop: { compose: "compose.yaml", build: { repository: "cluster" } } });

  const { error } = await runCli(`env set ${name}`, { piped: "pk_live_123" });
  expect(error).toEqual(isAccepted ? undefined : expect.stringContaining("cannot be secret"));
  expect(configText().includes("pk_live_123")).toBe(isAccepted);
});

describe("the configuration", () => {
  const save = (config: object) => fake.write("Pulumi.prod.yaml", stringify({ config }));

  test("the `stacks` of another project are not read", async () => {
    save({ "blog:stacks": { blog: { compose: "missing.yaml" } }, "shop:stacks": { shop: SHOP } });
    expect((await env("get TAG")).stdout.trim()).toBe("8.0");
  });

  test("`stacks` as JSON text is read, and is not overwritten", async () => {
    const shop = { compose: " compose.yaml ", variables: { TAG: "8.0", DB_PASSWORD: "old-password" } };
    save({ "shop:stacks": encrypted(JSON.stringify({ shop })) });
    const before = configText();

    expect((await env("get TAG")).stdout.trim()).toBe("8.0");
    expect((await runCli("env set TAG", { piped: "9.0" })).error).toContain("`stacks` is one JSON text");
    expect(configText()).toBe(before);
  });

  test("a value that cannot be read is named, and is not removed", async () => {
    configure({ shop: { ...SHOP, variables: { ...SHOP.variables, HOSTS: ["a", "b"] } } });
    const before = configText();

    const { error } = await runCli("env set TAG", { piped: "9.0" });
    expect(error).toBe("stacks.shop.variables.HOSTS: has several values; expected a single string");
    expect(configText()).toBe(before);
  });

  test("a key that only a user's own program knows is no error", async () => {
    configure({ shop: { ...SHOP, profile: "large", timeoutSeconds: "long" } });
    expect((await env("get TAG")).stdout.trim()).toBe("8.0");
  });
});

describe("the limit of the configuration's size", () => {
  test("`env set` stops reading a value that exceeds the limit", async () => {
    let chunks = 0;
    function* megabytes() {
      while (++chunks < 100) yield "a".repeat(1 << 20);
    }

    const { error } = await runCli("env set API_KEY", { piped: megabytes() });
    expect(error).toContain("the value of API_KEY exceeds 110 KiB");
    expect(chunks).toBeLessThan(50);
  });

  test("`env list` names the largest value of a configuration that exceeds the limit", async () => {
    const storedFiles = { ...SHOP.storedFiles, "../bundle.pem": encrypted("a".repeat(150_000)) };
    configure({ shop: { ...SHOP, storedFiles } });

    expect((await env("list")).output).toMatch(
      /110 KiB.* 147 KiB.*`pulumi config rm --path 'stacks.shop.storedFiles\["..\/bundle.pem"\]'`/,
    );
  });
});
