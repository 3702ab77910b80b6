import { NO_LEADER, refuse } from "./helpers/engine-objects";
import { FakeHost } from "./helpers/fake-host";
import { JOIN, joinedAs, TOKEN } from "./helpers/join-input";
import { listen, nobody } from "./helpers/machine";

const joined = (host: FakeHost) => host.calls().filter(call => /^curl .*swarm\/join$/.test(call));

/** The addresses of two managers that answer. */
let one: string;
let other: string;
beforeAll(async () => {
  one = (await listen()).address;
  other = (await listen()).address;
});
const join = (host: FakeHost, more: Partial<typeof JOIN> = {}) =>
  host.run("join", { ...JOIN, MANAGERS: one, ...more });

describe("an inactive host", () => {
  test("skips a dead first peer, and reports its node ID", async () => {
    const host = new FakeHost();
    const outcome = await join(host, { MANAGERS: `${await nobody()} ${one}` });
    expect(outcome).toEqual({
      code: 0,
      stdout: joinedAs("joined-node"),
      stderr: `web-0: joining through ${one}\n`,
    });
    // `docker info` costs the engine more than all other requests of a join together.
    expect(host.calls().filter(call => call.startsWith("docker info"))).toHaveLength(1);
  });

  test.each(["drain", "pause"] as const)(
    "joins with the availability %s, so it never gets a task",
    async AVAILABILITY => {
      const host = new FakeHost();
      await join(host, { AVAILABILITY });
      expect(JSON.parse(host.engine.joins.join())).toMatchObject({ Availability: AVAILABILITY });
    },
  );

  test("does not join as the first manager if another manager responds at its address", async () => {
    const host = new FakeHost();
    const { stderr } = await join(host, { IS_FIRST: "true", ROLE: "manager", ADVERTISE: other });
    expect(stderr).toContain(
      `error: has not joined, because another host responds at its address, ${other}.`,
    );
    expect(host.engine.changes).toEqual([]);
  });

  test("tries the next peer when one refuses, and says why it was refused", async () => {
    const host = new FakeHost();
    host.engine.when(/join$/, times => (times === 1 ? refuse("node is no manager", 503) : undefined));
    const { code, stderr } = await join(host, { MANAGERS: `${one} ${other}` });
    expect(code).toBe(0);
    expect(stderr).toBe(
      `web-0: joining through ${one}\nweb-0: {"message":"node is no manager"}\nweb-0: joining through ${other}\n`,
    );
  });

  test("gives up in time when no peer responds, and names them", async () => {
    const host = new FakeHost();
    const MANAGERS = `${await nobody()} ${await nobody()}`;
    const { code, stdout, stderr } = await join(host, { JOIN_SECONDS: 1, MANAGERS });
    expect([code, stdout, host.engine.changes]).toEqual([1, "", []]);
    expect(stderr).toBe(
      `web-0: error: could not join within 1 s: no manager of swarm the-cluster answered at: ${MANAGERS}. Check that this host can reach those addresses. Run 'digitalocean-swarm status', which shows the managers' problems. If half of the managers or more are permanently lost, raise swarm.generation by one\n`,
    );
  });

  test.each([
    [
      "the swarm has no leader",
      NO_LEADER,
      2,
      /could not join within 1 s, because the manager sees no leader\. Run 'digitalocean-swarm status'/,
    ],
    // The second manager is not asked: it would give the same certificate.
    [
      "a clock is wrong",
      refuse("certificate (1 - id) not valid before Thu: x509: has expired or is not yet valid: ", 503),
      1,
      /error: could not join within 1 s, as the clock of this host or of a manager is wrong/,
    ],
    [
      "every peer refuses",
      refuse("rpc error: no route", 503),
      2,
      /error: could not join within 1 s: \{"message":"rpc error: no route"\}\n$/,
    ],
  ])("gives up in time, and says why: %s", async (_, joinAnswer, asked, said) => {
    const host = new FakeHost().is({ joinAnswer });
    const { code, stderr } = await join(host, { JOIN_SECONDS: 1, MANAGERS: `${one} ${other}` });
    expect([code, joined(host).length]).toEqual([1, asked]);
    expect(stderr).toMatch(said);
  });

  test.each(["invalid join token", "remote CA does not match fingerprint"])(
    "says at once that the token is outdated: %s",
    async error => {
      const host = new FakeHost().is({ joinAnswer: refuse(error, 400) });
      const { code, stderr } = await join(host);
      expect(code).toBe(1);
      expect(stderr).toMatch(/error: the manager at .* refused the join token, .* Run 'pulumi up' again/);
      expect(joined(host)).toHaveLength(1);
    },
  );

  test("waits for a join that continues in the background, and does not start a second", async () => {
    const host = new FakeHost();
    host.engine.when(/join$/, () => {
      host.is({ state: "pending" });
      return refuse("Timeout was reached before node joined.");
    });
    host.engine.when(/^docker info/, times => {
      if (times === 3) host.is({ state: "active", nodeId: "late-node" });
    });
    const { code, stdout, stderr } = await join(host);
    expect({ code, stdout }).toEqual({ code: 0, stdout: joinedAs("late-node") });
    expect(stderr).toMatch(/the join through .* continues in the background/);
    expect(joined(host)).toHaveLength(1);
  });

  test("is left as it is if it is a swarm member, but its engine cannot start the swarm", async () => {
    const host = new FakeHost().is({ state: "error", error: "no space left on device" });
    host.write("root/swarm/docker-state.json", `{"LocalAddr":"10.0.0.2","JoinInProgress":false}`);
    const { code, stderr } = await join(host);
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /error: is a swarm member, but its engine cannot start the swarm: no space left on device\. Nothing was changed\. /,
    );
    expect(host.engine.changes).toEqual([]);
  });

  test("counts as a member if its swarm state is `error` without a message", async () => {
    const host = new FakeHost().is({ state: "error", nodeId: "a-node" });
    expect(await join(host)).toMatchObject({ code: 0, stdout: joinedAs("a-node") });
    expect(host.engine.changes).toEqual([]);
  });

  test("leaves after a join that failed, and tries again", async () => {
    const host = new FakeHost().is({ state: "error", error: "certificate has expired" });
    host.write("root/swarm/docker-state.json", `{"LocalAddr":"10.0.0.2","JoinInProgress":true}`);
    const { code, stderr } = await join(host);
    expect(code).toBe(0);
    expect(stderr).toMatch(/the join failed: certificate has expired\n/);
    expect(host.engine.changes).toEqual(["leave", "join"]);
  });
});

describe("a member", () => {
  test("of another swarm is refused", async () => {
    const host = new FakeHost().manager("their-cluster");
    const { code, stdout, stderr } = await join(host);
    expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
    expect(stderr).toMatch(
      /error: this host is in swarm their-cluster, not in the-cluster, and was left unchanged\. .* run 'docker swarm leave --force'/,
    );
    expect(host.engine.changes).toEqual([]);
  });

  test("without a node ID is waited for, up to the time limit", async () => {
    const host = new FakeHost().is({ state: "active" });
    const { code, stderr } = await join(host, { JOIN_SECONDS: 1 });
    expect(code).toBe(1);
    expect(stderr).toMatch(/error: could not join within 1 s: the engine has no node ID/);
  });
});

describe("python3", () => {
  test("is needed on a manager, which says so at once", async () => {
    const host = new FakeHost().uninstall("python3");
    expect(await join(host, { ROLE: "manager" })).toEqual({
      code: 1,
      stdout: "",
      stderr:
        "web-0: error: a manager needs python3, 3.9 or newer, which this host (the-host) does not have: install it, then run 'pulumi up' again\n",
    });
    expect(host.engine.asked).toEqual([]);
    expect(await join(host)).toMatchObject({ code: 0, stdout: joinedAs("joined-node") });
  });

  test("is not needed on a worker, which then keeps its state after a join that may have failed", async () => {
    const host = new FakeHost().uninstall("python3").is({ state: "error", error: "certificate has expired" });
    host.write("root/swarm/docker-state.json", `{"LocalAddr":"10.0.0.2","JoinInProgress":true}`);
    const { code, stderr } = await join(host);
    expect([code, stderr]).toEqual([1, expect.stringContaining("Nothing was changed")]);
    expect(host.engine.changes).toEqual([]);
  });
});

describe("the token", () => {
  test.each([
    ["a join that succeeds", refuse("", 200), 0],
    ["a join that is refused", refuse("rpc error: A valid join token is necessary", 400), 1],
    ["a join that fails", refuse("", 0), 1],
  ])("is in no program's arguments, environment or output: %s", async (_, joinAnswer, expected) => {
    const host = new FakeHost().is({ joinAnswer });
    const { code, stdout, stderr } = await join(host, { JOIN_SECONDS: expected ? 1 : 15 });
    expect(code).toBe(expected);
    expect(host.engine.joins.join()).toContain(TOKEN);
    for (const seen of [stdout, stderr, host.read("calls"), host.read("environments")])
      expect(seen).not.toContain(TOKEN);
  });
});
