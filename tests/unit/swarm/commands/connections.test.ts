import * as pulumi from "@pulumi/pulumi";

import { isToBeRepeated } from "../../../../components/ssh/redial";
import { resultIn } from "../../../../components/swarm/commands/result";
import { publicKeyOf } from "../../../../components/testing/values";
import { makeCluster } from "../../helpers/cluster";
import { PROXY } from "../../helpers/invalid-arguments/access-cases";
import { COMMAND, type MockOptions, valueOf } from "../../helpers/mocks";

describe("connections", () => {
  test("every Command uses the given port, user and bastion, and runs with sudo at creation, update and deletion", async () => {
    const world = await makeCluster({ ssh: { port: 2222, user: "ops", proxy: PROXY } });
    for (const one of world.commands()) {
      const { perDialTimeout, dialErrorLimit, ...way } = one.inputs.connection as Record<string, unknown>;
      expect(way).toMatchObject({ port: 2222, user: "ops", privateKey: "PRIVATE-demo-ssh\n" });
      expect(way.proxy).toEqual({ ...PROXY, perDialTimeout, dialErrorLimit });
      expect(one.secrets).toContain("connection");
      const lines = ["create", "update", "delete"].flatMap(when => one.inputs[when] ?? []);
      for (const line of lines) expect(line).toMatch(/ &&\nsudo -n timeout \d+ /);
    }
    const { cluster } = world;
    expect(await valueOf(cluster.dockerHost)).toBe("ssh://ops@198.51.100.1:2222");
    expect(await valueOf(cluster.sshUser)).toBe("ops");
    expect(await valueOf(cluster.sshPort)).toBe(2222);
  });

  test("a user and a bastion may come from other resources; the bastion has root, port 22 and the nodes' key by default", async () => {
    const late = <T>(value: T) => pulumi.output(Promise.resolve(value));
    const world = await makeCluster({ ssh: { user: late("ops"), proxy: { host: late("192.0.2.1") } } });
    expect(world.get("demo-web-0-join").inputs).toMatchObject({
      create: expect.stringMatching(/ &&\nsudo -n timeout 1200 bash join\.sh web-0$/) as string,
      connection: {
        user: "ops",
        proxy: { host: "192.0.2.1", port: 22, user: "root", privateKey: "PRIVATE-demo-ssh\n" },
      },
    });
    expect(world.get("demo-web-0-leave").inputs.delete).toMatch(/ &&\nsudo -n timeout /);
    expect(String(world.get("demo-web-0").inputs.userData)).toContain('"name":"ops"');
  });

  test("every Command verifies its host, dials with limits and sends no variables", async () => {
    const world = await makeCluster({ timeouts: { ssh: 100 } });
    for (const one of world.commands()) {
      const pool = one.name.includes("-web-") && /-(join|update)$/.test(one.name) ? "web" : "manager";
      expect(one.type).toBe(COMMAND);
      expect(one.inputs.addPreviousOutputInEnv).toBe(false);
      expect(one.inputs.environment).toBeUndefined();
      expect(one.inputs.connection).toEqual({
        host: expect.stringMatching(/^(203\.0\.113\.|198\.51\.100\.1$)/) as string,
        port: 22,
        user: "root",
        privateKey: "PRIVATE-demo-ssh\n",
        hostKey: `${publicKeyOf(`demo-${pool}-host-key`)}\n`,
        perDialTimeout: 5,
        // `timeouts.ssh` does not change a Command that runs only on a change.
        dialErrorLimit: one.inputs.update === undefined ? 24 : 50,
      });
    }
  });
});

const BROKEN = "proxy: after 18 failed attempts: ssh: handshake failed: EOF";
test.each([
  ["a login that was broken off", [BROKEN], true],
  ["the fourth one", Array<string>(4).fill(BROKEN), true],
  ["the fifth one", Array<string>(5).fill(BROKEN), false],
  [
    "a script that failed with the same words",
    [`exited with status 1: running "a":\n${BROKEN}`, BROKEN],
    false,
  ],
])("whether a Command behind a bastion is repeated within five minutes: %s", (_what, errors, isRepeated) => {
  expect(isToBeRepeated(errors, 300)).toBe(isRepeated);
});

test("the output of a host's login shell is not part of a script's result", async () => {
  const sent = async (options: MockOptions) => {
    const swarm = { autolock: true, reconcile: "1", workerTokenRotation: 1 };
    const world = await makeCluster({ managers: { count: 1 }, swarm, dockerApi: {} }, options);
    return world.commands().map(({ name, inputs }) => [name, inputs]);
  };
  const plain = await sent({});
  expect(await sent({ shell: { before: "Welcome to web-0\n", after: "\nBye" } })).toEqual(plain);
  expect(await sent({ shell: { before: "Welcome: ", after: "" } })).toEqual(plain);
});

test.each(["", "SECRET", '{"worker": "SECRET', "$(id)", "id\nother worker"])(
  "if there is no response, the error says what to do, and quotes nothing: %j",
  printed => {
    const read = () => resultIn(printed, "node ID", "swarm-web-0-join");
    expect(read).toThrow(
      /^swarm-web-0-join: the host returned no node ID\. .*up --replace '\*\*::swarm-web-0-join'`$/,
    );
    expect(read).not.toThrow(/SECRET|id\n/);
  },
);
