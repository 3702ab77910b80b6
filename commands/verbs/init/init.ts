/**
 * `digitalocean-swarm init`. It writes no file until it has asked and checked everything.
 *
 * The finders in review/ return their changes as data, site/ asks about routes and ports, and values/ handles
 * variables, passwords and signing keys. draft/ turns the accepted changes into an override file, variables and stored
 * files.
 */
import { writeFileSync } from "node:fs";
import * as path from "node:path";

import type { Source } from "../../pulumi/cli";
import { leavesOf, toConfigFormat } from "../../values/layout";
import { checkMachine } from "../doctor/machine";
import { type Answers, configOf, promptForAnswers } from "./answers";
import { parseStackName } from "./backend";
import { excludeFromBuilds } from "./build-contexts";
import { previewWarnings, requireNoHazards, requireValid } from "./checks";
import type { Draft } from "./draft/draft";
import { OVERRIDE_FILE } from "./draft/override";
import { verify } from "./draft/verify";
import { createProject, type Project, refuseExisting } from "./project";
import { type Flags, Questions, requirePassed, say, warn } from "./questions";
import { restoringLogin } from "./saved-login";
import { summary } from "./summary";

export const main = ({ stack }: Source, flags: Flags): Promise<void> => init({ ...flags, stack });

/** Prompts for all settings, validates the stack, creates the Pulumi project, and prints a summary. */
export async function init(flags: Flags): Promise<void> {
  if (flags.stack !== undefined) parseStackName(flags.stack);
  refuseExisting(flags.dir);
  requirePassed(await checkMachine());

  const questions = new Questions(flags);
  const { project, answers } = await restoringLogin(async () => {
    const answers = await promptForAnswers(questions);
    const { draft } = answers;
    await questions.retry(() => verify(draft));
    await questions.check(() => requireValid(draft.with()));
    // A user who has declined a change has chosen its consequences, which the last warnings describe.
    if (!answers.open.some(({ changes }) => changes))
      await questions.check(() => requireNoHazards(draft.with()));

    const project = projectOf(path.resolve(flags.dir), answers);
    await questions.retry(() => createProject(project, () => editRepository(project.dir, draft)));
    return { project, answers };
  });

  previewWarnings(answers.draft, answers.site.open).forEach(warn);
  say(summary(project, answers));
}

/**
 * Makes the edits outside the project's folder: extends `.dockerignore`, and writes the generated compose
 * file, if any.
 */
function editRepository(dir: string, draft: Draft): void {
  const { newFile } = draft.application;
  excludeFromBuilds(dir, draft);
  if (newFile) writeFileSync(newFile.name, newFile.text, { flag: "wx" });
}

/** Converts the user's answers to the configuration, secrets and files of the new project. */
function projectOf(dir: string, answers: Answers): Project {
  const { draft, backend, backups } = answers;
  const { name } = draft.application;
  const { secretAccessKey, password, ...bucket } = backups ?? {};
  const secrets = [...stackSecrets(dir, answers)].map(
    ([key, value]) => [`stacks["${name}"].${key}`, value] as const,
  );

  return {
    dir,
    name,
    stack: backend.stack,
    backendUrl: backend.sharedUrl,
    config: {
      ...configOf(answers),
      stacks: { [name]: stackConfig(dir, answers) },
      logRetention: { days: 14 },
      volumeBackups: backups && bucket,
      ...(answers.isProtected && { deletionProtection: true }),
    },
    secrets: {
      "digitalocean:token": answers.token,
      ...Object.fromEntries(secrets),
      "volumeBackups.secretAccessKey": secretAccessKey,
      "volumeBackups.password": password,
      "alerts.url": answers.alertUrl,
    },
    files: draft.override ? { [OVERRIDE_FILE]: draft.override } : {},
  };
}

/**
 * Returns the unencrypted part of the stack's configuration, with paths relative to the project's folder
 * `dir`.
 */
function stackConfig(dir: string, { draft, images: { repository, logins } }: Answers): object {
  const [compose, ...overrides] = draft.application.files.map(file => path.relative(dir, file));
  if (draft.override) overrides.push(OVERRIDE_FILE);

  const plainVariables = draft.variablesOutsideFiles(false);

  return {
    compose,
    overrides: overrides.length > 0 ? overrides : undefined,
    profiles: draft.profiles.length > 0 ? draft.profiles : undefined,
    // Without this key, a release would read any `.env` that a colleague has.
    envFiles: draft.envFiles.map(file => path.relative(dir, file)),
    variables: plainVariables.length > 0 ? Object.fromEntries(plainVariables) : undefined,
    build: repository && { repository },
    registries: logins.length > 0 ? logins.map(({ server, username }) => ({ server, username })) : undefined,
  };
}

/** Yields each secret of the stack, with its path in the stack's configuration. */
function* stackSecrets(dir: string, { draft, images }: Answers): Generator<[path: string, value: string]> {
  for (const [i, { password }] of images.logins.entries()) yield [`registries[${i}].password`, password];
  for (const [name, value] of draft.variablesOutsideFiles(true)) yield [`variables.${name}`, value];
  for (const [file, copy] of Object.entries(toConfigFormat(draft.values)))
    yield* leavesOf(copy, `storedFiles[${JSON.stringify(path.relative(dir, file))}]`);
}
