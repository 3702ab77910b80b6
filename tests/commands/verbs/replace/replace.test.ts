import { existsSync, rmSync } from "node:fs";

import { readState } from "../../../../commands/pulumi/state";
import { batchesOf, PLAN_FILE, replace, resumeOrCreatePlan } from "../../../../commands/verbs/replace/plan";
import { FakePrograms } from "../../helpers/fake-programs";
import { CLUSTER } from "../../helpers/fixtures";

/**
 * A fake of pulumi that keeps each droplet's ID in a file. `up --replace URN` gives a droplet another ID, and fails at the URN
 * that is in the file `broken`.
 */
const PULUMI = `
case "$1 $2" in
"stack export")
  printf '{"deployment":{"resources":['
  comma=
  for file in "$DIR"/urn:*; do
    printf '%s{"type":"digitalocean:index/droplet:Droplet","urn":"%s","id":"%s"}' "$comma" "\${file##*/}" "$(cat "$file")"
    comma=,
  done
  printf ']}}' ;;
"up "*)
  while [ $# -gt 0 ]; do
    if [ "$1" = --replace ]; then
      if [ "$2" = "$(cat "$DIR/broken")" ]; then exit 1; fi
      printf "new%s" "$(cat "$DIR/$2")" >"$DIR/$2.new"
      mv "$DIR/$2.new" "$DIR/$2"
    fi
    shift
  done ;;
esac`;
const UP = "pulumi up --yes --skip-preview --stack dev";

let fake: FakePrograms;
beforeEach(() => {
  fake = new FakePrograms({ pulumi: PULUMI });
  fake.write("broken", "");
  for (const { name, dropletId = "" } of CLUSTER.nodes) fake.write(`urn:pulumi:dev::${name}`, dropletId);
});
afterEach(() => fake.remove());

/** Replaces a node or a pool, and returns the `pulumi up` commands that ran. */
async function run(target: string, parallel = 1, moveData = () => Promise.resolve(false)): Promise<string[]> {
  await replace(
    resumeOrCreatePlan(CLUSTER, await readState({ stack: "dev" }), target),
    { stack: "dev" },
    parallel,
    moveData,
  );
  return ups();
}
const ups = () => fake.calls().filter(call => call.startsWith("pulumi up"));

test("managers are replaced one by one, whatever `parallel` is; workers are replaced in batches", async () => {
  expect(await run("manager", 2)).toEqual([0, 1, 2].map(i => `${UP} --replace urn:pulumi:dev::manager-${i}`));
  expect(await run("web", 2)).toEqual([
    `${UP} --replace urn:pulumi:dev::web-0 --replace urn:pulumi:dev::web-1`,
  ]);
  expect(existsSync(PLAN_FILE)).toBe(false);
});

test("a replacement stops at the first node that fails, and continues there when it is run again", async () => {
  fake.write("broken", "urn:pulumi:dev::manager-1");
  await expect(run("manager")).rejects.toThrow(
    /^the replacement of manager-1 failed.*run `digitalocean-swarm replace manager` again/,
  );
  expect(ups()).toHaveLength(2);
  await expect(run("web")).rejects.toThrow(/replacement of manager is unfinished/);

  fake.write("broken", "");
  // The interrupted batch is finished first.
  const rest = [UP, ...[1, 2].map(i => `${UP} --replace urn:pulumi:dev::manager-${i}`)];
  expect(await run("manager")).toEqual(rest);
  expect(existsSync(PLAN_FILE)).toBe(false);
});

test("if `up` refuses to remove a node, its data is moved, and `up` runs again", async () => {
  fake.write("broken", "urn:pulumi:dev::web-0");
  const moveData = () => {
    fake.write("broken", "");
    return Promise.resolve(true);
  };
  expect(await run("web-0", 1, moveData)).toEqual([`${UP} --replace urn:pulumi:dev::web-0`, UP]);
});

test("if the move fails, the replacement stops and says why", async () => {
  fake.write("broken", "urn:pulumi:dev::web-0");
  await expect(run("web", 1, () => Promise.reject(new Error("it is down")))).rejects.toThrow(
    /run `digitalocean-swarm replace web` again[^]*it is down/,
  );
  expect(ups()).toHaveLength(1);
});

test("an unknown node or pool is named before anything is replaced", async () => {
  await expect(run("db")).rejects.toThrow(/no pool and no node "db"; choose one of manager, web, manager-0/);
  fake.write("urn:pulumi:dev::web-0", "other");
  await expect(run("web-0")).rejects.toThrow(/no droplet for web-0: run `pulumi up --refresh`/);
  expect([ups(), existsSync(PLAN_FILE)]).toEqual([[], false]);
});

test("if Pulumi refuses the first batch, no plan stays that would block another replacement", async () => {
  fake.write("broken", "urn:pulumi:dev::manager-0");
  await expect(run("manager")).rejects.toThrow(/replacement of manager-0 failed/);
  expect([ups().length, existsSync(PLAN_FILE)]).toEqual([1, false]);
  expect(await run("web-0")).toEqual([`${UP} --replace urn:pulumi:dev::web-0`]);
});

test("a first batch that fails halfway keeps its plan", async () => {
  fake.write("broken", "urn:pulumi:dev::web-1");
  await expect(run("web", 2)).rejects.toThrow(/replacement of web-0, web-1 failed/);
  expect(existsSync(PLAN_FILE)).toBe(true);
});

test("a replacement that began in one stack is not finished in another", async () => {
  fake.write("broken", `urn:pulumi:dev::manager-1`);
  await expect(run("manager")).rejects.toThrow(/replacement of manager-1 failed/);
  for (const { name } of CLUSTER.nodes) rmSync(fake.at(`urn:pulumi:dev::${name}`));
  fake.write("urn:pulumi:prod::manager-0", "1");
  await expect(run("manager")).rejects.toThrow(
    /in the stack dev is unfinished.*run `digitalocean-swarm --stack dev replace manager` first/,
  );
  expect(ups()).toHaveLength(2);
});

test("a manager is never in one batch with a worker", () => {
  const node = (name: string, role: string) => ({ name, role, urn: name, dropletId: "1" });
  const batches = batchesOf(
    [node("a", "manager"), node("b", "worker"), node("c", "worker"), node("d", "worker")],
    2,
  );
  expect(batches.map(batch => batch.map(({ name }) => name).join(""))).toEqual(["a", "bc", "d"]);
});
