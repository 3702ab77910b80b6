import { entriesOf } from "../../../../../components/applications/stack/build/context";
import {
  privateFileWarnings,
  secretLeakErrors,
} from "../../../../../components/applications/stack/build/leaks";
import { readCompose } from "../../../../../components/applications/stack/compose/compose";
import { HIDDEN } from "../../../../../components/applications/stack/compose/load/variables";
import { type Contents, inFolder, read } from "../../../helpers/compose/folder";

test("a build is merged as in Compose, and begins in the folder of its file", () => {
  const files = {
    "compose.yaml": "include: [sub/c]\nservices: {web: {build: {context: app, args: [A, B=1, UNSET]}}}",
    "compose.prod.yaml": "services: {web: {build: {target: prod, args: {B: 2}}}}",
    "sub/c": "services: {api: {build: {dockerfile: D}, platform: linux/arm64}}",
  };
  expect(read(files, { builds: true })).toMatchObject({
    errors: [],
    builds: {
      web: { context: expect.stringMatching(/\/app$/) as string, target: "prod", args: { A: "a", B: "2" } },
      api: { context: expect.stringMatching(/\/sub$/) as string, platforms: ["linux/arm64"] },
    },
  });
  expect(read(files).errors.join()).toContain("set `build.repository` on the stack");
});

test("the paths of a build are relative to the compose file that has them", () => {
  const ssh = "ssh: [default, 'deps=./keys/a,/keys/b']";
  const caches = "cache_from: ['type=local,src=cache', shop/web], cache_to: ['dest=./cache,type=local']";
  const files = {
    "compose.yaml": `include: [sub/c]\nservices: {web: {build: {${ssh}, ${caches}}}}`,
    "sub/c": "services: {api: {build: {context: .., ssh: {default: null, deps: id}}}}",
  };
  const { errors, builds } = read(files, { builds: true });
  const root = String(builds.web?.context);
  expect(errors).toEqual([]);
  expect(builds.web?.options).toEqual([
    `--cache-from=type=local,src=${root}/cache`,
    "--cache-from=shop/web",
    `--cache-to=dest=${root}/cache,type=local`,
    "--ssh=default",
    `--ssh=deps=${root}/keys/a,/keys/b`,
  ]);
  expect(builds.api?.options).toEqual(["--ssh=default", `--ssh=deps=${root}/sub/id`]);
});

/** Returns the faults and warnings of the build of `web`. The variable SECRET is a secret of Pulumi. */
function leaks(keys: string, files: Contents = {}, rest = ""): { errors: string[]; warnings: string[] } {
  return inFolder({ "compose.yaml": `services: { web: { ${keys} } }\n${rest}`, ...files }, folder => {
    const sources = { name: "shop", files: [`${folder}/compose.yaml`], profiles: [], builds: true };
    const stack = readCompose({ ...sources, variables: { SECRET: "shop" } });
    const masked = readCompose({ ...sources, variables: { SECRET: HIDDEN } });
    const build = stack.builds.web;
    if (!build || stack.errors.length > 0) throw new Error(JSON.stringify(stack.errors));
    const warnings = privateFileWarnings("web", build, entriesOf(build), stack);
    return {
      errors: secretLeakErrors("web", build, masked.builds.web, stack).map(({ path }) => path),
      warnings: warnings.map(warning => warning.replaceAll(`${folder}/`, "")),
    };
  });
}

test("a secret in a build is refused", () => {
  const secret = "secrets: { key: { file: key } }";
  expect(leaks("build: { args: { A: 'a${SECRET}' } }").errors).toEqual(["services.web.build.args"]);
  expect(
    leaks("secrets: [key], build: { labels: { a: a0123456789 } }", { key: "0123456789\n" }, secret).errors,
  ).toEqual(["services.web.build.labels"]);
});

test.each<[string, Contents, string, string]>([
  ["env_file: db.env", { "db.env": "PASSWORD=a" }, "", "db.env"],
  ["user: a", { ".env": "PASSWORD=a" }, "", ".env"],
  ["secrets: [key]", { "keys/[a]": "a" }, "secrets: { key: { file: 'keys/[a]' } }", "keys/\\[a\\]"],
  ["volumes: [./tls.key:/key:ro]", { "tls.key": "a" }, "", "tls.key"],
  ["volumes: [./data/db:/data]", { "data/db/rows": "a" }, "", "data/db"],
])("a build beside `%s` gets a warning, and its line ends it", (keys, files, rest, line) => {
  const { warnings } = leaks(`build: ., ${keys}`, files, rest);
  expect(warnings.map(warning => warning.replace(/.* at the end of /, ""))).toEqual([
    `.dockerignore:\n    ${line}`,
  ]);
  expect(leaks(`build: ., ${keys}`, { ...files, ".dockerignore": line }, rest).warnings).toEqual([]);
  expect(leaks(`build: app, ${keys}`, { ...files, "app/a": "a" }, rest).warnings).toEqual([]);
});
