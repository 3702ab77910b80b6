import { findEdit } from "../edits";
import { ONE_OFF, START } from "../model";
import { Namespace, type Workload } from "../namespace";
import type { Observation, Report } from "../observation";
import type { Outcome, Reason } from "../outcome";
import { Oracle } from "./oracle";

const NODES = ["manager-0", "worker-0", "worker-1"];
const namespace = new Namespace(1);

/** How a simulated deployment departs from one that starts all changed services on worker-0. */
interface Behavior extends Partial<Outcome> {
  /** The nodes of the edited service's tasks. */
  readonly nodes?: readonly string[];
  readonly steps?: number;
  readonly after?: Partial<Observation>;
}

/** A swarm in memory, in which each node has its own copy of each volume. */
class Simulation {
  public readonly oracle = new Oracle(namespace, NODES);
  public drained?: string;
  private running: Report[] = [];
  private readonly files: { node: string; name: string; task?: string }[] = [];
  private time = 0;

  public constructor() {
    const workloads = namespace.workloads({ a: START });
    const before = this.observe();
    const reports = workloads.flatMap(workload => this.start(workload, {}));
    const outcome = { status: "green", warnings: [], reasons: [] } as const;
    this.oracle.checkDeployment({
      stack: "a",
      files: { a: START },
      outcome,
      before,
      after: this.observe(),
      reports,
    });
  }

  public deploy(text: string, behavior: Behavior = {}): this {
    const { deployed } = this.oracle;
    const edit = findEdit({ files: deployed, nodes: NODES, nodeOf: () => "worker-0" }, text);
    if (!edit) throw new Error(`"${text}" is not possible`);
    const files = { ...deployed, [edit.stack]: edit.file };
    const { status = "green", warnings = [], reasons = [] } = behavior;
    const before = this.observe();
    const edited = namespace.workloads(files).filter(({ id }) => id.startsWith(text.split(":")[0] ?? ""));
    const reports = status === "green" ? edited.flatMap(workload => this.start(workload, behavior)) : [];
    const after = { ...this.observe(), ...behavior.after };
    this.oracle.checkDeployment({
      stack: edit.stack,
      files,
      outcome: { status, warnings, reasons },
      before,
      after,
      reports,
    });
    return this;
  }

  /** Stops a service for good, as a node step may. */
  public stop(id: string): this {
    this.running = this.running.filter(({ service }) => service !== id);
    this.oracle.checkNodeStep(this.observe(), []);
    return this;
  }

  public drain(node: string): this {
    this.drained = node;
    return this;
  }

  private start(workload: Workload, { nodes, steps = Number(workload.preStart) }: Behavior): Report[] {
    const role = workload.key === ONE_OFF ? "one-off" : "server";
    const reports = [
      ...Array.from({ length: steps }, () => this.run(workload, "step", "worker-0")),
      ...(nodes ?? Array<string>(workload.replicas).fill("worker-0")).map(node =>
        this.run(workload, role, node),
      ),
    ];
    this.running = [
      ...this.running.filter(({ service }) => service !== workload.id),
      ...reports.filter(report => report.role === "server"),
    ];
    return reports;
  }

  private run({ id, version, mounts }: Workload, role: Report["role"], node: string): Report {
    const task = `task${++this.time}`;
    const views = mounts.map(({ name, readOnly }) => ({ name, readOnly, seen: this.list(node, name) }));
    this.files.push(
      ...mounts.map(({ name, readOnly }) => ({ node, name, task: readOnly ? undefined : task })),
    );
    return { service: id, version, role, task, node, began: this.time, ended: this.time, mounts: views };
  }

  private list(node: string, name: string): string[] {
    return this.files.flatMap(file => (file.node === node && file.name === name ? (file.task ?? []) : []));
  }

  private observe(): Observation {
    return {
      running: this.running.map(task => ({
        ...task,
        mounts: task.mounts.map(mount => ({ ...mount, seen: this.list(task.node, mount.name) })),
      })),
      volumes: this.files.map(({ node, name }) => ({ node, name })),
      desired: [],
      specs: {},
      labels: [],
      nodes: NODES,
      drained: this.drained,
    };
  }
}

const refused = (reason: Reason = { kind: "other", line: "no" }): Behavior => ({
  status: "refused",
  reasons: [reason],
});
const UNMOUNT = refused({ kind: "unmount", line: "", service: "db", names: ["edits1xa_rows"] });
const APART = { nodes: ["worker-0", "worker-1"] };
const WARNED = { warnings: ["services.cron does not share edits1x-uploads"] };
const RECORD = {
  labels: [{ node: "worker-1", key: "digitalocean-swarm.data.volume.edits1xa_spool", value: "here" }],
};

type Case = readonly [name: string, act: (swarm: Simulation) => unknown];

test.each<Case>([
  [
    "replicas share the node of their volume",
    swarm => swarm.deploy("a.cron: replicas 3").deploy("a.web: replicas 2", { steps: 0 }),
  ],
  [
    "a database may not get a second server",
    swarm => swarm.deploy("a.db: replicas 2", refused({ kind: "database", line: "", service: "db" })),
  ],
  [
    "a reader may not be spread",
    swarm =>
      swarm
        .deploy("a.cron: replicas 2")
        .deploy("a.cron: spread by preferences", refused({ kind: "spread", line: "", service: "cron" })),
  ],
  [
    "a spread reader is named in a warning",
    swarm =>
      swarm.deploy("a.cron: replicas 2").deploy("a.cron: spread by preferences", { ...APART, ...WARNED }),
  ],
  [
    "a reader that its constraint keeps away is named in a warning",
    swarm => swarm.deploy("a.cron: constrain to another node", { nodes: ["worker-1"], ...WARNED }),
  ],
  ["a reader drops its mount", swarm => swarm.deploy("a.cron: drop uploads")],
  ["a writer may not drop its mount", swarm => swarm.deploy("a.db: drop rows", UNMOUNT)],
  ["a broken release fails", swarm => swarm.deploy("a.db: image is missing", { status: "failed" })],
  [
    "a service on a drained node may not change",
    swarm => swarm.drain("worker-0").deploy("a.db: new release", refused()),
  ],
  [
    "a stranded service is named in a warning",
    swarm =>
      swarm
        .drain("worker-0")
        .stop("a.db")
        .deploy("a.mailer: profile on", { warnings: ["edits1xa_db has no node"] }),
  ],
  ["a worker with `restart: no` stays stopped", swarm => swarm.deploy("a.cron: restart no").stop("a.cron")],
  [
    "a step waits for the first replica",
    swarm => swarm.deploy("a.web: new release with replicas 0", { steps: 0 }).deploy("a.web: replicas 1"),
  ],
  ["a one-off runs once", swarm => swarm.deploy("a.loader: profile on")],
])("no violation: %s", (_, act) => expect(() => act(new Simulation())).not.toThrow());

test.each<Case>([
  ["reader misses data", swarm => swarm.deploy("a.cron: replicas 2", APART)],
  ["reader misses data", swarm => swarm.deploy("a.cron: replicas 2", { ...APART, ...WARNED })],
  [
    "reader misses data",
    swarm => swarm.deploy("a.cron: replicas 2").deploy("a.cron: spread by preferences", APART),
  ],
  ["writer misses data", swarm => swarm.deploy("a.web: replicas 2", { ...APART, steps: 0 })],
  ["database gets a second server", swarm => swarm.deploy("a.db: replicas 2")],
  [
    "writer is spread",
    swarm =>
      swarm.deploy("a.web: spread by preferences", { steps: 0 }).deploy("a.web: replicas 2", { steps: 0 }),
  ],
  [
    "writer misses data",
    swarm =>
      swarm.deploy("a.db: constrain to another node", {
        nodes: ["worker-1"],
        warnings: ["services.db does not share rows"],
      }),
  ],
  [
    "external volume is not found",
    swarm => {
      swarm.oracle.markers.addByHand("edits1x-archive", "manager-0", "by-hand");
      swarm.deploy("a.cron: mount archive read-only", { after: { volumes: [] } });
    },
  ],
  ["absent external volume is created", swarm => swarm.deploy("a.cron: mount assets")],
  ["mount is dropped without permission", swarm => swarm.deploy("a.db: replace rows by path")],
  ["two stacks own a volume", swarm => swarm.deploy("b: deploy the file of a")],
  [
    "record without a volume",
    swarm => swarm.deploy("a.db: image is missing, and mount spool", { status: "failed", after: RECORD }),
  ],
  ["server does not run", swarm => swarm.deploy("a.db: new release", { nodes: [] })],
  ["server does not run", swarm => swarm.deploy("a.db: restart on-failure").stop("a.db")],
  ["server does not run", swarm => swarm.drain("worker-0").stop("a.db").deploy("a.mailer: profile on")],
  [
    "server does not run",
    swarm => swarm.deploy("a.db: image exits with 1", { status: "failed", after: { running: [] } }),
  ],
  ["broken release is green", swarm => swarm.deploy("a.web: image exits with 0")],
  [
    "pre_start is skipped",
    swarm =>
      swarm
        .deploy("a.web: new release with replicas 0", { steps: 0 })
        .deploy("a.web: replicas 1", { steps: 0 }),
  ],
  ["pre_start runs again", swarm => swarm.deploy("a.web: replicas 2")],
  ["pre_start runs again", swarm => swarm.deploy("a.web: new release", { steps: 2 })],
  ["one-off is skipped", swarm => swarm.deploy("a.loader: profile on", { nodes: [] })],
  ["one-off runs again", swarm => swarm.deploy("a.loader: profile on", { nodes: ["worker-0", "worker-0"] })],
  ["refusal changes the swarm", swarm => swarm.deploy("a.db: drop rows", { ...UNMOUNT, after: RECORD })],
  [
    "refusal changes the swarm",
    swarm => swarm.deploy("a.db: drop rows", { ...UNMOUNT, after: { specs: { edits1xa_db: {} } } }),
  ],
  ["refusal without a reason", swarm => swarm.deploy("a.db: new release", refused())],
  ["refusal without a reason", swarm => swarm.deploy("a.cron: drop uploads", UNMOUNT)],
  ["refusal without a reason", swarm => swarm.drain("worker-0").deploy("a.mailer: profile on", refused())],
  ["failure without a reason", swarm => swarm.deploy("a.db: new release", { status: "failed" })],
  ["script crashes", swarm => swarm.deploy("a.db: new release", { status: "crashed" })],
])("violation %#: %s", (kind, act) => expect(() => act(new Simulation())).toThrow(`${kind}: `));
