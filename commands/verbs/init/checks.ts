/** Says what `pulumi up` would say about a draft, before anything is billed. */
import * as path from "node:path";

import { checkBuilds } from "../../../components/applications/stack/build/checks";
import { secretArgumentHazards } from "../../../components/applications/stack/build/known-secrets";
import { readCompose } from "../../../components/applications/stack/compose/compose";
import type { ComposeError } from "../../../components/applications/stack/compose/errors";
import { within } from "../../../components/applications/stack/compose/load/disk";
import { isEnvFile } from "../../../components/applications/stack/compose/load/env-file";
import { HIDDEN, referencedNames } from "../../../components/applications/stack/compose/load/variables";
import {
  displayPathOf,
  isLocal,
} from "../../../components/applications/stack/compose/translate/folder-kinds";
import { REMOVE_SOURCE } from "../../../components/applications/stack/compose/translate/source-mounts";
import { listOf, mapValues, treeOf } from "../../../components/applications/stack/compose/tree";
import { samplesIn } from "../../../components/applications/stack/compose/weak-secrets";
import { describeFolders } from "../../../components/applications/stack/folders";
import { warningsOf } from "../../../components/applications/stack/hazard";
import { closedPortWarnings, reservedPortErrors } from "../../../components/applications/stack/ports";
import type { ValidationError } from "../../../components/common/errors";
import { swarmPorts } from "../../../components/network/ports";
import { mayBePublic } from "../../values/secrecy";
import type { Draft } from "./draft/draft";
import { displayPath } from "./local-files";
import { refuse } from "./questions";
import { copiedFilesOf } from "./review/copied-secrets";
import { adviceToCopyIntoImage, undeployableCodeMounts, willContainProject } from "./review/mounts";

/**
 * Validates a draft as a preview would.
 * @param allowsUnsetVariables - True if `init` will still prompt for the variables that have no value.
 * @throws CommandFailed with all errors that a preview would report.
 */
export function requireValid(draft: Draft, allowsUnsetVariables = false): void {
  const { compose } = draft.view;
  const mountErrors = projectMountErrors(draft);
  const secretErrors = secretBuildArgumentErrors(draft);
  const isDuplicate = ({ service, target, variable }: ComposeError) =>
    secretErrors.some(error => error.variable === variable) ||
    mountErrors.some(error => error.service === service && error.target === target);
  const errors: ComposeError[] = [
    ...mountErrors,
    ...secretErrors,
    ...compose.errors.filter(error => !isDuplicate(error)),
    ...reservedPortErrors(compose, swarmPorts()),
  ];
  if (errors.length === 0) errors.push(...buildErrors(draft));

  const blocking = errors.filter(({ kind }) => !allowsUnsetVariables || kind !== "unset-variable");
  const lines = blocking.map(error => `\n  - ${error.path}: ${errorTextWithAdvice(error, draft)}`);
  if (lines.length > 0) refuse(`fix ${draft.application.files.join(", ")}, and try again:${lines.join("")}`);
}

/**
 * Returns a compose error's text with advice that suits `init`. The parser's advice names arguments of the
 * stack, which does not exist yet.
 */
function errorTextWithAdvice({ kind, reason, variable, file = "" }: ComposeError, { view }: Draft): string {
  switch (kind) {
    case "unset-variable":
      return `the variable ${variable} has no value; add it to .env or to a file for --env-file (exported variables are not read), or write "$$" for a dollar sign`;
    case "no-service": {
      const profiles = new Set(
        Object.values(view.written).flatMap(service => listOf(treeOf(service).profiles)),
      );
      return `there is no service to deploy; add one${profiles.size > 0 ? `, or choose with --profile from ${[...profiles].join(", ")}` : ""}`;
    }
    case "missing-file": {
      const samples = isEnvFile(file)
        ? [...new Set([path.dirname(file), "."].flatMap(samplesIn).map(displayPath))]
        : [];
      return samples.length > 0
        ? `${reason}. Copy ${samples.join(" or ")} to ${displayPath(file)}, and fill it in`
        : `${reason}. Create that file`;
    }
    default:
      return reason;
  }
}

/**
 * Returns an error for each bind mount of a folder that will contain the Pulumi project, and is thus too
 * large to upload.
 */
function projectMountErrors(draft: Draft): ComposeError[] {
  return draft.view.services.flatMap(service =>
    (service.declared.volumes ?? [])
      .filter(mount => isLocal(mount) && willContainProject(within(draft.folder, mount.source ?? ""), draft))
      .map(mount => {
        const removal = service.build ? REMOVE_SOURCE : "Mount only the files that the service needs";
        const advice = undeployableCodeMounts(service, draft).includes(mount)
          ? adviceToCopyIntoImage(mount)
          : removal;
        return {
          path: `${service.keys.join(".")}.volumes`,
          reason: `${displayPathOf(mount)} cannot be mounted on a swarm. ${advice}`,
          service: service.name,
          target: mount.target,
        };
      }),
  );
}

/**
 * Returns an error for each build argument that uses an unset variable with a secret's name. `init` would
 * encrypt that variable, and the build would then refuse it.
 */
function secretBuildArgumentErrors(draft: Draft): ComposeError[] {
  const unset = draft.view.compose.errors.flatMap(({ variable }) => variable ?? []);
  const buildArguments = draft.view.services.flatMap(service =>
    Object.entries(treeOf(treeOf(service.templates.build).args)).map(([name, template]) => ({
      service,
      name,
      references: typeof template === "string" ? [...referencedNames(template)] : [name],
    })),
  );

  return buildArguments.flatMap(({ service, name, references }) =>
    references
      .filter(variable => unset.includes(variable) && !mayBePublic(variable))
      .map(variable => ({
        variable,
        path: `${service.keys.join(".")}.build.args.${name}`,
        reason: `${variable} seems to be a secret, and a build argument can be read from the image. Remove this argument. If the build needs the secret, pass it with \`build.secrets\`. If the value is not secret, write it into the compose file`,
      })),
  );
}

/** Returns the validation errors of the builds, such as a secret in a build argument. */
function buildErrors({ view, sources, variables }: Draft): ValidationError[] {
  const redacted = mapValues(sources.variables, (value, name) =>
    variables.get(name)?.isSecret ? HIDDEN : value,
  );
  return checkBuilds(view.compose, readCompose({ ...sources, variables: redacted }).builds, () => undefined)
    .errors;
}

/** Returns the losses and leaks for which a first deployment would refuse a draft. */
function describeHazards(draft: Draft): string[] {
  const { compose, sources } = draft.values;
  return warningsOf([
    ...compose.hazards,
    ...copiedFilesOf(draft).flatMap(({ hazards }) => hazards),
    ...secretArgumentHazards(compose, readCompose({ ...sources, hides: true })),
  ]);
}

/** @throws CommandFailed if the first deployment would refuse the draft, because it loses or leaks something. */
export function requireNoHazards(draft: Draft): void {
  const lines = describeHazards(draft).map(text => `\n  - ${text}`);
  if (lines.length > 0)
    refuse(`a deployment would be refused. Fix the following, and try again:${lines.join("")}`);
}

/**
 * Returns the warnings that `pulumi preview` would print for the planned stack: about its compose files,
 * mounted folders, closed ports and builds.
 * @param open - The ports that the firewall opens, such as `80/tcp`.
 */
export function previewWarnings(draft: Draft, open: readonly string[]): string[] {
  const { compose } = draft.values;
  const { services } = draft.view;
  // The review has named these folders, whose code belongs in an image and not in a volume.
  const codeFolders = services.flatMap(service => undeployableCodeMounts(service, draft)).map(displayPathOf);
  const folders = Object.fromEntries(
    Object.entries(compose.folders).filter(([, folder]) => !codeFolders.includes(folder.path)),
  );

  const warnings = [
    ...compose.warnings,
    ...describeFolders(draft.application.name, { folders }, []).warnings,
    ...closedPortWarnings(compose, { toAll: [...open], toSome: [] }),
  ];
  checkBuilds({ ...compose, folders }, compose.builds, warning => warnings.push(warning));
  warnings.push(...describeHazards(draft));

  // The configuration names stored files relative to the project.
  const withRelativePath = (text: string, file: string) =>
    text.split(JSON.stringify(file)).join(JSON.stringify(path.relative(draft.flags.dir, file)));
  return warnings.map(warning => [...draft.storedFiles.keys()].reduce(withRelativePath, warning));
}
