import { commit, deployShop, useCheckout } from "../../helpers/deployments";

useCheckout();

async function deployment(readinessCheck?: boolean) {
  const { inputs } = (await deployShop({ args: { readinessCheck } })).get("shop-stack-deploy");
  const { readiness_check } = JSON.parse(inputs.stdin as string) as { readiness_check: boolean };
  return { isOn: readiness_check, triggers: inputs.triggers };
}

test("the readiness check is on by default, with the triggers that a stack without the check has", async () => {
  commit({ "compose.yaml": "services: { web: { image: shop, x-ports: [shop.example.com:8000] } }" });
  const off = await deployment(false);
  expect(off.isOn).toBe(false);
  expect(JSON.stringify(off.triggers)).not.toContain("readiness");
  expect(await deployment()).toEqual({ isOn: true, triggers: off.triggers });
});
