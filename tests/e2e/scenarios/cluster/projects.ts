import * as assert from "node:assert/strict";

import { UserProject } from "../../clients/project";
import { makeBastion } from "../../fixtures/bastion";
import { provideBusybox } from "../../fixtures/public-images/images";
import { needs, type Scenario } from "../../runner/scenario";
import type { OutputNode, World } from "../../runner/world";

/** Scenarios with users' own projects, outside the repository. */
export const PROJECTS: readonly Scenario[] = [
  {
    name: "a project in Python adds the component and brings up a cluster with a page",
    run: world =>
      UserProject.example(world, "python", project => comesAndGoes(world, project, "swarm-python")),
  },
  {
    name: "a project in Python protects its cluster and its stack from `destroy`",
    run: world =>
      UserProject.example(world, "python", async project => {
        const up = (isOn: string) => project.up({ sshFrom: "198.18.0.0/15", isOn });
        await project.insert(
          "__main__.py",
          /"swarm",\n/,
          '    deletion_protection=config.get_bool("isOn"),\n',
        );
        provideBusybox(world);
        const [manager] = (await up("true")).values.managers as [OutputNode];
        const before = await world.lab.leftovers();
        await assert.rejects(project.destroy(), /hello-stack-deletionProtection" cannot be deleted/);
        assert.deepEqual(await world.lab.leftovers(), before);
        assert.match(await (await fetch(`http://${manager.publicAddress}/`)).text(), /^Hello from /);
        await up("false");
        await project.destroy();
      }),
  },
  {
    name: "a project in YAML adds the component and brings up a cluster with a page, through a bastion",
    async run(world) {
      const bastion = await makeBastion(world);
      await UserProject.example(world, "yaml", async project => {
        await project.insert(
          "Pulumi.yaml",
          /properties:\n/,
          `      ssh: ${JSON.stringify({ proxy: bastion.target })}\n`,
        );
        await comesAndGoes(world, project, "swarm-yaml");
      });
      await bastion.remove();
    },
  },
  {
    name: "the component's SDK for Go is made, and compiles",
    async run(world) {
      needs("go", "pulumi-language-go");
      const module = {
        "go.mod": "module swarm-go\n\ngo 1.24\n",
        "main.go": "package main\n\nfunc main() {}\n",
      };
      await UserProject.compiled(world, "go", module, ["go mod tidy", "go build ./..."]);
    },
  },
  {
    name: "the component's SDK for C# is made, and compiles",
    async run(world) {
      needs("dotnet", "pulumi-language-dotnet");
      const project = '<Project Sdk="Microsoft.NET.Sdk" />\n';
      await UserProject.compiled(world, "dotnet", { "swarm-dotnet.csproj": project }, ["dotnet build"]);
    },
  },
];

/** Brings the project's cluster up, finds that a further `up` has nothing to do, and removes it. */
async function comesAndGoes(world: World, project: UserProject, name: string): Promise<void> {
  const before = await world.lab.leftovers();
  const config = { [`${name}:sshFrom`]: "198.18.0.0/15" };
  provideBusybox(world);
  const { values, secrets } = await project.up(config);
  const roles = { managers: "manager", workers: "worker" } as const;
  const nodes = (["managers", "workers"] as const).flatMap(key =>
    (values[key] as OutputNode[]).map(node => ({ ...node, role: roles[key] })),
  );
  assert.deepEqual(
    nodes.map(({ role }) => role),
    ["manager", "worker"],
  );
  const format = "{{.ID}} {{.Description.Hostname}} {{.Spec.Role}} {{.Status.State}}";
  const { code, stdout, stderr } = await world.lab.exec(nodes[0]?.hostname ?? "", [
    "sh",
    "-c",
    `docker node inspect --format '${format}' $(docker node ls --quiet)`,
  ]);
  assert.equal(code, 0, stderr);
  assert.deepEqual(
    stdout.trim().split("\n").sort(),
    nodes.map(({ nodeId, hostname, role }) => `${nodeId} ${hostname} ${role} ready`).sort(),
  );
  for (const { publicAddress } of nodes)
    assert.match(await (await fetch(`http://${publicAddress}/`)).text(), /^Hello from /);
  assert.deepEqual([values.sshUser, values.sshPort], ["root", 22]);
  assert.deepEqual([...secrets].sort(), ["managerToken", "sshPrivateKey", "workerToken"]);
  assert.match(values.sshPrivateKey as string, /^-----BEGIN OPENSSH PRIVATE KEY-----\n/);

  await assert.rejects(
    project.up({ ...config, [`${name}:region`]: "nyc3" }),
    /region: is nyc3, and the running cluster has fra1/,
  );
  const { changes } = await project.up({ ...config, [`${name}:region`]: "fra1" });
  assert.deepEqual(Object.keys(changes), ["same"]);
  // The stack goes with its cluster, so nobody has to answer.
  await world.lab.act(nodes[0]?.hostname ?? "", "power_off");
  await project.destroy();
  assert.deepEqual(await world.lab.leftovers(), before);
}
