import { SERVICE_KEYS } from "../../../components/applications/stack/compose/table";
import { CHANGES, SERVICE_VALUES } from "../../stack-changes";
import { swarmWith } from "../helpers/data-host";
import { deploy } from "../helpers/fake-stacks";

test("the table of changes has each key of a service that reaches the swarm", () => {
  const reaching = Object.entries(SERVICE_KEYS).filter(([key, shape]) => {
    // A build reaches the swarm as an image.
    if (key === "build") return false;
    const reasons: string[] = [];
    const value = shape(SERVICE_VALUES[key]?.[0] ?? "other", key, (_, reason) => reasons.push(reason));
    return reasons.every(one => one.includes("must be")) && (value !== undefined || key in SERVICE_VALUES);
  });
  expect(reaching.map(([key]) => key).sort()).toEqual(Object.keys(SERVICE_VALUES).sort());
});

test.each(CHANGES)("$name", async ({ from, to, refused, wayOn = [], says = /^/, args }) => {
  const host = swarmWith();
  const { changes } = host.engine;
  expect(await deploy(host, from, "shop", args)).toMatchObject({ code: 0 });
  changes.length = 0;
  const { code, stderr } = await deploy(host, to, "shop", args);
  expect([code, stderr]).toEqual([refused ? 1 : 0, expect.stringMatching(refused ?? says)]);
  if (refused) expect(changes).toEqual([]);
  for (const file of wayOn) expect(await deploy(host, file, "shop", args)).toMatchObject({ code: 0 });
});

test("a service that has left the file is stopped before another one gets its volume, and gets it back in a rollback", async () => {
  const host = swarmWith();
  const file = (key: string, command: string) => ({
    services: { [key]: { image: "image", command, volumes: ["rows:/data"] } },
    volumes: { rows: null },
  });
  await deploy(host, file("a", "runs"));
  const together = new Set<number>();
  const { specs } = host.engine;
  host.engine.when(
    /./,
    () => void together.add(specs.placesOf("shop_a").length + specs.placesOf("shop_b").length),
  );
  expect((await deploy(host, file("b", "fails"))).stderr).toContain("The stack was rolled back");
  expect([Math.max(...together), specs.placesOf("shop_a")]).toEqual([1, ["web-0"]]);
});

test.each<[string, object, RegExp]>([
  ["a port", { b: { image: "image", ports: ["80:80"] } }, /services.b.ports: shop_a has 80\/tcp/],
  ["a name", { a: { image: "image" } }, /the swarm has a service shop_a that is not this stack's/],
])("%s that a service outside the stack has is refused", async (_, services, reason) => {
  const host = swarmWith();
  host.engine.specs.add("shop_a", { ports: [80] });
  expect((await deploy(host, { services })).stderr).toMatch(reason);
});
