/** When a deployment gives a job its new version. */
import { swarmWith } from "../../helpers/data-host";
import type { Fate } from "../../helpers/fake-services";
import { deploy } from "../../helpers/fake-stacks";

const COMPLETED = { condition: "service_completed_successfully" };
const STACKS: [string, (image: string) => object][] = [
  [
    "a one-off",
    image => ({
      migrate: { image, command: "migrate" },
      web: { image, depends_on: { migrate: COMPLETED } },
    }),
  ],
  ["a hook", image => ({ web: { image, pre_start: [{ command: "migrate" }] } })],
  ["a server's start", image => ({ web: { image, command: "migrate-and-serve", ports: ["8000:80"] } })],
];

describe.each(STACKS)("if the migration is %s", (_, servicesWith) => {
  const file = (image: string) => ({
    services: servicesWith(image),
    jobs: { a: { image, triggers: { schedule: ["* * * * *"] } } },
  });

  async function release(migrationFails: boolean) {
    const host = swarmWith().write("units/digitalocean-swarm-minute.timer", "");
    const { specs, changes } = host.engine;
    specs.fateOf = ({ ContainerSpec: { Args = [], Image } }): Fate => {
      if (migrationFails && Image === "app:2" && Args[0]?.startsWith("migrate")) return "fails";
      return Args[0] === "migrate" ? "ends" : "runs";
    };
    expect(await deploy(host, file("app:1"))).toMatchObject({ code: 0 });

    changes.length = 0;
    const { code, stderr } = await deploy(host, file("app:2"));
    return { code, stages: stderr.match(/deploys .*/g), changes };
  }

  test("a job is deployed last", async () => {
    const { code, stages } = await release(false);
    expect([code, stages?.at(-1)]).toEqual([0, "deploys shop_a"]);
  });

  test("a job never has the version whose migration fails", async () => {
    const { code, changes } = await release(true);
    expect([code, changes.filter(change => /shop_a\b/.test(change))]).toEqual([1, []]);
  });
});
