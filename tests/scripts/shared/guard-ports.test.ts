import { FakeHost } from "../helpers/fake-host";
import { JOIN } from "../helpers/join-input";
import { listen } from "../helpers/machine";

const UNIT = "units/digitalocean-swarm-guard.service";
const unitWith = (host: FakeHost, ports: string) =>
  `[Service]\nType=oneshot\nExecStart=${host.path("bin/guard")} ${ports}\n[Install]\nWantedBy=multi-user.target\n`;

function bootedWith(ports: string): FakeHost {
  const host = new FakeHost().install("guard");
  return host.write(UNIT, unitWith(host, ports));
}
const join = async (host: FakeHost) => host.run("join", { ...JOIN, MANAGERS: (await listen()).address });
const guardCalls = (host: FakeHost) => host.calls().filter(call => call.startsWith("guard"));

test.each(["2377 5789", "3377 4789"])(
  "a host that has booted with the ports %s guards the swarm's ports once it joins",
  async ports => {
    const host = bootedWith(ports);
    expect(await join(host)).toMatchObject({ code: 0 });
    expect([guardCalls(host), host.read(UNIT)]).toEqual([["guard 2377 4789"], unitWith(host, "2377 4789")]);
  },
);

test("the right rules stay as they are", async () => {
  const host = bootedWith("2377 4789");
  expect([(await join(host)).code, guardCalls(host)]).toEqual([0, []]);
});

test("a host whose rules cannot be changed does not join, and the next run tries again", async () => {
  const host = bootedWith("2377 5789").write("fail-guard", "");
  expect([(await join(host)).code, host.engine.joins]).toEqual([1, []]);
  expect(host.read(UNIT)).toBe(unitWith(host, "2377 5789"));
});
