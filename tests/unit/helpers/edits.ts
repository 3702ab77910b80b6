/** The programs and edits on which plans and targets are tested. */
import * as digitalocean from "@pulumi/digitalocean";

import { SwarmCluster, type SwarmClusterArgs, SwarmIngress, SwarmStack } from "../../../components";
import { CLUSTER } from "./cluster";

export interface Settings extends Partial<SwarmClusterArgs> {
  readonly ingress?: "with a load balancer" | "on the manager";
  /** The image tag of each stack. */
  readonly stacks?: Readonly<Record<string, string>>;
  /** Whether the VPC and a tag are outputs of the program's own resources. */
  readonly hasOwnResources?: boolean;
}

export const programOf =
  ({ ingress, stacks = {}, hasOwnResources, ...args }: Settings) =>
  () => {
    const outputs = hasOwnResources && {
      vpc: { id: new digitalocean.Vpc("team", { region: "fra1" }).id },
      tags: [new digitalocean.Tag("team").id],
    };
    const cluster = new SwarmCluster("demo", { ...CLUSTER, ...args, ...outputs });
    const loadBalancer = ingress === "with a load balancer";
    const { access } = ingress
      ? new SwarmIngress("ingress", { cluster: cluster.access, domain: "shop.example.org", loadBalancer })
      : cluster;
    for (const [name, tag] of Object.entries(stacks)) {
      const compose = `services:\n  web:\n    image: nginx:${tag}\n`;
      new SwarmStack(name, { cluster: access, compose });
    }
  };

export const SMALL: Settings = {
  managers: { count: 1 },
  workers: { web: { count: 1 } },
  stacks: { shop: "1" },
};

const DOCKER_API = { ...CLUSTER.firewall, dockerApiFrom: ["192.0.2.7/32"] };

export const LARGER: Readonly<Record<string, Settings>> = {
  "a site with timers": {
    ...SMALL,
    ingress: "on the manager",
    imageStore: true,
    logRetention: { days: 7 },
    alerts: { url: "https://ping.example.org/1" },
    deletionProtection: true,
    hasOwnResources: true,
  },
  "a locked swarm with block volumes": {
    ...SMALL,
    ingress: "with a load balancer",
    workers: { web: { count: 1, reservedIps: true, volumes: { data: { size: 10 } } } },
    firewall: DOCKER_API,
    swarm: { autolock: true, reconcile: "once" },
    maintenance: "spring",
    vpc: { range: "10.77.0.0/20" },
  },
};

const withWorkers = (change: object) => (settings: Settings) => ({
  workers: { web: { count: 1, ...settings.workers?.web, ...change } },
});

/** Each edit returns the settings that it changes. */
export const EDITS: Readonly<Record<string, (settings: Settings) => Settings>> = {
  "an added worker": withWorkers({ count: 2 }),
  "a removed worker": settings => ({
    ...withWorkers({ count: 0 })(settings),
    deleteData: settings.workers?.web?.volumes && ["web-0-data"],
  }),
  "a replaced worker": withWorkers({ revision: "b", size: "s-2vcpu-4gb" }),
  "an added pool": ({ workers }) => ({ workers: { ...workers, db: { count: 1 } } }),
  "added managers": () => ({ managers: { count: 3 } }),
  "a replaced manager": () => ({ managers: { count: 1, revision: "b" } }),
  "a release and a new stack": () => ({ stacks: { shop: "2", blog: "1" } }),
  "new labels and tags": withWorkers({ labels: { tier: "web" }, tags: ["web"] }),
  "a rotated token": ({ swarm }) => ({ swarm: { ...swarm, workerTokenRotation: 1 } }),
  "encrypted overlays": ({ swarm }) => ({ swarm: { ...swarm, encryptedOverlays: true } }),
  "new settings of the hosts": ({ swarm, ingress = "on the manager" }) => ({
    maintenance: "summer",
    dockerApi: { renewal: 1 },
    logRetention: { days: 3 },
    firewall: DOCKER_API,
    swarm: { ...swarm, autolock: true },
    ingress,
  }),
};
