/** When the program asks the managers before a join, and what the joins get from their report. */
import { local } from "@pulumi/command";

import { SwarmCluster } from "../../../../components";
import type { ListedNode } from "../../../../components/swarm/membership/members";
import { CLUSTER } from "../../helpers/cluster";
import { programOf, type Settings } from "../../helpers/edits";
import { FIRST_TOKENS, SECOND_TOKENS, SURVEY } from "../../helpers/mocks";
import { outputsOfCluster } from "../../helpers/partial-updates";
import { peersOf, sentTo, tokenOf } from "../../helpers/script-input";
import { UNKNOWN } from "../../helpers/unwrap";
import { planViolations, runUpdate, type Update } from "../../helpers/updates";

const MANAGERS = ["203.0.113.10", "203.0.113.11", "203.0.113.12"];
const GROWN: Settings = { workers: { web: { count: 3, labels: { tier: "web" } } } };
const RECONCILED: Settings = { swarm: { reconcile: "1" } };
const NO_LEADER = [{ name: "manager-0", reason: "this host sees no leader", isUnreachable: false }];

const listedManager = (index: number, more: Partial<ListedNode>): ListedNode => ({
  id: `m${index}`,
  name: `manager-${index}`,
  hostname: "",
  role: "manager",
  works: true,
  isSpare: false,
  address: `10.110.0.1${index}:2377`,
  port: "unchecked",
  ...more,
});

let last: Update;
beforeAll(async () => {
  last = await runUpdate(programOf({}));
});
const joinsRunIn = ({ operations }: Update) =>
  [...operations].flatMap(([key, operation]) =>
    operation === "same" ? [] : (/demo-(.*)-join$/.exec(key)?.[1] ?? []),
  );

test("a new cluster, an unchanged cluster and a preview take no survey", async () => {
  const updates = [
    last,
    await runUpdate(programOf(RECONCILED)),
    await runUpdate(programOf({}), { last }),
    await runUpdate(programOf(GROWN), { last, preview: true }),
  ];
  expect(updates.flatMap(({ surveys }) => surveys)).toEqual([]);
  expect(outputsOfCluster(updates[2] ?? last).workerToken).toBe(FIRST_TOKENS.worker);
});

test("a new worker joins with the managers' token, no other join runs, and the outputs are read again", async () => {
  const update = await runUpdate(programOf(GROWN), { last });
  expect(update.surveys).toEqual([MANAGERS]);
  expect(joinsRunIn(update)).toEqual(["web-2"]);
  expect(tokenOf(update, "demo-web-2-join")).toBe(SURVEY.tokens.worker);
  expect(update.get("demo-web-2-join").secrets).toContain("stdin");
  // Only a reconcile may take a host out of a swarm.
  expect(sentTo(update, "demo-web-2-join").LISTED).toBeUndefined();
  expect(outputsOfCluster(update).workerToken).toBe(SECOND_TOKENS.worker);
});

test("if no manager responds, a new worker gets the last known token, with a warning", async () => {
  const rotated = { swarm: { workerTokenRotation: 1 } };
  const before = await runUpdate(programOf(rotated), { last });
  const update = await runUpdate(programOf({ ...rotated, ...GROWN }), { last: before, survey: NO_LEADER });
  expect(tokenOf(update, "demo-web-2-join")).toBe(SECOND_TOKENS.worker);
  expect(update.warnings).toEqual([
    expect.stringMatching(/last update.*\n {2}- manager-0: this host sees no/),
  ]);
});

test("the successor of the only manager asks its predecessor", async () => {
  const one = await runUpdate(programOf({ managers: { count: 1 } }));
  const update = await runUpdate(programOf({ managers: { count: 1, revision: "b" } }), { last: one });
  expect(update.surveys).toEqual([["203.0.113.10"]]);
  expect(tokenOf(update, "demo-manager-0-b-join")).toBe(SURVEY.tokens.manager);
});

test("after a manager's replacement was reverted, a repair also asks the successor", async () => {
  const one = await runUpdate(programOf({ managers: { count: 1 } }));
  const replaced = await runUpdate(programOf({ managers: { count: 1, revision: "b" } }), { last: one });
  const interrupted = {
    ...replaced,
    state: { ...one.state, ...replaced.state },
    resources: [...replaced.resources, ...one.resources],
  };
  const revert = await runUpdate(programOf({ managers: { count: 1 }, ...RECONCILED }), { last: interrupted });
  const successor = (replaced.get("demo-manager-0-b-join").inputs.connection as { host: string }).host;
  expect(revert.surveys).toEqual([["203.0.113.10", successor]]);
});

test("a reconcile tells each host, also the first manager, how the managers see it", async () => {
  const worker = { name: "", role: "worker", address: "", isSpare: true } as const;
  const nodes = [
    listedManager(0, { works: false, isSpare: true, port: "closed" }),
    listedManager(1, {}),
    listedManager(2, {}),
    listedManager(3, { ...worker, id: "old", name: "web-0", works: false }),
    listedManager(4, { ...worker, id: "new", hostname: "demo-web-0-0000000" }),
  ];
  const update = await runUpdate(programOf(RECONCILED), {
    last,
    survey: { ...SURVEY, nodes, paths: ["/a", "/b"] },
  });

  expect(update.surveys).toHaveLength(1);
  expect(sentTo(update, "demo-manager-0-join")).toMatchObject({
    TOKEN: SURVEY.tokens.manager,
    LISTED: "m0:manager:down",
    IS_SPARE: "true",
    PORT_FROM_MANAGER: "closed",
    WORKING_MANAGERS: "10.110.0.11:2377 10.110.0.12:2377",
    PATHS: "/a\n/b",
  });
  expect(sentTo(update, "demo-manager-1-join")).toMatchObject({
    IS_SPARE: "",
    WORKING_MANAGERS: "10.110.0.12:2377",
  });
  expect(sentTo(update, "demo-web-0-join").LISTED).toBe("old:worker:down new:worker:works");
  expect(sentTo(update, "demo-web-1-join").LISTED).toBe("nothing");
  expect(peersOf(update, "demo-web-1-join")[0]).toBe("10.110.0.11:2377");
});

describe("the first manager's dead entry is demoted before its host joins as a voter", () => {
  const listing = (first: Partial<ListedNode>) => ({
    ...SURVEY,
    nodes: [0, 1, 2].map(index => listedManager(index, index === 0 ? first : {})),
  });
  const SUCCESSOR = { managers: { count: 3, nodes: { 0: { revision: "b" } } } };
  const DEMOTED = "demote m0 on manager-1 or manager-2";

  test.each<[string, Partial<ListedNode>, boolean, string[]]>([
    ["after a repair that takes it out of the swarm", { works: false }, true, ["repair manager-0", DEMOTED]],
    ["even if the managers have not noticed its failure", {}, true, ["repair manager-0", DEMOTED]],
    ["but not if it is a member again", { works: false }, false, ["repair manager-0"]],
    ["and not if that entry does not vote", { works: false, role: "worker" }, true, []],
  ])("%s", async (_, first, isOutside, expected) => {
    const update = await runUpdate(programOf(RECONCILED), { last, survey: listing(first), isOutside });
    expect(update.preparations).toEqual(expected);
  });

  test.each([
    [false, ["repair manager-0-b", DEMOTED]],
    [true, []],
  ])("in a replacement, unless the predecessor works (%s)", async (works, expected) => {
    const survey = listing({ works, address: "10.110.0.99:2377" });
    const update = await runUpdate(programOf(SUCCESSOR), { last, survey, isOutside: true });
    expect(update.preparations).toEqual(expected);
  });
});

test("without a leader, a reconcile repairs the managers' failed engines, and asks again", async () => {
  const engine = (state: string) => ({ isManager: false, clusterId: "", state, error: "" });
  const states = new Map([
    ["manager-0", engine("pending")],
    ["manager-1", engine("")],
  ]);
  const update = await runUpdate(programOf(RECONCILED), { last, survey: NO_LEADER, engines: { states } });
  expect([update.preparations, update.surveys.length]).toEqual([["repair manager-1"], 2]);
});

test.each([
  [undefined, "manager-0", "manager-1 10.110.0.11:2377\nmanager-2"],
  ["manager-2", "manager-2", "manager-0 10.110.0.10:2377\nmanager-1"],
])("if the manager with the swarm's state is %s, a recovery runs on %s", async (survivor, name, others) => {
  const program = programOf({ swarm: { generation: 1 } });
  const update = await runUpdate(program, { last, survivor });
  const { create, connection } = update.get("demo-bootstrap-g1").inputs;
  expect(create).toMatch(new RegExp(`bootstrap.sh ${name}$`));
  expect(connection).toMatchObject({ host: `203.0.113.1${name.at(-1)}` });
  expect(sentTo(update, "demo-bootstrap-g1").OTHERS).toContain(others);
  // No preview knows which nodes keep their IDs, so it plans replacements that the update may not need.
  const violations = planViolations(await runUpdate(program, { last, preview: true }), update);
  expect(violations.filter(text => !text.includes('operation: "replace" became'))).toEqual([]);
});

describe("a resource of the user that has a token as an input", () => {
  const program = (args: object) => () => {
    const { workerToken } = new SwarmCluster("demo", { ...CLUSTER, ...args });
    new local.Command("user", { stdin: workerToken });
  };

  test.each([
    ["the managers' token", GROWN, SECOND_TOKENS, SECOND_TOKENS.worker],
    ["the stored token if no manager responds", RECONCILED, undefined, FIRST_TOKENS.worker],
    ["an unknown token before a rotation", { swarm: { caRotation: 1 } }, FIRST_TOKENS, UNKNOWN],
  ])("gets %s in a preview", async (_, args, tokensInPreview, expected) => {
    const preview = await runUpdate(program(args), { last, preview: true, tokensInPreview });
    expect(preview.get("user").inputs.stdin).toBe(expected);
  });

  test("depends on no Command that Pulumi deletes before it replaces that Command", async () => {
    const { dependencies, secrets } = (await runUpdate(program(GROWN), { last })).get("user");
    expect([dependencies, secrets]).toEqual([["Command demo-bootstrap"], ["stdin"]]);
  });
});
