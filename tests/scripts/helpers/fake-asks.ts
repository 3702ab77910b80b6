/** The temporary services with which a manager asks another node: see nodes-program/src/nodes. */
import type { ServerResponse } from "node:http";

const PREFIX = "digitalocean-swarm-ask-";
export const ASKED_BY_LABEL = "digitalocean-swarm.asked-by";
const NO_PYTHON = 90;
const REPEAT_MS = 50;

interface Spec {
  readonly Name: string;
  readonly Labels: Record<string, string>;
  readonly TaskTemplate?: {
    ContainerSpec: { Args?: string[] };
    Placement: { Constraints: string[] };
    Networks: { Target: string }[];
  };
}

/** Returns the result of a Python function. */
export type Answer = (name: string, args: unknown[]) => unknown;

/** Threads send these requests at any time, so they count as no changes, and trigger no rules. */
export class FakeAsks {
  /** By node ID. Any other node lacks Python. */
  public readonly answers = new Map<string, Answer>();
  /** The services and configs, by their paths. */
  public readonly existing = new Map<string, Spec>();

  /** The statuses of the tasks that test a repaired node, by its ID. On any other node, the first task completes. */
  public readonly testTasks = new Map<string, object[]>();
  /** The specs of all services and configs so far. */
  public readonly created: Spec[] = [];

  /** Returns false if the request is about something else. */
  public serve(method: string, url: URL, body: string, response: ServerResponse): boolean {
    const [, kind = "", id = ""] = url.pathname.split("/");
    const { label, service } = JSON.parse(url.searchParams.get("filters") ?? "{}") as Partial<
      Record<string, string[]>
    >;
    const send = (value: unknown) => response.end(JSON.stringify(value));

    if (id === "create" && body.includes(PREFIX)) {
      const spec = JSON.parse(body) as Spec;
      this.existing.set(`/${kind}/${spec.Name}`, spec);
      this.created.push(spec);
      send({ ID: spec.Name });
    } else if (label?.[0] === ASKED_BY_LABEL) send(this.list(kind));
    else if (service?.[0]?.startsWith(PREFIX)) send(this.tasksOf(service[0]));
    else if (!id.startsWith(PREFIX)) return false;
    else if (method === "DELETE") send(this.existing.delete(url.pathname));
    else this.follow(id, response);
    return true;
  }

  private list(kind: string): object[] {
    return [...this.existing]
      .filter(([path]) => path.startsWith(`/${kind}/`))
      .map(([, Spec]) => ({ ID: Spec.Name, CreatedAt: new Date().toISOString(), Spec }));
  }

  private tasksOf(ID: string) {
    const Spec = this.existing.get(`/services/${ID}`)?.TaskTemplate;
    if (!Spec) return [];

    const NodeID = Spec.Placement.Constraints.join().replace("node.id==", "");
    const ofCall = this.answers.has(NodeID)
      ? { State: "running" }
      : { State: "failed", ContainerStatus: { ContainerID: ID, ExitCode: NO_PYTHON } };
    const statuses = Spec.ContainerSpec.Args
      ? [ofCall]
      : (this.testTasks.get(NodeID) ?? [{ State: "complete" }]);
    const CreatedAt = new Date().toISOString();
    return statuses.map(Status => ({
      ID,
      ServiceID: ID,
      CreatedAt,
      NodeID,
      Spec,
      DesiredState: "running",
      Status,
    }));
  }

  /** Repeats the answer, as a watch does. */
  private follow(id: string, response: ServerResponse): void {
    const timer = setInterval(() => {
      for (const { NodeID, Spec } of this.tasksOf(id)) {
        const [, name, args] = JSON.parse(Spec.ContainerSpec.Args?.at(-1) ?? "") as [
          string,
          string,
          unknown[],
        ];
        const line = Buffer.from(`=${JSON.stringify({ result: this.answers.get(NodeID)?.(name, args) })}\n`);
        const header = Buffer.alloc(8);
        header.writeUInt32BE(line.length, 4);
        response.write(Buffer.concat([header, line]));
      }
    }, REPEAT_MS);
    response.on("close", () => clearInterval(timer));
  }
}
