/** A refused `restart`, `rollback` or `run` changes nothing. */
import { Manager } from "../../../commands/remote/manager";
import type { Request } from "../../../commands/remote/requests";
import { SCRIPTS } from "../helpers/fake-host";
import { sessionOn } from "../helpers/fake-session";
import { expectRefusal } from "../helpers/refusal";
import { released, Shop, withMigrations } from "../helpers/released-stack";

const EXTRA_REPLICA = "digitalocean-swarm.extra-replica";
const ROLLBACK = { action: "rollback", stack: "shop", who: "Ada" } as const;
const restart = (name: string, force = false): Request => ({
  action: "restart",
  name,
  force,
  address: "",
  http_ranges: [],
});

function specOf({ specs }: Shop, name: string) {
  const spec = specs.all.get(name)?.Spec;
  if (!spec) throw new Error(`there is no service ${name}`);
  return spec;
}

/** Returns a stack with two releases, and with the extra replica that a killed deployment has left. */
async function interruptedShop(): Promise<Shop> {
  const shop = await released(withMigrations(1), withMigrations(2));
  const spec = specOf(shop, "shop_worker");
  spec.Labels[EXTRA_REPLICA] = JSON.stringify({ replicas: 1, placement: spec.TaskTemplate.Placement });
  spec.Mode = { Replicated: { Replicas: 2 } };
  return shop;
}

const expectRefused = (shop: Shop, reason: RegExp, request: Request, ...answers: string[]) =>
  expectRefusal(shop.host, reason, () => shop.command(request, ...answers));

test("a restart that would lose files leaves even an extra replica, which an accepted restart removes", async () => {
  const shop = await interruptedShop();
  const findings = [{ kind: "a database", path: "/state/notes", folder: "/state" }];
  shop.host.engine.nodeId = "manager-0";
  shop.host.engine.asks.answers.set("web-0", (name, [subjects]) =>
    /^(scan|save)/.test(name) ? (subjects as object[]).map(subject => ({ subject, findings })) : {},
  );
  await expectRefused(shop, /would lose files/, restart("shop_worker"));

  expect(await shop.command(restart("shop_worker", true))).toContain('"error": ""');
  expect(specOf(shop, "shop_worker").Mode).toEqual({ Replicated: { Replicas: 1 } });
});

test("the other refusals of a restart, a rollback and a one-off", async () => {
  const shop = await interruptedShop();
  await expectRefused(shop, /it is a job or a one-off/, restart("shop_migrate"));
  await expectRefused(shop, /has just been removed/, restart("shop_gone"));
  await expectRefused(shop, /was not rolled back.*9/, { ...ROLLBACK, to: 9 }, "go");
  await expectRefused(shop, /`--include` takes one of/, { ...ROLLBACK, include: ["db"] }, "go");
  await expectRefused(shop, /nothing that can be rolled back differs/, { ...ROLLBACK, to: 2 }, "go");
  // The user declines the question.
  await expectRefused(shop, /"warnings": \[.*\]\}\n$/, ROLLBACK);
  await expectRefused(shop, /shop_web is a service/, { action: "run", name: "shop_web" });
  await expectRefused(shop, /is not a job/, { action: "dismiss", name: "shop_web" });

  await shop.rollBack();
  expect(specOf(shop, "shop_worker").Labels).not.toHaveProperty([EXTRA_REPLICA]);
  await expectRefused(shop, /failed or was rolled back/, { action: "run", name: "shop_migrate" });

  await shop.host.heldLock("swarm-stacks/shop");
  await expectRefused(shop, /is being changed/, restart("shop_web"));
});

test.each([
  ["no", false],
  ["a", true],
])(
  "a rollback that becomes impossible during its question, with %s running deployment",
  async (_, isDeploying) => {
    const shop = await interruptedShop();
    if (isDeploying) await shop.host.heldLock("swarm-stacks/shop");
    const progress: string[] = [];
    const session = await sessionOn(shop.host, line => void progress.push(line));

    await Manager.with(session, { ...ROLLBACK, to: 1 }, async manager => {
      expect(await manager.response()).toMatchObject({ takesOver: isDeploying });
      shop.specs.remove("shop_web");
      await expectRefusal(shop.host, /shop_web, which has been removed/, () => manager.response("go"));
    });
    expect(progress).toEqual([]);
  },
);

/** Starts a run of each job in `sys.argv`, as the timer does. */
const START_RUNS = `
import dataclasses, sys, time
from jobs.runs import inspect_jobs, job_of, start
for name in sys.argv[1:]:
    job = job_of(inspect_jobs(""), name)
    start("", job, dataclasses.replace(job.history, started=time.time()))`;

test("a job that may not start leaves the ended run of another job to the timer", async () => {
  const shop = new Shop();
  for (const [name, manual] of Object.entries({ nightly: false, dump: true, ended: true }))
    shop.specs.add(name, {
      stack: "shop",
      labels: { "digitalocean-swarm.job": JSON.stringify({ manual }) },
      mode: { Replicated: { Replicas: 0 } },
    });
  shop.host.write("start.py", START_RUNS);
  const { stderr } = await shop.host.bash(["-c", "python3 start.py dump ended"], "", { PYTHONPATH: SCRIPTS });
  expect([stderr, shop.specs.placesOf("dump")]).toEqual(["", []]);
  const run = [...shop.specs.all.keys()].find(name => name.startsWith("ended-run")) ?? "";
  Object.assign(specOf(shop, run).TaskTemplate, { RestartPolicy: { Condition: "none" } });
  shop.specs.placesOf(run);
  for (const task of shop.specs.tasks.filter(({ ServiceID }) => ServiceID === run))
    Object.assign(task, { DesiredState: "shutdown", Status: { State: "complete" } });

  await expectRefused(shop, /only its schedule starts it/, { action: "run", name: "nightly" });
  await expectRefused(shop, /dump is running already/, { action: "run", name: "dump" });
});
