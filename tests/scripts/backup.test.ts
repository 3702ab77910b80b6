import { existsSync, statSync, utimesSync } from "node:fs";

import type { Inputs } from "../../components/swarm/commands/script";
import { FakeHost, type Outcome } from "./helpers/fake-host";

const SETTINGS = "etc/backup.json";
const TIMER = "units/digitalocean-swarm-backup.timer";
const SERVICE = "units/digitalocean-swarm-backup.service";
const ON = { WANTED: "on", CHANGE: "", SCHEDULE: "daily", SETTINGS: '{"storage": "secret"}' } as const;
const OFF = { WANTED: "off", CHANGE: "" } as const;

const host = () =>
  new FakeHost().install("systemctl").install("systemd-analyze").install("age").write("units/.keep", "");
const run = (on: FakeHost, words: Inputs["backup"] = ON): Promise<Outcome> =>
  on.run("backup", words, { node: "manager-0" });
const systemctl = (on: FakeHost) => on.calls().filter(call => call.startsWith("systemctl"));

test("backups are taken on the schedule, and root alone can read the credentials", async () => {
  const here = host();
  expect(await run(here)).toMatchObject({ code: 0, stderr: "manager-0: takes backups: daily\n" });
  expect(here.read(TIMER)).toContain("\nOnCalendar=daily\n");
  expect(here.read(SERVICE)).toMatch(/^ExecStart=python3 -ES \/.*\/take-backup\.py manager-0$/m);
  expect(here.read(SERVICE)).toContain(`\nStandardInput=file:${here.path(SETTINGS)}\n`);
  expect(here.read(SERVICE)).toContain("\nExecStopPost=-systemctl kill --signal=SIGCONT docker.service\n");
  expect(here.read(SETTINGS)).toBe('{"storage": "secret"}\n');
  expect(statSync(here.path(SETTINGS)).mode & 0o77).toBe(0);
  expect(here.read(TIMER.replace("/", "/timers.target.wants/"))).toBe(here.read(TIMER));
  expect(systemctl(here)).toContain("systemctl restart digitalocean-swarm-backup.timer");
});

test("the timer's file is written only if its schedule changes", async () => {
  const here = host();
  await run(here);
  const changed = () => statSync(here.path(TIMER)).mtimeMs;
  utimesSync(here.path(TIMER), 1, 1);
  await run(here);
  expect(changed()).toBe(1000);
  await run(here, { ...ON, SCHEDULE: "hourly" });
  expect(changed()).toBeGreaterThan(1000);
});

test("nothing is left of backups that are turned off, and a second run only renews the timer of jobs", async () => {
  const here = host();
  await run(here);
  expect(await run(here, OFF)).toMatchObject({ code: 0 });
  for (const file of [TIMER, SERVICE, SETTINGS])
    expect([file, existsSync(here.path(file))]).toEqual([file, false]);
  const calls = systemctl(here).length;
  expect(await run(here, OFF)).toEqual({ code: 0, stdout: "", stderr: "" });
  expect(systemctl(here).slice(calls)).toEqual([
    "systemctl daemon-reload",
    "systemctl restart digitalocean-swarm-minute.timer",
  ]);
});

test("a schedule that systemd does not accept is refused, and the error names the argument", async () => {
  const here = host().write("fail-systemd-analyze", "");
  const { code, stderr } = await run(here);
  expect(code).toBe(1);
  expect(stderr).toMatch(/error: backup.schedule: "daily" is not a time that systemd knows/);
  expect(existsSync(here.path(SETTINGS))).toBe(false);
});

describe("a host without age", () => {
  test("installs it with apt, even if another program holds apt's lock at first", async () => {
    const here = host().uninstall("age");
    here.write("troubles/1", "E: Could not get lock /var/lib/apt/lists/lock\n").install("apt-get", "apt-get");
    const { code, stderr } = await run(here);
    expect({ code, stderr }).toEqual({
      code: 0,
      stderr: "manager-0: installing age, which encrypts backups\nmanager-0: takes backups: daily\n",
    });
    expect(
      here
        .calls()
        .filter(call => call.startsWith("apt-get"))
        .at(-1),
    ).toMatch(/ install .* age$/);
  });

  test("installs it although a third-party source has an invalid signature", async () => {
    const here = host().uninstall("age").install("apt-get", "apt-get");
    here.write("etc/apt/sources.list", "deb [signed-by=/missing.gpg] https://agent.example/apt main main\n");
    expect(await run(here)).toMatchObject({ code: 0 });
    expect(here.calls()).toContainEqual(expect.stringMatching(/^apt-get .* install .* age$/));
  });

  test("says why it could not be installed", async () => {
    const here = host().uninstall("age").install("apt-get");
    here.write("fail-apt-get", "E: Unable to locate package age\n");
    const { code, stderr } = await run(here);
    expect(code).toBe(1);
    expect(stderr).toMatch(/error: age, .* could not be installed: E: Unable to locate package age \n$/);
  });

  test("says what to install if it has no apt", async () => {
    expect((await run(host().uninstall("age"))).stderr).toMatch(/error: the program age, .*: install it/);
  });
});
