import type { SwarmStackArgs } from "../../../../components";
import { commit, deployShop, unrecorded, useCheckout } from "../../helpers/deployments";

useCheckout();

const IGNORED = "services.web.build: is ignored";

function write(keys: string): void {
  commit({
    "compose.yaml": `services: { web: { ${keys} } }`,
    "pulled.yaml": "services: { web: { build: !reset null } }",
    Dockerfile: "FROM node\nWORKDIR /app\nCOPY . .\n",
  });
}

type Case = [keys: string, args: Partial<SwarmStackArgs>];

test.each<Case>([
  ["build: ., image: team/shop:1", {}],
  ["build: { dockerfile_inline: FROM node }, image: shop", {}],
  ["build: { target: live }, image: 'shop:${TAG:-1}'", {}],
  ["build: ., image: 'shop:${TAG}'", { variables: { TAG: "latest" } }],
  ["build: ., image: '${REGISTRY}:5000/shop:1'", { variables: { REGISTRY: "example.com" } }],
])("`%s` is refused with %j", async (keys, args) => {
  write(keys);
  expect((await deployShop({ args })).refusal).toMatch(
    /web.build: is ignored.*`build.repository`.*!reset null/,
  );
});

test.each<Case>([
  ["build: ., image: team/shop:1", { build: { repository: "ghcr.io/team/shop" } }],
  ["build: ., image: team/shop:1", { overrides: ["pulled.yaml"] }],
  ["build: ., image: '${WEB}'", { variables: { WEB: "shop:2" } }],
  ["build: ., image: 'shop:v${TAG:-1}'", { variables: { TAG: "2" } }],
  ["build: ., image: 'shop:${DIGITALOCEAN_SWARM_COMMIT}'", {}],
  [`build: ., image: 'shop@sha256:${"0".repeat(64)}'`, {}],
  ["build: ., image: shop:1, pull_policy: always", {}],
  ["build: vendor, image: vendor/app:1", {}],
])("`%s` deploys without a warning with %j", async (keys, args) => {
  write(keys);
  const { refusal, warnings } = await deployShop({ args });
  expect({ refusal, warnings }).toEqual({ refusal: undefined, warnings: [] });
});

test("a service that 0.12.0 has deployed in that way only warns", async () => {
  write("image: team/shop:1");
  const last = unrecorded(await deployShop());

  write("build: ., image: team/shop:2");
  const { refusal, warnings } = await deployShop({ last });
  expect([refusal, warnings]).toEqual([undefined, [expect.stringContaining(IGNORED)]]);
});

test("a stack that loses its `build.repository` is refused", async () => {
  write("build: ., image: team/shop:1");
  const recorded = await deployShop({ args: { build: { repository: "ghcr.io/team/shop" } } });
  for (const last of [recorded, unrecorded(recorded)])
    expect((await deployShop({ last })).refusal).toContain(IGNORED);
});
