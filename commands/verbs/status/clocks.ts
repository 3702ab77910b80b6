/** Compares the nodes' clocks. A node whose clock is wrong rejects the swarm's certificates. */
import { MAX_CLOCK_DIFFERENCE_SECONDS } from "../../../components/swarm/membership/members";
import { span } from "../../inspect/facts";
import { type Finding, onNode, restartDocker, STATUS_AGAIN } from "./advice";
import type { Evidence } from "./evidence";

const SYNCHRONISE = "timedatectl set-ntp false; timedatectl set-ntp true; timedatectl";

/** Returns a problem for each node whose clock differs too much from the clock of most nodes. */
export function clockProblems(evidence: Evidence): Finding[] {
  const clocks = evidence.cluster.nodes.flatMap(({ name }) => {
    const { engine, host } = evidence.host(name)?.clockOffsets ?? {};
    const offset = engine ?? host;
    return offset === undefined ? [] : { name, offset, hostOffset: host ?? offset };
  });
  const agree = (first: number, second: number) => Math.abs(first - second) <= MAX_CLOCK_DIFFERENCE_SECONDS;
  const votes = (offset: number) => clocks.filter(clock => agree(clock.offset, offset)).length;
  // This machine's clock, whose offset is 0, decides a tie.
  const [reference] = clocks.toSorted(
    (a, b) => votes(b.offset) - votes(a.offset) || Math.abs(a.offset) - Math.abs(b.offset),
  );
  if (!reference) return [];

  return clocks
    .filter(({ offset }) => !agree(offset, reference.offset))
    .map(({ name, offset, hostOffset }) => {
      const difference = offset - reference.offset;
      // The inspections take some seconds, which must not turn one day into 23 hours.
      const amount = span(1000 * (Math.abs(difference) + 120));
      const comparison = `${amount} ${difference < 0 ? "behind" : "ahead of"} the clock of ${reference.name}`;
      if (agree(hostOffset, reference.offset))
        return {
          kind: "clock",
          about: name,
          what: `the clock of Docker on ${name} is ${comparison}, although its host's clock is right`,
          ...restartDocker(name),
        };

      return {
        kind: "clock",
        about: name,
        what: `the clock of ${name} is ${comparison}`,
        todo: `Synchronise the clock: ${onNode(name, SYNCHRONISE)}. Then ${STATUS_AGAIN}`,
      };
    });
}
