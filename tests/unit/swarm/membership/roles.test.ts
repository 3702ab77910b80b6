import type { Role } from "../../../../components/nodes/node";
import { type ReconciledPool, roleWarnings } from "../../../../components/swarm/membership/roles";
import { makeCluster } from "../../helpers/cluster";
import { nodeIdOf } from "../../helpers/mocks";
import { after } from "../../helpers/next-up";

type Roles = Record<string, Role>;

const RIGHT: Roles = { m0: "manager", m1: "manager", w0: "worker" };
const PROMOTED: Roles = { ...RIGHT, w0: "manager" };
const DEMOTED: Roles = { ...RIGHT, m1: "worker" };

/** Returns a pool whose nodes are named after their IDs, and whose script has just reported these roles. */
function ran(role: Role, roles: Roles): ReconciledPool {
  const roster = (role === "manager" ? ["m0", "m1"] : ["w0"]).map(id => ({ id, name: id }));
  return { hasRun: true, stdin: JSON.stringify({ role, roster }), stdout: `${JSON.stringify({ roles })}\n` };
}
/** Returns a pool whose report is from an earlier `pulumi up`. */
const unchanged = (role: Role, roles: Roles): ReconciledPool => ({ ...ran(role, roles), hasRun: false });

const DEMOTE = /^w0 is a manager in the swarm, but a worker in the configuration.* To demote the node/;
const PROMOTE = /^m1 is a worker in the swarm, but a manager in the configuration.* To promote the node/;

test.each<[string, ReconciledPool[], RegExp]>([
  ["a promoted worker, if its pool changes", [unchanged("manager", RIGHT), ran("worker", PROMOTED)], DEMOTE],
  [
    "a promoted worker, if the managers change",
    [ran("manager", PROMOTED), unchanged("worker", RIGHT)],
    DEMOTE,
  ],
  ["a promoted worker, if both pools change", [ran("manager", PROMOTED), ran("worker", PROMOTED)], DEMOTE],
  [
    "a demoted manager, if the workers change",
    [unchanged("manager", RIGHT), ran("worker", DEMOTED)],
    PROMOTE,
  ],
])("one warning names %s", (_, pools, warning) => {
  expect(roleWarnings(pools)).toEqual([expect.stringMatching(warning)]);
});

test.each<[string, ReconciledPool[]]>([
  ["the program promotes a manager meanwhile", [ran("manager", RIGHT), ran("worker", DEMOTED)]],
  ["the program demotes a worker meanwhile", [ran("manager", PROMOTED), ran("worker", RIGHT)]],
  ["only an earlier update has seen a wrong role", [ran("manager", RIGHT), unchanged("worker", PROMOTED)]],
  ["no pool changes", [unchanged("manager", PROMOTED), unchanged("worker", PROMOTED)]],
  ["a node is no longer in the swarm", [unchanged("manager", RIGHT), ran("worker", { w0: "worker" })]],
  ["`--target` has skipped the managers' new Command", [{ hasRun: true }, ran("worker", DEMOTED)]],
])("there is no warning if %s", (_, pools) => {
  expect(roleWarnings(pools)).toEqual([]);
});

test("the program warns in an update that changes a pool, and not in an unchanged one", async () => {
  const roles = { [nodeIdOf("10.110.0.60")]: "manager" };
  const shell = { before: "", after: `\n${JSON.stringify({ roles })}\n` };
  const withTier = (tier: string) => ({ workers: { web: { count: 1, labels: { tier } } } });
  const answers = after(await makeCluster(withTier("old")));

  expect((await makeCluster(withTier("new"), { answers, shell })).warnings).toEqual([
    expect.stringMatching(/^web-0 is a manager in the swarm.* set `swarm.reconcile` to a new value/),
  ]);
  expect((await makeCluster(withTier("old"), { answers, shell })).warnings).toEqual([]);
});
