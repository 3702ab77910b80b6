/** Writes a Pulumi project from the template, installs this package into it, and creates its Pulumi stack. */
import * as fs from "node:fs";
import * as path from "node:path";

import { stringify } from "yaml";

import { MANIFEST, PACKAGE_ROOT } from "../../common/package";
import { interruptible, run } from "../../common/process";
import { configInput, encryptTogether } from "../../pulumi/config-file";
import { refuse, say } from "./questions";

/** The time limit of each step, in seconds. */
const SECONDS = 900;
const TARBALL = `${MANIFEST.name}-${MANIFEST.version}.tgz`;
const NPMRC = "ignore-scripts=true\nomit-lockfile-registry-resolved=true\n";

export interface Project {
  /** An absolute path that does not exist yet. */
  readonly dir: string;
  readonly name: string;
  readonly stack: string;
  readonly backendUrl?: string;
  /** The plain configuration, by key without the project's name. */
  readonly config: object;
  /** The secret configuration, by path. */
  readonly secrets: Readonly<Record<string, string | undefined>>;
  /** Further files, by name. */
  readonly files: Readonly<Record<string, string>>;
}

type RunProgram = (program: string, args: readonly string[], stdin?: string) => Promise<void>;

/** Throws if the path for the new project's folder already exists. */
export function refuseExisting(dir: string): void {
  if (fs.existsSync(path.join(dir, "Pulumi.yaml")))
    refuse(
      `${dir} already has a Pulumi project, which \`init\` does not overwrite. Deploy or configure that project, or name another folder with --dir`,
    );
  if (fs.lstatSync(dir, { throwIfNoEntry: false }))
    refuse(`${dir} already exists. Name a new folder with --dir`);
}

/**
 * Creates the project's folder and its Pulumi stack, stores the secrets, and then calls `finish`. After a
 * failure or Ctrl-C, removes the folder and the Pulumi stack again.
 */
export function createProject(project: Project, finish: () => void): Promise<void> {
  const { dir, stack } = project;
  refuseExisting(dir);
  return interruptible(async signal => {
    // A step is not killed, so that nothing still writes to the folder when it is removed. Ctrl-C reaches the step itself.
    const runProgram: RunProgram = async (program, args, stdin) => {
      const { code, stderr } = await run(program, args, { cwd: dir, stdin, seconds: SECONDS });
      signal.throwIfAborted();
      if (code !== 0)
        refuse(`\`${program} ${args[0]}\` has failed. Fix this, and try again:\n${stderr.trim()}`);
    };

    const createdFolder = fs.mkdirSync(dir, { recursive: true }) ?? dir;
    let mayHaveStack = false;
    try {
      await install(dir, runProgram);
      writeFiles(project);
      mayHaveStack = true;
      await runProgram("pulumi", ["stack", "init", stack, "--non-interactive"]);
      say("Encrypting the secrets with Pulumi.");

      const setSecretArgs = ["config", "set", "--stack", stack, "--secret", "--path"];
      const secrets = Object.entries(project.secrets).flatMap(([key, value]) =>
        value ? { path: key, value } : [],
      );
      const encrypted = await encryptTogether(
        { stack, file: path.join(dir, `Pulumi.${stack}.yaml`), cwd: dir },
        secrets,
      );
      signal.throwIfAborted();

      for (const { path: key, value } of secrets.filter(secret => !encrypted.includes(secret)))
        await runProgram("pulumi", [...setSecretArgs, key], configInput(value));
      finish();
    } catch (error) {
      // Without --force, Pulumi removes only a stack that has no resources.
      if (mayHaveStack) await run("pulumi", ["stack", "rm", "--yes", stack], { cwd: dir });
      fs.rmSync(createdFolder, { recursive: true, force: true });
      throw error;
    }
  });
}

const template = (name: string): string => fs.readFileSync(path.join(PACKAGE_ROOT, "template", name), "utf8");

/**
 * Packs this package into a tarball in the project, and installs the tarball. A later `npm ci` then needs
 * no access to the package's repository.
 */
async function install(dir: string, runProgram: RunProgram): Promise<void> {
  say("Installing the project's packages with npm.");
  fs.writeFileSync(path.join(dir, "package.json"), template("package.json"));
  fs.writeFileSync(path.join(dir, ".npmrc"), NPMRC);

  // --prefix keeps npm away from the application's own workspaces.
  const npm = (...args: string[]) => runProgram("npm", [...args, "--prefix", dir, "--loglevel=error"]);
  // A clone must be built first. An installed package is built already, and lacks the build's script.
  const isInstalled = !fs.existsSync(path.join(PACKAGE_ROOT, "tools/build.ts"));
  await npm("pack", `--ignore-scripts=${isInstalled}`, PACKAGE_ROOT);
  await npm("install", "--package-lock", "--no-audit", `./${TARBALL}`);
}

/** Writes the project's program, its unencrypted configuration and its additional files. */
function writeFiles({ dir, name, stack, backendUrl, config, files }: Project): void {
  const configEntries = Object.entries(config).map(
    ([key, value]) => [`${name}:${key}`, value as unknown] as const,
  );
  const textsByName = {
    ...files,
    ".gitignore": `node_modules/\n!${MANIFEST.name}-*.tgz\n!index.js\n!package-lock.json\n`,
    "index.js": template("index.js"),
    "Pulumi.yaml": template("Pulumi.yaml")
      .replace("${PROJECT}", JSON.stringify(name))
      .replace(/^template:[^]*/m, () => (backendUrl ? stringify({ backend: { url: backendUrl } }) : "")),
    // Pulumi reads YAML 1.1, in which `no` and `012` need quotes.
    [`Pulumi.${stack}.yaml`]: stringify({ config: Object.fromEntries(configEntries) }, { version: "1.1" }),
  };

  for (const [file, text] of Object.entries(textsByName)) fs.writeFileSync(path.join(dir, file), text);
}
