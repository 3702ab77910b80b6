/** Finds the services whose `build` is ignored, so that an edit of their code would deploy nothing. */
import { existsSync } from "node:fs";
import * as path from "node:path";

import type { Merged, Sources } from "./compose/compose";
import { AS_WRITTEN } from "./compose/load/layer";
import { uninterpolated } from "./compose/load/uninterpolated";
import { type LookUp, referencedNames } from "./compose/load/variables";
import type { Service } from "./compose/table";
import { deployedName } from "./compose/translate/service-names";
import { treeOf } from "./compose/tree";
import type { Hazard } from "./hazard";

/** Returns a hazard for each service that runs a fixed `image`, although this machine has the sources for its `build`. */
export function unbuiltCodeHazards(sources: Sources, { file, jobs, lookUp }: Merged): Hazard[] {
  if (sources.builds) return [];
  const unbuilt = Object.entries(file.services ?? {}).filter(
    ([, service]) => hasDockerfile(service) && !isPulledOnPurpose(service),
  );
  if (unbuilt.length === 0) return [];

  const written = writtenImagesOf(sources);
  const prefix = sources.settingPrefix ?? "";
  return unbuilt
    .filter(
      ([name, { image = "" }]) =>
        image.endsWith(":latest") || !hasVersionVariable(written.get(name) ?? "", lookUp),
    )
    .map(([name]) => ({
      rule: "unbuilt-code",
      service: name,
      subject: "",
      path: `${jobs.includes(name) ? "jobs" : "services"}.${name}.build`,
      reason: `is ignored, so the service runs its \`image\`, and changes of the code are not deployed. Set \`${prefix}build.repository\` to \`cluster\` or to a registry's repository. If you push the image yourself, remove \`build\`, or write \`build: !reset null\` in an override`,
      // A built image is tagged with a hash. If the last one was built, this deployment would stop the builds.
      wasIn: ({ definition }) => !/:[\da-f]{16}$/.test(String(definition?.image)),
    }));
}

/** A published compose file often keeps the `build` of its authors. */
function hasDockerfile({ build }: Service): boolean {
  if (build === undefined) return false;
  const { context, "x-folder": folder, dockerfile, dockerfile_inline } = treeOf(build);
  const textOf = (value: unknown) => (typeof value === "string" ? value : undefined);
  const file = path.resolve(textOf(context) ?? textOf(folder) ?? ".", textOf(dockerfile) ?? "Dockerfile");
  return dockerfile_inline !== undefined || existsSync(file);
}

const isPulledOnPurpose = ({ image = "", pull_policy }: Service): boolean =>
  image.includes("@") || pull_policy === "always";

/** Returns each service's `image` with its `${NAME}` references intact. */
function writtenImagesOf(sources: Sources): Map<string, string> {
  const { services, jobs } = uninterpolated(sources);
  return new Map(
    Object.entries({ ...treeOf(services), ...treeOf(jobs) }).map(([key, service]) => [
      deployedName(key),
      String(treeOf(treeOf(service)[AS_WRITTEN]).image),
    ]),
  );
}

/** Returns whether a variable gives the whole image or a part of its tag. Whoever sets that variable pushes the image. */
function hasVersionVariable(image: string, lookUp: LookUp): boolean {
  const marked = image.replaceAll(/\$\{[^}]*\}|\$\w+/g, reference =>
    referencedNames(reference).some(name => lookUp(name)) ? "$" : "default",
  );
  return marked === "$" || /:[^/]*\$[^/]*$/.test(marked);
}
