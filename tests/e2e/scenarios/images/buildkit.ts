/** Asks the real BuildKit what an image contains. */
import * as fs from "node:fs";
import * as path from "node:path";

import { execa } from "execa";

import type { Build } from "../../../../components/applications/stack/compose/translate/builds";
import type { Outside } from "../../fixtures/outside";

/** Describes each entry below a folder, without the group's write bit. */
export function listing(folder: string, below = ""): Map<string, string> {
  const entries = fs.readdirSync(path.join(folder, below)).flatMap((base): [string, string][] => {
    const name = path.join(below, base);
    const file = path.join(folder, name);
    const stats = fs.lstatSync(file);
    const mode = (stats.mode & 0o7757).toString(8);
    if (stats.isDirectory()) return [[name, `folder ${mode}`], ...listing(folder, name)];
    const link = stats.isSymbolicLink() && `link ${fs.readlinkSync(file)}`;
    return [[name, link || `file ${mode} ${fs.readFileSync(file, "latin1")}`]];
  });
  return new Map(entries.sort());
}

/** Returns the `listing` of a build's image, or else its error. */
export async function buildWithBuildKit(
  { context, dockerfile, target, args }: Build,
  { env }: Pick<Outside, "env">,
): Promise<{ image?: Map<string, string>; error: string }> {
  const output = `${context}.image`;
  const options = [
    // The cache of Docker 20.10 overlooks the new mode of a folder.
    "--no-cache",
    "--network=none",
    "--file=-",
    `--output=type=local,dest=${output}`,
    ...(target ? [`--target=${target}`] : []),
    ...Object.entries(args).map(([name, value]) => `--build-arg=${name}=${value}`),
  ];
  const { failed, timedOut, stderr } = await execa("docker", ["buildx", "build", ...options, context], {
    env,
    input: "text" in dockerfile ? dockerfile.text : "",
    reject: false,
    timeout: 300_000,
  });
  if (timedOut) throw new Error(`the build of ${context} has not ended:\n${stderr}`);

  const image = failed ? undefined : listing(output);
  fs.rmSync(output, { recursive: true, force: true });
  return { image, error: stderr };
}
