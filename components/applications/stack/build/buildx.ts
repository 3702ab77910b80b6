/**
 * Builds images with `docker buildx`, on the machine that runs Pulumi and with the user's own registry logins.
 * The CLI loads this file too, so it imports no library.
 */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import * as path from "node:path";

import type { Build } from "../compose/translate/builds";

const BUILD_SECONDS = 3600;
const QUERY_SECONDS = 60;
const INSPECT_SECONDS = 20;
/** How many lines from the end of a failed build's output the error message includes. */
const LAST_LINES = 25;
/** https://docs.github.com/en/packages/working-with-a-github-packages-registry/working-with-the-container-registry */
const GHCR_ADVICE = `. GHCR needs a classic token with write:packages. In GitHub Actions, give the repository write access under the package's "Manage Actions access"`;

interface Outcome {
  readonly succeeded: boolean;
  /** The last part of the command's stdout and stderr. */
  readonly output: string;
}

/** Options for running a `docker` command. */
interface DockerOptions {
  readonly env?: NodeJS.ProcessEnv;
  readonly stdin?: string;
  readonly signal?: AbortSignal;
  readonly onLine?: (line: string) => void;
  /** How many characters from the end of the output are kept. */
  readonly maxLength?: number;
}

/** The running commands, which are killed when this process exits. */
const running = new Set<ChildProcess>();
process.once("exit", () => running.forEach(child => child.kill()));

/** Runs `docker` with a time limit, and returns whether it succeeded, with the end of its output. Never rejects. */
function docker(
  args: readonly string[],
  seconds: number,
  { env, stdin = "", onLine, signal, maxLength = 100_000 }: DockerOptions = {},
): Promise<Outcome> {
  return new Promise(resolve => {
    const child = spawn("docker", args, { env: { ...process.env, ...env }, timeout: seconds * 1000, signal });
    running.add(child);
    let output = "";
    const onData = (part: Buffer) => {
      output = (output + part.toString()).slice(-maxLength);
      // Report only the titles of build steps as progress, because the output of a step may contain secrets.
      const [, step] = /^#\d+ (\[.*|pushing layers)$/m.exec(part.toString()) ?? [];
      if (step) onLine?.(step);
    };

    child.stdout.on("data", onData);
    child.stderr.on("data", onData);
    child.stdin.on("error", () => undefined).end(stdin);
    child.on("error", error => (output = error.message));

    child.on("close", code => {
      running.delete(child);
      resolve({
        succeeded: code === 0,
        output: child.killed ? `${output}\nThe command timed out after ${seconds} s.` : output.trim(),
      });
    });
  });
}

/** Returns an error message if `docker buildx` is not available on this machine, and `undefined` otherwise. */
export async function whyNoBuildx(): Promise<string | undefined> {
  const { succeeded, output } = await docker(["buildx", "version"], QUERY_SECONDS);
  if (succeeded) return undefined;
  return output.includes("ENOENT")
    ? "this machine has no `docker`; install Docker with buildx: https://docs.docker.com/get-started/get-docker/"
    : "this machine's `docker` lacks buildx; install buildx: https://github.com/docker/buildx#installing";
}

/** Returns whether `docker version` fails and no buildx builder is running. Returns false if Docker is not installed. */
export function isDockerStopped(): boolean {
  const run = (...args: string[]) =>
    spawnSync("docker", args, { env: process.env, encoding: "utf8", timeout: QUERY_SECONDS * 1000 });
  // A remote builder needs no engine.
  return Boolean(run("version").status) && !/^Status: +running/m.test(run("buildx", "inspect").stdout);
}

/**
 * Returns whether an image exists in its registry. Returns false if the registry is unreachable; the push that follows
 * then fails and reports the cause.
 */
export async function isPushed(image: string, signal?: AbortSignal): Promise<boolean> {
  const args = ["buildx", "imagetools", "inspect", "--raw", image];
  return (await docker(args, QUERY_SECONDS, { signal })).succeeded;
}

/**
 * Returns whether all nodes of the selected builder are on this machine. Any other builder, such as the engine of a
 * Docker context for the swarm, receives the files of a build.
 */
export async function isBuilderLocal(signal: AbortSignal): Promise<boolean> {
  const query = async (...args: string[]) => {
    const { succeeded, output } = await docker(args, QUERY_SECONDS, { signal });
    return succeeded ? output : "";
  };
  // An endpoint is a URL, or the name of a Docker context.
  const urlOf = async (endpoint: string) =>
    endpoint.includes("://")
      ? endpoint
      : query("context", "inspect", "--format={{.Endpoints.docker.Host}}", endpoint);

  const nodes = [...(await query("buildx", "inspect")).matchAll(/^Endpoint: +(\S+)/gm)];
  const urls = await Promise.all(nodes.map(([, endpoint = ""]) => urlOf(endpoint)));
  return urls.length > 0 && urls.every(url => /^(unix|npipe):\/\//m.test(url));
}

/** Returns whether the selected builder is part of the engine, and so starts from the engine's images. */
export async function usesLocalImages(): Promise<boolean> {
  return /^Driver: +docker$/m.test((await docker(["buildx", "inspect"], INSPECT_SECONDS)).output);
}

/**
 * Updates the engine's copy of a base image, if there is one. `--pull` leaves that copy as it is, and later builds would
 * start from it. Returns false if the engine keeps an old copy.
 */
export async function updateLocalCopy(image: string): Promise<boolean> {
  const copy = await docker(
    ["image", "inspect", "--format={{.Os}}/{{.Architecture}}", "--", image],
    INSPECT_SECONDS,
  );
  if (!copy.succeeded) return true;
  const [platform = "linux/amd64"] = /^\w+\/\w+$/m.exec(copy.output) ?? [];
  return (await docker(["pull", "--quiet", `--platform=${platform}`, "--", image], BUILD_SECONDS)).succeeded;
}

/** Returns whether the engine's copy of an image has `ONBUILD` instructions, or `undefined` if there is no copy. */
export const hasLocalOnbuild = (image: string): Promise<boolean | undefined> =>
  hasOnbuild(["image", "inspect", "--format={{json .Config}}", "--", image]);

/** Returns whether an image in a registry has `ONBUILD` instructions, or `undefined` if the registry does not tell. */
export const hasRemoteOnbuild = (image: string): Promise<boolean | undefined> =>
  hasOnbuild(["buildx", "imagetools", "inspect", "--format={{json .Image}}", "--", image]);

/** @param args - A command that prints the config of an image, or the config for each of its platforms. */
async function hasOnbuild(args: readonly string[]): Promise<boolean | undefined> {
  const { succeeded, output } = await docker(args, INSPECT_SECONDS, { maxLength: Infinity });
  return succeeded ? /"OnBuild":\s*\[\s*"/.test(output) : undefined;
}

/** One image to build. */
export interface BuildRun {
  /** The first of the services that share the image. */
  readonly service: string;
  readonly image: string;
  readonly build: Build;
  /** Whether to pull the latest versions of the base images. */
  readonly pulls: boolean;
  /** Masks the secrets in the build's output. */
  readonly hide: (text: string) => string;
  readonly onProgress: (step: string) => void;
  /** Is called if the image already exists, so that no build runs. */
  readonly onReuse: () => void;
  /** Stops the build. */
  readonly signal?: AbortSignal;
}

/** A failed build. The message ends with the last lines of the build's output. */
export class BuildError extends Error {
  public constructor(
    message: string,
    /** Whether the engine has Docker's classic image store, which cannot export to a folder. */
    public readonly lacksOciExporter: boolean,
  ) {
    super(message);
  }
}

/** Quotes a field of an option such as `--secret`, which buildx reads as CSV. */
export const csvField = (key: string, value: string): string => `"${key}=${value.replaceAll('"', '""')}"`;

/**
 * Builds one image with `docker buildx build`.
 * @param destination - The options that say where the image goes.
 * @throws BuildError
 */
export async function runBuild(
  { image, build, pulls, hide, onProgress, signal }: Omit<BuildRun, "onReuse">,
  destination: readonly string[],
): Promise<void> {
  const { context, dockerfile, args, labels, target, platforms, options } = build;
  const flagsFor = (flag: string, values: object) =>
    Object.entries(values).map(([key, value]) => `--${flag}=${key}=${value}`);

  // Pass secrets to buildx in environment variables, so that they do not appear in `ps`.
  const env: NodeJS.ProcessEnv = {};
  const secrets = Object.entries(build.secrets).map(([id, secret], i) => {
    if ("file" in secret) return `--secret=id=${id},${csvField("src", secret.file)}`;
    env[`BUILD_SECRET_${i}`] = secret.value;
    return `--secret=id=${id},env=BUILD_SECRET_${i}`;
  });
  const { succeeded, output } = await docker(
    [
      "buildx",
      "build",
      ...destination,
      // Disable provenance attestations, because they would give each build a different digest even if nothing has
      // changed.
      "--provenance=false",
      "--progress=plain",
      `--platform=${platforms.join()}`,
      `--file=${"path" in dockerfile ? path.resolve(context, dockerfile.path) : "-"}`,
      ...(target ? [`--target=${target}`] : []),
      ...(pulls ? ["--pull"] : []),
      ...flagsFor("build-arg", args),
      ...flagsFor("label", labels),
      ...secrets,
      ...options,
      context,
    ],
    BUILD_SECONDS,
    {
      env,
      signal,
      onLine: line => onProgress(hide(line)),
      stdin: "text" in dockerfile ? dockerfile.text : "",
    },
  );
  if (succeeded) return;

  const [registry = ""] = image.split("/");
  const reason = /^#\d+ (pushing|.*ERROR: failed to push)/m.test(output)
    ? `the registry did not accept ${image}; check \`build.repository\`, and run \`docker login${/[.:]/.test(registry) ? ` ${registry}` : ""}\` with an account that can push${registry === "ghcr.io" ? GHCR_ADVICE : ""}`
    : /docker daemon|docker API/i.test(output.slice(0, 500))
      ? "this machine's Docker engine does not respond; start it"
      : "the build failed; fix the error in its output";
  throw new BuildError(
    [`${reason}:`, ...output.split("\n").slice(-LAST_LINES)].join("\n      | "),
    /OCI exporter .*not supported/i.test(output),
  );
}
