import type { Flags } from "../../../commands/verbs/init/questions";
import type { Contents } from "../../compose/folder";
import { built, interview, plainText, printed, readBack, type Written } from "./harness";

const database = (keys = "environment: [POSTGRES_PASSWORD=shop]") =>
  `db: { image: postgres, volumes: [./db:/var/lib/postgresql/data], ${keys} },`;

/** Returns the database's password, which must be random and encrypted. */
function generated({ containers }: Written): string {
  const password = containers.db?.environment.POSTGRES_PASSWORD ?? "";
  expect(password).toMatch(/^[\da-f]{32}$/);
  expect(plainText()).not.toContain(password);
  return password;
}

// In these tables, "%" stands for the password.
test.each<Record<string, string>>([
  { DB_PASSWORD: "%", DB_USER: "shop", DB_NAME: "shop" },
  { DATABASE_URL: "postgres://shop:%@db:5432/shop" },
  { CONNECTION: "Host=db;User=shop;Password=%;Database=shop" },
  { DB_PASSWORD: "%", REPORTS_URL: "postgres://shop:shop@reports.example.net/shop" },
  { DB_PASSWORD: "%", SMTP_HOST: "mail.example.net", SMTP_PASSWORD: "shop" },
])("a generated password replaces only its own uses in %j", async environment => {
  const having = (password: string) => JSON.stringify(environment).replaceAll("%", password);
  const stack = await interview({ "compose.yaml": built(`environment: ${having("shop")}`, database()) });
  expect(stack.containers.web?.environment).toEqual(JSON.parse(having(generated(stack))));
});

test("a password in commands is replaced, and their dollar signs stay", async () => {
  const redis =
    'cache: { image: redis, command: [redis-server, --requirepass, shop], healthcheck: { test: [CMD-SHELL, "redis-cli -h $$HOSTNAME -a shop ping"] } },';
  const { services, containers } = await interview({
    "compose.yaml": built('environment: ["REDIS_URL=redis://:shop@cache"]', redis),
  });

  const password = new URL(containers.web?.environment.REDIS_URL ?? "").password;
  expect(password).toMatch(/^[\da-f]{32}$/);
  expect(services.cache).toMatchObject({
    command: ["redis-server", "--requirepass", password],
    healthcheck: { test: ["CMD-SHELL", `redis-cli -h $HOSTNAME -a ${password} ping`] },
  });
  expect(plainText()).not.toContain(password);
});

describe.each(["${POSTGRES_PASSWORD}", "changeme"])("a URL with %s in .env", written => {
  const ENV = `DOMAIN=example.com\nSITE_URL=https://\${DOMAIN}\nPOSTGRES_PASSWORD=changeme\nDATABASE_URL=postgres://app:${written}@db/app\n`;

  test.each(["env_file: .env", "environment: [POSTGRES_PASSWORD, DATABASE_URL, SITE_URL]"])(
    "follows the generated password and later variables, with {%s}",
    async keys => {
      const stack = await interview({
        "compose.yaml": built(keys, database(keys)),
        ".env": ENV,
        ".dockerignore": ".env",
      });
      expect(stack.containers.web?.environment.DATABASE_URL).toBe(
        `postgres://app:${generated(stack)}@db/app`,
      );

      expect(readBack({ POSTGRES_PASSWORD: "later", DOMAIN: "example.net" }).containers).toMatchObject({
        web: {
          environment: { DATABASE_URL: "postgres://app:later@db/app", SITE_URL: "https://example.net" },
        },
        db: { environment: { POSTGRES_PASSWORD: "later" } },
      });
    },
  );
});

test("in a file that the application reads itself, only the password changes", async () => {
  const text = "# shop\r\nDATABASE_URL=postgres://shop:%@db/shop # main\r\nA = b$c\r\n";
  const stack = await interview({ "compose.yaml": built("", database()), ".env": text.replace("%", "shop") });
  expect(stack.containers.web?.files).toEqual({ "/app/.env": text.replace("%", generated(stack)) });
});

test.each<[string, Contents, Partial<Flags>, string]>([
  ["DB_HOST=db", {}, {}, "its clients may have built in"],
  ["DB_HOST=db", {}, { yes: true, applyChanges: true }, "its clients may have built in"],
  ["DB_URL=postgres://shop:shop@db.example.net/shop", {}, {}, "its clients may have built in"],
  ["DB_PASSWORD=shop", {}, { yes: true }, "Not applied: Generate"],
  ["DB_PASSWORD=shop", { "db/PG_VERSION": "17" }, {}, "the database in ./db has it too"],
])("with %s, %j and %j, the password stays: %s", async (line, files, flags, reason) => {
  const { db, web } = (
    await interview({ ...files, "compose.yaml": built(`environment: ["${line}"]`, database()) }, {}, flags)
  ).containers;
  expect(Object.entries({ ...db?.environment, ...web?.environment }).map(pair => pair.join("="))).toEqual([
    "POSTGRES_PASSWORD=shop",
    line,
  ]);
  expect(printed).toContain(reason);
});

test.each(["shop", ""])(
  "the password %j is generated once the user names the client's variable",
  async old => {
    const compose = built("environment: [DB_HOST=db]", database(`environment: [POSTGRES_PASSWORD=${old}]`));
    const stack = await interview(
      { "compose.yaml": compose },
      { "To generate one": ["yes", "db:PASS", "APP_DBPASS"] },
    );
    expect(stack.containers.web?.environment).toEqual({ DB_HOST: "db", APP_DBPASS: generated(stack) });
  },
);

test("a URL that the user names is not replaced by the bare password", async () => {
  const { containers } = await interview(
    { "compose.yaml": built('environment: ["DATABASE_URL=postgres://db/shop"]', database()) },
    { "To generate one": ["DATABASE_URL"] },
  );
  expect(containers.web?.environment).toEqual({ DATABASE_URL: "postgres://db/shop" });
});

test("a password stays if a backup tool has it under an unknown name", async () => {
  const db = "db: { image: postgres, environment: [POSTGRES_PASSWORD=hunter2] },";
  const backup = "dump: { image: postgres-backup, depends_on: [db], environment: [PASSWORD=hunter2] },";
  const { containers } = await interview({
    "compose.yaml": built("environment: [DB_PASSWORD=hunter2]", db + backup),
  });
  expect(containers.db?.environment.POSTGRES_PASSWORD).toBe("hunter2");
});
