/**
 * Checks a service as a whole for settings that Docker would reject. The format of each single value was validated
 * earlier.
 */
import type { ComposeFile, Service } from "../table";
import { type AddError, getOwnProperty } from "../tree";
import type { TranslationContext } from "./context";

/** Reports the validation errors of a service. */
export function checkService(
  name: string,
  service: Service,
  file: ComposeFile,
  translation: TranslationContext,
): void {
  const addError: AddError = (key, reason) => translation.addError(`services.${name}.${key}`, reason);
  const { depends_on = {}, pre_start = [], links = [], ulimits = {}, healthcheck, deploy = {} } = service;
  if (!/^[\w-]{1,62}[a-z\d]$/i.test(`${translation.stack}_${name}`))
    translation.addError(
      `services.${name}`,
      'a service name may contain only letters, digits, "-" and "_", and must end with a letter or a digit. The full name STACK_SERVICE may have at most 63 characters; rename the service',
    );
  checkDeclarations(service, file, addError);
  checkMounts(service, file, addError);
  for (const [dependency, { required = true }] of Object.entries(depends_on))
    if (required && !getOwnProperty(file.services, dependency))
      addError(
        `depends_on.${dependency}`,
        "refers to a service that is not deployed; check the service's name and its `profiles`",
      );
  pre_start.forEach((hook, i) => {
    if (!hook.command && !hook.image) addError(`pre_start[${i}]`, "has nothing to run; give it a `command`");
  });

  const hasLinkAlias = links.some(link => new Set(link.split(":")).size > 1);
  if (hasLinkAlias)
    addError(
      "links",
      "Swarm does not support link aliases; add the alias to `aliases` under the linked service's network",
    );
  for (const [key, limit] of Object.entries(ulimits))
    if (typeof limit === "object" && (limit.soft === undefined || limit.hard === undefined))
      addError(`ulimits.${key}`, "must be one number, or have both `soft` and `hard`");

  if (
    Array.isArray(healthcheck?.test) &&
    !["NONE", "CMD", "CMD-SHELL", undefined].includes(healthcheck.test[0])
  )
    addError("healthcheck.test", "must begin with CMD, CMD-SHELL or NONE when written as a list");
  if (deploy.mode?.startsWith("global") && (deploy.replicas ?? service.scale) !== undefined)
    addError("deploy.replicas", "a global service has one task on each node; remove `replicas` or `scale`");

  if (service.entrypoint?.length === 0 && !service.command?.length)
    addError(
      "entrypoint",
      "is empty, which makes Swarm drop the image's default command too; give the service a `command`",
    );
}

/** Reports an error if a service uses a network, volume, config or secret that the compose file does not declare. */
function checkDeclarations(service: Service, file: ComposeFile, addError: AddError): void {
  const requireDeclared = (
    kind: "networks" | "volumes" | "configs" | "secrets",
    name: string,
    at: string,
  ) => {
    if (!getOwnProperty<unknown>(file[kind], name))
      addError(at, `is not declared under \`${kind}\` at the top level of the file; add it there`);
  };
  for (const name of Object.keys(service.networks ?? {}))
    if (name !== "default") requireDeclared("networks", name, `networks.${name}`);
  for (const kind of ["configs", "secrets"] as const)
    service[kind]?.forEach(({ source = "" }, i) => requireDeclared(kind, source, `${kind}[${i}]`));
  service.volumes?.forEach(({ type, source }, i) => {
    if (type === "volume" && source) requireDeclared("volumes", source, `volumes[${i}]`);
  });
}

/** Reports each mount of a service whose type, source, target or options cannot work on a swarm. */
function checkMounts({ volumes = [] }: Service, file: ComposeFile, addError: AddError): void {
  volumes.forEach((mount, i) => {
    const { type, source, target } = mount;
    const refuse = (reason: string) => addError(`volumes[${i}]`, reason);
    if (!type || !target?.startsWith("/")) refuse("needs a `type`, and a target that begins with a slash");
    else if (type === "tmpfs" ? source : type !== "volume" && !source)
      refuse(`a mount of type ${type} ${source ? "must not have a" : "needs a"} source`);
    for (const kind of ["volume", "bind", "tmpfs", "image"] as const)
      if (type && kind !== type && mount[kind])
        refuse(
          `has options under \`${kind}\`, which do not apply to this type of mount; remove those options`,
        );
    if (type === "bind" && source?.startsWith("/") && mount.bind?.create_host_path)
      refuse(
        "has `create_host_path`, but Swarm does not create folders on nodes; use a volume, or create the folder in `cloudInit`",
      );

    const { o = "", device = "/" } =
      getOwnProperty(file.volumes, (type === "volume" ? source : undefined) ?? "")?.driver_opts ?? {};
    const bindsRelativePath = /\br?bind\b/.test(o) && !device.startsWith("/");
    if (bindsRelativePath)
      refuse(
        "is a volume whose `device` is a path on this machine, which the nodes do not have; mount that path directly, or remove `driver_opts`",
      );
  });
}
