/** Ensures that the DNS names by which services reach each other under Docker Compose also resolve on a swarm. */
import type { ComposeFile, Service } from "../table";
import { getOwnProperty, mapValues } from "../tree";
import type { TranslationContext } from "./context";

export const deployedName = (name: string): string => name.replaceAll(".", "-");

/**
 * Swarm does not allow dots in service names. This function replaces the dots with hyphens, and adds the original name
 * as a network alias.
 */
export function withoutDots(file: ComposeFile, translation: TranslationContext): ComposeFile {
  const { services = {} } = file;
  const rekeyed = <T>(values: Readonly<Record<string, T>>) =>
    Object.fromEntries(Object.entries(values).map(([name, value]) => [deployedName(name), value]));
  const dotted = Object.keys(services).filter(name => name.includes("."));
  if (dotted.length === 0) return file;

  for (const name of dotted)
    if (Object.keys(services).some(other => other !== name && deployedName(other) === deployedName(name)))
      translation.addError(
        `services.${name}`,
        `would be deployed as ${deployedName(name)}, which collides with another service; rename one of them`,
      );
    else translation.note(`services.${name}`, `is deployed as ${deployedName(name)}, with the alias ${name}`);

  const withAlias = (name: string, { networks = {} }: Service) =>
    mapValues(Object.keys(networks).length > 0 ? networks : { default: {} }, (attachment, key) =>
      // Do not add the alias on an external network. Other stacks share that network, and a second stack deployed from the
      // same file would get the same alias, so the name would resolve to the services of both stacks.
      getOwnProperty(file.networks, key)?.external
        ? attachment
        : { ...attachment, aliases: [...(attachment.aliases ?? []), name] },
    );

  const changed = mapValues(services, (service, name) => ({
    ...service,
    ...(service.depends_on && { depends_on: rekeyed(service.depends_on) }),
    ...(service.links && { links: service.links.map(deployedName) }),
    ...(dotted.includes(name) && { networks: withAlias(name, service) }),
  }));
  return { ...file, services: rekeyed(changed) };
}

/**
 * Swarm adds a task to its DNS only once the task is healthy, so a health check that calls its own service by name
 * would never pass. This function therefore maps the service's name to 127.0.0.1 in `extra_hosts`.
 */
export function withLoopbackHostEntry(
  name: string,
  service: Service,
  translation: TranslationContext,
): Service {
  const { healthcheck = {}, container_name = [], hostname, networks = {}, extra_hosts = [] } = service;
  const check = healthcheck.disable ? "" : [healthcheck.test ?? []].flat().join(" ");
  const aliases = Object.values(networks).flatMap(attachment => attachment.aliases ?? []);
  // Select the service's names that the check calls. Names in `hostname` or `extra_hosts` already resolve.
  const called = [...new Set([name, `${translation.stack}_${name}`, container_name, aliases].flat())].filter(
    host =>
      host !== hostname && !extra_hosts.some(line => line.startsWith(`${host}:`)) && usesHost(check, host),
  );
  if (called.length === 0) return service;

  const text = `calls ${called.join(" and ")}, which is mapped to 127.0.0.1 in the service's own tasks`;
  translation.note(`services.${name}.healthcheck`, text);
  return { ...service, extra_hosts: [...extra_hosts, ...called.map(host => `${host}:127.0.0.1`)] };
}

/**
 * Returns whether a command uses `host` as a host name. Searching for the word is not enough: in `pg_isready -U
 * postgres`, for example, `postgres` is a user and not the service's host name. The four patterns match a URL, an
 * option such as `-h HOST`, `HOST:PORT`, and an argument of curl, wget or nc.
 */
function usesHost(command: string, host: string): boolean {
  const name = `${host.replaceAll(/\W/g, "\\$&")}(?![\\w.-])`;
  const notALogin = String.raw`(?![^\s/]*@)`;
  return [
    String.raw`(://|://[^\s/]*@|/dev/tcp/)${name}${notALogin}`,
    String.raw`(\s-h\s*|\bhost(name)?[=\s]\s*)["']?${name}`,
    String.raw`(^|[\s="'])${name}:\d+\b${notALogin}`,
    String.raw`\b(curl|wget|nc|ncat)\b[^|;&]*(?<!-u|--user)\s["']?${name}(?!:)`,
  ].some(pattern => new RegExp(pattern).test(command));
}
