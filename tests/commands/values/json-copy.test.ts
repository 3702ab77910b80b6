/** Reads the JSON that `pulumi config get` prints for a stored env file, after `pulumi config set` has stored it. */
import { setValue } from "../../../commands/values/change";
import { joinLines } from "../../../components/applications/stack/compose/load/lines-by-name";
import { deployedWith, stackWith } from "../helpers/stack-folder";

const LINES = { A_URL: "A_URL=db://${KEY}", KEY: 'KEY="hunter2}"', SIZE: "SIZE=1" };
const PRINTED = JSON.stringify(LINES);
const LISTED = { env_file: "app.env" };
const MOUNTED = { volumes: ["./app.env:/app/.env:ro"] };
const withCopy = (text: string, web: object = LISTED) => stackWith({ web }, { "app.env": text });

test.each([LISTED, { env_file: [{ path: "app.env", format: "raw" }] }])(
  "with %j, the unchanged JSON changes nothing in the stack",
  web => {
    expect(withCopy(PRINTED, web).compose).toEqual(withCopy(joinLines(LINES), web).compose);
  },
);

test.each([
  [PRINTED.replace("SIZE=1", "SIZE=2"), { SIZE: "2" }],
  [`${PRINTED}\nNEW={"a":1}`, { NEW: '{"a":1}' }],
  [`${PRINTED}SIZE=2`, { SIZE: "2" }],
  [`# A comment\nNEW=1\n${PRINTED}`, { NEW: "1" }],
  [`\ufeff${JSON.stringify(LINES, null, 2)}\n\nNEW=1\n`.replaceAll("\n", "\r\n"), { NEW: "1" }],
])("%j is read, and `env set` keeps the edit", (text, edit) => {
  const values = withCopy(text);
  expect(values.compose.file.services.web?.environment).toEqual({
    A_URL: "db://hunter2}",
    KEY: "hunter2}",
    SIZE: "1",
    ...edit,
  });
  expect(deployedWith(setValue(values, { name: "KEY" }, "new")).web).toEqual({
    A_URL: "db://new",
    KEY: "new",
    SIZE: "1",
    ...edit,
  });
});

test.each([
  [PRINTED.slice(0, -1), LISTED, "JSON that is not valid"],
  ['{"KEY":"hunter2"}', LISTED, "entry 1 is not in the form"],
  [PRINTED, { ...LISTED, ...MOUNTED }, "a service mounts the file"],
])("%j with %j is refused without its values", (text, web, reason) => {
  const errors = JSON.stringify(withCopy(text, web).compose.errors);
  expect(errors).toContain(reason);
  expect(errors).not.toContain("hunter2");
});

test("JSON in a mounted file or in a quoted value stays as it is", () => {
  expect(Object.values(withCopy(PRINTED, MOUNTED).compose.contents.secrets)).toEqual([btoa(PRINTED)]);
  expect(deployedWith(withCopy(`A='\n${PRINTED}'`)).web).toEqual({ A: `\n${PRINTED}` });
});
