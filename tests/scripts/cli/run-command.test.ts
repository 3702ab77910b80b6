/** The manager's part of `run SERVICE COMMAND`, and how the other scripts treat its container. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";

import { Manager } from "../../../commands/remote/manager";
import { SCRIPTS } from "../helpers/fake-host";
import { sessionOn } from "../helpers/fake-session";
import { deploy } from "../helpers/fake-stacks";
import { expectRefusal } from "../helpers/refusal";
import { released, type Shop, web, withMigrations } from "../helpers/released-stack";
import { talk } from "../helpers/talk";

const CONNECTED_TO = "digitalocean-swarm.connected-to";
const REMOVED = "a restore of its data, the removal of its stack, or `docker service rm` has removed it";
const REQUEST = { action: "run-command", name: "shop_web" } as const;

const runsOf = ({ specs }: Shop) =>
  [...specs.all.values()].map(({ Spec }) => Spec).filter(({ Labels }) => CONNECTED_TO in Labels);

/** Calls `act` while the container of a command runs. `script` is the process on the manager. */
async function duringRun(
  shop: Shop,
  act: (manager: Manager, script: ChildProcess) => Promise<void>,
): Promise<void> {
  const session = await sessionOn(shop.host);
  const start = jest.spyOn(session.ssh, "start");
  await Manager.with(session, REQUEST, async manager => {
    expect(await manager.response()).toMatchObject({ container: expect.stringMatching(/./) as string });
    await act(manager, start.mock.results[0]?.value as ChildProcess);
  });
}

async function runTimer({ host }: Shop, isLeader: boolean): Promise<void> {
  const call = `remove_disconnected("timer", ${isLeader ? "True" : "False"})`;
  host.write("timer.py", `from jobs.connections import remove_disconnected\n${call}`);
  expect(await host.bash(["-c", "python3 timer.py"], "", { PYTHONPATH: SCRIPTS })).toMatchObject({ code: 0 });
}

test("a release leaves the container alone, `status` finds no problem, and the end removes it", async () => {
  const shop = await released(web(1, { volumes: ["files:/files"] }));
  const problems = async () =>
    (JSON.parse(await shop.command({ action: "status" })) as { violations: unknown }).violations;
  const before = await problems();

  await duringRun(shop, async manager => {
    const runs = structuredClone(runsOf(shop));
    expect(runs.map(run => run.TaskTemplate.ContainerSpec.Image)).toEqual([shop.web?.Image]);
    await shop.release(web(2, { volumes: ["files:/files"] }));
    expect(await problems()).toEqual(before);
    expect(JSON.parse(await shop.command({ action: "jobs" }))).toEqual({ jobs: [], removedJobs: [] });
    await runTimer(shop, true);

    expect(runsOf(shop)).toEqual(runs);
    expect(await manager.response("done")).toEqual({ interruption: "" });
  });
  expect(runsOf(shop)).toEqual([]);
});

test("releases keep a network that only the container uses, and the next release removes it", async () => {
  const shop = await released(web(1));
  const moved = async (version: number) => {
    const services = { web: { image: "built/app:1", environment: { version }, networks: ["back"] } };
    const { code, stderr } = await deploy(shop.host, { services, networks: { back: null } });
    expect([code, stderr]).toEqual([0, expect.any(String)]);
    return stderr;
  };
  await duringRun(shop, async () => {
    await moved(2);
    await moved(3);
    expect(shop.host.engine.objects.networks).toHaveProperty("shop_default");
  });
  expect(await moved(4)).toContain("removed the network shop_default");
});

test.each([
  ["the CLI's exit", (script: ChildProcess) => script.stdin?.end()],
  ["a shutdown of the manager", (script: ChildProcess) => script.kill("SIGTERM")],
])("%s removes the container", async (_, end) => {
  const shop = await released(web(1));
  await duringRun(shop, async (_manager, script) => {
    end(script);
    await once(script, "exit");
    expect(runsOf(shop)).toEqual([]);
  });
});

test("a silent connection removes the container", async () => {
  const shop = await released(web(1));
  // The script has both ends of its stdin, which therefore never ends.
  shop.host.write(
    "silent.py",
    `import os, sys
from cli import dialog, run_command
dialog.SILENCE_SECONDS = 1
sys.stdin = open(os.pipe()[0])
run_command.run_command("shop_web")`,
  );
  const { stdout, stderr } = await shop.host.bash(["-c", "python3 silent.py"], "", { PYTHONPATH: SCRIPTS });
  expect(stdout).toContain('"container"');
  expect(stderr).toContain("the connection was silent");
  expect(runsOf(shop)).toEqual([]);
});

test("the timer removes the container of a killed script, and only the leader that of a lost manager", async () => {
  const shop = await released(web(1));
  const kill = async (_: Manager, script: ChildProcess) => {
    script.kill("SIGKILL");
    await once(script, "exit");
  };
  await duringRun(shop, kill);
  expect(runsOf(shop)).toHaveLength(1);
  await runTimer(shop, false);
  expect(runsOf(shop)).toEqual([]);

  await duringRun(shop, kill);
  shop.host.node("other", { Role: "manager", Reachability: "reachable" });
  for (const { Labels } of runsOf(shop)) Labels[CONNECTED_TO] = "other";
  await runTimer(shop, true);
  Object.assign(shop.host.engine.nodes.get("other")?.Status ?? {}, { State: "down" });
  await runTimer(shop, false);
  expect(runsOf(shop)).toHaveLength(1);
  await runTimer(shop, true);
  expect(runsOf(shop)).toEqual([]);
});

test("the last reply says what has stopped the container", async () => {
  const shop = await released(web(1));
  await duringRun(shop, async manager => {
    for (const { Name } of runsOf(shop)) shop.specs.remove(Name);
    expect(await manager.response("done")).toEqual({ interruption: REMOVED });
  });
});

/** Returns the name of the run's service and the hostname of its node, whose disk then reports it as a writer. */
function asWriter(shop: Shop): { name: string; hostname: string } {
  const name = runsOf(shop)[0]?.Name ?? "";
  const hostname = `host-${shop.specs.placesOf(name).join()}`;
  const disk = { content: "files", containers: [{ name: "run", service: name, writes: true }] };
  shop.host.write("disks.json", JSON.stringify({ [hostname]: disk }));
  return { name, hostname };
}

test.each(["replicated", "global"])("a restore ends a command on the data of a %s service", async mode => {
  const shop = await released(web(1, { volumes: ["files:/files"], deploy: { mode } }));
  await duringRun(shop, async manager => {
    const { name, hostname } = asWriter(shop);
    const restore = (volume: string) =>
      talk(shop.host, { action: "stop-for-swap", places: { [hostname]: [volume] } }, "done");

    const { code, stderr, answers } = await restore("shop_files");
    expect({ code, stderr }).toMatchObject({ code: 0 });
    expect(answers[0]).toMatchObject({ [hostname]: { stopped: ["shop_web", name] } });
    expect(runsOf(shop)).toEqual([]);
    expect(await manager.response("done")).toEqual({ interruption: REMOVED });
  });
});

test("a restore of other data leaves a command alone, and an export says how to end it", async () => {
  const shop = await released(web(1, { volumes: ["files:/files"] }));
  await duringRun(shop, async () => {
    const places = {
      "host-web-0": ["shop_rows"],
      "host-web-1": ["shop_rows"],
      "host-manager-0": ["shop_rows"],
    };
    expect(await talk(shop.host, { action: "stop-for-swap", places }, "done")).toMatchObject({ code: 0 });

    const { name } = asWriter(shop);
    const { stderr } = await talk(shop.host, {
      action: "export",
      name: "shop_files",
      source: "",
      stop: true,
    });
    expect(stderr).toMatch(new RegExp(`a command of \`run\` .* \`docker service rm ${name}\``));
    expect(runsOf(shop)).toHaveLength(1);
  });
});

test("a container that cannot start is reported and removed", async () => {
  const shop = await released(web(1));
  shop.specs.fateOf = () => "rejected";
  expect(await shop.command(REQUEST)).toMatch(/the container did not start on .*: No such image/);
  expect(runsOf(shop)).toEqual([]);
});

test("a one-off of a rejected release, and a service without a node, are refused", async () => {
  const shop = await released(withMigrations(1), withMigrations(2));
  await shop.rollBack();
  const migrate = { ...REQUEST, name: "shop_migrate" };
  await expectRefusal(shop.host, /failed or was rolled back/, () => shop.command(migrate));
  expect(await shop.command({ ...migrate, force: true })).toContain('"container"');

  shop.specs.add("lost", { constraints: ["node.hostname==gone"] });
  await expectRefusal(shop.host, /no active node/, () => shop.command({ ...REQUEST, name: "lost" }));
});
