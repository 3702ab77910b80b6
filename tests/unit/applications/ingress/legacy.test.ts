import { SwarmCluster, SwarmIngress, type SwarmIngressArgs } from "../../../../components";
import { CHECK_ENTRY_POINT } from "../../../../components/applications/ingress/health-check";
import * as state from "../../../../components/last-state/ingress";
import { CLUSTER } from "../../helpers/cluster";
import { quiet, type Recording, startRecording } from "../../helpers/mocks";
import { after } from "../../helpers/next-up";

async function up(args: Partial<SwarmIngressArgs>, last?: Recording): Promise<Recording> {
  const world = await startRecording({ answers: last && after(last) });
  const cluster = new SwarmCluster("demo", CLUSTER).access;
  new SwarmIngress("ingress", { cluster, domain: "example.org", ...args });
  await quiet();
  return world;
}

async function upWithoutProxyProtocol(last?: Recording): Promise<Recording> {
  const lookUp = jest.spyOn(state, "balancerWithoutProxyProtocol").mockResolvedValue("198.51.100.9");
  return up({}, last).finally(() => lookUp.mockRestore());
}

const hasOwnEntryPoint = (world: Recording) =>
  String(world.get("ingress-stack-deploy").inputs.stdin).includes(CHECK_ENTRY_POINT);

test("a running proxy gets the health check's entry point only when its flags change", async () => {
  const former = await upWithoutProxyProtocol();
  expect(hasOwnEntryPoint(former)).toBe(false);
  expect(hasOwnEntryPoint(await up({ domains: ["eu.example.org"] }, former))).toBe(false);
  expect(hasOwnEntryPoint(await up({ flags: ["--log.level=INFO"] }, former))).toBe(true);
});

test("a proxy keeps that entry point if somebody turns the PROXY protocol off", async () => {
  expect(hasOwnEntryPoint(await upWithoutProxyProtocol(await up({})))).toBe(true);
});
