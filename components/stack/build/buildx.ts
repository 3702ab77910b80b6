/** Builds and pushes images by `docker buildx`, on this machine and with its user's logins. */
import { spawn } from "node:child_process";
import * as path from "node:path";

import type { Build } from "../compose/translate/builds";

const BUILD_SECONDS = 3600;
const QUESTION_SECONDS = 60;
/** How many of a failed build's last lines an error has. */
const LAST_LINES = 25;

interface Outcome {
  readonly isDone: boolean;
  /** The end of what it has printed. */
  readonly said: string;
}

/** What a command gets beside its arguments. */
interface More {
  readonly env?: NodeJS.ProcessEnv;
  readonly stdin?: string;
  readonly onLine?: (line: string) => void;
}

function docker(
  args: readonly string[],
  seconds: number,
  { env, stdin = "", onLine }: More = {},
): Promise<Outcome> {
  return new Promise(resolve => {
    const child = spawn("docker", args, { env: { ...process.env, ...env }, timeout: seconds * 1000 });
    const end = () => child.kill();
    process.once("exit", end);
    let said = "";
    const hear = (part: Buffer) => {
      said = (said + part.toString()).slice(-100_000);
      // Only the title of a step is progress. What a step prints may be secret.
      const [, step] = /^#\d+ (\[.*|pushing layers)$/m.exec(part.toString()) ?? [];
      if (step) onLine?.(step);
    };
    child.stdout.on("data", hear);
    child.stderr.on("data", hear);
    child.stdin.on("error", () => undefined).end(stdin);
    child.on("error", error => (said = error.message));
    child.on("close", code => {
      process.off("exit", end);
      resolve({
        isDone: code === 0,
        said: child.killed ? `${said}\nIt has not ended within ${seconds} s.` : said.trim(),
      });
    });
  });
}

/** Returns why this machine cannot build; `undefined` if it can. */
export async function whyNoBuildx(): Promise<string | undefined> {
  const { isDone, said } = await docker(["buildx", "version"], QUESTION_SECONDS);
  if (isDone) return undefined;
  return said.includes("ENOENT")
    ? "this machine has no `docker`; install Docker with buildx: https://docs.docker.com/get-started/get-docker/"
    : "this machine's `docker` lacks buildx; install it: https://github.com/docker/buildx#installing";
}

/** Returns whether an image is in its registry. If that does not answer, the push says why. */
export async function isPushed(image: string): Promise<boolean> {
  return (await docker(["buildx", "imagetools", "inspect", "--raw", image], QUESTION_SECONDS)).isDone;
}

/**
 * Builds an image and pushes it.
 *
 * @param pulls - Whether base images are looked up again.
 * @returns Why it has failed, with the end of the build's output; `undefined` if it has not.
 */
export async function buildAndPush(
  image: string,
  build: Build,
  pulls: boolean,
  onLine: (line: string) => void,
): Promise<string | undefined> {
  const { context, dockerfile, args, labels, target, platforms, options } = build;
  const pairs = (flag: string, values: object) =>
    Object.entries(values).map(([key, value]) => `--${flag}=${key}=${value}`);
  // A secret reaches buildx by its environment, which `ps` does not show.
  const env: NodeJS.ProcessEnv = {};
  const secrets = Object.entries(build.secrets).map(([id, secret], i) => {
    if ("file" in secret) return `--secret=id=${id},"src=${secret.file.replaceAll('"', '""')}"`;
    env[`BUILD_SECRET_${i}`] = secret.value;
    return `--secret=id=${id},env=BUILD_SECRET_${i}`;
  });
  const { isDone, said } = await docker(
    [
      "buildx",
      "build",
      "--push",
      // With provenance, each build of the same content would have another digest.
      "--provenance=false",
      "--progress=plain",
      `--tag=${image}`,
      `--platform=${platforms.join()}`,
      `--file=${"path" in dockerfile ? path.resolve(context, dockerfile.path) : "-"}`,
      ...(target ? [`--target=${target}`] : []),
      ...(pulls ? ["--pull"] : []),
      ...pairs("build-arg", args),
      ...pairs("label", labels),
      ...secrets,
      ...options,
      context,
    ],
    BUILD_SECONDS,
    { env, onLine, stdin: "text" in dockerfile ? dockerfile.text : "" },
  );
  if (isDone) return undefined;
  const [registry = ""] = image.split("/");
  const why = /^#\d+ (pushing|.*ERROR: failed to push)/m.test(said)
    ? `the registry has not taken ${image}; check \`build.repository\`, and run \`docker login${/[.:]/.test(registry) ? ` ${registry}` : ""}\` with a login that may write`
    : /docker daemon|docker API/i.test(said.slice(0, 500))
      ? "this machine's Docker engine does not answer; start it"
      : "the build has failed; mend what its output says";
  return [`${why}:`, ...said.split("\n").slice(-LAST_LINES)].join("\n      | ");
}
