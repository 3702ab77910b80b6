/** What node/probe.py finds of one namespace. Nodes have their names, and tasks the first characters of their IDs. */

/** What a task sees in its mounts. */
export interface View {
  /** Stack and service, such as `a.web`. */
  readonly service: string;
  readonly version: string;
  /** This is also the name of the task's marker. */
  readonly task: string;
  readonly node: string;
  readonly mounts: readonly {
    readonly name: string;
    readonly readOnly: boolean;
    readonly seen: readonly string[];
  }[];
}

/** What a task saw when it started, before it wrote its markers. */
export interface Report extends View {
  readonly role: "server" | "one-off" | "step";
  /** The kernel's uptime before the task listed its mounts, and after it wrote its markers. */
  readonly began: number;
  readonly ended: number;
}

export interface Observation {
  /** The servers that have a process now, and that the swarm is not stopping. */
  readonly running: readonly View[];
  /** The tasks that the swarm wants to run, in whatever state they are. */
  readonly desired: readonly {
    readonly swarmName: string;
    readonly task: string;
    readonly state: string;
    readonly error: string;
  }[];
  readonly specs: Readonly<Record<string, unknown>>;
  readonly volumes: readonly { readonly node: string; readonly name: string }[];
  /** The node labels that name something of the namespace. */
  readonly labels: readonly { readonly node: string; readonly key: string; readonly value: string }[];
  readonly nodes: readonly string[];
  readonly drained?: string;
}

export const hex = (text: string): string => Buffer.from(text).toString("hex");

/** Returns whether a node label is the record of a volume or a host path, as docs/data.md describes it. */
export const isRecordOf = (key: string, name: string): boolean =>
  key.endsWith(`.${name}`) || key.endsWith(`.${hex(name)}`);

export const activeNodes = ({ nodes, drained }: Observation): string[] =>
  nodes.filter(node => node !== drained);
