/** `digitalocean-swarm init`. It writes no file until it has asked and checked everything. */
import * as path from "node:path";

import type { Source } from "../../pulumi/cli";
import { checkMachine } from "../doctor/machine";
import { type Answers, askAll, clusterOf } from "./answers";
import { stackName } from "./backend";
import { excludeFromBuilds } from "./build-contexts";
import { previewWarnings } from "./checks";
import { OVERRIDE_FILE } from "./override";
import { createProject, type Project, refuseExisting } from "./project";
import { type Flags, Questions, requirePassed, say, warn } from "./questions";
import { refusalsOf } from "./refusals";
import { summary } from "./summary";
import { secretNames } from "./variables";

export const main = ({ stack }: Source, flags: Flags): Promise<void> => init({ ...flags, stack });

export async function init(flags: Flags): Promise<void> {
  if (flags.stack !== undefined) stackName(flags.stack);
  refuseExisting(flags.dir);
  requirePassed(await checkMachine());
  const questions = new Questions(flags);
  const answers = await askAll(questions);
  const { draft } = answers.review;
  const project = projectOf(path.resolve(flags.dir), answers);
  await questions.retry(() => createProject(project, () => excludeFromBuilds(project.dir, draft)));
  previewWarnings(draft, answers.site.port).forEach(warn);
  for (const reason of refusalsOf(draft.read(), answers.droplet)) warn(`\`pulumi up\` will refuse ${reason}`);
  say(summary(project, answers));
}

function projectOf(dir: string, answers: Answers): Project {
  const { token, droplet, site, images, backups, alertUrl } = answers;
  const [{ draft }, { stack }, { repository, logins }] = [answers.review, answers.backend, images];
  const [{ name, profiles }, override] = [draft, draft.override.text];
  const [compose, ...overrides] = draft.files.map(file => path.relative(dir, file));
  if (override) overrides.push(OVERRIDE_FILE);
  const secret = secretNames(draft, draft.read().compose);
  const plain = [...draft.variables].filter(([key]) => !secret.includes(key));
  const { secretAccessKey, password, ...bucket } = backups ?? {};
  const own = {
    compose,
    overrides: overrides.length > 0 ? overrides : undefined,
    profiles: profiles.length > 0 ? profiles : undefined,
    envFiles: draft.envFiles?.map(file => path.relative(dir, file)),
    variables: plain.length > 0 ? Object.fromEntries(plain) : undefined,
    build: repository && { repository },
    registries: logins.length > 0 ? logins.map(({ server, username }) => ({ server, username })) : undefined,
  };
  return {
    dir,
    name,
    stack,
    config: {
      ...clusterOf(droplet, site),
      stacks: { [name]: own },
      volumeBackups: backups && bucket,
      ...(answers.isProtected && { deletionProtection: true }),
    },
    secrets: {
      "digitalocean:token": token,
      ...Object.fromEntries(
        logins.map((login, i) => [`stacks["${name}"].registries[${i}].password`, login.password]),
      ),
      ...Object.fromEntries(
        secret.map(key => [`stacks["${name}"].variables.${key}`, draft.variables.get(key)]),
      ),
      "volumeBackups.secretAccessKey": secretAccessKey,
      "volumeBackups.password": password,
      "alerts.url": alertUrl,
    },
    files: override ? { [OVERRIDE_FILE]: override } : {},
  };
}
