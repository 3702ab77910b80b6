import { Swarm, type SwarmNodeArgs, SwarmStack } from "../../../components";
import { WITH_DOCKER } from "../../../components/ssh/sudo";
import { isSecret, quiet, startRecording, valueOf } from "../helpers/mocks";

async function deploy(more: Partial<SwarmNodeArgs> = {}) {
  const world = await startRecording({ slow: ["rack-record-placement"] });
  const host = { hostname: "a", publicAddress: "192.0.2.1", privateAddress: "10.0.0.1" };
  const { access } = new Swarm("rack", {
    nodes: [{ name: "a", role: "manager", host, ...more }],
    ssh: { user: "admin", port: 2222, privateKey: "KEY", proxy: { host: "192.0.2.7" } },
    controlAddress: "192.0.2.9",
  });
  new SwarmStack("app", {
    cluster: access,
    compose: JSON.stringify({ services: { web: { image: "nginx:1" } } }),
  });
  await quiet();
  return { world, access };
}

test("`access` is the swarm's own login, as a secret", async () => {
  const { access } = await deploy({ hostKey: "ssh-ed25519 OF-A\n" });
  expect(await isSecret(access)).toBe(true);
  expect(await valueOf(access)).toEqual({
    host: "192.0.2.9",
    port: 2222,
    user: "admin",
    privateKey: "KEY",
    hostKey: "ssh-ed25519 OF-A",
    proxy: { host: "192.0.2.7", port: 22, user: "root", privateKey: "KEY" },
  });
});

test("a stack waits for the nodes, but does not depend on a Command that a new node replaces", async () => {
  const { world } = await deploy();
  const { started, dependencies } = world.get("app-stack-deploy");
  expect(started).toBeGreaterThan(world.get("rack-record-placement").finished);
  expect(dependencies.filter(name => name.includes(" rack-"))).toEqual(["Command rack-bootstrap"]);
});

test.each([{}, { hostKey: "ssh-ed25519 OF-A" }])(
  "a stack may use sudo, and gives no advice about a cluster's firewall: %j",
  async more => {
    const { world } = await deploy(more);
    expect(world.get("app-stack-deploy").inputs.create).toContain(WITH_DOCKER);
    expect(world.get("app-stack-remove-app").inputs.delete).toContain(WITH_DOCKER);
    expect(JSON.stringify(world.get("app-stack-reachable").inputs.environment)).not.toContain("sshFrom");
  },
);
