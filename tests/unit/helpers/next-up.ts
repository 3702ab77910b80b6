/** Helps to test the `up` that follows another one. */
import type { SwarmClusterArgs } from "../../../components";
import { resolve } from "../../../components/cluster/resolve";
import { runPreflightChecks } from "../../../components/guards/guards";
import { CLUSTER } from "./cluster";
import { DROPLET, type MockOptions, type Recording, startRecording } from "./mocks";

type Answers = NonNullable<MockOptions["answers"]>;
type Values = Record<string, unknown>;

/** Returns the droplets that an `up` has made, as the account lists them. */
export function dropletsOf({ state }: Recording): Values[] {
  return Object.entries(state)
    .filter(([urn]) => urn.includes(DROPLET))
    .map(([, { outputs }]) => ({ volumeIds: [], ...outputs, id: Number(outputs.id) }));
}

/** Returns the answers of Pulumi and DigitalOcean after an `up`. */
export function after(world: Recording): Answers {
  return {
    readStackResourceOutputs: () => ({ outputs: world.state }),
    getDroplets: () => ({ droplets: dropletsOf(world) }),
  };
}

/** Runs the guards of the cluster `demo`, and returns their refusal, if there is one, with their warnings and calls. */
export async function guarded(args: Partial<SwarmClusterArgs>, answers: Answers) {
  const { warnings, calls } = await startRecording({ answers });
  const refusal = await runPreflightChecks("demo", resolve("demo", { ...CLUSTER, ...args }), {}).then(
    () => undefined,
    (error: unknown) => (error as Error).message,
  );
  return { refusal, warnings, calls: calls.map(({ name }) => name).sort() };
}

/** Returns the state as version 0.12.0 writes it, whose components do not list their ignored settings. */
export function withoutIgnoredSettings(world: Recording): Recording {
  const entries = Object.entries(world.state).map(
    ([urn, { outputs }]) => [urn, { outputs: { ...outputs, ignoredSettings: undefined } }] as const,
  );
  return { ...world, state: Object.fromEntries(entries) };
}
