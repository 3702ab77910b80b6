/** Enter leaves no placeholder in a secret. */
import { built, interview, plainText, prompts, secrets } from "../../../helpers/init";

const GENERATED = expect.stringMatching(/^([\da-f]{32}){1,2}$/) as string;
const YES = { yes: true, registryUser: "none" };

test("each secret of the application gets its own random value", async () => {
  const keys = "environment: { SHOP_SECRET_KEY: change-me, ADMIN_PW: change-me, TITLE: change-me }";
  const { environment = {} } =
    (await interview({ "compose.yaml": built(keys) }, {}, YES)).containers.web ?? {};
  expect(environment).toEqual({ SHOP_SECRET_KEY: GENERATED, ADMIN_PW: GENERATED, TITLE: "change-me" });
  expect(environment.ADMIN_PW).not.toBe(environment.SHOP_SECRET_KEY);
  expect(plainText()).not.toContain(environment.ADMIN_PW);
});

test.each([
  "ACCESS_TOKEN_SALT=change-me",
  "API_KEY=change-me",
  "SHOP_API_KEY=change-me",
  "BLOG_TOKEN=change-me, BLOG_URL=https://example.com",
])("the application's own %s is never left empty", async variables => {
  const { containers } = await interview({ "compose.yaml": built(`environment: [${variables}]`) }, {}, YES);
  expect(containers.web?.environment[variables.replace(/=.*/, "")]).toEqual(GENERATED);
});

test("a setting from a sample file stays, even if its name mentions a secret", async () => {
  const settings = {
    REFRESH_TOKEN_LIFE: "7d",
    BCRYPT_SALT: "10",
    INVITE_CODE: "ACME",
    JWT_COOKIE_KEY: "token",
  };
  const lines = Object.entries({ ...settings, ADMIN_PASSWORD: "tulip", FERNET_KEY: "change-me" });
  const files = {
    "compose.yaml": built("env_file: .env"),
    ".env.example": lines.map(line => line.join("=")).join("\n"),
  };
  expect((await interview(files, {}, YES)).containers.web?.environment).toEqual({
    ...settings,
    ADMIN_PASSWORD: GENERATED,
    FERNET_KEY: expect.stringMatching(/^[\w-]{43}=$/) as string,
  });
});

test("two services that share a secret under different names still share it", async () => {
  const files = "files: { image: minio, environment: [MINIO_ROOT_PASSWORD=change-me] },";
  const compose = built("environment: [AWS_SECRET_ACCESS_KEY=change-me]", files);
  const { containers } = await interview({ "compose.yaml": compose }, {}, YES);
  const key = containers.web?.environment.AWS_SECRET_ACCESS_KEY;
  expect([key, containers.files?.environment.MINIO_ROOT_PASSWORD]).toEqual([GENERATED, key]);
});

test("a signing key that one variable gives to two names is replaced once", async () => {
  const other = 'files: { image: files, environment: { SECRET_KEY: "${SECRET_KEY}" } },';
  const compose = built('environment: { SHOP_SECRET_KEY: "${SECRET_KEY}" }', other);
  const { containers } = await interview(
    { "compose.yaml": compose, ".env": "SECRET_KEY=shop-secret-key" },
    {},
    YES,
  );
  const key = containers.files?.environment.SECRET_KEY;
  expect([key, containers.web?.environment.SHOP_SECRET_KEY]).toEqual([GENERATED, key]);
});

test.each([
  ["STRIPE_SECRET_KEY=your-key", "", ""],
  ["STRIPE_SECRET_KEY=your-key", "made-up-4f9a2c71d0", "made-up-4f9a2c71d0"],
  ["SHOPIFY_ADMIN_TOKEN=your-key", "", ""],
  ["ACME_TOKEN=your-key, ACME_URL=https://api.example.net", "", ""],
])("the outside service's %s is asked for, and %j gives %j", async (variables, typed, expected) => {
  const name = variables.replace(/=.*/, "");
  const compose = built(`environment: [${variables}]`);
  const { containers } = await interview(
    { "compose.yaml": compose },
    { [`Production's value of ${name}`]: [typed] },
  );
  expect(containers.web?.environment[name]).toBe(expected);
  expect(plainText()).not.toContain("made-up");
});

describe("a sample on which a local database may depend", () => {
  const db =
    "db: { image: postgres, environment: [POSTGRES_PASSWORD=change-me], volumes: [./rows:/var/lib/postgresql] },";
  const FILES = {
    "compose.yaml": built("environment: [DB_PASSWORD=change-me]", db),
    "rows/PG_VERSION": "18",
  };

  test("stops --yes", () =>
    expect(interview(FILES, {}, YES)).rejects.toThrow("the database in ./rows may depend on that value"));

  test("stays on request, with the consent that a deployment needs", async () => {
    const { containers } = await interview(FILES, { "web: DB_PASSWORD is a sample": ["", "yes"] });
    expect(containers.web?.environment.DB_PASSWORD).toBe("change-me");
    expect(secrets()['stacks["shop"].variables.DB_PASSWORD']).toBe("change-me");
    expect(prompts.filter(prompt => prompt.includes("Keep the sample"))).toHaveLength(2);
  });
});
