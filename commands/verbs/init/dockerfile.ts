/** Offers a compose file for a Dockerfile that none builds. */
import { existsSync } from "node:fs";
import * as path from "node:path";

import { stringify } from "yaml";

import { isFile } from "../../../components/applications/stack/compose/load/files";
import { hasCode } from "../../../components/applications/stack/compose/translate/folders";
import type { ComposeFiles } from "./draft/draft";
import { literal } from "./draft/override";
import { readView, type ServiceView } from "./draft/view";
import { volumeKeys } from "./draft/volume-keys";
import { pathsIn } from "./local-files";
import { type Questions, refuse, say } from "./questions";
import { imagePorts, isApplication } from "./site/fronts";

const viewOf = (files: readonly string[]) =>
  files.length > 0
    ? readView({ name: "app", files, variables: {}, profiles: ["*"], builds: true })
    : undefined;
const servicesIn = (files: readonly string[]): readonly ServiceView[] => viewOf(files)?.services ?? [];

/**
 * Returns the volume keys that compose files already use. The key of an uploaded folder is taken too,
 * because a volume with that key would replace its files.
 */
function takenVolumesIn(files: readonly string[]): string[] {
  const compose = viewOf(files)?.compose;
  return compose ? [...Object.keys(compose.file.volumes), ...compose.uploaded.map(({ key }) => key)] : [];
}

type Build = string | { context: string; dockerfile: string };

const serviceOf = (build: Build): ServiceView | undefined =>
  servicesIn([JSON.stringify({ services: { web: { build } } })])[0];

/**
 * Returns the compose `build` for the current folder's Dockerfile, if there is one.
 * @param includesSubfolders - Whether a single Dockerfile in a subfolder counts too.
 */
function findBuild(includesSubfolders: boolean): Build | undefined {
  if (isFile("Dockerfile")) return ".";
  const [dockerfile, secondDockerfile] = pathsIn(".", 2).filter(file => path.basename(file) === "Dockerfile");
  if (!includesSubfolders || !dockerfile || secondDockerfile) return undefined;

  // Its context is the folder that has the files which it copies.
  const dockerfileFolder = path.dirname(dockerfile);
  const { copies = [], inputs = [] } = serviceOf(dockerfileFolder)?.stage ?? {};
  const hasAllSources =
    hasCode(dockerfileFolder) &&
    [...copies, ...inputs].every(({ from }) => from.includes("*") || existsSync(from));
  return hasAllSources ? dockerfileFolder : { context: ".", dockerfile };
}

/**
 * Offers to write a compose file for a Dockerfile that no compose file builds. Returns the files to deploy
 * if the user accepts.
 * @param repositoryFiles - All compose files of the repository.
 * @param mainFiles - The files that would be deployed otherwise.
 */
export async function offerComposeFile(
  questions: Questions,
  repositoryFiles: readonly string[],
  mainFiles: readonly string[],
): Promise<ComposeFiles | undefined> {
  const buildsHere = ({ build }: ServiceView) => build?.context === process.cwd();
  const build = findBuild(repositoryFiles.length === 0);
  if (!build || repositoryFiles.some(file => servicesIn([file]).some(buildsHere))) return undefined;

  // The default answer is no if the existing compose files already seem to run an application.
  const hasApplication = servicesIn(mainFiles).some(isApplication);
  const isWholeStack = (services: readonly ServiceView[]) =>
    services.length > 1 && services.some(isApplication);
  const hasAlternative =
    hasApplication ||
    (mainFiles.length === 0 && repositoryFiles.some(file => isWholeStack(servicesIn([file]))));

  const text = "No compose file builds this folder's Dockerfile. Write one";
  if (!(await questions.confirm(text, questions.mayChange && !hasAlternative))) return undefined;

  // A file with only databases is what the application runs beside.
  const extendsMainFiles = !hasApplication && mainFiles.every(file => path.dirname(file) === ".");
  const name = mainFiles.length > 0 ? "compose.app.yaml" : "compose.yaml";
  if (existsSync(name))
    refuse(
      `${name} already exists. Add a service with \`build: .\` to that file, and pass the file with --compose`,
    );

  const baseFiles = extendsMainFiles ? mainFiles : [];
  const newFile = { name, text: await promptForComposeText(questions, build, takenVolumesIn(baseFiles)) };
  say(`\n# ${name}\n${newFile.text}`);
  return { files: [...baseFiles, name], newFile };
}

/**
 * Prompts for the application's port, and returns a compose file with a service `web` and a volume for each
 * `VOLUME`.
 */
async function promptForComposeText(
  questions: Questions,
  build: Build,
  takenVolumes: readonly string[],
): Promise<string> {
  const service = serviceOf(build);
  const [exposed, secondExposed] = service ? imagePorts(service) : [];
  const port = await questions.prompt({
    text: "The port on which the application listens in its container",
    byDefault:
      questions.flags.service?.split(":")[1] ??
      (secondExposed ? undefined : (exposed?.toString() ?? service?.stage?.environment.PORT)),
    unanswered:
      "the Dockerfile does not say on which port the application listens. Add EXPOSE, or use --domain with --service web:PORT",
    parse: typed =>
      /^[1-9]\d*$/.test(typed) && Number(typed) <= 65_535 ? typed : refuse("write a port such as 8000"),
  });

  const folders = (service?.stage?.volumes ?? []).map(folder => path.posix.resolve("/", folder));
  const mounts = [...volumeKeys(folders, takenVolumes)];
  const web = { build, ports: [`${port}:${port}`] };
  const withVolumes = {
    services: { web: { ...web, volumes: mounts.map(([folder, key]) => `${key}:${literal(folder)}`) } },
    volumes: Object.fromEntries(mounts.map(([, key]) => [key, {}])),
  };
  return stringify(folders.length > 0 ? withVolumes : { services: { web } }, { version: "1.1" });
}
