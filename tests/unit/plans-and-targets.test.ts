import { programOf, SMALL } from "./helpers/edits";
import { outputsOfCluster, testPlansAndTargets } from "./helpers/partial-updates";
import { runUpdate } from "./helpers/updates";

testPlansAndTargets(SMALL);

test("`workers` lists a new worker that has joined, although another worker is pending", async () => {
  const last = await runUpdate(programOf(SMALL));
  const program = programOf({ ...SMALL, workers: { web: { count: 3 } } });
  const update = await runUpdate(program, {
    last,
    skips: ({ name }) => /web-2|reconcile|record-|stack/.test(name),
  });
  expect(outputsOfCluster(update).workers).toMatchObject([{ name: "web-0" }, { name: "web-1" }]);
});

test("a pending load balancer announces no interruption", async () => {
  const last = await runUpdate(programOf({ ...SMALL, ingress: "on the manager" }));
  const update = await runUpdate(programOf({ ...SMALL, ingress: "with a load balancer" }), {
    last,
    skips: () => true,
  });
  expect(update.warnings).toEqual([]);
});
