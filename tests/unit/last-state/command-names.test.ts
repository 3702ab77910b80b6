import { COMMAND_NAMES, currentNameOf } from "../../../components/last-state/command-names";
import { lastSwarm } from "../../../components/last-state/swarm";
import { EDITS, programOf, type Settings, SMALL } from "../helpers/edits";
import { VOLUME_BACKUPS } from "../helpers/invalid-arguments/backup-cases";
import { COMMAND, startRecording } from "../helpers/mocks";
import { runUpdate, type Update } from "../helpers/updates";

const SETTINGS: Settings = { ...SMALL, swarm: { autolock: true }, volumeBackups: VOLUME_BACKUPS };

/** The names that version 0.12.0 has stored, by today's names. */
const STORED_NAMES = {
  "demo-record-protection": "demo-delete-data",
  "demo-record-placement": "demo-data",
  "demo-read-tokens": "demo-rotation",
  "demo-read-autolock-key": "demo-unlock-key",
  "demo-manager-0-backup-timer": "demo-manager-0-volume-backups",
  "demo-web-0-backup-timer": "demo-web-0-volume-backups",
};
const RENAMED = Object.entries(STORED_NAMES);

/** Returns an update in whose state some Commands have their old names. */
function withStoredNames(update: Update, renamed: readonly [string, string][]): Update {
  const stored = (name: string) => new Map(renamed).get(name) ?? name;
  const state = Object.entries(update.state).map(
    ([urn, saved]) => [urn.replace(/[^:]+$/, stored), saved] as const,
  );
  return {
    ...update,
    resources: update.resources.map(resource => ({ ...resource, name: stored(resource.name) })),
    state: Object.fromEntries(state),
  };
}

const changedBy = ({ operations }: Update): string[] =>
  [...operations].filter(([, operation]) => operation !== "same").map(([key]) => key.replace(/.*::/, ""));

/** Returns the update that has removed a worker, after which the Commands' triggers depend on the state. */
async function afterRemoval(): Promise<Update> {
  const last = await runUpdate(programOf({ ...SETTINGS, workers: { web: { count: 2 } } }));
  return runUpdate(programOf(SETTINGS), { last });
}

test.each([
  ["has not begun", RENAMED],
  ["was interrupted after one Command", RENAMED.slice(1)],
  ["was interrupted half-way", RENAMED.slice(3)],
])("nothing runs again if the renaming %s", async (_, renamed) => {
  const last = withStoredNames(await afterRemoval(), renamed);
  const update = await runUpdate(programOf(SETTINGS), { last });

  expect(update.commands().map(({ name }) => name)).toEqual(
    expect.arrayContaining(Object.keys(STORED_NAMES)),
  );
  expect(changedBy(update)).toEqual([]);
  expect(update.warnings).toEqual([]);
});

test("the update that renames the timers can also turn the backups off", async () => {
  const last = withStoredNames(await afterRemoval(), RENAMED);
  const update = await runUpdate(programOf({ ...SETTINGS, volumeBackups: undefined }), { last });
  expect(update.get("demo-web-0-backup-timer").inputs.triggers).toEqual([expect.anything(), "off"]);
});

test("like Pulumi, the program reads the current name if the state has both names", async () => {
  const urn = "urn:pulumi:test::p::digitalocean-swarm:index:Swarm$command:remote:Command::demo";
  const outputs = {
    [`${urn}-record-placement`]: { outputs: { triggers: ["", "current"] } },
    [`${urn}-data`]: { outputs: { triggers: ["", "old"] } },
  };
  await startRecording({ answers: { readStackResourceOutputs: () => ({ outputs }) } });
  expect((await lastSwarm("demo")).goneNodes).toEqual(["current"]);
});

test("each old name leads to today's name, and other names stay", () => {
  expect(Object.values(STORED_NAMES).map(currentNameOf)).toEqual(Object.keys(STORED_NAMES));
  const others = [
    ...Object.keys(STORED_NAMES),
    "demo-ca-rotation",
    "demo-data-0-join",
    "demo-manager-0-backup",
  ];
  expect(others.map(currentNameOf)).toEqual(others);
});

// Otherwise a Command of the cluster `db` would have the alias of a Command of a cluster such as `db-read`.
test("no new name is the old name of a Command of a cluster with a longer name", () => {
  const oldEndings = Object.values(STORED_NAMES).map(name => name.slice("demo".length));
  const clashes = Object.values(COMMAND_NAMES).filter(name => oldEndings.some(old => name.endsWith(old)));
  expect(clashes).toEqual([]);
});

test("no Command that runs a script at its deletion was renamed", async () => {
  const { resources } = await runUpdate(programOf(SETTINGS));
  const actAtDeletion = resources.filter(({ type, inputs }) => type === COMMAND && inputs.delete);
  expect(actAtDeletion.map(({ name, aliases }) => [name, ...aliases]).sort()).toEqual([
    ["demo-manager-0-leave"],
    ["demo-web-0-leave"],
    ["shop-stack-remove-shop", "shop-stack-remove"],
  ]);
});

test.each([
  "an added worker",
  "a removed worker",
  "a replaced worker",
  "added managers",
  "new labels and tags",
])(
  "after %s, no Command that is replaced or deleted sounds like lost data or a new credential",
  async edit => {
    const last = await runUpdate(programOf(SETTINGS));
    const preview = await runUpdate(programOf({ ...SETTINGS, ...EDITS[edit]?.(SETTINGS) }), {
      last,
      preview: true,
    });

    const kept = preview.resources.map(({ name }) => name).filter(name => !changedBy(preview).includes(name));
    const names = last
      .commands()
      .map(({ name }) => name)
      .filter(name => !kept.includes(name));
    expect(names).not.toEqual([]);
    expect(
      names.filter(name => /data|volume|backups|rotat|(?<!read-)(token|unlock-key|autolock-key)/.test(name)),
    ).toEqual([]);
  },
);
