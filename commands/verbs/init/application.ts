/** Turns the application's compose files into a stack for production. */
import * as path from "node:path";

import { whyNoBuildx } from "../../../components/applications/stack/build/buildx";
import { isEnvFile } from "../../../components/applications/stack/compose/load/env-file";
import { linesIn } from "../../../components/applications/stack/compose/load/env-lines";
import { isFile } from "../../../components/applications/stack/compose/load/files";
import { isInside } from "../../../components/applications/stack/compose/translate/folders";
import { run } from "../../common/process";
import { requireValid } from "./checks";
import { promptForFiles } from "./compose-files";
import { type Application, Draft } from "./draft/draft";
import { envFilesOf } from "./draft/env-files";
import { namesOf } from "./draft/suggestion";
import { COMPOSE_FOLDER, LOADED_FILES, PRODUCTION } from "./guesses";
import { displayPath, pathsIn, textOf } from "./local-files";
import { type Questions, refuse, say } from "./questions";
import { promptForStages } from "./review/builds";
import { dataLossWarnings } from "./review/data";
import { printWarnings, promptForChanges, type Review } from "./review/review";
import { promptForPasswords } from "./values/passwords";
import { promptForSigningKeys } from "./values/signing-keys";
import { promptForVariables } from "./values/variables";
import { promptForVolumes } from "./volumes";

/**
 * Prompts for the compose files and for their changes for production. Returns the draft of the stack, and
 * the remaining warnings.
 */
export async function promptForApplication(questions: Questions): Promise<Review> {
  const { flags } = questions;
  if (
    flags.name !== undefined &&
    (!/^[a-z\d][\w-]{0,39}$/i.test(flags.name) || RESERVED.includes(flags.name))
  )
    refuse(
      `--name: use at most 40 letters, digits, "-" and "_", and none of ${RESERVED.join(", ")}. Start with a letter or a digit`,
    );

  for (const file of flags.envFile ?? []) if (!isFile(file)) refuse(`--env-file: ${file} is not a file`);

  const chosen = await promptForFiles(questions);
  const name = flags.name ?? stackNameFor(path.dirname(path.resolve(chosen.files[0] ?? "")));
  const start = firstDraft({ ...chosen, name, flags });
  const hasBuilds = ({ view }: Draft) => view.services.some(({ build }) => build);
  if (hasBuilds(start)) await checkDocker(questions);

  const withStages = await promptForStages(questions, start);
  const review = await promptForChanges(questions, withStages, draft => requireValid(draft, true));
  // A change of profiles can add the first build.
  if (!hasBuilds(start) && hasBuilds(review.draft)) await checkDocker(questions);

  const withVolumes = await promptForVolumes(questions, review.draft);
  const complete = await questions.retry(async () => {
    const answered = await promptForVariables(questions, withVolumes.with());
    requireValid(answered);
    return answered;
  });
  const dataWarnings = [...dataLossWarnings(complete)];
  printWarnings(dataWarnings);

  const draft = await promptForSigningKeys(
    questions,
    await promptForPasswords(questions, complete),
    review.open,
  );
  printSelection(draft);
  return { draft, open: [...review.open, ...dataWarnings] };
}

/**
 * Returns the draft of the stack before any changes. Without `--env-file`, `.env` is used for interpolation
 * only if the compose files refer to one of its variables.
 */
export function firstDraft(application: Omit<Application, "envFiles">): Draft {
  const { flags } = application;
  if (flags.envFile)
    return new Draft({ ...application, envFiles: flags.envFile.map(file => path.resolve(file)) });

  const { folder, view } = new Draft({ ...application, envFiles: [], flags: { ...flags, profile: ["*"] } });
  const dotEnv = path.join(folder, ".env");
  const names = [...linesIn(textOf(dotEnv)).keys()];

  // The parser must get an unreadable file, to report it.
  const isUsed =
    names.length === 0
      ? view.used.size > 0
      : names.some(name => view.used.has(name) || name === "COMPOSE_PROFILES");
  return new Draft({ ...application, envFiles: isUsed && isFile(dotEnv) ? [dotEnv] : [] });
}

/**
 * Checks that this machine can build images. Without a terminal, a stopped Docker engine only causes a
 * warning.
 */
async function checkDocker(questions: Questions): Promise<void> {
  const missing = await whyNoBuildx();
  if (missing) refuse(`the compose file builds images, but ${missing}`);

  await questions.checkEarly(async () =>
    (await run("docker", ["version"])).code === 0
      ? undefined
      : "this machine's Docker engine, which builds your images, does not respond. Start it, and check `docker version`",
  );
}

/** Prints the files and services that will be deployed, and the services and env files that are left out. */
function printSelection(draft: Draft): void {
  const { services, written } = draft.view;
  say(`Deploying ${draft.application.files.join(" with ")}: ${namesOf(services)}.`);

  const inactive = Object.keys(written).filter(name => !services.some(({ keys }) => keys[1] === name));
  if (inactive.length > 0) say(`Not deployed without --profile: ${inactive.join(", ")}.`);

  const usedEnvFiles = envFilesOf(draft);
  const suitsProduction = (name: string) => PRODUCTION.test(name) || LOADED_FILES.includes(name);
  for (const file of pathsIn(draft.folder))
    if (
      isEnvFile(file) &&
      suitsProduction(path.basename(file)) &&
      isFile(file) &&
      !usedEnvFiles.includes(file)
    )
      say(
        `Not used: ${displayPath(file)}. To use the file for \`\${NAME}\`, pass it with --env-file. To give its variables to a service, list it in that service's \`env_file\`.`,
      );
}

/** The ingress's stack, and the namespaces of configuration keys that are not the project's. */
const RESERVED = ["ingress", "pulumi", "digitalocean", "command", "tls"];

/** Derives a valid stack name from a folder's name. For a folder such as `docker`, uses the parent folder. */
function stackNameFor(folder: string): string {
  if (COMPOSE_FOLDER.test(path.basename(folder)) && isInside(path.dirname(folder), process.cwd()))
    return stackNameFor(path.dirname(folder));

  const unaccented = path.basename(folder).normalize("NFD").replaceAll(/\p{M}/gu, "").toLowerCase();
  const name =
    unaccented
      .slice(0, 30)
      .match(/[a-z\d]+/g)
      ?.join("-") ?? "app";
  return RESERVED.includes(name) ? "app" : name;
}
