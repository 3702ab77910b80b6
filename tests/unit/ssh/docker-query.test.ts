import { queryDocker } from "../../../components/ssh/docker-query";
import { FakePrograms } from "../../commands/helpers/fake-programs";

const LOGIN = { host: "203.0.113.10" };
let fake: FakePrograms;
beforeEach(() => {
  fake = new FakePrograms({
    ssh: 'exec sh -c "${!#}"',
    timeout: 'shift; exec "$@"',
    docker: `case $1 in two) printf '%s\\n' '"100%s"' '{"a":null}' ;; none) ;; *) echo "no leader" >&2; exit 1 ;; esac`,
  });
});
afterEach(() => fake.remove());

test("each command's lines become a list", async () => {
  expect(await queryDocker(LOGIN, { full: "docker two", empty: "docker none" }, 60)).toEqual({
    full: ["100%s", { a: null }],
    empty: [],
  });
});

test("a command that fails is not an empty list", async () => {
  const commands = { failed: "docker other", full: "docker two" };
  await expect(queryDocker(LOGIN, commands, 60)).rejects.toThrow("no leader");
});
