/** Predicts what the manager of a new swarm with one node refuses. The rules are in scripts/deploy/plan/conflicts.py. */
import { bytes } from "../../../components/stack/compose/shapes";
import type { Service } from "../../../components/stack/compose/table";
import type { View } from "./draft/view";
import type { Droplet } from "./droplet";

const BACKUP_LABEL = "digitalocean-swarm.backup";

export function* refusalsOf({ compose, file }: View, droplet: Droplet): Generator<string> {
  for (const kind of ["configs", "secrets"] as const)
    for (const [key, { external }] of Object.entries(file[kind] ?? {}))
      if (external)
        yield `${kind}.${key}: is external, but a new swarm has no ${kind}; give it a \`file\` or an \`environment\` instead`;
  const publishers = new Map<string, string>();
  for (const [name, service] of Object.entries(compose.file.services as Record<string, Service>)) {
    for (const reason of serviceRefusals(service, droplet)) yield `services.${name}.${reason}`;
    const volumes = (service.volumes ?? []).map(({ source = "" }) => file.volumes?.[source]);
    if (
      [service, service.deploy, ...volumes].some(
        part => !/^\s*(pause|live|off)\s*$/i.test(part?.labels?.[BACKUP_LABEL] ?? "off"),
      )
    )
      yield `services.${name}: the label ${BACKUP_LABEL} of the service or of its volume must be \`pause\`, \`live\` or \`off\``;
    for (const { published, protocol = "tcp" } of service.ports ?? []) {
      const port = `${published}/${protocol}`;
      if (published && (publishers.get(port) ?? name) !== name)
        yield `services.${name}.ports: ${publishers.get(port)} has ${port}; publish another port`;
      publishers.set(port, name);
    }
  }
}

function* serviceRefusals(
  { deploy = {}, ports = [] }: Service,
  { size, memory, vcpus }: Droplet,
): Generator<string> {
  const { placement = {}, replicas = 1, resources, mode = "" } = deploy;
  if (deploy.endpoint_mode === "dnsrr" && ports.some(port => port.mode !== "host"))
    yield "deploy.endpoint_mode: `dnsrr` has no ports in the routing mesh; give its ports `mode: host`";
  for (const key of ["update_config", "rollback_config"])
    if (key in deploy && mode.endsWith("-job")) yield `deploy.${key}: a job has no updates; remove it`;
  if (replicas === 0) return;
  for (const constraint of placement.constraints ?? [])
    if (/==\s*aarch64/.test(constraint))
      yield `deploy.placement.constraints: no droplet has ${constraint}; remove that constraint or \`platform\``;
    else if (
      /role\s*(==\s*worker|!=\s*manager)|(labels\.(?!digitalocean-swarm)\S+|hostname|\.id)\s*==/.test(
        constraint,
      )
    )
      yield `deploy.placement.constraints: the only node lacks ${constraint}; remove that constraint, or add such a node`;
  if (placement.max_replicas_per_node && placement.max_replicas_per_node < replicas)
    yield "deploy.placement.max_replicas_per_node: one node has no room for all replicas; raise the limit, or lower `replicas`";
  const reserved = resources?.reservations ?? {};
  if (
    Number(reserved.cpus) > vcpus ||
    Number(bytes(String(reserved.memory ?? 0), "", () => undefined)) >= memory * 2 ** 20
  )
    yield `deploy.resources: it reserves more than ${size} has; lower the reservation, or set a larger \`managers.size\``;
}
