import type * as pulumi from "@pulumi/pulumi";

/**
 * The last types in a resource's URN in a state of 6a7ebbe. There the resource was beside the component that is its
 * parent now.
 */
const FORMER_TYPES = {
  reservedIp: "ControlEndpoint$digitalocean:index/reservedIp:ReservedIp",
  reservedIpAssignment: "ControlEndpoint$digitalocean:index/reservedIpAssignment:ReservedIpAssignment",
  dockerApi: "DockerApi",
} as const;

/** Returns the URN that a resource has in a state of 6a7ebbe, for its `aliases`. */
export function formerly(
  kind: keyof typeof FORMER_TYPES,
  name: string,
  parent: pulumi.Resource,
): pulumi.Output<pulumi.URN> {
  return parent.urn.apply(urn => urn.replace(/\w+::[^:]*$/, `${FORMER_TYPES[kind]}::${name}`));
}
