/** Decides how a container gets an env file that its application used to open itself. */
import type { Draft } from "../draft/draft";
import { declaredEnvFilesOf } from "../draft/env-files";
import type { Change, Edit } from "../draft/suggestion";
import type { ServiceView } from "../draft/view";
import { displayPath } from "../local-files";
import { isPublished } from "../site/web-roots";

/**
 * Returns the edit that mounts an env file at `target`. If a web server would publish the file there, the service
 * gets the file's variables in its environment instead.
 * @param draft - A draft in which the file exists.
 */
export function provideEnvFile(service: ServiceView, file: string, target: string, draft: Draft): Edit {
  const { name, keys, environment } = service;
  if (!isPublished(target, service, draft))
    return { changes: [{ kind: "mount-file", keys, file, target }], values: [] };

  const withheld: Change = { kind: "withhold-file", keys, file, target };
  if (declaredEnvFilesOf(service, draft).includes(file)) return { changes: [withheld], values: [] };

  const changes: Change[] = [withheld, { kind: "add-env-file", keys, file }];
  const changed = draft.with({ where: name, what: "", fix: "", changes });
  const variables = changed.view.services.find(other => other.name === name)?.environment ?? {};
  return {
    changes,
    values: Object.entries(variables)
      .filter(([label, value]) => environment[label] !== value)
      .map(([label, value]) => ({ service: name, label, value })),
  };
}

/** Returns a sentence for each env file that the changes keep out of a published folder. */
export function describeWithheldFiles(changes: readonly Change[]): string[] {
  const sentences = changes.flatMap(change =>
    change.kind === "withhold-file"
      ? `The web server of ${change.keys[1]} would publish ${change.target}, so pass the variables of ${displayPath(change.file)} in the environment instead`
      : [],
  );
  return [...new Set(sentences)];
}
