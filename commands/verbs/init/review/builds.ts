/** Finds Dockerfiles and build stages for development, and their counterparts for production. */
import { imageOf, type Stage, stagesOf } from "../../../../components/applications/stack/build/dockerfile";
import type { Build } from "../../../../components/applications/stack/compose/translate/builds";
import type { Draft } from "../draft/draft";
import { literal } from "../draft/override";
import type { Change, Suggestion } from "../draft/suggestion";
import { apply } from "../draft/verify";
import type { ServiceView } from "../draft/view";
import { DEVELOPMENT, FINAL_STAGE, PRODUCTION } from "../guesses";
import type { Questions } from "../questions";

/** A Dockerfile, and its stages that may be the one for production. */
interface Counterpart {
  readonly file: string;
  readonly targets: readonly (string | undefined)[];
  /** Whether only the user knows if one of these stages is for the service. */
  readonly needsChoice?: boolean;
}

const dockerfileOf = (build?: Build): string =>
  build && "path" in build.dockerfile ? build.dockerfile.path : "";

/** Names a service's stage or Dockerfile, if that is for development. */
export function describeDevelopmentBuild({ build, stage }: ServiceView): string | undefined {
  if (stage && DEVELOPMENT.test(stage.name)) return `the stage ${stage.name}`;
  return DEVELOPMENT.test(dockerfileOf(build)) ? `the file ${dockerfileOf(build)}` : undefined;
}

/**
 * Suggests building each service from its Dockerfile or stage for production. Only warns if the stage is
 * ambiguous.
 */
export function* developmentBuilds({ view }: Draft): Generator<Suggestion> {
  for (const service of view.services) {
    const { file = "", targets = [], needsChoice } = productionBuildOf(service) ?? {};
    if (needsChoice)
      yield {
        where: service.name,
        what: `uses none of the stages of ${file} that look like production stages: ${targets.join(", ")}`,
        fix: `If such a stage is for this service, set \`build.target\` to that stage${file === dockerfileOf(service.build) ? "" : `, and \`build.dockerfile\` to ${file}`}`,
      };
    else if (targets.length > 0) yield suggestBuild(service, file, targets[0]);
  }
}

/** Prompts for the stage of each service whose stage for production is not evident. */
export async function promptForStages(questions: Questions, start: Draft): Promise<Draft> {
  let draft = start;
  for (const service of questions.mayChange ? start.view.services : []) {
    const { file = "", targets = [], needsChoice } = productionBuildOf(service) ?? {};
    if (!needsChoice) continue;

    const choices = [...targets.map(String), "none"];
    const target = await questions.choose(`Which stage of ${file} builds ${service.name}`, choices, "none");
    if (target !== "none") draft = apply(draft, suggestBuild(service, file, target, true));
  }
  return draft;
}

const commandOf = (stage?: Stage): string =>
  [stage?.entrypoint, stage?.command].filter(Boolean).join(" ") || `(the command of ${stage?.base})`;

/**
 * Returns the suggestion to build a service from the Dockerfile `file` and the stage `target`.
 * @param isChosen - Whether the user has chosen the stage for this service.
 */
function suggestBuild(service: ServiceView, file: string, target?: string, isChosen = false): Suggestion {
  const { name, keys, build, stage, declared, written } = service;
  const buildSettings = Object.entries({
    ...(file !== dockerfileOf(build) && { dockerfile: file }),
    ...(target && target !== build?.target && { target }),
  });
  const changes = buildSettings.map(([key, value]): Change => ({
    kind: "set",
    keys: [...keys, "build", key],
    value: literal(value),
  }));

  const newStage = build && imageOf({ ...build, dockerfile: { path: file }, target });
  // A stage's command may also choose a profile or a database.
  const commandNote =
    !declared.command && !declared.entrypoint && commandOf(newStage) !== commandOf(stage)
      ? `. The service's command changes, so check that the new command keeps the settings that production needs:\n       from \`${commandOf(stage)}\`\n       to   \`${commandOf(newStage)}\``
      : "";

  // A worker would be killed for failing the health check of the image's own command.
  const gainsHealthCheck = !stage?.hasHealthCheck && newStage?.hasHealthCheck;
  const isWorker = declared.command && !(written.ports ?? written.expose ?? written["x-ports"]);
  const disablesHealthCheck = gainsHealthCheck && isWorker && !declared.healthcheck && !isChosen;
  if (disablesHealthCheck)
    changes.push({ kind: "set", keys: [...keys, "healthcheck", "disable"], value: true });

  return {
    where: name,
    what: `is built from ${describeDevelopmentBuild(service) ?? `the file ${dockerfileOf(build)}`}`,
    fix: `Build the service from ${buildSettings.map(([, value]) => value).join(", ")}${disablesHealthCheck ? ", without that image's health check" : ""}${commandNote}`,
    changes,
  };
}

/**
 * Returns the Dockerfile and the candidate stages that production should use instead of a service's current
 * build, if any. An `undefined` target means the last stage.
 */
export function productionBuildOf({ build, stage, declared }: ServiceView): Counterpart | undefined {
  if (!build || !stage || !declared.build) return undefined;

  // First choice: a matching production stage in the same Dockerfile.
  const target = DEVELOPMENT.test(stage.name) && productionStage(stage.name, build);
  if (target) return { file: dockerfileOf(build), targets: [target] };

  // Second choice: a file such as Dockerfile.prod. Without that file, offer the stages with similar names.
  const file = productionFile(build);
  if (!file) return DEVELOPMENT.test(stage.name) ? similarProductionStages(stage.name, build) : undefined;
  if (build.target) return { file, targets: [build.target] };

  // Use that file's last stage, unless other stages could be the final image too.
  const stages = stagesOf({ ...build, dockerfile: { path: file } });
  const finalStages = stages.filter(
    ({ name, isIntermediate }) => name && !isIntermediate && !DEVELOPMENT.test(name),
  );
  const usesLastStage =
    finalStages.length === 0 ||
    (finalStages.length === 1 && finalStages[0] === stages.at(-1)) ||
    !stages.at(-1)?.name;

  return {
    file,
    targets: usesLastStage ? [undefined] : finalStages.map(({ name }) => name),
    needsChoice: !usesLastStage && finalStages.length > 1,
  };
}

const baseStageName = (name: string, pattern: RegExp): string =>
  name.replace(pattern, "").replaceAll(/[-_]|stage|envs?/g, "");

/**
 * Returns the Dockerfile's production stages whose names resemble the development stage `current`, such as
 * `hosted-production`. The user must choose, because such a stage may belong to another service.
 */
function similarProductionStages(current: string, build: Build): Counterpart {
  const targets = stagesOf(build)
    .map(({ name }) => name)
    .filter(
      name =>
        name !== current &&
        PRODUCTION.test(name) &&
        baseStageName(name, PRODUCTION).includes(baseStageName(current, DEVELOPMENT)),
    );
  return { file: dockerfileOf(build), targets, needsChoice: targets.length > 0 };
}

/**
 * Returns the production stage that corresponds to a development stage, such as `api-prod` for `api-dev`.
 * The rest of the name must match, because one Dockerfile may build several services.
 */
function productionStage(current: string, build: Build): string | undefined {
  const names = stagesOf(build).map(({ name }) => name);
  const baseName = baseStageName(current, DEVELOPMENT);
  const matches = [PRODUCTION, FINAL_STAGE].flatMap(pattern =>
    names.filter(name => pattern.test(name) && baseStageName(name, pattern) === baseName),
  );
  return matches[0] ?? names.find(name => baseName && name === baseName);
}

/** Returns the production variant of a build's Dockerfile, such as `Dockerfile.prod`, if that file exists. */
function productionFile(build: Build): string | undefined {
  const current = dockerfileOf(build);

  // For Dockerfile.dev, try Dockerfile.prod, Dockerfile.production and Dockerfile. "\0" marks the word to
  // remove.
  const candidates = DEVELOPMENT.test(current)
    ? [
        current.replace(DEVELOPMENT, "prod"),
        current.replace(DEVELOPMENT, "production"),
        current.replace(DEVELOPMENT, "\0").replace(/[._-]\0|\0[./_-]?/, ""),
      ]
    : [`${current}.prod`, `${current}.production`];
  return candidates.find(name => imageOf({ ...build, dockerfile: { path: name } }).base);
}
