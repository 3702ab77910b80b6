/**
 * Computes the URNs under which Pulumi looks for a resource in the state:
 * https://www.pulumi.com/docs/iac/concepts/options/aliases/
 */
import * as pulumi from "@pulumi/pulumi";

/** The fields in which Pulumi's SDK keeps a resource's identity. It has no public way to read a parent's aliases. */
interface Identity {
  readonly __name?: string;
  readonly __pulumiType: string;
  readonly __parentResource?: pulumi.Resource;
  /** The URNs that the resource's own option `aliases` stands for. */
  readonly __aliases?: readonly pulumi.Output<pulumi.URN>[];
}

const identityOf = (resource: pulumi.Resource): Identity => resource as unknown as Identity;

const nameIn = (urn: string): string => urn.split("::").slice(3).join("::");

/** Returns the URNs that the option `aliases` of a constructed resource stands for. */
export const ownAliasesOf = (resource: pulumi.Resource): readonly pulumi.Output<pulumi.URN>[] =>
  identityOf(resource).__aliases ?? [];

/**
 * Returns the aliases that a resource inherits from its renamed or moved ancestors. If the resource's name begins with
 * its parent's name, that part of the name changes with the parent's name.
 */
export function inheritedAliases(
  type: string,
  name: string,
  { parent, aliases = [] }: Pick<pulumi.ResourceOptions, "parent" | "aliases">,
): pulumi.Output<pulumi.URN>[] {
  if (!parent) return [];

  const { __name: parentName = "", __pulumiType: parentType, __parentResource } = identityOf(parent);
  const own = [...ownAliasesOf(parent)];
  const parentAliases = [
    ...own,
    ...inheritedAliases(parentType, parentName, { parent: __parentResource, aliases: own }),
  ];

  return parentAliases.flatMap(parentAlias =>
    [{ name }, ...aliases].map(alias =>
      pulumi.output({ parentUrn: parentAlias, former: alias }).apply(({ parentUrn, former }) => {
        const childName = typeof former === "string" ? nameIn(former) : (former.name ?? name);
        const inheritedName = childName.startsWith(parentName)
          ? nameIn(parentUrn) + childName.slice(parentName.length)
          : childName;
        return pulumi.createUrn(inheritedName, type, parentUrn);
      }),
    ),
  );
}
