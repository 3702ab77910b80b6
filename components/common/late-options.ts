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

/** The options of a resource that decide which of its changes Pulumi ignores. */
export interface IgnoreOptions {
  readonly transformations: pulumi.ResourceTransformation[];
  /** An input or a dependency of the resource must wait for this promise, because the list may change until then. */
  readonly isDecided: Promise<void>;
}

/**
 * Returns options that add the properties in `decided` to a resource's `ignoreChanges`.
 *
 * `ignoreChanges` cannot be a promise, and `transforms` fail under Pulumi's mocks. But the SDK reads the list only
 * once the resource's inputs and dependencies have resolved, so this function edits the list until then. A transformation
 * passes the list on, because the resource's constructor would copy a list in its options.
 *
 * @param fallback - The properties to ignore if a user's transformation copies the list before the decision.
 */
export function lateIgnoreChanges(
  decided: Promise<readonly string[]>,
  fallback: readonly string[] = [],
): IgnoreOptions {
  const ignoreChanges = [...fallback];
  const ignore: pulumi.ResourceTransformation = ({ props, opts }) => {
    ignoreChanges.unshift(...(opts.ignoreChanges ?? []));
    return { props, opts: { ...opts, ignoreChanges } };
  };

  const isDecided = decided.then(properties => {
    ignoreChanges.splice(ignoreChanges.length - fallback.length, fallback.length, ...properties);
  });
  return { transformations: [ignore], isDecided };
}
