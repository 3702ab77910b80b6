/** Finds what Docker would refuse in a service whose keys all have their shapes. */
import type { ComposeFile, Service } from "../table";
import { type Complain, own } from "../tree";
import type { Reading } from "./reading";

/** Reports the faults of a service. */
export function checkService(name: string, service: Service, file: ComposeFile, reading: Reading): void {
  const complain: Complain = (key, reason) => reading.complain(`services.${name}.${key}`, reason);
  const { depends_on = {}, pre_start = [], links = [], ulimits = {}, healthcheck, deploy = {} } = service;
  if (!/^[\w-]{1,62}[a-z\d]$/i.test(`${reading.stack}_${name}`))
    reading.complain(
      `services.${name}`,
      'a swarm takes names of letters, digits, "-" and "_", at most 63 with the stack\'s name; rename it',
    );
  checkNames(service, file, complain);
  checkMounts(service, file, complain);
  for (const [other, { required = true }] of Object.entries(depends_on))
    if (required && !own(file.services, other))
      complain(`depends_on.${other}`, "names no service that is deployed");
  pre_start.forEach((step, i) => {
    if (!step.command && !step.image) complain(`pre_start[${i}]`, "has nothing to run; give it a `command`");
  });
  if (links.some(link => new Set(link.split(":")).size > 1))
    complain("links", "a swarm has no links; put the other name into `aliases` of that service's network");
  for (const [key, limit] of Object.entries(ulimits))
    if (typeof limit === "object" && (limit.soft === undefined || limit.hard === undefined))
      complain(`ulimits.${key}`, "takes one number, or both `soft` and `hard`");
  if (
    Array.isArray(healthcheck?.test) &&
    !["NONE", "CMD", "CMD-SHELL", undefined].includes(healthcheck.test[0])
  )
    complain("healthcheck.test", "a list begins with CMD, CMD-SHELL or NONE");
  if (deploy.mode?.startsWith("global") && (deploy.replicas ?? service.scale) !== undefined)
    complain("deploy.replicas", "a global service has one task on each node; remove `replicas` or `scale`");
  if (service.entrypoint?.length === 0 && !service.command?.length)
    complain(
      "entrypoint",
      "is empty, and a swarm then forgets the image's command, too; give the service a `command`",
    );
}

/** Reports what a service names and the file does not have. */
function checkNames(service: Service, file: ComposeFile, complain: Complain): void {
  const need = (kind: "networks" | "volumes" | "configs" | "secrets", name: string, at: string) => {
    if (!own<unknown>(file[kind], name))
      complain(at, `is not among the \`${kind}\` at the top level of the file; add it there`);
  };
  for (const name of Object.keys(service.networks ?? {}))
    if (name !== "default") need("networks", name, `networks.${name}`);
  for (const kind of ["configs", "secrets"] as const)
    service[kind]?.forEach(({ source = "" }, i) => need(kind, source, `${kind}[${i}]`));
  service.volumes?.forEach(({ type, source }, i) => {
    if (type === "volume" && source) need("volumes", source, `volumes[${i}]`);
  });
}

function checkMounts({ volumes = [] }: Service, file: ComposeFile, complain: Complain): void {
  volumes.forEach((mount, i) => {
    const { type, source, target } = mount;
    const refuse = (reason: string) => complain(`volumes[${i}]`, reason);
    if (!type || !target?.startsWith("/")) refuse("needs a `type`, and a target that begins with a slash");
    else if (type === "tmpfs" ? source : type !== "volume" && !source)
      refuse(`a mount of the type ${type} ${source ? "has no" : "needs a"} source`);
    for (const kind of ["volume", "bind", "tmpfs", "image"] as const)
      if (type && kind !== type && mount[kind])
        refuse(`has options under \`${kind}\`, which its type does not take; remove them`);
    if (type === "bind" && source?.startsWith("/") && mount.bind?.create_host_path)
      refuse("has `create_host_path`, and a swarm creates no folders on nodes; use a volume, or `cloudInit`");
    const { o = "", device = "/" } =
      own(file.volumes, (type === "volume" ? source : undefined) ?? "")?.driver_opts ?? {};
    if (/\br?bind\b/.test(o) && !device.startsWith("/"))
      refuse(
        "is a volume whose `device` is a path of this machine, which nodes do not have; mount that path itself, or remove `driver_opts`",
      );
  });
}
