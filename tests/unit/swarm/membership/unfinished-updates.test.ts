/** The update that follows an update which has not finished. */
import * as lastState from "../../../../components/last-state/read";
import { programOf, type Settings } from "../../helpers/edits";
import { sentTo } from "../../helpers/script-input";
import { keyOf, planViolations, runUpdate, type Update } from "../../helpers/updates";

const withExtra = (extra: object): Settings => ({ workers: { extra: { count: 1, ...extra } } });
const withVolume = (revision: string) => withExtra({ revision, volumes: { data: { size: 1 } } });

/** Returns the state of an update that was killed while the node `extra-0` joined. */
async function killedInJoin(settings: Settings): Promise<Update> {
  const update = await runUpdate(programOf(settings));
  const isSaved = (name: string) => !/extra-0-(join|leave)$/.test(name);
  return {
    ...update,
    resources: update.resources.filter(({ name }) => isSaved(name)),
    state: Object.fromEntries(Object.entries(update.state).filter(([urn]) => isSaved(urn))),
  };
}

const ranAgain = (update: Update, name: string) => update.operations.get(keyOf(update.get(name))) !== "same";

test.each([
  ["removed", withExtra({}), { workers: {} }, "demo-record-placement"],
  ["replaced first", withVolume("a"), withVolume("b"), "demo-record-protection"],
])("a droplet without a `leave` is checked once before it is %s", async (_, before, edit, command) => {
  const last = await killedInJoin(before);
  const update = await runUpdate(programOf(edit), { last });
  expect(sentTo(update, command).UNRECORDED).toMatch(/^\["demo-extra-0-\w+"\]$/);
  expect(ranAgain(update, command)).toBe(true);
  expect(ranAgain(await runUpdate(programOf(edit), { last: update }), command)).toBe(false);
});

test.each([
  ["removed", withExtra({}), { workers: {} }, "demo-record-placement"],
  ["replaced first", withVolume("a"), withVolume("b"), "demo-record-protection"],
])("a droplet that could not be %s after its check is checked again", async (_, before, edit, command) => {
  const killed = await killedInJoin(before);
  const checked = await runUpdate(programOf(edit), { last: killed });
  const isCheck = (name: string) => name.endsWith(command);
  const last: Update = {
    ...killed,
    resources: killed.resources.map(resource => (isCheck(resource.name) ? checked.get(command) : resource)),
    state: {
      ...killed.state,
      ...Object.fromEntries(Object.entries(checked.state).filter(([urn]) => isCheck(urn))),
    },
  };
  expect(ranAgain(await runUpdate(programOf(edit), { last }), command)).toBe(true);
});

test("a droplet without a `leave` is checked before a revision gives it its first block volume", async () => {
  const last = await killedInJoin(withExtra({}));
  const id = Object.entries(last.state).find(([urn]) => urn.endsWith("Droplet::demo-extra-0"))?.[1].outputs
    .id;
  const exported = jest
    .spyOn(lastState, "exportedResources")
    .mockResolvedValue([{ urn: "", id: String(id), replacementTrigger: "" }]);
  try {
    const update = await runUpdate(programOf(withVolume("b")), { last });
    expect(sentTo(update, "demo-record-protection").UNRECORDED).toMatch(/^\["demo-extra-0-\w+"\]$/);
  } finally {
    exported.mockRestore();
  }
});

test("a droplet without a `leave` that stays is not removed", async () => {
  const update = await runUpdate(programOf(withVolume("a")), { last: await killedInJoin(withVolume("a")) });
  expect(sentTo(update, "demo-record-placement").UNRECORDED).toBe("[]");
  expect(sentTo(update, "demo-record-protection").UNRECORDED).toBeUndefined();
});

test("the reserved IP moves to an existing host only after that host has reconciled the managers", async () => {
  const assignmentIn = ({ resources }: Update) =>
    resources.find(({ type }) => type.endsWith(":ReservedIpAssignment"));
  const last = await runUpdate(programOf({}));
  expect(assignmentIn(last)?.dependencies).not.toContain("Command demo-manager-reconcile");

  const program = programOf({ managers: { count: 3, skip: [0] } });
  const preview = await runUpdate(program, { last, preview: true });
  const update = await runUpdate(program, { last });
  expect(assignmentIn(update)?.dependencies).toContain("Command demo-manager-reconcile");
  expect(planViolations(preview, update)).toEqual([]);
});
