import { refuse } from "./engine-objects";
import type { FakeEngine } from "./fake-engine";

/** A call that the fake does not implement. */
export class UnknownCall extends Error {}

/** Returns the output of `docker`. Throws the refusal if it fails. */
export function docker(engine: FakeEngine, args: readonly string[], input: string): string {
  const line = args.join(" ");
  if (line === "version --format {{.Server.Version}}") return `${engine.version}\n`;
  if (line.startsWith("service logs")) return "its last words\n";
  if (line.startsWith("volume ls")) return lines(engine.volumes.map(one => one.split("\t")[0] ?? ""));
  if (line.startsWith("volume inspect")) return lines(engine.volumes);
  if (args[0] === "info") return `${info(engine, args[2] ?? "")}\n`;
  if (line.startsWith("swarm init")) return init(engine, line);
  if (line === "network rm ingress") {
    if (input.trim() !== "y") throw refuse("the user said no");
    engine.changed("remove ingress");
    return "";
  }
  if (line.startsWith("network create")) {
    engine.changed(line);
    return "";
  }
  if (line === "swarm leave --force") {
    engine.changed("leave");
    engine.state = "inactive";
    engine.manager = false;
    engine.nodeId = engine.swarm.ID = "";
    return "";
  }
  if (line === "swarm unlock") {
    if (input.trim() !== engine.unlockKey) throw refuse("invalid key");
    engine.state = "active";
    return "";
  }
  if (line === "node ls --filter role=manager --quiet") return lines(managers(engine).map(({ ID }) => ID));
  if (line === "ps --quiet --filter label=com.docker.swarm.task.id") return lines(engine.containers);
  if (/^ps --all --quiet --filter label=com\.docker\.(swarm\.task\.id|stack\.namespace)$/.test(line))
    return lines(engine.taskContainers);
  if (line.startsWith("rm --force")) {
    engine.changed(line);
    return "";
  }
  if (line.startsWith("node inspect") && args.at(-1) === "self") {
    const { Status, ManagerStatus } = engine.node(engine.nodeId);
    return `${Status.State} ${ManagerStatus?.Reachability}\n`;
  }
  if (line.startsWith("ps --all --quiet --filter")) return "";
  if (line === "ps --all --format {{.Names}}") return lines(engine.taskContainers);
  if (line.startsWith("create --pull never")) return "the-check\n";
  if (line === "rm the-check") return "";
  if (line.startsWith("image inspect")) return "";
  if (line === "node ls --quiet") return lines([...engine.nodes.keys()]);
  if (line === "node ls --format {{.Status}} {{.ManagerStatus}}")
    return lines(
      [...engine.nodes.values()].map(({ Status, ManagerStatus }) =>
        [capital(Status.State), ManagerStatus && role(ManagerStatus.Reachability)].join(" "),
      ),
    );
  if (line === "node ls --format {{.Status}} {{.Hostname}}")
    return lines(
      [...engine.nodes.values()].map(one => `${capital(one.Status.State)} ${one.Description.Hostname}`),
    );
  if (line.startsWith("node inspect --format {{.ID}} {{with .ManagerStatus}}"))
    return lines(
      args.slice(4).map(id => {
        const { ManagerStatus, Description } = engine.node(id);
        return `${id} ${ManagerStatus?.Reachability ?? "none"} ${Description.Hostname}`;
      }),
    );
  throw new UnknownCall(line);
}

function info(engine: FakeEngine, view: string): string {
  if (engine.down) throw refuse("Cannot connect to the Docker daemon");
  const { state, manager, nodeId, error, root, hasLeader, swarm } = engine;
  if (view.startsWith("{{if .ID}}{{with .Swarm}}"))
    return [
      state,
      manager,
      nodeId || "-",
      (manager && hasLeader && swarm.ID) || "-",
      "127.0.0.60",
      error,
    ].join(" ");
  if (view.includes("{{println .NodeID .Addr}}"))
    return lines(engine.voters.map(({ NodeID, Addr }) => `${NodeID} ${Addr}`));
  if (view.startsWith("{{range .Swarm.RemoteManagers}}"))
    return [...engine.nodes.values()].map(({ ManagerStatus }) => `${ManagerStatus?.Addr ?? ""} `).join("");
  if (view.startsWith('{{with .Swarm}}{"isManager"'))
    return JSON.stringify({
      isManager: manager,
      clusterId: manager && hasLeader ? swarm.ID : "",
      state,
      error,
    });
  if (view === "{{.DockerRootDir}}") return root;
  if (view === "{{.Swarm.NodeID}}") return nodeId;
  if (view === "{{.Swarm.Error}}") return error;
  throw new UnknownCall(view);
}

function init(engine: FakeEngine, line: string): string {
  engine.changed(line.replace("swarm ", ""));
  const isForced = line.includes("--force-new-cluster");
  // The new cluster has the manager's own state. An engine whose swarm does not run counts as no manager.
  if (isForced && (!engine.swarm.ID || engine.state === "error"))
    throw refuse("This node is not a swarm manager.");
  engine.state = "active";
  engine.hasLeader = true;
  engine.manager = true;
  if (isForced) return "";
  engine.nodeId = "born-node";
  engine.swarm.ID = "born-cluster";
  return `To add a worker: docker swarm join --token ${engine.swarm.JoinTokens.Worker}\n`;
}

const managers = (engine: FakeEngine) =>
  [...engine.nodes.values()].filter(({ Spec }) => Spec.Role === "manager");
/** Returns the manager status for `docker node ls`. The fake shows every reachable manager as the leader. */
const role = (reachability: string) => (reachability === "reachable" ? "Leader" : "Unreachable");
const lines = (words: readonly string[]) => words.map(word => `${word}\n`).join("");
const capital = (word: string) => word.charAt(0).toUpperCase() + word.slice(1);
