import type { SwarmClusterArgs } from "../../../../components";
import { COPY, PLACE } from "../../../../components/swarm/commands/script-copy";
import { makeCluster } from "../../helpers/cluster";
import { type MockOptions, RUNNING } from "../../helpers/mocks";

type State = Readonly<Record<string, object>>;

/** Returns mock answers with the Commands and copies that the last `up` left. Their names in `state` omit the prefix `demo-`. */
const after = (state: State): MockOptions["answers"] => ({
  ...RUNNING,
  readStackResourceOutputs: () => ({
    outputs: Object.fromEntries(
      Object.entries(state).map(([name, outputs]) => {
        const type = name.endsWith("-scripts") ? "CopyToRemote" : "Command";
        return [
          `urn:pulumi:test::p::digitalocean-swarm:index:Swarm$command:remote:${type}::demo-${name}`,
          { outputs },
        ];
      }),
    ),
  }),
});

/** Returns the names of the nodes whose hosts get the scripts, or keep them. */
async function copiedTo(args: Partial<SwarmClusterArgs>, state: State): Promise<string[]> {
  const world = await makeCluster(args, { answers: after(state) });
  const copies = world.resources.filter(({ type }) => type === "command:remote:CopyToRemote");
  return copies.map(({ name }) => name.replace(/^demo-(.*)-scripts$/, "$1")).sort();
}

const MANAGERS = ["manager-0", "manager-1", "manager-2"];
const WORKERS = ["web-0", "web-1"];
const joined = (asked?: string, stdin = '{"image_days": 14}') => ({
  "web-0-join": { stdin, triggers: ["7060", ...(asked === undefined ? [] : [asked])] },
  "web-1-join": { stdin, triggers: ["7061", ...(asked === undefined ? [] : [asked])] },
});
const copied = (remotePath: string) => ({
  "web-0-scripts": { remotePath },
  "web-1-scripts": { remotePath },
});
const OTHER = "swarm-steps/0000000/scripts.tar";

test.each<[string, Partial<SwarmClusterArgs>, State, string[]]>([
  ["a new cluster", {}, {}, WORKERS],
  ["a cluster that was made with this edition", {}, { ...joined("0 "), ...copied(COPY) }, WORKERS],
  ["an upgrade", {}, { ...joined("0 "), ...copied(OTHER) }, []],
  ["the `up` after an upgrade", {}, joined("0 "), []],
  ["a cluster of 0.1.0", {}, joined(), []],
  ["another `reconcile`", { swarm: { reconcile: "1" } }, joined("0 "), WORKERS],
  ["the same `reconcile` in another edition", { swarm: { reconcile: "1" } }, joined("0 1"), []],
  [
    "a worker whose droplet is another one",
    {},
    { ...joined("0 "), "web-1-join": { triggers: ["1", "0 "] } },
    ["web-1"],
  ],
  ["other days for old images", { imageCleanup: { days: 7 } }, joined("0 "), WORKERS],
  ["a maintenance", { maintenance: "spring" }, joined("0 "), WORKERS],
  [
    "a maintenance that one worker has had",
    { maintenance: "spring" },
    { ...joined("0 "), "web-0-update": { triggers: ["demo-rollout-settings-id", "7060"] } },
    ["web-1"],
  ],
])(
  "%s: the scripts are copied to managers, and to workers on which a script has to run",
  async (_, args, state, workers) => {
    expect(await copiedTo(args, state)).toEqual([...MANAGERS, ...workers]);
  },
);

test("another edition is copied to managers again, beside the earlier one", async () => {
  const { inputs, ignoreChanges } = (await makeCluster()).get("demo-manager-0-scripts");
  expect(inputs).toMatchObject({ remotePath: COPY, triggers: ["7010", "0 ", PLACE] });
  // After a refresh the state has no path of the file, which the provider needs.
  expect(ignoreChanges).not.toContain("source");
});

test("workers get their copies after the first manager, so that the bootstrap does not queue behind them", async () => {
  const world = await makeCluster({}, { slow: ["demo-manager-0-scripts"] });
  const { finished } = world.get("demo-manager-0-scripts");
  for (const node of WORKERS) expect(finished).toBeLessThan(world.get(`demo-${node}-scripts`).started);
});

const BASTION = { ssh: { proxy: { host: "192.0.2.9" } } };
const CHANGED = {
  ...joined("0 "),
  "web-0-image-cleanup": { stdin: '{"image_days": 7}', triggers: ["7060", "7"] },
};

test.each<[string, Partial<SwarmClusterArgs>, State, boolean, string[], RegExp]>([
  ["nodes that joined with them", {}, joined("0 "), false, [], /^$/],
  ["nodes of a released commit", {}, joined("0 ", ""), false, ["7060,14", "7061,14"], /^$/],
  ["such nodes that are off", {}, joined("0 ", ""), true, [], /web-0 does not respond to SSH/],
  ["such nodes behind a bastion", BASTION, joined("0 ", ""), false, [], /until you set `imageCleanup.days`/],
  [
    "the same with days",
    { ...BASTION, imageCleanup: { days: 3 } },
    joined("0 ", ""),
    true,
    ["7060,3", "7061,3"],
    /^$/,
  ],
  ["a change that is taken back", {}, CHANGED, false, ["7060,14"], /^$/],
  ["the same while the node is off", {}, CHANGED, true, ["7060,7"], /web-0 does not respond to SSH/],
])("`imageCleanup.days`: %s", async (_, args, state, areOff, triggers, warning) => {
  const world = await makeCluster(args, { answers: after(state), areOff });
  const made = world.commands().filter(({ name }) => name.endsWith("-image-cleanup"));
  expect(made.map(({ inputs }) => String(inputs.triggers)).sort()).toEqual(triggers);
  expect(world.warnings.join()).toMatch(warning);
});
