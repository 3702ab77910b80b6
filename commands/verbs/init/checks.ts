/** Says what `pulumi up` would say about a draft, before anything is billed. */
import * as path from "node:path";

import type { Fault } from "../../../components/common/errors";
import { swarmPorts } from "../../../components/network/ports";
import { checkBuilds } from "../../../components/stack/build/images";
import { readCompose } from "../../../components/stack/compose/compose";
import { within } from "../../../components/stack/compose/load/disk";
import { isFile } from "../../../components/stack/compose/load/files";
import { HIDDEN } from "../../../components/stack/compose/load/variables";
import { isLocal, shownPath } from "../../../components/stack/compose/translate/folder-kinds";
import { isInside } from "../../../components/stack/compose/translate/folders";
import { REMOVE_SOURCE } from "../../../components/stack/compose/translate/source-mounts";
import { listOf, mapValues, treeOf } from "../../../components/stack/compose/tree";
import { describeFolders } from "../../../components/stack/folders";
import { closedPorts, reservedPorts } from "../../../components/stack/ports";
import type { Draft, View } from "./draft";
import { samplesIn, shown } from "./local-files";
import { refuse } from "./questions";
import { mountsWithoutImage } from "./review/mounts";
import { secretNames, unsetVariableIn } from "./variables";

/**
 * @param asksVariables - Whether the user will be asked for the variables that have no value.
 * @throws CommandFailed with all errors that a preview would report.
 */
export function requireValid(draft: Draft, asksVariables = false): void {
  const view = draft.read();
  const { compose } = view;
  const mounts = mountsOfProject(view, draft);
  const isRepeated = ({ path: at, reason }: Fault) =>
    reason.startsWith(".") && mounts.some(mount => at.includes(`${mount.path}[`));
  const errors = [
    ...mounts,
    ...compose.faults.filter(fault => !isRepeated(fault)),
    ...reservedPorts(compose, swarmPorts()),
  ];
  if (errors.length === 0) errors.push(...buildErrors(view, draft));
  const advice = sampleAdvice(view, draft);
  if (errors.every(error => asksVariables && !advice && unsetVariableIn(error))) return;
  const lines = errors.map(({ path: at, reason }) => `\n  - ${at}: ${withFlags(reason, view)}`);
  refuse(`fix ${draft.files.join(", ")}, and run \`init\` again:${lines.join("")}${advice}`);
}

/** The parser's errors name arguments of the stack, which does not exist yet. */
function withFlags(reason: string, { written }: View): string {
  const profiles = new Set(Object.values(written).flatMap(service => listOf(treeOf(service).profiles)));
  return reason
    .replace(
      "add it to `variables`",
      "add it to .env or to a file for --env-file (exported variables are not read)",
    )
    .replace(
      "list its profile in `profiles`",
      `choose its profile with --profile: ${[...profiles].join(", ") || "there is none"}`,
    );
}

function sampleAdvice({ services, compose }: View, draft: Draft): string {
  const wanted = services.flatMap(({ declared }) =>
    (declared.env_file ?? [])
      .filter(({ required = true }) => required)
      .map(entry => path.resolve(entry.path ?? "")),
  );
  const named = [...wanted];
  if (!draft.envFiles && (services.length === 0 || compose.faults.some(unsetVariableIn)))
    wanted.push(path.join(draft.folder, ".env"));
  return [...new Set(wanted)]
    .filter(file => !isFile(file))
    .map(file => {
      const samples = [path.dirname(file), draft.folder]
        .flatMap(samplesIn)
        .sort((a, b) => a.length - b.length);
      const fitting = samples.find(other => other.startsWith(file));
      const names = [...new Set(fitting ? [fitting] : samples)].map(shown).join(" or ");
      if (names) return `\nCopy ${names} to ${shown(file)}, and fill it in.`;
      return named.includes(file) ? `\nCreate ${shown(file)} with the application's settings.` : "";
    })
    .join("");
}

/** A folder is too large to upload once it contains the project's node_modules. */
function mountsOfProject(view: View, draft: Draft): Fault[] {
  return view.services.flatMap(service =>
    (service.declared.volumes ?? [])
      .filter(
        mount =>
          isLocal(mount) && isInside(path.resolve(draft.flags.dir), within(draft.folder, mount.source ?? "")),
      )
      .map(mount => ({
        path: `${service.keys[0]}.${service.name}.volumes`,
        reason: `${shownPath(mount)} cannot be mounted on a swarm. ${
          mountsWithoutImage(service, view, draft).includes(mount)
            ? `Give the service a \`build\` whose Dockerfile copies that folder to ${mount.target}`
            : REMOVE_SOURCE
        }`,
      })),
  );
}

function buildErrors({ compose }: View, draft: Draft): Fault[] {
  const [{ sources }, secret] = [draft, secretNames(draft, compose)];
  const variables = mapValues(sources.variables, (value, name) => (secret.includes(name) ? HIDDEN : value));
  return checkBuilds(compose, readCompose({ ...sources, variables }).builds, "", () => undefined).faults;
}

/** Returns the warnings of the first preview. @param port - The port that the firewall opens. */
export function previewWarnings(draft: Draft, port?: number): string[] {
  const view = draft.read();
  const { compose, services } = view;
  // The review has named these folders, whose code belongs in an image and not in a volume.
  const code = services.flatMap(service => mountsWithoutImage(service, view, draft)).map(shownPath);
  const folders = Object.fromEntries(
    Object.entries(compose.folders).filter(([, folder]) => !code.includes(folder.path)),
  );
  const warnings = [
    ...compose.warnings,
    ...describeFolders(draft.name, { folders }, []).warnings,
    ...closedPorts(compose, { toAll: port ? [`${port}/tcp`] : [], toSome: [] }),
  ];
  checkBuilds({ ...compose, folders }, compose.builds, "", warning => warnings.push(warning));
  return warnings;
}
