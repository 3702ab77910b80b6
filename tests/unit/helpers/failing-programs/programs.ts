/** Programs that use the package as a library. `PROGRAM` names the one to run. */
import * as pulumi from "@pulumi/pulumi";
import { SwarmCluster, type SwarmClusterArgs, SwarmIngress, SwarmStack } from "digitalocean-swarm";

function cluster(more: Partial<SwarmClusterArgs> = {}): SwarmCluster {
  const args = { region: "fra1", managers: { count: 3 }, firewall: { sshFrom: ["192.0.2.7/32"] } };
  return new SwarmCluster("demo", { ...args, workers: { web: { count: 2 } }, ...more });
}

function fail(): never {
  throw new Error("the program's own error");
}

const REFUSED = { managers: { count: 3, size: "s-no-such-size" } };

const PROGRAMS = {
  arguments: () => [cluster(), cluster({ managers: { count: 0 } })],
  guard: () => cluster(REFUSED),
  guardAfterWarning: () => cluster({ ...REFUSED, firewall: { sshFrom: ["0.0.0.0/0"] } }),
  guardAfterOwnWarning: () => pulumi.log.warn("the program's own warning", cluster(REFUSED)),
  guardAfterProgram: () => process.once("beforeExit", () => cluster(REFUSED)),
  guardAwaitedLate() {
    const refusal = Promise.reject(new pulumi.RunError("a late refusal"));
    process.once("unhandledRejection", () => setImmediate(() => void refusal.catch(() => undefined)));
  },
  ownErrorInApply: () =>
    new SwarmStack("shop", { cluster: cluster().access, compose: pulumi.output(1).apply(fail) }),
  ownErrorInPromise: () => cluster({ region: Promise.resolve().then(fail) }),
  failedLookup: () => new SwarmIngress("ingress", { cluster: cluster().access, domain: "example.org" }),
  async serialization() {
    const captured = "the captured value";
    await new Promise(resolve => cluster().urn.apply(resolve));
    await pulumi.log.info((await pulumi.runtime.serializeFunction(() => captured)).text);
  },
};

export type Program = keyof typeof PROGRAMS;

void PROGRAMS[process.env.PROGRAM as Program]();
