import { createServer, type IncomingMessage, type Server } from "node:http";
import { text } from "node:stream/consumers";

import {
  CUT,
  type EngineNode,
  newSwarm,
  NO_LEADER,
  type NodeSpec,
  Refusal,
  refuse,
  type SwarmSpec,
} from "./engine-objects";
import { FakeAsks } from "./fake-asks";
import { remove, updateNode, updateSwarm } from "./fake-changes";
import { docker, UnknownCall } from "./fake-docker";
import { FakeObjects } from "./fake-objects";
import { FakeServices } from "./fake-services";
import { isLocked } from "./machine";

/** An action that runs before a request is answered. If it returns a refusal, that is the answer. `times` counts from 1. */
type Rule = (times: number) => unknown;

/**
 * The engine of a host, and the swarm that it knows, on a Unix socket. Like the real one, it refuses an update that is based on
 * an outdated version of an object.
 */
export class FakeEngine {
  public down = false;
  public version = "28.5.1";
  public state: "inactive" | "pending" | "active" | "locked" | "error" = "inactive";
  /** What it says about its store of images. */
  public store = "overlay2";
  public error = "";
  public nodeId = "";
  /** Whether the engine is a manager. If not, its view of the swarm lacks some fields. */
  public manager = false;
  public hasLeader = true;
  public unlockKey = "SWMKEY-first";
  /** Whether a promoted node is reachable at once. */
  public promotesAtOnce = true;
  /** Whether a demoted node leaves the managers at once. */
  public demotesAtOnce = true;
  /** Members of the Raft group that are not nodes. */
  public removedVoters: { NodeID: string; Addr: string }[] = [];
  public joinAnswer = refuse("", 200);
  public readonly joins: string[] = [];
  public readonly swarm = newSwarm();
  public readonly nodes = new Map<string, EngineNode>();
  /** The IDs of the task containers on this host. */
  public containers: string[] = [];
  /** The IDs of the task containers on this host, including those that have stopped. */
  public taskContainers: string[] = [];
  public readonly specs = new FakeServices(this.nodes, what => this.changed(what));
  public readonly objects = new FakeObjects(
    what => this.changed(what),
    () => JSON.stringify([...this.specs.all.values()]),
  );
  public readonly asks = new FakeAsks();
  /** The local volumes, each as a line of `docker volume inspect` in disk.sh. */
  public volumes: string[] = [];
  /** The asset volumes that no container mounts. */
  public unusedVolumes: object[] = [];
  /** All requests: `GET /swarm`, `docker info --format ...`. */
  public readonly asked: string[] = [];
  /** All changes. One that was made under the membership lock begins with `locked`. */
  public readonly changes: string[] = [];
  /** Requests that the fake does not implement. A test that causes one proves nothing. */
  public readonly unknown: string[] = [];
  private readonly rules: { readonly when: RegExp; readonly rule: Rule; times: number }[] = [];
  private readonly server: Server;

  public constructor(
    socket: string,
    private readonly lock: string,
    public readonly root: string,
  ) {
    this.server = createServer((request, response) => {
      void text(request).then(body => {
        const url = new URL(request.url ?? "", "http://engine");
        if (this.asks.serve(request.method ?? "", url, body, response)) return;

        const answer = this.answer(request, url, body);
        if (answer instanceof Refusal && answer.status === 0) request.socket.destroy();
        else if (answer instanceof Refusal)
          response
            .writeHead(answer.status)
            .end(answer.message && JSON.stringify({ message: answer.message }));
        else if (typeof answer === "string") response.writeHead(200, this.pingHeaders()).end(answer);
        else response.writeHead(200).end(answer === undefined ? "" : `${JSON.stringify(answer)}\n`);
      });
    }).listen(socket);
    this.server.unref();
  }

  /** Closes the socket. */
  public close(): void {
    this.server.closeAllConnections();
    this.server.close();
  }

  /** Runs an action before each matching request is answered. */
  public when(when: RegExp, rule: Rule): this {
    this.rules.push({ when, rule, times: 0 });
    return this;
  }

  public forget(): this {
    this.rules.length = 0;
    return this;
  }

  /** Returns the number of matching requests. */
  public count(what: RegExp): number {
    return this.asked.filter(one => what.test(one)).length;
  }

  public node(id: string): EngineNode {
    const node = this.nodes.get(id);
    if (!node) throw new Error(`there is no node ${id}`);
    return node;
  }

  /** The members of the Raft group. */
  public get voters(): { NodeID: string; Addr: string }[] {
    return [...this.nodes.values()]
      .flatMap(({ ID: NodeID, ManagerStatus }) =>
        ManagerStatus ? [{ NodeID, Addr: ManagerStatus.Addr }] : [],
      )
      .concat(this.removedVoters);
  }

  /** Notes a change. */
  public changed(what: string): void {
    this.changes.push(isLocked(this.lock) ? `locked ${what}` : what);
  }

  private pingHeaders(): Record<string, string> {
    return { Swarm: this.state === "active" && this.manager ? "active/manager" : this.state };
  }

  private ruled(what: string): Refusal | undefined {
    this.asked.push(what);
    for (const one of this.rules) {
      if (!one.when.test(what)) continue;
      const answer = one.rule(++one.times);
      if (answer instanceof Refusal) return answer;
    }
    return undefined;
  }

  private answer(request: IncomingMessage, url: URL, body: string): unknown {
    if (url.pathname === "/_docker") return this.docker(body);
    const what = `${request.method ?? ""} ${url.pathname}`;
    const login = request.headers["x-registry-auth"];
    if (login && what.startsWith("GET"))
      this.objects.logins.push(JSON.parse(Buffer.from(String(login), "base64url").toString()) as object);
    const ruled = this.ruled(what);
    if (ruled) return ruled;
    if (this.down) return CUT;
    try {
      return this.route(what, url.searchParams, body, login !== undefined);
    } catch (error) {
      if (error instanceof Refusal) return error;
      throw error;
    }
  }

  private docker(body: string): unknown {
    const args = body.split("\0");
    const input = args.pop() ?? "";
    const what = `docker ${args.join(" ")}`;
    try {
      return this.ruled(what) ?? docker(this, args, input);
    } catch (error) {
      if (error instanceof Refusal) return error;
      if (!(error instanceof UnknownCall)) throw error;
      this.unknown.push(what);
      return refuse("unknown");
    }
  }

  private route(what: string, query: URLSearchParams, body: string, hasLogin: boolean): unknown {
    const [method = "", path = ""] = what.split(" ");
    if (path === "/_ping") return "OK";
    if (path === "/info") return this.info();
    if (path === "/volumes" && query.has("filters")) return { Volumes: this.unusedVolumes };
    if (what.startsWith("DELETE /volumes/")) return void this.changes.push(`remove ${path.slice(1)}`);
    if (path === "/volumes") return { Volumes: this.volumes.map(() => ({ Mountpoint: "" })) };
    if (path.startsWith("/volumes/")) throw refuse("no such volume", 404);
    if (this.objects.has(path)) return this.objects.route(method, path, body, query);
    if (what === "POST /swarm/join") return this.join(body);
    if (what === "POST /swarm/init") return this.goOn(body);
    this.requireManager();
    const [, top, id, action] = path.split("/");
    if (what === "GET /swarm") return this.swarm;
    if (what === "POST /swarm/update") {
      updateSwarm(this, query, JSON.parse(body) as SwarmSpec);
      return;
    }
    if (what === "GET /swarm/unlockkey") return { UnlockKey: this.unlockKey };
    if (what === "GET /nodes") return [...this.nodes.values()];
    if (what === "GET /services") return this.specs.list(query);
    if (what === "GET /tasks") return this.specs.listTasks(query);
    if (top === "services") return this.specs.route(method, id ?? "", query, body, hasLogin);
    const node = top === "nodes" ? this.nodes.get(decodeURIComponent(id ?? "")) : undefined;
    if (top === "nodes" && !node) throw refuse(`node ${id ?? ""} not found`, 404);
    if (node && method === "GET") return node;
    if (node && method === "DELETE") {
      remove(this, node, query);
      return;
    }
    if (node && action === "update") {
      updateNode(this, node, query, JSON.parse(body) as NodeSpec);
      return;
    }
    this.unknown.push(what);
    throw refuse("page not found", 404);
  }

  private requireManager(): void {
    if (this.state !== "active" || !this.manager) throw refuse("This node is not a swarm manager.", 503);
    if (!this.hasLeader) throw NO_LEADER;
  }

  private info(): object {
    const { ID } = this.swarm;
    return {
      ID: "engine",
      ServerVersion: this.version,
      DockerRootDir: this.root,
      DriverStatus: this.store,
      Swarm: {
        NodeID: this.nodeId,
        LocalNodeState: this.state,
        ControlAvailable: this.manager,
        Error: this.error,
        RemoteManagers: this.voters,
        ...(this.manager ? { Cluster: { ID: this.hasLeader ? ID : "" } } : {}),
      },
    };
  }

  /** Forces a new cluster from the state in the engine's directory. */
  private goOn(body: string): unknown {
    this.changed(`init ${body}`);
    Object.assign(this, { state: "active", manager: true, nodeId: "kept-node" });
    this.swarm.ID = "kept-cluster";
    return undefined;
  }

  private join(body: string): unknown {
    this.joins.push(body);
    this.changed("join");
    if (this.joinAnswer.status !== 200) throw this.joinAnswer;
    this.state = "active";
    this.nodeId = "joined-node";
    return undefined;
  }
}
