import { makeCluster } from "../../helpers/cluster";
import { VOLUME_BACKUPS } from "../../helpers/invalid-arguments/backup-cases";
import type { Recording } from "../../helpers/mocks";
import { after } from "../../helpers/next-up";

const ALERTS = { alerts: { url: "https://hc.example/ping/hidden" } };
const stepsOf = (world: Recording, script: string) =>
  world.commands().filter(({ name }) => new RegExp(`-\\d-${script}$`).test(name));
const triggersOf = (world: Recording, script: string) =>
  Object.fromEntries(stepsOf(world, script).map(({ name, inputs }) => [name, inputs.triggers]));

test("a cluster without alerts, volume backups and an image store has no resource or port for them", async () => {
  expect(JSON.stringify((await makeCluster({})).resources)).not.toMatch(
    /-alerts|volume-backups|backup-timer|image-store|store_port|"794[78]"/,
  );
});

test.each([
  ["alerts", ALERTS],
  ["image-store", { imageStore: true }],
  ["backup-timer", { volumeBackups: { ...VOLUME_BACKUPS, password: "hidden" } }],
])("%s: each node gets the secret settings once, and is told when they are removed", async (script, args) => {
  const first = await makeCluster(args);
  expect(stepsOf(first, script)).toHaveLength(5);
  for (const { inputs, secrets } of first.resources)
    for (const [key, value] of Object.entries(inputs))
      if (JSON.stringify([value]).includes("hidden")) expect(secrets).toContain(key);
  const answers = after(first);
  expect(triggersOf(await makeCluster(args, { answers }), script)).toEqual(triggersOf(first, script));
  expect(Object.values(triggersOf(await makeCluster({}, { answers }), script))).toEqual(
    Array(5).fill([expect.anything(), "off"]),
  );
});

test("only managers get the URL of alerts, and only nodes reach their port", async () => {
  const world = await makeCluster(ALERTS);
  for (const { name, inputs } of stepsOf(world, "alerts"))
    expect(String(inputs.stdin).includes("hidden")).toBe(name.includes("manager"));
  const rules = world.resources.flatMap(
    ({ inputs }) => (inputs.inboundRules ?? []) as { portRange: string }[],
  );
  expect(rules.filter(({ portRange }) => portRange === "7947")).toEqual([
    { portRange: "7947", protocol: "tcp", sourceTags: [expect.any(String)] },
  ]);
});
