import * as pulumi from "@pulumi/pulumi";
import { clusterFromStack, type RegistryLogin, SwarmStack } from "digitalocean-swarm";

const config = new pulumi.Config();
const registry = config.getSecretObject<RegistryLogin>("registry");

const stack = new SwarmStack(config.get("name") ?? "app", {
  cluster: clusterFromStack(new pulumi.StackReference(config.require("cluster"))).access,
  compose: `${config.get("folder") ?? "stack"}/compose.yaml`,
  variables: config.getObject<Record<string, string>>("variables"),
  registries: registry && [registry],
  timeoutSeconds: config.getNumber("timeoutSeconds"),
  // Only for those who have run this example when it had a Command of this name.
  formerCommand: "stack",
});

export const services = stack.services;
