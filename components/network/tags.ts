/** Creates the tags that a user gives to a cluster's droplets, and checks the tags that firewall rules select. */
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { raise } from "../common/errors";
import { isPlain } from "../common/reader";
import { ifCreated } from "../common/skipped";
import type { Firewall } from "./firewall";

type TagList = pulumi.Input<readonly pulumi.Input<string>[]>;

/**
 * The tags in the `tags` arguments of a cluster and of its pools. A new droplet would create its tags too, but a firewall
 * or a load balancer can select only a tag that exists, and the droplets wait for the cluster's firewall.
 *
 * Tags belong to the whole account. Creating a tag that exists succeeds, so another cluster or the user's own program
 * may declare the same tag. The tags are never deleted, because that would remove them from all other resources.
 */
export class UserTags {
  /** Maps each tag as the user has written it to its name in the account, once the tag exists. */
  public readonly names: pulumi.Output<Record<string, string>>;
  /** The tags by their names in lower case. DigitalOcean answers with the capitalization of a tag that exists. */
  private readonly resources = new Map<string, digitalocean.Tag>();

  /**
   * Creates a Tag for each plain string in the lists. Outputs are left out, because a preview may not know them, and an
   * update with `--plan` may create only what its preview has shown.
   */
  public constructor(
    cluster: string,
    lists: readonly (TagList | undefined)[],
    opts: pulumi.CustomResourceOptions,
  ) {
    const names = lists.flat().filter(name => typeof name === "string");
    const options = { ...opts, protect: false, retainOnDelete: true, ignoreChanges: ["name"] };
    for (const name of names) {
      const key = name.toLowerCase();
      // Two colons would end a part of the URN.
      const resource = `${cluster}-tag.${key.replaceAll(":", ".")}`;
      if (!this.resources.has(key))
        this.resources.set(key, new digitalocean.Tag(resource, { name }, options));
    }

    this.names = pulumi.output(Object.fromEntries(names.map(name => [name, this.onceCreated(name)])));
  }

  public get all(): digitalocean.Tag[] {
    return [...this.resources.values()];
  }

  public has(name: string): boolean {
    return this.resources.has(name.toLowerCase());
  }

  /** Returns the tags of a firewall rule, with the account's capitalization for the tags that the cluster creates. */
  public inRule(tags: TagList): TagList {
    if (!Array.isArray(tags)) return tags;
    return tags.map((tag: pulumi.Input<string>) => (typeof tag === "string" ? this.onceCreated(tag) : tag));
  }

  private onceCreated(name: string): pulumi.Input<string> {
    const tag = this.resources.get(name.toLowerCase());
    return tag ? ifCreated(tag, tag.name) : name;
  }
}

/**
 * Refuses firewall rules that refer to nonexistent tags, before the firewall is created. Tag names that are Outputs are
 * not checked: they come from tags that the program creates, which exist by the time the Output resolves.
 */
export function requireTags(
  errorPrefix: string,
  { inbound, outbound = [] }: Firewall,
  userTags: UserTags,
  opts: pulumi.InvokeOptions,
): void {
  for (const [direction, rules] of Object.entries({ inbound, outbound }))
    rules.forEach(({ peers: { tags = [] } }, i) => {
      if (!isPlain(tags)) return;
      for (const name of (tags as readonly string[]).filter(tag => !userTags.has(tag)))
        pulumi.output(digitalocean.getTag({ name }, opts).then(undefined, String)).apply(tagOrError => {
          if (typeof tagOrError === "string" && /not found|404/i.test(tagOrError))
            raise(errorPrefix, [
              {
                path: `firewall.${direction}[${i}].tags`,
                reason: `there is no tag "${name}": create it, or add it to a pool's \`tags\` as a plain string. If your program creates the tag, pass the output \`name\` of the Tag resource`,
              },
            ]);
        });
    });
}
