import { EDITS, programOf, type Settings } from "./edits";
import { keyOf, planViolations, runUpdate, type Update } from "./updates";

export function outputsOfCluster({ state }: Update) {
  const [, cluster] = Object.entries(state).find(([urn]) => urn.endsWith(":SwarmCluster::demo")) ?? [];
  return cluster?.outputs ?? {};
}

/** Tests `up --plan` and `up --target` for a new cluster with these settings, and for each kind of edit. */
export function testPlansAndTargets(settings: Settings): void {
  let last: Update;
  beforeAll(async () => {
    last = await runUpdate(programOf(settings));
  });

  test("a new cluster follows the plan of its preview", async () => {
    expect(planViolations(await runUpdate(programOf(settings), { preview: true }), last)).toEqual([]);
  });

  test.each([
    ["every resource", /./],
    ["the droplets and what needs them", /Droplet|command:remote|Assignment|Cert|LoadBalancer|DnsRecord/],
    ["the Commands", /command:/],
  ])("a new cluster gives no advice if Pulumi skips %s", async (_, types) => {
    const update = await runUpdate(programOf(settings), { skips: ({ type }) => types.test(type) });
    expect(update.warnings).toEqual([]);
    expect(update.list()).toEqual(last.list());
  });

  describe.each(Object.entries(EDITS))("%s", (_, edit) => {
    const program = programOf({ ...settings, ...edit(settings) });

    test("follows the plan of its preview", async () => {
      const preview = await runUpdate(program, { last, preview: true });
      expect(planViolations(preview, await runUpdate(program, { last }))).toEqual([]);
    });

    test("can stay pending: it causes no advice, keeps the outputs, and does not block a release", async () => {
      const preview = await runUpdate(program, { last, skips: () => true, preview: true });
      const update = await runUpdate(program, { last, skips: () => true });
      expect([...preview.warnings, ...update.warnings]).toEqual([]);

      const { workers, ...others } = outputsOfCluster(last);
      expect(outputsOfCluster(update)).toMatchObject(others);
      // A program cannot tell that Pulumi skips a deletion.
      expect(outputsOfCluster(update).workers).toEqual(
        edit(settings).workers?.web?.count === 0 ? [] : workers,
      );

      const isOfNewIngress = (name: string) => !settings.ingress && name.includes(" ingress");
      const needed = update.resources.filter(resource => keyOf(resource).includes("::shop-stack-"));
      const missing = needed
        .flatMap(({ dependencies }) => dependencies)
        .filter(name => !last.list().includes(name));
      expect(missing.filter(name => !isOfNewIngress(name))).toEqual([]);
    });
  });
}
