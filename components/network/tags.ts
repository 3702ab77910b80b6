/** Creates the tags that a user gives to a cluster's droplets, and checks the tags that firewall rules select. */
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { raise } from "../common/errors";
import { isPlain } from "../common/reader";
import { known } from "../common/run";
import { ifCreated } from "../common/skipped";
import type { Firewall } from "./firewall";

/** Maps each tag as the user has written it to its name in the account, once the tag exists. */
export type CreatedTags = pulumi.Output<Record<string, string>>;

/** The tags in the `tags` arguments of a cluster and of its pools. */
export interface UserTags {
  /** Is known in a preview, unless an argument is unknown. */
  readonly written: pulumi.Output<string[]>;
  readonly created: CreatedTags;
}

/**
 * Creates the user's tags. A new droplet would create its tags too, but a firewall or a load balancer can select only a
 * tag that exists, and the droplets wait for the cluster's firewall.
 *
 * Tags belong to the whole account. Creating a tag that exists succeeds, so another cluster or the user's own program
 * may declare the same tag. The tags are never deleted, because that would remove them from all other resources.
 */
export function createTags(
  cluster: string,
  lists: readonly pulumi.Input<readonly string[]>[],
  opts: pulumi.CustomResourceOptions,
): UserTags {
  const resources = new Map<string, digitalocean.Tag>();
  const create = (name: string): pulumi.Output<string> => {
    // DigitalOcean ignores case here, and answers with the capitalization of the existing tag. Two colons would end a part of the URN.
    const resource = `${cluster}-tag.${name.toLowerCase().replaceAll(":", ".")}`;
    const tag =
      resources.get(resource) ??
      new digitalocean.Tag(
        resource,
        { name },
        { ...opts, protect: false, retainOnDelete: true, ignoreChanges: ["name"] },
      );
    resources.set(resource, tag);
    return ifCreated(tag, tag.name);
  };

  // Each list is handled separately, so that a list that is unknown in a preview does not hide the other lists' tags.
  const entries = lists.map(list =>
    pulumi
      .output(list)
      .apply(names => pulumi.all(names.map(name => create(name).apply(actual => [name, actual] as const)))),
  );
  return {
    written: pulumi.output(lists).apply(names => names.flat()),
    created: pulumi.all(entries).apply(pairs => Object.fromEntries(pairs.flat())),
  };
}

/** Returns the tags of a firewall rule, in a form that makes the firewall wait for those that the cluster creates. */
export function onceCreated(
  tags: pulumi.Input<readonly pulumi.Input<string>[]>,
  { created }: UserTags,
): pulumi.Output<string[]> {
  return pulumi
    .all([pulumi.output(tags), created])
    .apply(([names, actual]) =>
      names.map(name => actual[Object.keys(actual).find(isSameTag(name)) ?? ""] ?? name),
    );
}

/**
 * Refuses firewall rules that refer to nonexistent tags, before the firewall is created. Tag names that are Outputs are
 * not checked: they come from tags that the program creates, which exist by the time the Output resolves.
 */
export function requireTags(
  errorPrefix: string,
  { inbound, outbound = [] }: Firewall,
  { written }: UserTags,
  opts: pulumi.InvokeOptions,
): void {
  const isMissing = async (name: string): Promise<boolean> => {
    // If the cluster's own tags are unknown in a preview, any tag may be among them.
    if ((await known(written))?.some(isSameTag(name)) ?? true) return false;
    return digitalocean.getTag({ name }, opts).then(
      () => false,
      (error: unknown) => /not found|404/i.test(String(error)),
    );
  };

  for (const [direction, rules] of Object.entries({ inbound, outbound }))
    rules.forEach(({ peers: { tags = [] } }, i) => {
      if (!isPlain(tags)) return;
      for (const name of tags as readonly string[])
        pulumi.output(isMissing(name)).apply(missing => {
          if (missing)
            raise(errorPrefix, [
              {
                path: `firewall.${direction}[${i}].tags`,
                reason: `there is no tag "${name}": create it, or add it to a pool's \`tags\`. If your program creates the tag, pass the output \`name\` of the Tag resource`,
              },
            ]);
        });
    });
}

const isSameTag =
  (name: string) =>
  (other: string): boolean =>
    name.toLowerCase() === other.toLowerCase();
