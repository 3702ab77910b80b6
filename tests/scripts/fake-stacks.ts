/** `docker stack deploy` for the fake engine, and a way to run deploy-stack.py. */
import { readCompose } from "../../components/stack/compose/compose";
import { PLACE } from "../../components/swarm/copied-scripts";
import type { FakeEngine } from "./fake-engine";
import type { FakeHost, Outcome } from "./fake-host";
import { OWNER } from "./fake-services";

interface ComposeService {
  readonly image: string;
  readonly volumes?: { type: string; source?: string; read_only?: boolean }[];
  readonly deploy?: {
    replicas?: number;
    labels?: Record<string, string>;
    placement?: { constraints?: string[] };
  };
}
interface ComposeFile {
  readonly services: Record<string, ComposeService>;
  readonly volumes: Record<string, { name?: string; labels?: object }>;
}

/** Creates or updates the services of a compose file. */
export function stackDeploy(engine: FakeEngine, stack: string, text: string): string {
  const { services, volumes } = JSON.parse(text) as ComposeFile;
  for (const [key, { image, volumes: mounts = [], deploy = {} }] of Object.entries(services)) {
    const Mounts = mounts.map(({ type, source, read_only }) => {
      const declared = type === "volume" && source ? volumes[source] : undefined;
      return {
        Type: type,
        Source: declared ? (declared.name ?? `${stack}_${source}`) : source,
        ...(read_only ? { ReadOnly: true } : {}),
        ...(declared?.labels ? { VolumeOptions: { Labels: declared.labels } } : {}),
      };
    });
    engine.changed(`deploy ${stack}_${key}`);
    engine.specs.put({
      Name: `${stack}_${key}`,
      Labels: { ...deploy.labels, "com.docker.stack.namespace": stack },
      Mode: { Replicated: { Replicas: deploy.replicas ?? 1 } },
      TaskTemplate: {
        ContainerSpec: { Image: image, Mounts },
        Placement: { Constraints: deploy.placement?.constraints ?? [] },
      },
    });
  }
  return "";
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
  const {
    file: compose,
    contents,
    faults,
  } = readCompose({ name, files: [JSON.stringify(file)], variables: {}, profiles: [] });
  expect(faults).toEqual([]);
  const values = {
    owner: OWNER,
    compose,
    contents,
    hidden: [],
    registries: [],
    redeploy: "",
    prune: true,
    rollback: true,
    seconds: 30,
  };
  // The script locks its folder and the one above, which must not be those of the repository.
  const command = `mkdir -p stacks/own && cd stacks/own && PYTHONPATH=$HOME/${PLACE} python3 -ES $HOME/${PLACE}/deploy-stack.py ${line}`;
  const outcome = await host.bash(["-c", command], JSON.stringify({ ...values, ...more }), {
    SSH_CONNECTION: "192.0.2.1 50000 192.0.2.2 2222",
  });
  expect(host.engine.unknown).toEqual([]);
  return outcome;
}
