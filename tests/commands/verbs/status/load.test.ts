/** `status` sends no request to a service while a host measures that service's CPU load. */
import { FakePrograms } from "../../helpers/fake-programs";
import { found, OUTPUTS } from "../../helpers/fixtures";
import { runCli } from "../../helpers/in-process";

// No time limit ends, so the order does not depend on the machine's speed.
jest.mock("node:timers/promises", () => ({ setTimeout: () => new Promise(() => undefined) }));

/** A host ends its inspection only after the login for the manager's script. That script reads its modules and its request. */
const SSH = `
if [[ $* == *python3* ]]; then
  read -r _; touch "$DIR/login"
  read -r _; echo request >>"$DIR/order"; cat "$DIR/view"
  cat >/dev/null
elif [[ $(cat) == *'print_field sample'* ]]; then
  for _ in {1..600}; do [ -e "$DIR/login" ] || sleep 0.1; done
  sleep 0.2; echo sample >>"$DIR/order"
fi`;

test("the manager's checks begin when all hosts have taken their samples", async () => {
  const fake = new FakePrograms({ ssh: SSH });
  const { swarm } = found();
  try {
    fake.write("outputs.json", JSON.stringify(OUTPUTS));
    fake.write("view", `${JSON.stringify("view" in swarm && swarm.view)}\n`);
    expect((await runCli("--outputs outputs.json status")).stdout).toContain("3 of 3 managers are reachable");
    expect(fake.read("order")).toBe(`${"sample\n".repeat(5)}request\n`);
  } finally {
    fake.remove();
  }
});
