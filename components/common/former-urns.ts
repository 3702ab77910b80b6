import type * as pulumi from "@pulumi/pulumi";

/**
 * The last part of the type in the URNs that release 6a7ebbe gave these resources. The URNs differ today because each
 * resource has since moved into a child component.
 */
const FORMER_TYPES = {
  reservedIp: "ControlEndpoint$digitalocean:index/reservedIp:ReservedIp",
  reservedIpAssignment: "ControlEndpoint$digitalocean:index/reservedIpAssignment:ReservedIpAssignment",
  dockerApi: "DockerApi",
} as const;

/** Returns the URN that a resource had in release 6a7ebbe, for use in the resource's `aliases`. */
export function formerly(
  kind: keyof typeof FORMER_TYPES,
  name: string,
  parent: pulumi.Resource,
): pulumi.Output<pulumi.URN> {
  return parent.urn.apply(urn => urn.replace(/\w+::[^:]*$/, `${FORMER_TYPES[kind]}::${name}`));
}
