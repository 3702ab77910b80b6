import { program } from "../../../commands/usage/program";

afterEach(() => jest.restoreAllMocks());

test.each(["hunter2", "-xhunter2", "--value=hunter2"])(
  "`env set KEY %s` says where the value goes, and does not print it",
  word => {
    const write = jest.spyOn(process.stderr, "write").mockReturnValue(true);
    expect(() => program.parse(["env", "set", "KEY", word], { from: "user" })).toThrow();
    expect(write.mock.calls.join()).toContain("reads it from stdin");
    expect(write.mock.calls.join()).not.toContain("hunter2");
  },
);

test.each([
  "env get KEY --hunter2",
  "env unset KEY -hunter2",
  "env edit --value=hunter2",
  "env list --value=hunter2",
  "env --hunter2 set KEY",
  "env KEY=hunter2",
  "--stack prod env set KEY --hunter2",
  "--value=hunter2 env set KEY",
  "deploy --token=it's\nhunter2",
  "status -phunter2",
])("the error of %j does not print the secret", line => {
  const write = jest.spyOn(process.stderr, "write").mockReturnValue(true);
  expect(() => program.parse(line.split(" "), { from: "user" })).toThrow();
  expect(write.mock.calls.join()).toContain("error: unknown");
  expect(write.mock.calls.join()).not.toContain("unter2");
});
