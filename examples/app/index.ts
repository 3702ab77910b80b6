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
  // Takes over the stack from a `remote.Command` named "stack", if Pulumi's state has one. A new project can omit this.
  formerCommand: "stack",
});

export const services = stack.services;
