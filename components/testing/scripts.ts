/** Simulates the results that the scripts in nodes-program/src print. */
import { ROUTES_LABEL } from "../network/ingress";
import { digitsOf, type Values } from "./values";

/** Matches the command lines of this package. The groups are the script's file and its first argument. */
const SCRIPT_CALL = /^cd swarm-(?:steps|stacks)\/.*timeout \d+ (?:bash|python3 -ES) (\S+) (\S+)/s;

/** The fields of a translated compose service that the output `services` shows. */
interface Service {
  readonly image: string;
  readonly ports?: readonly { readonly published?: number; readonly protocol?: string }[];
  readonly deploy?: { readonly replicas?: number; readonly labels?: Readonly<Record<string, string>> };
}

/** Returns the ID of the mocked swarm node with this address. */
export const nodeIdOf = (address: string): string => digitsOf(address, 25);

/** Returns the result of a Command's script, or `undefined` if the program reads no result from that Command. */
export function scriptOutput({ create, stdin }: Values): string | undefined {
  const [, script, name = ""] = SCRIPT_CALL.exec(String(create)) ?? [];
  const parameters = (): Values => JSON.parse(String(stdin)) as Values;

  switch (script) {
    case "bootstrap.sh":
      return JSON.stringify(swarmReport(JSON.parse(String(parameters().report)) as Values));
    case "rotate.py":
      return JSON.stringify(joinTokens(String(stdin)));
    case "join.sh":
      return nodeIdOf(String(parameters().advertise).replace(/:\d+$/, ""));
    case "unlock-key.py":
      return `SWMKEY-1-${digitsOf(String(stdin), 43)}`;
    case "deploy-stack.py":
      return JSON.stringify(servicesOf(name, parameters().compose as { services: Record<string, Service> }));
    default:
      return undefined;
  }
}

/** Returns what `report-swarm.py` would print for these parameters. */
function swarmReport(report: Values): Values {
  const clusterId = digitsOf(String(report.host), 25);
  return {
    clusterId,
    hostname: report.host,
    address: report.advertise,
    workerRotation: report.worker_rotation,
    managerRotation: report.manager_rotation,
    caRotation: report.ca_rotation,
    tokens: joinTokens(clusterId),
  };
}

export function joinTokens(seed: string): Values {
  const tokenOf = (role: string): string => `SWMTKN-1-${digitsOf(seed, 50)}-${digitsOf(role + seed, 25)}`;
  return { worker: tokenOf("worker"), manager: tokenOf("manager") };
}

/** Returns the list of services that `deploy-stack.py` would print for a compose file. */
function servicesOf(stack: string, { services }: { services: Record<string, Service> }): Values[] {
  return Object.entries(services)
    .sort(([key], [otherKey]) => (key < otherKey ? -1 : 1))
    .map(([key, { image, ports = [], deploy }]) => ({
      name: `${stack}_${key}`,
      image,
      replicas: deploy?.replicas ?? 1,
      // The swarm assigns ports from 30000 on.
      ports: ports.map(
        ({ published, protocol = "tcp" }, index) => `${published ?? 30_000 + index}/${protocol}`,
      ),
      urls: (deploy?.labels?.[ROUTES_LABEL]?.split(" ") ?? []).map(url => `https://${url}`),
    }));
}
