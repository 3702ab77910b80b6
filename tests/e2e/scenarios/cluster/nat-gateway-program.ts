import * as digitalocean from "@pulumi/digitalocean";

// As in docs/networking.md.
new digitalocean.VpcNatGateway("way-out", {
  region: "fra1",
  type: "PUBLIC",
  size: 1,
  vpcs: [{ vpcUuid: digitalocean.getVpcOutput({ region: "fra1" }).id, defaultGateway: true }],
});
