/** Reads what the last `up` left in this stack's state, before the program registers the resources again. */
import * as pulumi from "@pulumi/pulumi";

const MOST_TRIES = 100;
const PAUSE_MS = 100;

type Values = Readonly<Record<string, unknown>>;

/** A resource of the last state. */
export interface LastResource<Outputs> {
  readonly urn: string;
  readonly name: string;
  readonly outputs: Outputs;
}

/** Returns the outputs of the stack; none if there was no `up` yet. */
export async function lastStackOutputs(): Promise<Values> {
  return ask("readStackOutputs", "name");
}

/** Returns the outputs of a resource of a component; none if the state has no such resource. */
export async function lastOutputs(type: string, name: string): Promise<Values | undefined> {
  return (await lastResources())(type, name);
}

/** Returns a {@link lastOutputs} for many resources. */
export async function lastResources(): Promise<(type: string, name: string) => Values | undefined> {
  const all = await resources();
  // The type may begin with those of the resource's parents.
  return (type, name) =>
    all.get(ownType(type))?.find(one => one.name === name && one.urn.endsWith(`$${type}::${name}`))?.outputs;
}

/** Returns all resources of a type. Those that were replaced and are still to be deleted are not among them. */
export async function lastOfType<Outputs>(type: string): Promise<readonly LastResource<Outputs>[]> {
  return ((await resources()).get(type) ?? []) as LastResource<Outputs>[];
}

/** Returns a function that makes a value once in each run of a program. One process may see several runs, as in tests. */
export function ofThisRun<Value>(make: () => Value): () => Value {
  const made = new WeakMap<object, Value>();
  return () => {
    const run = pulumi.runtime.getMonitor() ?? made;
    if (!made.has(run)) made.set(run, make());
    return made.get(run) as Value;
  };
}

/** The resources by type. They are read once and early: the answer is as large as the state, which the running `up` rewrites. */
const resources = ofThisRun(async () => {
  const byType = new Map<string, LastResource<Values>[]>();
  for (const [urn, resource] of Object.entries(await ask("readStackResourceOutputs", "stackName"))) {
    const [, , types = "", ...name] = urn.split("::");
    const type = ownType(types);
    const { outputs = {} } = resource as { readonly outputs?: Values };
    if (!byType.has(type)) byType.set(type, []);
    byType.get(type)?.push({ urn, name: name.join("::"), outputs });
  }
  return byType;
});

const ownType = (types: string): string => types.slice(types.lastIndexOf("$") + 1);

async function ask(what: string, key: string): Promise<Values> {
  const stack = pulumi.getStack();
  const invoke = async (name: () => string) =>
    ((await pulumi.runtime.invoke(`pulumi:pulumi:${what}`, { [key]: name() })) as { outputs?: Values })
      .outputs;
  for (let tries = 1; ; tries++)
    try {
      const outputs = await invoke(() => `${pulumi.getOrganization()}/${pulumi.getProject()}/${stack}`).catch(
        () =>
          // Before Pulumi 3.61 a state file knows only the stack's name, and a program's tests have no organization.
          invoke(() => stack),
      );
      return outputs ?? {};
    } catch (error) {
      // The engine empties the state file before it writes it, so that a read in between fails.
      if (tries === MOST_TRIES || !String(error).includes("failed to load checkpoint")) throw error;
      await new Promise(resolve => setTimeout(resolve, PAUSE_MS));
    }
}
