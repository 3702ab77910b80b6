import type { SwarmClusterArgs } from "../../../../components";
import { makeCluster, sharedCluster } from "../../helpers/cluster";
import { BACKUP } from "../../helpers/invalid-arguments/backup-cases";
import type { Recorded, Recording } from "../../helpers/mocks";
import { sentTo, valuesOf } from "../../helpers/script-input";

const SSH = { sshFrom: ["192.0.2.7/32"] };
const API = { firewall: { ...SSH, dockerApiFrom: ["192.0.2.0/24"] } };

/** The changes of running nodes, each with the arguments before and after. */
const CHANGES: [string, Partial<SwarmClusterArgs>, Partial<SwarmClusterArgs>][] = [
  ["labels", {}, { workers: { web: { count: 2, labels: { tier: "db" } } } }],
  ["labels that change places", labelled("a", "b"), labelled("b", "a")],
  ["a node's availability", {}, { managers: { count: 3, nodes: { "1": { availability: "drain" } } } }],
  ["autolock", {}, { swarm: { autolock: true } }],
  ["external CAs", {}, { swarm: { externalCas: ["https://ca.example.com/sign"] } }],
  ["the lifetime of certificates", {}, { swarm: { certificateDays: 30 } }],
  ["the Docker API", {}, API],
  ["the Docker API's certificates", API, { ...API, dockerApi: { renewal: 1 } }],
  ["backups", {}, { backup: BACKUP }],
  ["the backups' credentials", { backup: BACKUP }, { backup: { ...BACKUP, secretAccessKey: "another" } }],
  ["the engine's version", { dockerVersion: "28.5.1" }, { dockerVersion: "28.5.2" }],
  ["the last maintenance", { maintenance: "spring" }, { maintenance: "summer" }],
];

function labelled(...values: string[]): Partial<SwarmClusterArgs> {
  const nodes = Object.fromEntries(values.map((rank, i) => [i, { labels: { rank } }]));
  return { workers: { web: { count: values.length, nodes } } };
}

/** Returns the Commands that change running hosts: all but joins, the bootstrap and `leave`. */
const inPlace = (world: Recording) =>
  world.commands().filter(({ name, inputs }) => !inputs.delete && !/-(join|bootstrap)$/.test(name));

/** Returns a Command's input, without the ID of its note, and without the unlock key, which no host keeps. */
function does({ inputs }: Recorded): string {
  return JSON.stringify({ ...valuesOf(String(inputs.stdin)), CHANGE: "", UNLOCK_KEY: "" });
}

test.each(CHANGES)(
  "a change of %s runs again when it is taken back, even if it failed and Pulumi did not save it",
  async (_, earlier, later) => {
    const [before, after] = [await sharedCluster(earlier), await sharedCluster(later)];
    const inputsOf = (world: Recording, name: string) => world.get(name).inputs;
    const changed = inPlace(after).filter(one => {
      const same = before.commands().find(({ name }) => name === one.name);
      return same && does(same) !== does(one);
    });
    expect(changed.length).toBeGreaterThan(0);
    for (const { name, inputs, deleteBeforeReplace, replaceOnChanges } of changed) {
      // If such a Command failed, it is no longer in the state, so it runs again.
      if (deleteBeforeReplace && replaceOnChanges.includes("stdin")) continue;
      // Any other has the ID of a note: a Command that runs nothing, and was replaced before the failure.
      const ids = [...((inputs.triggers as string[] | undefined) ?? []), sentTo(after, name).CHANGE ?? ""];
      const notes = ids.filter(id => id.endsWith("-settings-id")).map(id => id.slice(0, -"-id".length));
      expect([name, notes.length]).toEqual([name, 1]);
      for (const note of notes)
        expect(inputsOf(before, note).triggers).not.toEqual(inputsOf(after, note).triggers);
    }
  },
);

test("the unlock key is read again with every change of the managers: turning autolock off and on makes a new key", async () => {
  const world = await sharedCluster({ swarm: { autolock: true } });
  expect(world.get("demo-read-autolock-key").inputs.triggers).toEqual(["demo-manager-reconcile-id", "0"]);
});

test("a note runs nothing, and keeps secrets secret", async () => {
  const { resources } = await makeCluster({ backup: BACKUP, maintenance: "spring" });
  const notes = resources.filter(({ name }) => name.endsWith("-settings"));
  expect(notes).toHaveLength(2);
  for (const { name, inputs, secrets } of notes) {
    expect([name, Object.keys(inputs)]).toEqual([name, ["triggers"]]);
    const isSecret = JSON.stringify(inputs).includes(BACKUP.secretAccessKey as string);
    expect([name, secrets.some(path => path.startsWith("triggers"))]).toEqual([name, isSecret]);
  }
});
