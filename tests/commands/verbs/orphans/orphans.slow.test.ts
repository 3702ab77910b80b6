/** The command that `orphans` prints is pasted into a shell that has the real Pulumi CLI. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { execa } from "execa";

import { needing } from "../../../needs";
import { LabAccount, StackInLab, TAG } from "../../helpers/stack-in-lab";

const CLI = [
  "--require",
  require.resolve("../../../../tools/register.cjs"),
  require.resolve("../../../../commands/cli.ts"),
];
const TOKEN = "dop_v1_of-the-cluster";

let folder: string;
beforeEach(() => (folder = mkdtempSync(path.join(tmpdir(), "orphans-"))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

needing("pulumi").each([
  ["the configuration, where `init` stores it", "default_4_80_1", TOKEN, TOKEN, undefined],
  ["the program's own provider", "team", TOKEN, "of-another-account", "of-another-account"],
  ["the environment", "default_4_80_1", null, null, TOKEN],
])("the commands work with a token in %s", async (_, provider, stored, configured, exported) => {
  const account = await LabAccount.start();
  const stack = await new StackInLab(account, provider, stored).begin();
  await account.lab.droplet({ name: "swarm-manager-0-1111111", tags: [TAG] });

  // The user is in the application's folder, and another Pulumi stack is selected.
  const project = path.join(folder, "deploy");
  mkdirSync(project);
  writeFileSync(path.join(project, "Pulumi.yaml"), "name: shop\nruntime: nodejs\n");
  writeFileSync(
    path.join(project, "package.json"),
    JSON.stringify({ dependencies: { "digitalocean-swarm": "*" } }),
  );
  const env = {
    PATH: process.env.PATH,
    HOME: folder,
    PULUMI_BACKEND_URL: `file://${folder}`,
    PULUMI_CONFIG_PASSPHRASE: "passphrase",
    PULUMI_SKIP_UPDATE_CHECK: "true",
    DIGITALOCEAN_TOKEN: exported,
  };
  const shell = { cwd: folder, env, extendEnv: false, all: true, reject: false };
  const pulumi = (line: string, input?: string) =>
    execa("pulumi", line.split(" "), { ...shell, cwd: project, input, reject: true });
  await pulumi("stack init prod");
  const { deployment } = JSON.parse((await pulumi("stack export")).stdout) as { deployment: object };
  const state = { version: 3, deployment: { ...deployment, resources: stack.resources } };
  await pulumi("stack import", JSON.stringify(state));
  await pulumi(`config set digitalocean:apiEndpoint ${account.endpoint}`);
  if (configured) await pulumi("config set --secret digitalocean:token", configured);
  await pulumi("stack init staging");

  const paste = async () => {
    const { all = "" } = await execa(process.execPath, [...CLI, "orphans", "--stack", "prod"], shell);
    expect(all).not.toContain(TOKEN);
    const command = /^.*curl -X DELETE.*$/m.exec(all)?.[0] ?? `echo ${JSON.stringify(all)}; false`;
    expect(await execa("bash", ["-c", command], shell)).toMatchObject({ exitCode: 0, all: "" });
    expect(account.requests.at(-1)?.token).toBe(TOKEN);
    return command;
  };
  const command = await paste();
  expect(await account.names("droplets")).toEqual([]);
  // A refusal is an error.
  expect(await execa("bash", ["-c", command], shell)).toMatchObject({ failed: true, stdout: "" });

  await account.clusterFirewall("swarm-1111111");
  await paste();
  expect(await account.names("firewalls")).toEqual([]);
});
