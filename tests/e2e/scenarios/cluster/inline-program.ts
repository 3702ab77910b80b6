/** Previews the project's own program as an inline program. Only the workspace gets the folder and the environment in the argument. */
import { LocalWorkspace } from "@pulumi/pulumi/automation";

import { swarmFromConfig } from "../../../../components";

async function main(): Promise<void> {
  const { cwd: workDir, env: envVars } = JSON.parse(process.argv[2] ?? "") as {
    cwd: string;
    env: Record<string, string>;
  };
  const selected = await (await LocalWorkspace.create({ workDir, envVars })).stack();
  const stack = await LocalWorkspace.selectStack(
    { projectName: "digitalocean-swarm", stackName: selected?.name ?? "", program: () => swarmFromConfig() },
    { workDir, envVars },
  );
  await stack.preview({ expectNoChanges: true, onOutput: text => process.stdout.write(text) });
}

void main();
