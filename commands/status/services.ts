/** Finds what is wrong with the services of a swarm. */
import type { SwarmView } from "../look/look";
import { stackOf } from "./facts";
import type { Finding } from "./finding";

/** Returns the rules that the services violate. components/scripts/deploy/verify/checks.py finds them, as it does for `pulumi up`. */
export function ofChecks({ data }: SwarmView): readonly Finding[] {
  if ("view" in data) return data.view.violations;
  return [
    {
      about: "swarm",
      what: `the manager could not check the services and their data: ${data.fault}`,
      todo: "It needs Python 3.9 or newer, and room in /tmp. `docker service ls` on it shows which services lack tasks",
    },
  ];
}

/** Finds the services that a `SwarmStack` has deployed, and that are gone. Its other services have their names in a label. */
export function ofStacks({ services }: SwarmView): Finding[] {
  const names = services.map(({ Spec }) => Spec.Name);
  return [...new Set(services.flatMap(one => stackOf(one) ?? []))].flatMap(stack => {
    const lists = services
      .filter(one => stackOf(one) === stack)
      .flatMap(({ Spec }) => Spec.Labels?.["digitalocean-swarm.services"] ?? [])
      .map(label => label.split(" ").map(key => `${stack}_${key}`));
    // After a rollback, or without `prune`, they stem from several files.
    return (lists[0] ?? [])
      .filter(name => !names.includes(name) && lists.every(list => list.includes(name)))
      .map(name => ({
        about: name,
        what: `the service ${name} of the stack ${stack} is gone`,
        todo: "Give its `SwarmStack` another value of `redeploy`, and run `pulumi up`",
      }));
  });
}
