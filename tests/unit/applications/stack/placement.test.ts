import { commit, deployShop, unrecorded, useCheckout } from "../../helpers/deployments";

useCheckout();

type Labels = Record<string, string>;
const pools = (web: Labels, batch: Labels = {}, count = 1) => ({
  workers: { web: { count, labels: web }, batch: { count: 1, labels: batch } },
});
const needing = (constraint: string) =>
  commit({
    "compose.yaml": JSON.stringify({
      services: { api: { image: "api:1", deploy: { placement: { constraints: [constraint] } } } },
    }),
  });

async function refusalOf(cluster: object, constraint = "node.labels.tier == Web") {
  needing("node.labels.tier == Web");
  const last = await deployShop({ cluster: pools({ tier: "web", zone: "a" }) });
  if (constraint !== "node.labels.tier == Web") needing(constraint);
  return (await deployShop({ last, cluster, preview: true })).refusal;
}

test.each<Labels>([{}, { tier: "front" }])(
  "the labels %j are refused if they leave a service without a node",
  async labels => {
    expect(await refusalOf(pools(labels))).toContain(
      "services.api.deploy.placement.constraints: needs the node label `tier: Web`, which this update removes",
    );
  },
);

test.each<[string, object, string?]>([
  ["another label goes", pools({ tier: "WEB" })],
  ["the label moves to another pool", pools({}, { tier: "web" })],
  ["the constraint changes too", pools({ tier: "front" }), "node.labels.tier==front"],
  ["the constraint excludes the label", pools({}), "node.labels.tier != web"],
  ["the node goes, which its removal checks", pools({ tier: "web" }, {}, 0)],
])("nothing is refused if %s", async (_, cluster, ...constraint) => {
  expect(await refusalOf(cluster, ...constraint)).toBeUndefined();
});

test("a stack that an earlier version has deployed is protected too", async () => {
  needing("node.labels.tier == web");
  const last = unrecorded(await deployShop({ cluster: pools({ tier: "web" }) }));
  expect((await deployShop({ last, cluster: pools({}), preview: true })).refusal).toContain(
    "needs the node label",
  );
});
