import { stackInput } from "../stack-input";
import { composeFile } from "./compose";
import { findEdit, KINDS, type Situation } from "./edits";
import { START } from "./model";
import { Namespace } from "./namespace";
import { chooseEdit, draws, nodeSteps, nodeStepText, parseNodeStep } from "./plan";

const WORKERS = ["worker-0", "worker-1"];
const NODES = ["manager-0", ...WORKERS];

/** Returns the edits of a seed if each is accepted, unless its release is broken. */
async function editsOf(seed: number, count: number) {
  let situation: Situation = { files: { a: START }, nodes: NODES, nodeOf: () => "worker-0" };
  return (await draws(seed, count)).map(draw => {
    const before = situation;
    const edit = chooseEdit(before, draw);
    if (!Object.values(edit.file.services).some(({ fault }) => fault))
      situation = { ...before, files: { ...before.files, [edit.stack]: edit.file } };
    return { before, edit };
  });
}

const textsOf = async (seed: number, count: number) =>
  (await editsOf(seed, count)).map(({ edit }) => edit.text);
let sample: Awaited<ReturnType<typeof editsOf>>;
beforeAll(async () => {
  sample = (await Promise.all([1, 2, 3, 4, 5, 6, 11].map(seed => editsOf(seed, 50)))).flat();
});

test("a seed decides its edits, however many there are", async () => {
  expect(await textsOf(1, 20)).toEqual((await textsOf(1, 30)).slice(0, 20));
  expect(await textsOf(1, 20)).not.toEqual(await textsOf(2, 20));
});

test("seven seeds have every kind of edit", () => {
  const unused = KINDS.filter(
    kind => !sample.some(({ before, edit }) => kind.edits(before).some(({ text }) => text === edit.text)),
  );
  expect(unused.map(({ name }) => name)).toEqual([]);
});

test("the text of an edit is enough to replay it", () => {
  for (const { before, edit } of sample) {
    expect(parseNodeStep(edit.text)).toBeUndefined();
    expect(findEdit(before, edit.text)).toEqual(edit);
  }
});

test("each edit but a restart changes the compose file, and the reader accepts the result", () => {
  const namespace = new Namespace(1);
  for (const { before, edit } of sample) {
    const [previous, file] = [before.files[edit.stack], composeFile(namespace, edit.stack, edit.file)];
    if (edit.incident?.kind === "restart") continue;
    expect(file).not.toEqual(previous && composeFile(namespace, edit.stack, previous));
    expect(() => stackInput(namespace.stack(edit.stack), file)).not.toThrow();
  }
});

test.each([1, 2, 3])(
  "seed %i drains only workers, and ends each drain before an engine restarts",
  async seed => {
    const steps = [...(await nodeSteps(seed, 50, NODES, WORKERS))]
      .sort(([x], [y]) => x - y)
      .map(([, step]) => step);
    expect(steps.map(nodeStepText).join()).toMatch(/^(drain worker-\d,activate,restart \S+?-\d,?){2}$/);
    expect(steps.map(step => parseNodeStep(nodeStepText(step)))).toEqual(steps);
  },
);
