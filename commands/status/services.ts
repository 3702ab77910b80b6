/** Finds problems with the services of a swarm. */
import type { Cluster } from "../cluster";
import type { SwarmView } from "../inspect/inspect";
import { stackOf } from "./facts";
import type { Finding } from "./finding";

/** Returns the problems found by components/scripts/deploy/verify/checks.py, which also runs after each deployment. */
export function ofChecks({ data }: SwarmView): readonly Finding[] {
  if ("view" in data) return data.view.violations;
  return [
    {
      about: "swarm",
      what: `the manager could not check the services and their data: ${data.error}`,
      todo: "The manager needs Python 3.9 or newer, and free space in /tmp. `docker service ls` on the manager shows which services lack tasks",
    },
  ];
}

/**
 * Finds services that a `SwarmStack` deployed and that no longer exist. They are detected through a label on the remaining
 * services, which contains the names of all services of the stack.
 */
export function ofStacks({ services }: SwarmView): Finding[] {
  const names = services.map(({ Spec }) => Spec.Name);
  return [...new Set(services.flatMap(service => stackOf(service) ?? []))].flatMap(stack => {
    const lists = services
      .filter(service => stackOf(service) === stack)
      .flatMap(({ Spec }) => Spec.Labels?.["digitalocean-swarm.services"] ?? [])
      .map(label => label.split(" ").map(key => `${stack}_${key}`));
    // Each service has a label that lists all services of its stack. These lists can differ after a rollback or without
    // `prune`, so report a service as missing only if it is in every list.
    return (lists[0] ?? [])
      .filter(name => !names.includes(name) && lists.every(list => list.includes(name)))
      .map(name => ({
        about: name,
        what: `the service ${name} of the stack ${stack} is gone`,
        todo: "Change the value of `redeploy` on its `SwarmStack`, and run `pulumi up`",
      }));
  });
}

/** Finds the stacks that Pulumi's state has and the swarm lacks. */
export function ofMissingStacks({ stacks = [] }: Cluster, { services }: SwarmView): Finding[] {
  return stacks
    .filter(stack => !services.some(service => stackOf(service) === stack))
    .map(stack => ({
      about: stack,
      what: `the stack ${stack} is in Pulumi's state, but has no service in the swarm`,
      todo: "Run `pulumi up`, which deploys it or names the data that it waits for. If that changes nothing, change the value of `redeploy` on its `SwarmStack`",
    }));
}
