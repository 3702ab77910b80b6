/** Finds the builds that start from the image of another service's build. */
import * as path from "node:path";

import type { Compose, Merged } from "../compose/compose";
import { FROM_ONE_DOCKERFILE } from "../compose/translate/builds";
import { deployedName } from "../compose/translate/service-names";
import { getOwnProperty, listOf, treeOf } from "../compose/tree";
import type { Hazard } from "../hazard";
import { readsOf, shortNameOf } from "./reads";
import type { TaggedImage } from "./tags";

const withTag = (image: string): string => shortNameOf(/[:@][^/]*$/.test(image) ? image : `${image}:latest`);

/**
 * Returns a hazard for each such build. A deployment never builds the other image under that name, so the build would
 * get whatever this machine or a registry has.
 */
export function parentImageHazards(
  stack: string,
  { builds, composeFiles: [composeFile = "."] }: Compose,
  { projectName, written }: Merged,
  tagged: ReadonlyMap<string, TaggedImage>,
): Hazard[] {
  const imagesOf = (service: string) => {
    const build = getOwnProperty(builds, service);
    return build ? readsOf(build).images.map(withTag) : [];
  };

  // A service that only provides a base image is often in an inactive profile.
  const projects = [stack, projectName ?? [], path.basename(path.dirname(composeFile)).toLowerCase()].flat();
  const parents = Object.entries(written).flatMap(([key, service]) => {
    const { build, image } = treeOf(service);
    const names = [
      ...(typeof image === "string" ? [image] : projects.map(project => `${project}-${key}`)),
      ...listOf(treeOf(build).tags ?? []).map(String),
    ];
    const parent = deployedName(key);
    // A build that starts from its own `image` extends a public image.
    const own = names.map(withTag).filter(name => !imagesOf(parent).includes(name));
    return build ? own.map(name => ({ parent, name })) : [];
  });

  return Object.keys(builds).flatMap(service => {
    const images = imagesOf(service);
    const used = parents.filter(({ name }) => images.includes(name));
    return [...new Map(used.map(({ parent, name }) => [parent, name]))].map(([parent, name]): Hazard => ({
      rule: "parent-image",
      service,
      // What already runs stays deployable until the parent's sources change.
      subject: `${parent} ${tagged.get(parent)?.source.split("+")[0] ?? ""}`,
      path: `services.${service}.build`,
      reason: `reads ${name}, the image of the service ${parent}, and would not get that service's changes. ${FROM_ONE_DOCKERFILE}`,
      isNewlyKnown: true,
      wasIn: () => tagged.get(parent)?.isUnchanged ?? true,
    }));
  });
}
