/** Runs the commands on a `StackInLab`, with a fake Pulumi CLI. The swarm is what a test passes to `swarmIs`. */
import { CommandFailed } from "../../../commands/common/process";
import type * as Inspect from "../../../commands/inspect/inspect";
import type * as Swarm from "../../../commands/inspect/swarm";
import { FakePrograms } from "./fake-programs";
import { found } from "./fixtures";
import { type Outcome, runCli } from "./in-process";
import type { StackInLab } from "./stack-in-lab";

let fake: FakePrograms;

beforeEach(() => {
  // The file `later` replaces the state after its first read.
  fake = new FakePrograms({
    pulumi:
      'cat "$DIR/$1"; if [ "$1" = stack ] && [ -e "$DIR/later" ]; then mv "$DIR/later" "$DIR/stack"; fi',
  });
  fake.write("Pulumi.yaml", "name: shop\n");
  const variables = Object.entries(process.env).filter(([name]) => !name.startsWith("DIGITALOCEAN_"));
  jest.replaceProperty(process, "env", { ...Object.fromEntries(variables), CI: "true" });
  swarmIs(found());
});
afterEach(() => {
  jest.restoreAllMocks();
  fake.remove();
});

export function swarmIs(inspection: Inspect.ClusterView): void {
  const { swarm } = inspection;
  // The commands read the real clock, by which the fixture's certificates have expired.
  const hosts = new Map(
    [...inspection.hosts].map(([name, host]) => [
      name,
      "view" in host ? { view: { ...host.view, certificate: undefined } } : host,
    ]),
  );
  jest
    .spyOn(jest.requireActual<typeof Inspect>("../../../commands/inspect/inspect"), "inspectCluster")
    .mockResolvedValue({ ...inspection, hosts });
  jest
    .spyOn(jest.requireActual<typeof Swarm>("../../../commands/inspect/swarm"), "inspectSwarm")
    .mockImplementation(() =>
      "view" in swarm ? Promise.resolve(swarm.view) : Promise.reject(new CommandFailed(swarm.error)),
    );
}

/** @param meanwhile - Changes the stack after the command's first read of the state. */
export async function run(
  stack: StackInLab,
  line: string,
  meanwhile?: () => void,
): Promise<Outcome & { readonly readsConfig: boolean }> {
  fake.write("stack", stack.exported());
  fake.write("config", stack.printedConfig());
  if (meanwhile) {
    meanwhile();
    fake.write("later", stack.exported());
  }

  const outcome = await runCli(line);
  return { ...outcome, readsConfig: fake.calls().some(call => call.startsWith("pulumi config")) };
}
