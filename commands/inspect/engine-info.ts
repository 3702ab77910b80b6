/** Reads what a host's engine reports about itself. A damaged engine may report anything. */
import { printable } from "../../components/common/advice";
import type { EngineInfo } from "./engine-objects";

type Fields = Readonly<Record<string, unknown>>;

const fieldsOf = (value: unknown): Fields =>
  (typeof value === "object" && value !== null ? value : {}) as Fields;
const textOf = (value: unknown): string => (typeof value === "string" ? quotable(value) : "");

/** Prepares a host's text for a message. An error of Docker may quote a file that has a join token or an unlock key. */
export function quotable(text: string): string {
  return printable(text).replaceAll(/SWM(TKN|KEY)-[\w+/=-]+/g, "[secret]");
}

/** Parses the response of `/info`. Returns `undefined` if the response is empty, incomplete or an error. */
export function parseEngineInfo(response: string): EngineInfo | undefined {
  const info = fieldsOf(parseJson(response));
  if (typeof info.ServerVersion !== "string") return undefined;

  const swarm = fieldsOf(info.Swarm);
  const managers: readonly unknown[] = Array.isArray(swarm.RemoteManagers) ? swarm.RemoteManagers : [];
  return {
    ServerVersion: textOf(info.ServerVersion),
    SystemTime: textOf(info.SystemTime),
    ...(info.ContainerdCommit
      ? { ContainerdCommit: { ID: textOf(fieldsOf(info.ContainerdCommit).ID) } }
      : {}),
    Swarm: {
      LocalNodeState: textOf(swarm.LocalNodeState),
      NodeID: textOf(swarm.NodeID),
      ControlAvailable: swarm.ControlAvailable === true,
      Error: textOf(swarm.Error),
      RemoteManagers: managers
        .map(fieldsOf)
        .map(({ NodeID, Addr }) => ({ NodeID: textOf(NodeID), Addr: textOf(Addr) })),
      Cluster: { ID: textOf(fieldsOf(swarm.Cluster).ID) },
    },
  };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
