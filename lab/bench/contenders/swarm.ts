/** A Pulumi program that creates a swarm on existing hosts. It uses only {@link Swarm}, and creates no droplets. */
import { readFileSync } from "node:fs";

import * as pulumi from "@pulumi/pulumi";

import { Swarm, type SwarmNode } from "../../../components";
import type { BenchHosts } from "../readiness/hosts";

const { hosts, privateKey, hostKey } = JSON.parse(
  readFileSync(new pulumi.Config().require("hosts"), "utf8"),
) as BenchHosts;

const labelsOf: Readonly<Record<"manager" | "worker", Record<string, string>>> = {
  manager: {},
  worker: { tier: "web" },
};
const nodes = (role: "manager" | "worker"): SwarmNode[] =>
  hosts
    .filter(host => host.role === role)
    .map(host => ({
      name: host.name,
      role,
      pool: role,
      identity: host.name,
      host: pulumi.output({ ...host, hostname: host.name }),
      hostKey,
      labels: labelsOf[role],
      availability: "active",
    }));

const first = hosts.find(({ role }) => role === "manager");
if (!first) throw new pulumi.RunError("the benchmark's list of hosts contains no manager");

new Swarm("bench", {
  controlAddress: first.publicAddress,
  nodes: [...nodes("manager"), ...nodes("worker")],
  ssh: { user: "root", privateKey: pulumi.secret(privateKey) },
  deletedWith: new pulumi.ComponentResource("bench:index:Hosts", "hosts"),
});
