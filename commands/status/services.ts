/** Finds what is wrong with the services of a swarm. */
import type { SwarmView } from "../look/look";
import { latestTasks, stackOf, tasksRunning, tasksToRun } from "./facts";
import type { Finding } from "./finding";

/** Finds the services that lack tasks. */
export function ofServices(swarm: SwarmView): Finding[] {
  return swarm.services.flatMap(service => {
    const { Name: name } = service.Spec;
    const stack = stackOf(service);
    const [running, wanted] = [tasksRunning(service, swarm), tasksToRun(service, swarm)];
    if (running >= wanted) return [];
    const why = latestTasks(service, swarm)
      .filter(({ Status }) => Status.State !== "running")
      .flatMap(({ Status }) => Status.Err ?? [])
      .at(0);
    return {
      about: name,
      what: `the service ${name}${stack ? ` of the stack ${stack}` : ""} runs ${running} of ${wanted} tasks${why ? `: ${why}` : ""}`,
      todo: `\`docker service ps --no-trunc ${name}\` on a manager says more`,
    };
  });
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
