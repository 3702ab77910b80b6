/** When the program copies the proxy's certificates, and what waits for that copy. */
import { programOf, type Settings } from "../../helpers/edits";
import { CERTIFICATES } from "../../helpers/mock-cloud";
import { planViolations, runUpdate, type Update } from "../../helpers/updates";

const DIRECT: Settings = { managers: { count: 1 }, ingress: "on the manager" };
const replaced = (settings: Settings): Settings => ({ ...settings, managers: { count: 1, revision: "b" } });
const DEAD = { name: "the old manager", reason: "Connection timed out", isUnreachable: true };
const warningsOf = ({ warnings }: Update) => warnings.filter(warning => warning.includes("certificates"));

let last: Update;
beforeAll(async () => {
  last = await runUpdate(programOf(DIRECT));
});

test("the successor gets the certificates after its join, and before its labels, the reserved IP and its leave", async () => {
  const update = await runUpdate(programOf(replaced(DIRECT)), { last });
  const volume = "ingress_certificates";
  const { connection } = update.get("demo-manager-0-b-join").inputs as { connection: { host: string } };
  expect(update.moduleRuns).toMatchObject([
    { host: "198.51.100.1", values: { volume } },
    { host: connection.host, values: { volume, copy: CERTIFICATES } },
  ]);

  const registered = update.moduleRuns[1]?.registered;
  expect(registered).toContain("Command demo-manager-0-b-join");
  const later = [
    "Command demo-manager-reconcile",
    "ReservedIpAssignment demo-control",
    "Command demo-manager-0-b-leave",
  ];
  expect(update.list()).toEqual(expect.arrayContaining(later));
  expect(later.filter(resource => registered?.includes(resource))).toEqual([]);

  expect(JSON.stringify([update.resources, update.state, update.warnings])).not.toContain(CERTIFICATES.text);
  const preview = await runUpdate(programOf(replaced(DIRECT)), { last, preview: true });
  expect(preview.moduleRuns).toEqual([]);
  expect(planViolations(preview, update)).toEqual([]);
});

test("under the same name, the proxy starts with the node's labels, and the reserved IP waits for that proxy", async () => {
  // `replace` gives the node another droplet, so the state's `leave` is that of a former droplet.
  const [urn = "", leave] = Object.entries(last.state).find(([key]) => key.endsWith("manager-0-leave")) ?? [];
  const state = { ...last.state, [urn]: { outputs: { ...leave?.outputs, triggers: ["1", "former"] } } };
  const replace = (serves: boolean) =>
    runUpdate(programOf(DIRECT), { last: { ...last, state }, moduleResponse: { ...CERTIFICATES, serves } });

  const update = await replace(true);
  const wait = update.moduleRuns.find(({ module }) => module === "await_proxy");
  expect(wait?.registered).toContain("Command demo-manager-reconcile");
  expect(wait?.registered).not.toContain("ReservedIpAssignment demo-control");
  expect(update.warnings.join()).not.toContain("may not be ready");

  const late = await replace(false);
  expect(late.warnings.join()).toContain("may not be ready (it has served no site within 120 s)");
  expect(late.list()).toContain("ReservedIpAssignment demo-control");
});

test("an update that was interrupted after the join repeats the copy, and a finished update does not", async () => {
  const program = programOf(replaced(DIRECT));
  const finished = await runUpdate(program, { last });
  const isLeave = ([urn]: [string, unknown]) => urn.endsWith("-leave");
  const state = Object.fromEntries([
    ...Object.entries(finished.state).filter(entry => !isLeave(entry)),
    ...Object.entries(last.state).filter(isLeave),
  ]);
  expect((await runUpdate(program, { last: { ...finished, state } })).moduleRuns).toHaveLength(2);
  expect((await runUpdate(program, { last: finished })).moduleRuns).toEqual([]);
});

test("nothing is copied in a new cluster, for other nodes, or without an ingress", async () => {
  const plain = { managers: { count: 1 } };
  const updates = [
    last,
    await runUpdate(programOf({ ...DIRECT, managers: { count: 3 } }), { last }),
    await runUpdate(programOf(replaced(plain)), { last: await runUpdate(programOf(plain)) }),
  ];
  expect(updates.flatMap(({ moduleRuns }) => moduleRuns)).toEqual([]);
});

test("a dead predecessor only causes a warning", async () => {
  const update = await runUpdate(programOf(replaced(DIRECT)), { last, moduleFailure: DEAD });
  expect(warningsOf(update)).toEqual([
    expect.stringMatching(/timed out\), so the proxy on manager-0-b orders new/),
  ]);
  expect(update.list()).toContain("Command demo-manager-0-b-leave");
});

test("behind a load balancer, a replacement does not wait for the old manager", async () => {
  const balanced: Settings = { ...DIRECT, ingress: "with a load balancer" };
  const before = await runUpdate(programOf(balanced));
  expect((await runUpdate(programOf(replaced(balanced)), { last: before })).moduleRuns).toEqual([]);
});
