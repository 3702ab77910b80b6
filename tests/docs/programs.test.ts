import { readCluster } from "../../commands/pulumi/cluster";
import { consume } from "../unit/helpers/consume-stack";
import { FIRST_TOKENS, valueOf } from "../unit/helpers/mocks";
import { lookInto, type Out } from "../unit/helpers/run-program";
import { PAGES_WITH_PROGRAM, runProgramOf } from "./programs";

test.each(PAGES_WITH_PROGRAM)("the program in %s exports what another stack and the CLI need", async page => {
  const { world, exported } = await runProgramOf(page);
  expect(world.warnings).toEqual([]);
  const outputs: Record<string, Out> = {};
  for (const [name, output] of Object.entries(exported)) outputs[name] = await lookInto(output);

  const cluster = await consume("organization/my-swarm/dev", outputs);
  expect(await valueOf(cluster.access)).toMatchObject({
    host: "198.51.100.1",
    privateKey: expect.any(String) as string,
    hostKey: expect.stringMatching(/^ssh-ed25519 /) as string,
  });
  expect(await lookInto(cluster.workerToken)).toMatchObject({ value: FIRST_TOKENS.worker, secret: true });

  const values = Object.fromEntries(Object.entries(outputs).map(([name, { value }]) => [name, value]));
  expect(readCluster(values).nodes).toHaveLength(3);
});
