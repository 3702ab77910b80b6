/**
 * Determines the settings that a running cluster was created with. They are taken from the Commands that ran on its
 * nodes, because the most recent arguments may never have been applied.
 */
import { type CommandOutputs, valuesIn } from "./commands";
import type { LastState } from "./state";

/**
 * The settings of the running cluster, keyed by argument path, such as `ssh.port`.
 * LEGACY: a setting can have several values, because earlier versions allowed a change, which may have reached only some nodes.
 */
export type RunningSettings = Readonly<Record<string, readonly string[] | undefined>>;

/** The cluster outputs that show whether the control endpoint is a reserved IP or the first manager's address. */
interface Endpoint {
  readonly controlEndpoint?: string;
  readonly managers?: readonly { readonly name: string; readonly publicAddress: string }[];
}

type Commands = ReadonlyMap<string, Partial<CommandOutputs>>;

/**
 * Returns the settings of a cluster's swarm, its SSH and its control endpoint.
 *
 * @param managers - The node names of the cluster's managers.
 */
export function runningSettings(
  state: LastState,
  cluster: string,
  managers: readonly string[],
  outputs: Endpoint,
): RunningSettings {
  const commands: Commands = state.byName("Command");
  // Read each manager's SSH port and user from its `docker-api` Command, or else from its join Command. The `docker-api`
  // Command reruns whenever the SSH settings change, so it has the most recent settings that worked.
  const logins = managers.flatMap(
    name =>
      (commands.get(`${cluster}-${name}-docker-api`) ?? commands.get(`${cluster}-${name}-join`))
        ?.connection ?? [],
  );
  const settings: Record<string, string | number | (string | number)[] | undefined> = {
    ...swarmSettingsOf(commands, cluster),
    "ssh.port": logins.map(({ port = 22 }) => port),
    "ssh.user": logins.map(({ user = "root" }) => user),
    controlEndpoint: endpointKindsOf(commands, cluster, outputs),
  };

  return Object.fromEntries(
    Object.entries(settings).map(([path, values]) => [path, [values ?? []].flat().map(String)]),
  );
}

/**
 * Returns the swarm's network settings by argument path, as read from the inputs of the Commands that formed the
 * swarm.
 */
function swarmSettingsOf(commands: Commands, cluster: string): Record<string, string | number | undefined> {
  // The Command that formed the swarm is named `CLUSTER-bootstrap`, or `CLUSTER-bootstrap-gN` in generation N.
  const [, bootstrap] =
    [...commands].find(([name]) => name.replace(/-g\d+$/, "") === `${cluster}-bootstrap`) ?? [];
  const bootstrapInput = valuesIn(bootstrap?.stdin);
  if (bootstrapInput.advertise === undefined) return {};

  const [advertised, listenPort] = String(bootstrapInput.advertise).split(":");
  const addressKindOf = (address?: string | number) =>
    address === bootstrap?.connection?.host ? "public" : "private";
  const [listening] = String(bootstrapInput.listen).split(":");

  // Take the swarm's ports from the managers' reconcile Command, which has verified them against the running swarm. Fall back
  // to the bootstrap Command's ports, unless the swarm was restored from a backup, in which case it uses the backup's ports.
  const bootstrapPorts = bootstrapInput.restore
    ? {}
    : { listenPort, dataPathPort: bootstrapInput.data_path_port };
  const reconcileInput = valuesIn(commands.get(`${cluster}-manager-reconcile`)?.stdin);
  return {
    "swarm.advertise": addressKindOf(advertised),
    "swarm.listen": listening === "0.0.0.0" ? "any" : addressKindOf(listening),
    "swarm.dataPath": addressKindOf(bootstrapInput.data_path === "" ? advertised : bootstrapInput.data_path),
    "swarm.listenPort": reconcileInput.listen_port ?? bootstrapPorts.listenPort,
    "swarm.dataPathPort": Number(reconcileInput.data_path_port) || bootstrapPorts.dataPathPort,
    "swarm.addressPools": String(bootstrapInput.pools).replaceAll(" ", ", "),
    "swarm.addressPoolSize": bootstrapInput.pool_size,
    "swarm.ingressSize": bootstrapInput.ingress_size,
  };
}

/**
 * Returns the kind of control endpoint (`reservedIp` or `firstManager`) at two times: now, and when the first manager joined
 * the swarm. The endpoint at that earlier time is the last peer address in the input of the manager's join Command.
 */
function endpointKindsOf(
  commands: Commands,
  cluster: string,
  { controlEndpoint, managers }: Endpoint,
): string[] {
  const [first] = managers ?? [];
  if (!first || controlEndpoint === undefined) return [];

  const { listen, managers: peerAddresses } = valuesIn(commands.get(`${cluster}-${first.name}-join`)?.stdin);
  // The peer addresses are read only if the manager listens on all addresses. Each has the form `IP:PORT`.
  const endpointAtJoin = String(listen).startsWith("0.0.0.0:")
    ? /([\d.]+):\d+$/.exec(String(peerAddresses))?.[1]
    : undefined;

  return [controlEndpoint, endpointAtJoin ?? controlEndpoint].map(address =>
    address === first.publicAddress ? "firstManager" : "reservedIp",
  );
}
