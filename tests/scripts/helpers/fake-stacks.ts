/** Runs deploy-stack.py against the fake engine. */
import { PLACE } from "../../../components/swarm/commands/script-copy";
import { stackInput } from "../../stack-input";
import type { FakeHost, Outcome } from "./fake-host";

/**
 * Deploys a compose file as a `SwarmStack` does.
 * @param line - The stack's name, and those of the stacks that the same `up` removes.
 */
export async function deploy(
  host: FakeHost,
  file: object,
  line = "shop",
  more: object = {},
): Promise<Outcome> {
  const [name = ""] = line.split(" ");
  // The script locks its folder and the one above, which must not be those of the repository.
  const command = `mkdir -p stacks/${name} && cd stacks/${name} && PYTHONPATH=$HOME/${PLACE} python3 -ES $HOME/${PLACE}/deploy-stack.py ${line}`;
  const outcome = await host.bash(["-c", command], stackInput(name, file, { seconds: 60, ...more }), {
    SSH_CONNECTION: "192.0.2.1 50000 192.0.2.2 2222",
  });
  expect(host.engine.unknown).toEqual([]);
  return outcome;
}
