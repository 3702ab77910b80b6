import type { Contents } from "../../../helpers/compose/folder";
import {
  commit,
  deployShop,
  failed,
  type RunOptions,
  unrecorded,
  useCheckout,
  withFormerRules,
} from "../../../helpers/deployments";

useCheckout();

const TOKEN = "made-up-4f9a2c71d0";
const COPY_ALL = "FROM php:8-apache\nCOPY . /var/www/html\n";
const TWO_STAGES = "FROM node AS build\nWORKDIR /app\nCOPY . .\n";
const PROJECT = {
  ".gitignore": ".env\n.env.production\nsettings\n.npmrc\n",
  ".env": `MAIL_KEY=${TOKEN}\nREGION=eu\n`,
  Dockerfile: COPY_ALL,
  "compose.yaml": "services: { web: { build: . } }",
};
const withBuild = (keys: string, rest = "") => ({
  "compose.yaml": `services: { web: { build: { ${keys} } } }\n${rest}`,
});
const WITH_ARGUMENT = { ...withBuild("args: { NPM_TOKEN: '${MAIL_KEY}' }"), ".dockerignore": ".env" };

function up(files: Contents, options: RunOptions = {}) {
  commit({ ...PROJECT, ...files });
  return deployShop({ ...options, args: { build: { repository: "ghcr.io/team/shop" }, ...options.args } });
}

test.each<[string, Contents]>([
  ["copies .env into the image, so anybody who pulls the image can read MAIL_KEY", {}],
  ["and remove the file from the Dockerfile", { Dockerfile: "FROM node\nCOPY .env /app/" }],
  ["copies .env", { Dockerfile: `${COPY_ALL}RUN rm .env` }],
  ["copies .env", { Dockerfile: `${TWO_STAGES}FROM node\nCOPY --from=build /app /app` }],
  ["copies .env", { ".env": Buffer.from(`\ufeffMAIL_KEY="${TOKEN}"\r\n`, "utf16le") }],
  [
    "copies api/.env",
    { ".dockerignore": ".env", "api/.env": "DATABASE_URL=postgres://shop:hunter2@db/shop" },
  ],
  [
    "copies .env.production",
    { Dockerfile: "FROM node\nCOPY .env* ./", ".env": "", ".env.production": `TOKEN=${TOKEN}` },
  ],
  [
    "copies settings",
    {
      "compose.yaml": "services: { web: { build: ., env_file: settings } }",
      ".env": "",
      settings: `TOKEN=${TOKEN}`,
    },
  ],
  [
    "copies .npmrc",
    { ...withBuild("secrets: [npm]", "secrets: { npm: { file: .npmrc } }"), ".env": "", ".npmrc": TOKEN },
  ],
  ["services.web.build.args.NPM_TOKEN: contains the value of MAIL_KEY", WITH_ARGUMENT],
  ["args.MAIL_KEY: contains", { ...withBuild("args: [MAIL_KEY]"), ".dockerignore": ".env" }],
])("nothing is built if the error is: %s (%#)", async (error, files) => {
  const { refusal, built } = await up(files);
  expect(refusal).toContain(error);
  expect(refusal).toContain("1 error");
  expect(refusal).not.toContain(TOKEN);
  expect(built).toEqual([]);
});

test.each<[string, Contents]>([
  ["the line in .dockerignore", { ".dockerignore": ".env" }],
  ["the exception in .dockerignore", { ".dockerignore": "node_modules\r\n!.env\r\n" }],
  ["a committed file", { ".gitignore": "" }],
  ["a Dockerfile that copies other files", { Dockerfile: "FROM node\nCOPY src /app", "src/a.js": "1" }],
  [
    "a build secret",
    {
      ...withBuild("secrets: [mail]", "secrets: { mail: { environment: MAIL_KEY } }"),
      ".dockerignore": ".env",
    },
  ],
  ["an argument in the compose file", { ...withBuild(`args: { A: ${TOKEN} }`), ".dockerignore": ".env" }],
  [
    "a public argument",
    { ...withBuild("args: { VITE_KEY: '${MAIL_KEY}', B: '${REGION}' }"), ".dockerignore": ".env" },
  ],
])("%s is built without a warning", async (_, files) => {
  const { refusal, built, warnings } = await up(files);
  expect({ refusal, built, warnings }).toEqual({ refusal: undefined, built: ["web"], warnings: [] });
});

test.each<[string, string, Contents?]>([
  ["POSTGRES_PASSWORD=postgres\nA=postgresql", "${A}"],
  ["POSTGRES_PASSWORD=postgres\nA=postgres", "${A}"],
  ["DB_PASSWORD=myshop\nA=https://myshop.com", "${A}/api"],
  ["DB_PASSWORD=myshop\nA=eu", "https://myshop.com/${A}"],
  [`KEY=${TOKEN}`, "${KEY}", { ".env.example": `KEY=${TOKEN}` }],
  [`KEY=${TOKEN}`, "${KEY}", { ".gitignore": "" }],
])("with %j, the argument %s reveals nothing (%#)", async (...[text, value, files]) => {
  const build = withBuild(`args: { ARG: "${value}" }`);
  const { refusal, built } = await up({ ...build, ".env": text, ".dockerignore": ".env", ...files });
  expect({ refusal, built }).toEqual({ refusal: undefined, built: ["web"] });
});

test.each([
  ["DB_PASSWORD=myshop\nA=https://myshop.com", "${DB_PASSWORD}"],
  ["ADMIN=Tulip2019", "${ADMIN}"],
  [`KEY=${TOKEN}\nA=Bearer ${TOKEN}`, "${A}"],
])("with %j, the argument %s reveals a secret", async (text, value) => {
  const build = withBuild(`args: { ARG: "${value}" }`);
  const { refusal } = await up({ ...build, ".env": text, ".dockerignore": ".env" });
  expect(refusal).toContain("args.ARG: contains");
});

test.each<[string, Contents]>([
  ["has no secret", { ".env": "REGION=eu\nAUTH_ENABLED=true" }],
  ["has only its sample's values", { ".env.example": PROJECT[".env"] }],
  ["stays in an earlier stage", { Dockerfile: `${TWO_STAGES}FROM nginx\nCOPY --from=build /app/dist /www` }],
  [
    "is deleted in an earlier stage",
    { Dockerfile: `${TWO_STAGES}RUN rm .env\nFROM node\nCOPY --from=build /app /app` },
  ],
  ["may be excluded", { Dockerfile: "FROM node\nCOPY --exclude=.env . /app" }],
])("a file that %s is not refused", async (_, files) => {
  expect(await up(files)).toMatchObject({ built: ["web"] });
});

test.each(["DB_PW=hunter", "GPG_PASSPHRASE=four plain words here", `MAILGUN=${TOKEN}`, "DB_PASSWORD=root"])(
  "%s is kept out of a new image, but only warns if 0.13.0 may have built it in",
  async line => {
    const files = { ".env": line };
    expect(await up(files)).toMatchObject({
      refusal: expect.stringContaining("copies .env") as string,
      built: [],
    });

    const clean = await up({ ".env": "" });
    expect((await up(files, { last: clean })).refusal).toContain("copies .env");

    const hotfix = await up(files, { last: withFormerRules(clean) });
    for (const run of [hotfix, await up(files, { last: failed(hotfix) }), await up(files, { last: hotfix })])
      expect([run.refusal, run.warnings.join()]).toEqual([undefined, expect.stringContaining("copies .env")]);
  },
);

test("an address with a random part does not block a hotfix, even if it contains a password by chance", async () => {
  const files = { ...withBuild("args: { CDN: '${CDN}' }"), ".dockerignore": ".env" };
  const last = withFormerRules(await up({ ...files, ".env": "CDN=a" }));
  const text = "DB_PASSWORD=myshop\nCDN=https://d1a2b3c4d5e6f7.myshop.com";
  expect((await up({ ...files, ".env": text }, { last })).refusal).toBeUndefined();
});

test.each([{}, WITH_ARGUMENT])("a secret that 0.13.0 would have refused stays refused (%#)", async files => {
  const last = withFormerRules(await up({ ".env": "" }));
  expect((await up(files, { last })).refusal).toContain("MAIL_KEY");
});

test.each([{}, WITH_ARGUMENT])(
  "a secret that 0.12.0 has built in only warns, also in a worker (%#)",
  async files => {
    const old = unrecorded(await up({ ".dockerignore": ".env" }));
    const edited = { ".dockerignore": "", ...files };
    const [, web = ""] = /web: (.*) \}/.exec({ ...PROJECT, ...files }["compose.yaml"]) ?? [];
    const withWorker = { ...edited, "compose.yaml": `services: { web: ${web}, worker: ${web} }` };

    const hotfix = await up(withWorker, { last: old });
    for (const run of [hotfix, await up(withWorker, { last: failed(hotfix) })]) {
      expect(run.refusal).toBeUndefined();
      expect(run.warnings.join()).toContain("anybody who pulls the image");
    }
    expect(hotfix.built).toEqual(["web"]);
  },
);

test("a further secret in a file that is already copied is refused", async () => {
  const last = await up({}, { last: unrecorded(await up({ ".env": "" })) });
  const { refusal } = await up({ ".env": `${PROJECT[".env"]}STRIPE_KEY=sk_live_1a2b3c4d` }, { last });
  expect(refusal).toContain("MAIL_KEY and STRIPE_KEY");
});

test("a restore builds the image as it was", async () => {
  const backup = { endpoint: "https://fra1.digitaloceanspaces.com", bucket: "backups", accessKeyId: "ID" };
  const volumeBackups = { ...backup, secretAccessKey: "KEY", password: "a long password", takeOver: "0123" };
  expect(await up({}, { cluster: { volumeBackups } })).toMatchObject({ built: ["web"] });
});
