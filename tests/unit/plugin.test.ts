import { SwarmCluster, SwarmStack } from "../../components";
import { serveAsPlugin } from "../../components/common/run";
import { CLUSTER, ONE_NODE } from "./helpers/cluster";
import { quiet, startRecording, valueOf } from "./helpers/mocks";

const compose = '{"services":{"a":{"image":"a"}}}';

test("in YAML and Python, a stack finds its cluster by the value of `access`, in a later call of the plugin", async () => {
  serveAsPlugin();
  await startRecording();
  const cluster = await valueOf(new SwarmCluster("demo", { ...CLUSTER, ...ONE_NODE }).access);
  await quiet();
  const world = await startRecording();
  new SwarmStack("shop", { cluster, compose });
  new SwarmStack("other", { cluster: { ...cluster, hostKey: "ssh-ed25519 OTHER" }, compose });
  await quiet();
  expect(world.get("shop-stack-remove-shop").deletedWith).toBe("SwarmCluster demo");
  expect(world.get("other-stack-remove-other").deletedWith).toBe("");
  expect(world.calls).toEqual([]);
});
