/** The program and `env` read the encrypted values of released commits as those commits have deployed them. */
import * as path from "node:path";

import * as pulumiCli from "../../commands/pulumi/cli";
import { ConfigFile } from "../../commands/pulumi/config-file";
import { configuredStacks } from "../../commands/verbs/env/stacks";
import { readCompose } from "../../components/applications/stack/compose/compose";
import { mapValues } from "../../components/applications/stack/compose/tree";
import { readConfig } from "../../components/program/config";
import { configure } from "../unit/helpers/stack-config";
import { readSample, SAMPLE_STACK, SAMPLED_COMMITS, SAMPLES } from "./samples";

const START = process.cwd();

afterEach(() => {
  jest.restoreAllMocks();
  process.chdir(START);
});

describe.each(SAMPLED_COMMITS)("the stored values of %s", commit => {
  // Decrypting is Pulumi's job, and takes most of a second, so the sample has the result too.
  const decrypted = readSample(commit, "project/decrypted.json") as Record<string, { value: string }>;
  const deployed = mapValues(
    readSample(commit, "project/environments.json") as Record<string, string[]>,
    lines => lines.toSorted(),
  );

  beforeEach(() => process.chdir(path.join(SAMPLES, commit, "project")));

  async function stackOfEnv() {
    jest.spyOn(pulumiCli, "pulumi").mockResolvedValue(JSON.stringify(decrypted));
    const [stack] = await configuredStacks({ stack: SAMPLE_STACK });
    if (!stack) throw new Error("the sample has no stack");
    return stack;
  }

  test("reach the services through the program", async () => {
    await configure(mapValues(decrypted, entry => entry.value));
    const { compose = "", variables = {}, storedFiles, environment } = readConfig().stacks?.shop ?? {};
    const { errors, file, contents } = readCompose({
      name: "shop",
      files: [compose],
      profiles: [],
      builds: true,
      variables,
      storedFiles: storedFiles as Record<string, string>,
      environment: environment as Record<string, Record<string, string>>,
    });

    const linesOf = (service: string) =>
      Object.entries(file.services[service]?.environment as Record<string, string>).map(pair =>
        pair.join("="),
      );
    expect(errors).toEqual([]);
    expect(mapValues(deployed, (_, service) => linesOf(service).sort())).toEqual(deployed);
    expect(contents.secrets).toEqual({ licence: btoa("made-up-licence\n") });
  });

  test("are what `env` shows", async () => {
    const { entries } = (await stackOfEnv()).read();
    const linesOf = (service: string) =>
      entries.filter(entry => entry.service === service).map(({ name, value }) => `${name}=${value}`);
    expect(mapValues(deployed, (_, service) => linesOf(service).sort())).toEqual(deployed);
  });

  test("keep their layout when `env` writes them, so that branches still merge", async () => {
    const change = jest.spyOn(ConfigFile.prototype, "change").mockResolvedValue();
    const stack = await stackOfEnv();
    const key = "digitalocean-swarm:stacks";

    expect(stack.config.isEncrypted(key, "shop", "storedFiles", "shop/app.env", "PASSWORD")).toBe(true);
    expect(await stack.write(stack.read())).toEqual([]);
    expect(change).not.toHaveBeenCalled();
  });
});
