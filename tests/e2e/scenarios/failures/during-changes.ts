import { flappingApi, slowApi } from "../../faults/api";
import { type Fault, onAll, seenDown } from "../../faults/fault";
import { fillDisk, freeze, freezeSsh, powerOff, shiftClock, signal } from "../../faults/host";
import { CUT_OFF, DEAF, drop, LOSSY } from "../../faults/network";
import { noOverlay } from "../../faults/overlay";
import type { Scenario } from "../../runner/scenario";
import { struck } from "./changes-with-faults";

/** The faults. Unless they name another target, they strike the first manager, which leads the swarm and does the work of `up`. */
const INJECTED: readonly Fault[] = [
  {
    name: "the leader's engine is killed (SIGKILL) while a node joins",
    meanwhile: "a worker joins",
    at: "swarm-worker-2-join",
    async inject(world, first) {
      await signal(world, first, "KILL");
      // systemd starts it again.
      return () => Promise.resolve();
    },
    ends: "done",
  },
  {
    name: "the leader's engine hangs (SIGSTOP)",
    meanwhile: "a worker leaves",
    inject: freeze,
    ends: /the Docker engine of this host .* does not answer/,
  },
  {
    name: "the leader is powered off",
    meanwhile: "a worker joins",
    inject: powerOff,
    // The worker joins through another manager, but only the first manager sets its labels.
    ends: /after \d+ failed attempts: dial tcp [\d.]+:22/,
  },
  {
    name: "a minority is cut off: a manager, and a worker",
    meanwhile: "a worker leaves",
    async inject(world, by) {
      const cut = [world.node("manager-2"), world.node("worker-1")];
      const heal = await onAll(cut, node => drop(world, node, CUT_OFF));
      for (const node of cut) await seenDown(world, by, node);
      return heal;
    },
    ends: /worker-1: error: is down in the swarm/,
  },
  {
    name: "2377/tcp one way: nobody can dial the leader, which can dial them",
    meanwhile: "a worker joins",
    inject: (world, first) => drop(world, first, DEAF),
    // The worker joins through another manager.
    ends: /sees no leader\. Run 'digitalocean-swarm status'/,
  },
  {
    name: "the leader is cut off from all other nodes",
    meanwhile: "a worker leaves",
    inject: (world, first) => drop(world, first, CUT_OFF),
    ends: /sees no leader|lost leader/,
  },
  {
    name: "a fifth of all packets between the nodes is lost",
    meanwhile: "a worker joins",
    inject: world => onAll(world.nodes, node => drop(world, node, LOSSY)),
    ends: "done",
    elections: 10,
  },
  {
    name: "4789/udp alone: a worker has no overlay networks",
    meanwhile: "a worker leaves",
    inject: world => noOverlay(world, world.node("worker-0"), world.node("worker-1")),
    ends: "done",
  },
  {
    name: "the leader's clock is two hours ahead",
    meanwhile: "a worker joins",
    inject: (world, first) => shiftClock(world, first, 2),
    ends: /the clock of this host or of a manager is wrong/,
  },
  {
    name: "the disk of the first manager's Docker root is full",
    meanwhile: "a worker leaves",
    inject: fillDisk,
    ends: /the disk of this host .* is full/,
  },
  {
    name: "a slow API: two seconds for an answer, ten for an operation",
    meanwhile: "a worker joins",
    inject: slowApi,
    ends: "done",
  },
  {
    name: "a flapping API: two requests of five fail",
    meanwhile: "a worker leaves",
    inject: flappingApi,
    ends: "done",
  },
  {
    name: "SSH hangs in mid-command, on the first manager",
    meanwhile: "a worker joins",
    at: "swarm-worker-2-join",
    inject: (world, first) => freezeSsh(world, first, "reconcile-pool.py worker"),
    ends: "interrupted",
  },
];

/** Scenarios that change a cluster during a fault. Joins and leaves alternate, so each starts where the previous one ends. */
export const STRUCK: readonly Scenario[] = INJECTED.map(struck);
