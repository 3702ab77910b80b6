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
