import type { Copy } from "../../../../commands/inspect/data";
import { Disk } from "../../../../commands/remote/disk";
import { Manager } from "../../../../commands/remote/manager";
import type { Origin } from "../../../../commands/remote/requests";
import type { Session } from "../../../../commands/remote/session";
import { reportingContents } from "../../../../commands/verbs/volumes/contents";
import { planSwap, replaceData, type Swap } from "../../../../commands/verbs/volumes/swap";

const NODES = ["a", "b"].map(name => ({ name, hostname: name }));
const SESSION = { cluster: { nodes: NODES } } as unknown as Session;
const SWAPS = NODES.map((node): Swap => ({
  backup: { name: `rows_${node.name}`, time: "Monday", size: 1, node: node.name, id: "", repository: "" },
  name: `rows_${node.name}`,
  kept: `kept_${node.name}`,
  disk: new Disk(SESSION, node.hostname),
  inner: [],
  outer: [],
}));

afterEach(() => jest.restoreAllMocks());

/** Restores a volume on each of two nodes. @param failing - The numbers of the downloads and swaps that fail, from 1. */
async function restore(...failing: number[]) {
  const steps: string[] = [];
  const lines: string[] = [];
  const origins: Record<string, Origin> = {};
  const session = { ...SESSION, report: (line: string) => void lines.push(line) };

  jest.spyOn(Manager, "with").mockImplementation((_session, request, talk) => {
    const response = () => Promise.resolve({ ...request, completed: [] });
    return talk({ response, finish: response } as unknown as Manager);
  });
  jest.spyOn(Manager, "request").mockImplementation((_session, request, host = "") => {
    if (request.action === "record-origins")
      for (const origin of request.origins) origins[origin.name] = origin;
    else if (failing.includes(steps.push(`${request.action} ${host}`)))
      return Promise.reject(new Error("no connection"));
    return Promise.resolve({ formerDoubts: { rows_a: ["dump"] } });
  });

  const done = reportingContents(session, contents => replaceData(session, SWAPS, {}, contents));
  await (failing.length > 0 ? expect(done).rejects.toThrow("no connection") : done);
  return { steps, origins, printed: lines.join("\n") };
}

test("a restore downloads everything before it swaps, and marks the former files", async () => {
  const { steps, origins, printed } = await restore();
  expect(steps).toEqual(["fetch a", "fetch b", "swap a", "swap b"]);
  expect(origins).toEqual({
    rows_a: { name: "rows_a" },
    rows_b: { name: "rows_b" },
    kept_a: { name: "kept_a", spare: "the former files of rows_a", doubts: ["dump"] },
    kept_b: { name: "kept_b", spare: "the former files of rows_b" },
  });
  expect(printed).not.toContain("has not finished");
});

test("if the second node fails, the first is swapped back", async () => {
  const { steps, origins } = await restore(4);
  expect(steps.slice(2)).toEqual(["swap a", "swap b", "swap a"]);
  expect(origins.kept_b?.spare).toMatch(/^either/);
  expect(origins.rows_b?.isPending).toBe(true);
});

test.each([
  [[2], /rows_a is unchanged\n.*kept_a holds the backup.*\n.*rows_b is unchanged\n.*kept_b may hold a part/],
  [[3], /rows_a holds either.*\n.*Keep it.*\n.*rows_b is unchanged\n.*kept_b holds the backup/],
  [[4], /rows_a is unchanged\n.*kept_a holds the backup.*\n.*rows_b holds either/],
  [[4, 5], /rows_a holds either.*\n.*Keep it.*\n.*rows_b holds either/],
])("if the steps %j fail, the restore says what each volume contains", async (failing, text) =>
  expect((await restore(...failing)).printed).toMatch(text),
);

test.each([
  ["incomplete", true],
  ["current", false],
])("a restore continues in the %s copy of an earlier restore: %s", async (state, isContinued) => {
  const [{ disk, backup, name }] = SWAPS as [Swap];
  const earlier = { name: "rows_a-20200101T000000Z", hostname: "a", state } as Copy;
  expect((await planSwap(disk, backup, name, [earlier])).kept === earlier.name).toBe(isContinued);
});
