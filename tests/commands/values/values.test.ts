import { existsSync, readFileSync, writeFileSync } from "node:fs";

import * as fc from "fast-check";

import { messageOf } from "../../../commands/common/process";
import { setValue, unsetValue } from "../../../commands/values/change";
import { toConfigFormat, withSingleDefinitions } from "../../../commands/values/layout";
import type { Values } from "../../../commands/values/values";
import { editValues } from "../../../commands/verbs/env/edit";
import { groupsOf } from "../../../commands/verbs/env/groups";
import { warningsOf } from "../../../commands/verbs/env/warnings";
import { readCompose } from "../../../components/applications/stack/compose/compose";
import { parseEnvFile, valuesOf } from "../../../components/applications/stack/compose/load/env-file";
import { stackArgsFromConfig } from "../../../components/applications/stack/stored-by-name";
import { sampling } from "../../sampling";
import { deployedWith, inStack, stackWith } from "../helpers/stack-folder";

const LISTED = { env_file: "app.env" };
const MOUNTED = { volumes: ["./app.env:/app/.env:ro"] };
const KEY = { name: "KEY" };
const textOf = (values: Values) => values.sources.storedFiles?.[inStack("app.env")];

describe("any text survives `set`, or is refused with its cause", () => {
  const special = fc.constantFrom(
    "'",
    "$OTHER",
    '"',
    "`",
    "$",
    "${OTHER}",
    "$$",
    " #",
    "\\",
    "\\n",
    "\\0101",
    "\n",
    "\r",
    " ",
    "\t",
    "=",
    "\nOTHER=",
    "\u2028",
  );
  const texts = fc.string({
    unit: fc.oneof(special, special, fc.string({ unit: "binary", maxLength: 2 })),
    maxLength: 8,
  });

  test.each<[string, object, RegExp]>([
    ["a stored env file", LISTED, /UTF-8/],
    ["a raw one", { env_file: [{ path: "app.env", format: "raw" }] }, /UTF-8|line break/],
    ["a mounted one", MOUNTED, /UTF-8|libraries disagree/],
    ["one that is both", { ...LISTED, ...MOUNTED }, /UTF-8|libraries disagree/],
    ["a variable", { environment: { KEY: "${KEY:-default}", OTHER: "kept" } }, /UTF-8/],
    ["the compose file", { environment: { KEY: "old", OTHER: "kept" } }, /UTF-8/],
  ])("in %s", async (_, web, causes) => {
    const start = stackWith({ web }, { "app.env": "KEY=old\nOTHER=kept\n" });
    await fc.assert(
      fc.property(texts, text => {
        let changed: Values;
        try {
          changed = withSingleDefinitions(setValue(start, KEY, text));
        } catch (error) {
          expect(messageOf(error)).toMatch(causes);
          return;
        }

        // A misspelled line would be covered by the stack's `environment`.
        if (start.named("KEY")[0]?.source.place) expect(changed.sources.environment).toBeUndefined();

        const wanted = { KEY: text, OTHER: "kept" };
        if (web === MOUNTED)
          expect(
            Object.fromEntries(
              valuesOf(
                parseEnvFile(textOf(changed) ?? "", () => undefined),
                "",
                () => undefined,
                new Map(),
              ),
            ),
          ).toEqual(wanted);
        else expect(deployedWith(changed)).toEqual({ web: wanted });
      }),
      { ...sampling(), examples: [[""], ["="], ["'${OTHER} $$"], ["a\0"], ['it\'s "$1" # \\\r\n']] },
    );
  });
});

test("references survive the order of a map, and follow a new value", () => {
  const changed = setValue(
    stackWith({ web: LISTED }, { "app.env": "KEY=old\r\nexport A_URL=db://${KEY}@db # main\r\n" }),
    KEY,
    "new",
  );
  expect(Object.keys(toConfigFormat(changed)[inStack("app.env")] ?? "")).toEqual(["A_URL", "KEY"]);
  expect(deployedWith(changed)).toEqual({ web: { KEY: "new", A_URL: "db://new@db" } });
});

test("a file whose order matters stays whole", () => {
  const text = "A=${B:-none}\nB=1\n";
  expect(Object.values(toConfigFormat(stackWith({ web: LISTED }, { "app.env": text })))).toEqual([text]);
});

test("a line that was stored without its name is refused", () => {
  const complain = jest.fn();
  stackArgsFromConfig({ storedFiles: { ".env": { KEY: "hunter2" } } }, complain);
  expect(complain.mock.calls).toEqual([['storedFiles[".env"].KEY', expect.stringContaining("KEY=value")]]);
});

test("only the chosen services change, also if they share a file", () => {
  const start = stackWith({ web: LISTED, worker: LISTED, db: {} }, { "app.env": "KEY=old\n" });
  const old = { KEY: "old" };
  expect(deployedWith(setValue(start, { ...KEY, services: ["web"] }, "new"))).toEqual({
    web: { KEY: "new" },
    worker: old,
    db: {},
  });
  expect(deployedWith(unsetValue(start, { ...KEY, services: ["web"] }))).toEqual({
    web: {},
    worker: old,
    db: {},
  });
  expect(deployedWith(setValue(start, { name: "NEW", services: ["web", "db"] }, "1"))).toEqual({
    web: { ...old, NEW: "1" },
    worker: old,
    db: { NEW: "1" },
  });
  expect(textOf(setValue(start, { name: "NEW", services: ["web", "worker"] }, "1"))).toContain("NEW=1");
});

test("a variable under another name changes only if nothing else uses it", () => {
  const web = { environment: { KEY: "${TAG}" } };
  const variables = { TAG: "1" };
  expect(setValue(stackWith({ web }, {}, { variables }), KEY, "2").sources.variables).toEqual({ TAG: "2" });

  const shared = setValue(stackWith({ web, db: { image: "db:${TAG}" } }, {}, { variables }), KEY, "2");
  expect(shared.compose.file.services).toMatchObject({
    web: { environment: { KEY: "2" } },
    db: { image: "db:1" },
  });
  expect(groupsOf(shared)).toMatchObject([
    { name: "KEY", services: ["web"] },
    { name: "TAG", services: ["db"] },
  ]);
});

test("a mounted file keeps its other characters", () => {
  const start = stackWith({ web: MOUNTED }, { "app.env": "# Mail\r\nKEY = old # note\r\nA=`x`" });
  expect(textOf(setValue(setValue(start, KEY, "a b"), { name: "NEW", services: ["web"] }, "1"))).toBe(
    "# Mail\r\nKEY = 'a b' # note\r\nA=`x`\r\nNEW=1\r\n",
  );
  expect(textOf(unsetValue(start, KEY))).not.toContain("old");
});

test("`unset` uncovers no older stored value, and does not edit a compose file", () => {
  const start = stackWith(
    { web: { env_file: ["a.env", "app.env"], environment: { FIXED: "1" } } },
    { "a.env": "KEY=older", "app.env": "KEY=old" },
  );
  expect(deployedWith(unsetValue(start, KEY))).toEqual({ web: { FIXED: "1" } });
  expect(() => unsetValue(start, { name: "FIXED" })).toThrow("FIXED is written in a compose file");
});

test.each([
  [{}, {}],
  [{ command: "serve ${KEY}" }, { KEY: "live-value-of-the-key" }],
])("outranked lines are named, and end without another change: %j", (db, variables) => {
  const start = stackWith(
    { web: LISTED, db },
    { "app.env": "KEY=sample\nURL=db://${KEY}\n" },
    { variables: { KEY: "live-value-of-the-key" } },
  );
  expect(start.compose.warnings).toEqual([expect.stringContaining("the lines of KEY have no effect")]);

  const single = withSingleDefinitions(start);
  expect(single.sources.variables).toEqual(variables);
  expect(single.compose.warnings).toEqual([]);
  expect(single.compose.file).toEqual(start.compose.file);
});

test("the stack's `environment` is masked, and a damaged file or an unknown service is named", () => {
  const { compose, sources } = stackWith(
    { web: MOUNTED },
    { "app.env": "A=\ufffd" },
    { environment: { web: { KEY: "hunter2" }, gone: { A: "1" } } },
  );
  expect(compose.hidden).toContain("hunter2");
  expect(JSON.stringify(readCompose({ ...sources, hides: true }).file)).not.toContain("hunter2");
  expect(compose.hazards).toMatchObject([{ rule: "damaged-stored-file" }, { path: "environment.gone" }]);
});

test.each([
  { command: "serve ${KEY}" },
  { build: { context: ".", args: ["KEY"] } },
  { pre_start: [{ command: "migrate", environment: ["KEY"] }] },
])("a variable in %j is listed, and changes only for all its services", db => {
  const start = stackWith(
    { web: { environment: ["KEY"] }, db },
    {},
    { variables: { KEY: "old" }, builds: true },
  );
  expect(groupsOf(start)).toMatchObject([{ name: "KEY", services: ["db", "web"] }]);
  expect(() => setValue(start, { ...KEY, services: ["db"] }, "new")).toThrow("also used by web");
  expect(() => setValue(start, { ...KEY, services: ["web"] }, "new")).toThrow("also used by db");
  expect(() => unsetValue(start, { ...KEY, services: ["web"] })).toThrow("also used by db");
  expect(setValue(start, { ...KEY, services: ["web", "db"] }, "new").sources).toEqual({
    ...start.sources,
    variables: { KEY: "new" },
  });
});

test("a replaced value does not stay in an earlier file", () => {
  const twice = stackWith(
    { web: { env_file: ["a.env", "app.env"] } },
    { "a.env": "KEY=leaked", "app.env": "KEY=leaked" },
  );
  expect(JSON.stringify(setValue(twice, KEY, "new").sources)).not.toContain("leaked");
});

test.each(["app.env", ".env"])(
  "the advice for a variable that the mounted %s contradicts ends the warning",
  file => {
    const unused = stackWith(
      { web: { volumes: [`./${file}:/app/.env:ro`] } },
      { [file]: "KEY=old" },
      { variables: { KEY: "leaked" } },
    );
    expect(unused.compose.warnings).toEqual([expect.stringContaining("env set KEY --service web")]);
    const { compose, sources } = setValue(unused, { ...KEY, services: ["web"] }, "new");
    expect([compose.warnings, sources.variables]).toEqual([[], {}]);
  },
);

test("an outranked line of a raw file ends too", () => {
  const web = { env_file: [{ path: "app.env", format: "raw" }], command: "serve ${KEY}" };
  const start = stackWith({ web }, { "app.env": "KEY=old" }, { variables: { KEY: "new" } });
  expect(withSingleDefinitions(start).compose.warnings).toEqual([]);
});

test("the error for an unset variable names the command that ends it", () => {
  const start = stackWith({ web: { command: "serve ${KEY}" } });
  expect(start.compose.errors[0]?.reason).toContain("run `digitalocean-swarm env set KEY`");
  expect(setValue(start, KEY, "1").compose.errors).toEqual([]);
});

test.each([
  ["db://me:old@db", "new", "still in URL"],
  ["db://me:${KEY}@db", "a/b", "break the URL in URL"],
  ["db://old:${KEY}@db", "new", /^$/],
])("with the URL %s, the password %s warns: %s", (url, value, warning) => {
  const start = stackWith({ web: LISTED }, { "app.env": `KEY=old\nURL=${url}` });
  expect(warningsOf(start, setValue(start, KEY, value)).join()).toMatch(warning);
});

test("a short password under a second name is named, but no user of that name", () => {
  const start = stackWith({ web: LISTED }, { "app.env": "KEY=sample\nCACHE_KEY=sample\nUSER=sample" });
  expect(warningsOf(start, setValue(start, KEY, "new"))).toEqual([
    expect.stringContaining("still in CACHE_KEY."),
  ]);
});

describe("the editor", () => {
  afterEach(() => delete process.env.VISUAL);
  const edited = (script: string) => {
    writeFileSync(inStack("editor"), `echo "$1" >${inStack("opened")}; ${script}`);
    process.env.VISUAL = `sh ${inStack("editor")}`;
    return editValues(
      stackWith(
        { web: LISTED, worker: {} },
        { "app.env": "KEY=old\nURL=db://${KEY}\nGONE=1\nODD='a$b #'\n" },
      ),
      () => undefined,
    );
  };
  const isLeft = () => existsSync(readFileSync(inStack("opened"), "utf8").trim());

  test("sets, adds and removes, and leaves references alone", async () => {
    const values = await edited(`sed -i.bak 's/^KEY=.*/KEY=new/; /^GONE/d' "$1"; echo NEW=1 >>"$1"`);
    expect(deployedWith(values)).toEqual({
      web: { KEY: "new", URL: "db://new", ODD: "a$b #" },
      worker: { NEW: "1" },
    });
    expect(isLeft()).toBe(false);
  });

  test("a further service in a heading gets the values, and the references stay", async () => {
    const values = await edited(`sed -i.bak 's/Services: web/&, worker/' "$1"`);
    expect(deployedWith(values).worker).toMatchObject({ URL: "db://old" });
    expect(textOf(values)).toContain("${KEY}");
  });

  test.each([
    [`echo NEW=1 >>"$1"; kill -KILL $$`, "nothing was changed"],
    [`: >"$1"`, "is empty"],
    [`echo 'NEW=pa$$word' >>"$1"`, "single quotes"],
    [`printf 'A=1\\nA=2' >>"$1"`, "two lines"],
  ])("after `%s`, nothing changes or stays", async (script, reason) => {
    await expect(edited(script)).rejects.toThrow(reason);
    expect(isLeft()).toBe(false);
  });
});
