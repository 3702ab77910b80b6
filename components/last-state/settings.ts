/**
 * Determines the settings that a running cluster was created with. They are taken from the Commands that ran on its
 * nodes, because the most recent arguments may never have been applied.
 */
import type { LastState } from "./read";
import { type CommandOutputs, valuesIn } from "./swarm";

/**
 * The settings of the running cluster, keyed by argument path, such as `ssh.port`. A setting can have several values,
 * because earlier versions of this package allowed it to be changed, and the change may have reached only some nodes.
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
  // Prefer the `docker-api` Command: it reruns whenever its connection changes, so it holds the last connection that
  // worked.
  const logins = managers.flatMap(
    name =>
      (commands.get(`${cluster}-${name}-docker-api`) ?? commands.get(`${cluster}-${name}-join`))
        ?.connection ?? [],
  );
  const found: Record<string, string | number | (string | number)[] | undefined> = {
    ...ofSwarm(commands, cluster),
    "ssh.port": logins.map(({ port = 22 }) => port),
    "ssh.user": logins.map(({ user = "root" }) => user),
    controlEndpoint: endpointsOf(commands, cluster, outputs),
  };
  return Object.fromEntries(
    Object.entries(found).map(([path, values]) => [path, [values ?? []].flat().map(String)]),
  );
}

function ofSwarm(commands: Commands, cluster: string): Record<string, string | number | undefined> {
  const [, bootstrap] =
    [...commands].find(([name]) => name.replace(/-g\d+$/, "") === `${cluster}-bootstrap`) ?? [];
  const began = valuesIn(bootstrap?.stdin);
  if (began.advertise === undefined) return {};
  const [advertised, listenPort] = String(began.advertise).split(":");
  const kindOf = (address?: string | number) =>
    address === bootstrap?.connection?.host ? "public" : "private";
  const [listening] = String(began.listen).split(":");
  // A restored swarm uses the ports from its backup, so ignore the ports that were passed to the bootstrap Command.
  // Prefer the ports in the input of the reconcile Command, which has verified them against the running swarm.
  const own = began.restore ? {} : { listenPort, dataPathPort: began.data_path_port };
  const compared = valuesIn(commands.get(`${cluster}-manager-reconcile`)?.stdin);
  return {
    "swarm.advertise": kindOf(advertised),
    "swarm.listen": listening === "0.0.0.0" ? "any" : kindOf(listening),
    "swarm.dataPath": kindOf(began.data_path === "" ? advertised : began.data_path),
    "swarm.listenPort": compared.listen_port ?? own.listenPort,
    "swarm.dataPathPort": Number(compared.data_path_port) || own.dataPathPort,
    "swarm.addressPools": String(began.pools).replaceAll(" ", ", "),
    "swarm.addressPoolSize": began.pool_size,
    "swarm.ingressSize": began.ingress_size,
  };
}

/**
 * Returns two values, each `reservedIp` or `firstManager`: the current kind of control endpoint, and the kind in use
 * when the first manager joined. The earlier endpoint is read from the manager's join Command, where it is the last
 * peer address.
 */
function endpointsOf(commands: Commands, cluster: string, { controlEndpoint, managers }: Endpoint): string[] {
  const [first] = managers ?? [];
  if (!first || controlEndpoint === undefined) return [];
  const {
    listen,
    peers,
    managers: others = peers,
  } = valuesIn(commands.get(`${cluster}-${first.name}-join`)?.stdin);
  const then = String(listen).startsWith("0.0.0.0:") ? /([\d.]+):\d+$/.exec(String(others))?.[1] : undefined;
  return [controlEndpoint, then ?? controlEndpoint].map(address =>
    address === first.publicAddress ? "firstManager" : "reservedIp",
  );
}
