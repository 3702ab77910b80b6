import type { Flags } from "../../../../../commands/verbs/init/questions";
import type { Contents } from "../../../../unit/helpers/compose/folder";
import { built, interview, plainText, printed, readBack, type Written } from "../../../helpers/init";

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

test.each<[string, Contents, Partial<Flags>, boolean]>([
  ["DB_HOST=db", {}, {}, false],
  ["DB_HOST=db", {}, { yes: true, applyChanges: true }, false],
  ["DB_URL=postgres://shop:shop@db.example.net/shop", {}, {}, false],
  ["DB_PASSWORD=shop", {}, { yes: true, applyChanges: false }, true],
  ["DB_PASSWORD=shop", { "db/PG_VERSION": "17" }, {}, false],
])("with %s, %j and %j, the password stays (with a warning: %s)", async (line, files, flags, warns) => {
  const { db, web } = (
    await interview({ ...files, "compose.yaml": built(`environment: ["${line}"]`, database()) }, {}, flags)
  ).containers;
  expect(Object.entries({ ...db?.environment, ...web?.environment }).map(pair => pair.join("="))).toEqual([
    "POSTGRES_PASSWORD=shop",
    line,
  ]);
  expect(/warning: .*sample or committed/.test(printed)).toBe(warns);
});

const EMPTY = database("environment: [POSTGRES_PASSWORD=]");

test("an empty password is generated once the user names the client's variable", async () => {
  const stack = await interview(
    { "compose.yaml": built("environment: [DB_HOST=db]", EMPTY) },
    { "To generate": ["yes", "db:PASS", "APP_DBPASS"] },
  );
  expect(stack.containers.web?.environment).toEqual({ DB_HOST: "db", APP_DBPASS: generated(stack) });
  expect(printed).not.toContain("Left for you");
});

test("a password that stays empty stops `init`", () =>
  expect(
    interview({
      "compose.yaml": built("env_file: .env", database("env_file: .env")),
      ".env": "POSTGRES_HOST=db\nPOSTGRES_PASSWORD=",
    }),
  ).rejects.toThrow("db: POSTGRES_PASSWORD is empty, so the database would not start"));

test("a URL that the user names is not replaced by the bare password", async () => {
  const files = { "compose.yaml": built('environment: ["DATABASE_URL=postgres://db/shop"]', EMPTY) };
  await expect(interview(files, { "To generate": ["DATABASE_URL"] })).rejects.toThrow("is empty");
  expect(printed).toContain("name a variable that takes only the password");
});

test("a password stays if a backup tool has it under an unknown name", async () => {
  const db = "db: { image: postgres, environment: [POSTGRES_PASSWORD=hunter2] },";
  const backup = "dump: { image: postgres-backup, depends_on: [db], environment: [PASSWORD=hunter2] },";
  const { containers } = await interview({
    "compose.yaml": built("environment: [DB_PASSWORD=hunter2]", db + backup),
  });
  expect(containers.db?.environment.POSTGRES_PASSWORD).toBe("hunter2");
});

test.each([
  "wait-for-it db:5432 && celery -A shop beat -p shop",
  "migrate -database postgres://shop:%@db/shop up",
  "PGPASSWORD=% psql -h db -U shop -d shop",
  "mysqladmin -h db -u shop -p% ping && mkdir -p shop",
])("only the password changes in the command %j", async line => {
  const keys = `environment: [DB_PASSWORD=shop], command: [sh, -c, "${line.replace("%", "shop")}"]`;
  const stack = await interview({ "compose.yaml": built(keys, database()) });
  expect(stack.services.web?.command).toEqual(["sh", "-c", line.replace("%", generated(stack))]);
});

test.each([true, false])(
  "a password that is also the user, database and host changes alone (in .env: %s)",
  async isInFile => {
    const having = (password: string) => ({
      POSTGRES_USER: "db",
      POSTGRES_HOST: "db",
      POSTGRES_PASSWORD: password,
      DATABASE_URL: `postgres://db:${password}@db:5432/db`,
      JDBC_URL: `jdbc:postgresql://db/db?user=db&password=${password}`,
      DSN: `host=db user=db password=${password} dbname=db`,
    });
    const lines = Object.entries(having("db")).map(([name, value], i) =>
      i % 2 ? `${name}="${value}"` : `${name}='${value}'`,
    );
    const keys = isInFile ? "env_file: .env" : `environment: ${JSON.stringify(having("db"))}`;

    const stack = await interview({
      "compose.yaml": built(keys, database(keys)),
      ".env": lines.join("\n"),
      ".dockerignore": ".env",
    });
    expect(stack.containers.web?.environment).toEqual(having(generated(stack)));
  },
);

test("a variable for an unknown service is asked for again, with the names of the services", async () => {
  await interview(
    { "compose.yaml": built("environment: [APP_ENV=local]") },
    { "Variables to set": ["wbe:MAIL_KEY", "web:MAIL_KEY"], "Production's value": ["typed"] },
  );
  expect(printed).toMatch(
    /annot tell which service gets MAIL_KEY\. Write SERVICE:MAIL_KEY, with one of these\s+services: web/,
  );
});

test("two servers' different passwords under one name are set one by one", async () => {
  const servers = ["queue", "cache"].map(
    name => `${name}: { image: valkey, environment: [REDIS_PASSWORD=${name}] },`,
  );
  const { containers } = await interview(
    {
      "compose.yaml": built(
        "environment: [APP_ENV=local, REDIS_PASSWORD=queue, REDIS_CACHE_PASSWORD=cache]",
        servers.join(""),
      ),
    },
    { "Variables to set": ["REDIS_PASSWORD", "cache:REDIS_PASSWORD"], "Production's value": ["typed"] },
  );
  expect([containers.queue, containers.cache].map(server => server?.environment.REDIS_PASSWORD)).toEqual([
    "queue",
    "typed",
  ]);
  expect(printed).toContain("Write SERVICE:REDIS_PASSWORD");
  expect(printed).not.toMatch(/warning: .*sample or committed/);
});

test.each([
  ["image: files", "close", false],
  ["image: files", "open", true],
  ["build: .", "close", true],
])(
  "for {%s} and the answer %s to its port, a committed password gets a warning: %s",
  async (keys, answer, warns) => {
    const other = `files: { ${keys}, ports: ["2222:22"], environment: [LOGIN_PASSWORD=sunflower] },`;
    await interview({ "compose.yaml": built("", other) }, { "Port 2222": [answer] });
    expect(printed.includes("secrets in LOGIN_PASSWORD")).toBe(warns);
  },
);
