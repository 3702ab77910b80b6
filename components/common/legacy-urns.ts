import type * as pulumi from "@pulumi/pulumi";

/**
 * LEGACY: how the type path in each resource's URN ended in version 0.1.0. Each resource has since moved into a child
 * component, which changed its URN.
 */
const FORMER_TYPES = {
  reservedIp: "ControlEndpoint$digitalocean:index/reservedIp:ReservedIp",
  reservedIpAssignment: "ControlEndpoint$digitalocean:index/reservedIpAssignment:ReservedIpAssignment",
  dockerApi: "DockerApi",
} as const;

/** Returns the URN that a resource had in version 0.1.0, for use in the resource's `aliases`. */
export function legacyUrn(
  kind: keyof typeof FORMER_TYPES,
  name: string,
  parent: pulumi.Resource,
): pulumi.Output<pulumi.URN> {
  return parent.urn.apply(urn => urn.replace(/\w+::[^:]*$/, `${FORMER_TYPES[kind]}::${name}`));
}
