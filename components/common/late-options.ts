import type * as pulumi from "@pulumi/pulumi";

import { supportsTransforms } from "../surroundings/engine";

/** The options of a resource that may depend on an answer of the engine or of DigitalOcean. */
export type LateOptions = Pick<pulumi.CustomResourceOptions, "provider" | "import">;

/**
 * Returns resource options that add the result of `choose` to a resource when the engine registers that resource. An option
 * that the user has set stays as it is. Mocks run no transforms, so in a unit test `choose` is never called.
 */
export function lateOptions(choose: () => Promise<LateOptions>): pulumi.CustomResourceOptions {
  if (!supportsTransforms()) return {};

  // Start at once, because a transform is called outside the context that tells an inline program's runs apart.
  const chosen = choose();
  const addChosen: pulumi.ResourceTransform = async ({ props, opts }) => {
    const given: LateOptions = opts;
    const { provider, import: id } = await chosen;
    if (!provider && !id) return undefined;

    // The engine passes an empty string if the resource has no `import`.
    const importId = given.import?.length ? given.import : id;
    return { props, opts: { ...opts, provider: given.provider ?? provider, import: importId } };
  };
  return { transforms: [addChosen] };
}
