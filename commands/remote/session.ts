import { report } from "../common/print";
import type { Cluster } from "../pulumi/cluster";
import { Ssh } from "./ssh";

/** A cluster, SSH access to its hosts, and a callback for progress messages. */
export interface Session {
  readonly cluster: Cluster;
  readonly ssh: Ssh;
  /** Shows a line of progress. */
  readonly report: (line: string) => void;
  /** A manager gets a request only when this promise has resolved. The login does not wait. */
  readonly ready?: Promise<unknown>;
}

/** Runs `act` with SSH access to the cluster's hosts. Progress messages are printed to stderr. */
export function inSession<T>(cluster: Cluster, act: (session: Session) => Promise<T>): Promise<T> {
  return Ssh.within(cluster, ssh => act({ cluster, ssh, report }));
}

/**
 * Returns a restricted session for a worker's script, which can neither print to the terminal nor inspect
 * other nodes' disks.
 */
export function untrusted(session: Session, node: Cluster["nodes"][number]): Session {
  return { ...session, cluster: { ...session.cluster, nodes: [node] }, report: () => undefined };
}
