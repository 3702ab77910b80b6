/** Turns the application's compose files into a stack for production. */
import * as path from "node:path";

import { whyNoBuildx } from "../../../components/stack/build/buildx";
import { isEnvFile } from "../../../components/stack/compose/load/env-file";
import { isFile } from "../../../components/stack/compose/load/files";
import { isInside } from "../../../components/stack/compose/translate/folders";
import { run } from "../../common/process";
import { requireValid } from "./checks";
import { askFiles } from "./compose-files";
import { Draft } from "./draft";
import { COMPOSE_FOLDER, PRODUCTION } from "./guesses";
import { pathsIn, shown } from "./local-files";
import { type Questions, refuse, say, warn } from "./questions";
import { deployedEnvFiles } from "./review/env-files";
import { askChanges, type Review } from "./review/review";
import { askVariables, dropUnusedVariables } from "./variables";
import { askVolumes } from "./volumes";

export async function askApplication(questions: Questions): Promise<Review> {
  const { flags, isInteractive } = questions;
  if (
    flags.name !== undefined &&
    (!/^[a-z\d][\w-]{0,39}$/i.test(flags.name) || RESERVED.includes(flags.name))
  )
    refuse(`--name: use at most 40 letters, digits, "-" and "_", and none of ${RESERVED.join(", ")}`);
  for (const file of flags.envFile ?? []) if (!isFile(file)) refuse(`--env-file: ${file} is not a file`);
  const files = await askFiles(questions);
  const name = flags.name ?? nameOf(path.dirname(path.resolve(files[0] ?? "")));
  const newDraft = () => new Draft(name, files, flags);
  const hasBuilds = (draft: Draft) => draft.read().services.some(({ build }) => build);
  const isChecked = hasBuilds(newDraft());
  if (isChecked) await checkDocker(questions);
  const review = await askChanges(questions, newDraft, draft => requireValid(draft, isInteractive));
  const { draft } = review;
  // A change of profiles can add the first build.
  if (!isChecked && hasBuilds(draft)) await checkDocker(questions);
  await askVolumes(questions, draft);
  const known = new Set(draft.variables.keys());
  await questions.check(async () => {
    for (const variable of draft.variables.keys()) if (!known.has(variable)) draft.variables.delete(variable);
    await askVariables(questions, draft);
    requireValid(draft);
  });
  dropUnusedVariables(draft);
  describe(draft);
  return review;
}

async function checkDocker(questions: Questions): Promise<void> {
  const missing = await whyNoBuildx();
  if (missing) refuse(`the compose file builds images, but ${missing}`);
  const report = questions.isInteractive ? refuse : warn;
  await questions.check(async () => {
    if ((await run("docker", ["version"])).code !== 0)
      report(
        "this machine's Docker engine, which builds your images, does not respond. Start it, and check `docker version`",
      );
  });
}

function describe(draft: Draft): void {
  const { services, written } = draft.read();
  say(`Deploying ${draft.files.join(" with ")}: ${services.map(({ name }) => name).join(", ")}.`);
  const inactive = Object.keys(written).filter(name => !services.some(({ keys }) => keys[1] === name));
  if (inactive.length > 0) say(`Not deployed without --profile: ${inactive.join(", ")}.`);
  const used = [...deployedEnvFiles(draft), ...draft.copied];
  for (const file of pathsIn(draft.folder))
    if (isEnvFile(file) && PRODUCTION.test(path.basename(file)) && !used.includes(file))
      say(
        `Not used: ${shown(file)}. Name it with --env-file for \`\${NAME}\`, or in a service's \`env_file\`.`,
      );
}

/** The ingress's stack, and the namespaces of configuration keys that are not the project's. */
const RESERVED = ["ingress", "pulumi", "digitalocean", "command", "tls"];

function nameOf(folder: string): string {
  if (COMPOSE_FOLDER.test(path.basename(folder)) && isInside(path.dirname(folder), process.cwd()))
    return nameOf(path.dirname(folder));
  const plain = path.basename(folder).normalize("NFD").replaceAll(/\p{M}/gu, "").toLowerCase();
  const name =
    plain
      .slice(0, 30)
      .match(/[a-z\d]+/g)
      ?.join("-") ?? "app";
  return RESERVED.includes(name) ? "app" : name;
}
