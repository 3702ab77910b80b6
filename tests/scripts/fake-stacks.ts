/** `docker stack deploy` for the fake engine, and a way to run deploy-stack.py. */
import { PLACE } from "../../components/swarm/commands/script-copy";
import { stackInput } from "../stack-input";
import type { FakeEngine } from "./fake-engine";
import type { FakeHost, Outcome } from "./fake-host";
import { STACK_LABEL } from "./fake-services";

type Labels = Record<string, string>;
interface Declared {
  readonly name?: string;
  readonly external?: boolean;
  readonly labels?: Labels;
  readonly driver?: string;
  readonly driver_opts?: Labels;
  readonly internal?: boolean;
  readonly attachable?: boolean;
  readonly ipam?: { readonly config?: { readonly subnet: string }[] };
}
interface ComposeService {
  readonly image: string;
  readonly command?: unknown;
  readonly environment?: Labels;
  readonly healthcheck?: { readonly test?: string };
  readonly networks?: object;
  readonly ports?: { published?: number; protocol?: string; mode?: string }[];
  readonly volumes?: { type: string; source?: string; read_only?: boolean }[];
  readonly deploy: {
    readonly mode?: string;
    readonly replicas?: number;
    readonly labels?: Labels;
    readonly placement?: { readonly constraints?: string[] };
    readonly restart_policy?: { readonly condition?: string };
    readonly update_config?: {
      readonly order?: string;
      readonly failure_action?: string;
      readonly monitor?: string;
    };
  };
}
interface ComposeFile {
  readonly services: Record<string, ComposeService>;
  readonly volumes: Record<string, Declared>;
  readonly networks: Record<string, Declared>;
}

const MODES: Labels = {
  replicated: "Replicated",
  global: "Global",
  "replicated-job": "ReplicatedJob",
  "global-job": "GlobalJob",
};

/** Creates or updates the services of a compose file. */
export function stackDeploy(engine: FakeEngine, args: readonly string[], text: string): string {
  const stack = args.at(-1) ?? "";
  const file = JSON.parse(text) as ComposeFile;
  const names = Object.keys(file.services);
  engine.changed(`deploy ${names.join(" ")}${args.includes("--with-registry-auth") ? "" : " without login"}`);
  for (const [key, service] of Object.entries(file.services)) {
    const {
      image,
      command,
      environment,
      healthcheck,
      networks = { default: {} },
      ports = [],
      volumes = [],
      deploy,
    } = service;
    const { mode = "replicated", replicas = 1, restart_policy, update_config } = deploy;
    engine.specs.put({
      Name: `${stack}_${key}`,
      Labels: { ...deploy.labels, [STACK_LABEL]: stack, "com.docker.stack.image": image },
      Mode: { [MODES[mode] ?? ""]: mode === "replicated" ? { Replicas: replicas } : {} },
      TaskTemplate: {
        ContainerSpec: {
          Image: image,
          Args: command,
          Env: environment,
          Healthcheck: healthcheck?.test === undefined ? undefined : { Test: [healthcheck.test] },
          Mounts: volumes.map(mount => mountOf(stack, mount, file)),
        },
        Placement: { Constraints: deploy.placement?.constraints ?? [] },
        RestartPolicy: { Condition: restart_policy?.condition ?? "any" },
        Networks: Object.keys(networks).map(one => ({
          Target: networkOf(engine, stack, one, file.networks[one]),
        })),
      },
      UpdateConfig: {
        Order: update_config?.order,
        FailureAction: update_config?.failure_action,
        Monitor: parseInt(update_config?.monitor ?? "0") * 1e9,
      },
      EndpointSpec: {
        Ports: ports.map(one => ({
          PublishedPort: one.published,
          Protocol: one.protocol ?? "tcp",
          PublishMode: one.mode,
        })),
      },
    });
  }
  return "";
}

function mountOf(
  stack: string,
  { type, source, read_only }: NonNullable<ComposeService["volumes"]>[number],
  file: ComposeFile,
): object {
  const declared = type === "volume" && source ? file.volumes[source] : undefined;
  const options = {
    Labels: { ...declared?.labels },
    DriverConfig: { Name: declared?.driver, Options: declared?.driver_opts },
  };
  return {
    Type: type,
    Source: declared ? (declared.name ?? `${stack}_${source}`) : source,
    ReadOnly: read_only,
    VolumeOptions: declared && !declared.external ? options : undefined,
  };
}

/** Creates a network unless the swarm has one of that name, and returns the name, which is also its ID. */
function networkOf({ objects }: FakeEngine, stack: string, key: string, declared: Declared = {}): string {
  const Name = declared.name ?? `${stack}_${key}`;
  objects.networks[Name] ??= {
    Id: Name,
    Name,
    Scope: "swarm",
    Driver: "overlay",
    Internal: declared.internal ?? false,
    Attachable: declared.attachable ?? false,
    Labels: { ...declared.labels, [STACK_LABEL]: stack },
    Options: { ...declared.driver_opts, "com.docker.network.driver.overlay.vxlanid_list": "4097" },
    IPAM: {
      Config: (declared.ipam?.config ?? [{ subnet: "10.0.1.0/24" }]).map(({ subnet }) => ({
        Subnet: subnet,
      })),
    },
  };
  return Name;
}

/**
 * Deploys a compose file as a `SwarmStack` does.
 * @param line - The stack's name, and those of the stacks that the same `up` removes.
 */
export async function deploy(
  host: FakeHost,
  file: object,
  line = "shop",
  more: object = {},
): Promise<Outcome> {
  const [name = ""] = line.split(" ");
  // The script locks its folder and the one above, which must not be those of the repository.
  const command = `mkdir -p stacks/${name} && cd stacks/${name} && PYTHONPATH=$HOME/${PLACE} python3 -ES $HOME/${PLACE}/deploy-stack.py ${line}`;
  const outcome = await host.bash(["-c", command], stackInput(name, file, { seconds: 60, ...more }), {
    SSH_CONNECTION: "192.0.2.1 50000 192.0.2.2 2222",
  });
  expect(host.engine.unknown).toEqual([]);
  return outcome;
}
