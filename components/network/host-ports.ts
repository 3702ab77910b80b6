/** Requests a port with `mode: host`, which answers only on the nodes that run a task. `pulumi up` and `status` share this. */
import { checkPort, type PortRoute, type UrlStatus } from "./url-check";

/** A node of a cluster. A node in a private pool has an empty `publicAddress`. */
export interface AddressedNode {
  readonly name: string;
  readonly publicAddress: string;
}

/** Where a port with `mode: host` may answer. */
export interface HostPortSite {
  readonly controlEndpoint: string;
  /** The name of the node that the control endpoint points to. */
  readonly firstManager: string | undefined;
  /** The nodes that run a task of the service, or all nodes if that is unknown. */
  readonly nodes: readonly AddressedNode[];
}

/**
 * Returns the status of the port at the control endpoint, or else on the first other node that responds. Returns
 * `undefined` if the port may use another protocol, or may answer on a node that this machine cannot reach.
 */
export async function checkHostPort(
  route: PortRoute,
  { controlEndpoint, firstManager, nodes }: HostPortSite,
  requests?: number,
): Promise<UrlStatus | undefined> {
  const others = nodes.filter(({ name }) => name !== firstManager);
  const atControl = others.length < nodes.length ? [await checkPort(route, controlEndpoint, requests)] : [];
  if (atControl[0]?.status || others.length === 0) return atControl[0];

  const onOthers = await Promise.all(
    others.map(async ({ publicAddress }) =>
      publicAddress ? checkPort(route, publicAddress, requests) : undefined,
    ),
  );
  const statuses = [...atControl, ...onOthers];
  const response = statuses.find(status => status?.status);
  if (response || statuses.includes(undefined)) return response;

  const [failure] = statuses as [UrlStatus];
  const problems = failure.problems.map(problem => ({
    ...problem,
    what: `${problem.what}, and no other node answers on this port`,
  }));
  return { ...failure, problems };
}
