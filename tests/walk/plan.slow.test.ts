import * as fc from "fast-check";

import { sampling } from "../sampling";
import { faultsOf } from "../unit/helpers/cluster";
import { hasQuorum, type Model, START } from "./model";
import { find, plan, sensible } from "./plan";
import { wayOut } from "./ups";

const seeds = fc.integer({ min: 1, max: 1e6 });
const LENGTH = 25;
const SOME = sampling(30);

/** Returns the models that a walk leads through. */
function modelsOf(walk: readonly string[]): Model[] {
  let model = START;
  return walk.map(text => {
    const step = find(model, text);
    if (!step) throw new Error(`"${text}" makes no sense here`);
    return (model = step.next);
  });
}

test("a seed gives the same walk each time, and another seed another one", async () => {
  expect(await plan(7, LENGTH)).toEqual(await plan(7, LENGTH));
  expect(await plan(8, LENGTH)).not.toEqual(await plan(7, LENGTH));
});

test("every configuration is sound, and only a step that deletes managers ends the quorum and raises the generation", async () => {
  await fc.assert(
    fc.property(seeds, async seed => {
      const walk = await plan(seed, LENGTH);
      modelsOf(walk).forEach((model, i) => {
        expect(faultsOf("swarm", { region: "fra1", ...wayOut(model).asked })).toEqual([]);
        if (hasQuorum(model)) return;
        const sinceLast = walk.slice(0, i + 1).filter(text => text.startsWith("delete the droplets of all"));
        expect(sinceLast).not.toEqual([]);
        expect(wayOut(model).asked.swarm.generation).toBeGreaterThan(model.asked.swarm.generation);
      });
    }),
    SOME,
  );
});

test("if steps are left out of a walk, the possible ones of the rest can be walked", async () => {
  const some = fc.array(fc.boolean(), { minLength: LENGTH, maxLength: LENGTH });
  await fc.assert(
    fc.property(seeds, some, async (seed, taken) => {
      const numbered = (await plan(seed, LENGTH)).map((text, i) => ({ number: i + 1, text }));
      const rest = sensible(numbered.filter((_, i) => taken[i]));
      expect(() => modelsOf(rest.map(({ text }) => text))).not.toThrow();
      expect(sensible(numbered)).toEqual(numbered);
    }),
    SOME,
  );
});
