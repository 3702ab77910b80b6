/** Reads the URNs in Pulumi's events. */
import { currentNameOf } from "../../../components/last-state/command-names";

export const PACKAGE = "digitalocean-swarm:index:";
export const STACK_TYPE = `${PACKAGE}SwarmStack`;
/** The end of the name of a stack's Command. */
export const STACK_COMMAND = /-stack-(deploy|mounts|reachable|scripts|remove-(?<removed>.+))$/;

export const nameOf = (urn: string): string => urn.split("::").slice(3).join("::");
/** Returns the type and the name of a resource, as in `Firewall swarm`. */
export const titleOf = ({ urn, type }: { readonly urn: string; readonly type: string }): string =>
  `${type.slice(type.lastIndexOf(":") + 1)} ${nameOf(urn)}`;
export const isInPackage = (urn: string): boolean => urn.includes(PACKAGE);
export const isInIngress = (urn: string): boolean => urn.includes(`${PACKAGE}SwarmIngress$`);
export const isScript = (urn: string): boolean => isInPackage(urn) && urn.includes("$command:remote:");
/** Returns today's name of one of this package's scripts. Pulumi deletes the original of a renamed Command under its old name. */
export const scriptNameOf = (urn: string): string =>
  urn.includes(`${PACKAGE}Swarm$command:remote:Command::`) ? currentNameOf(nameOf(urn)) : nameOf(urn);
export const isDeployment = (urn: string): boolean => isScript(urn) && urn.endsWith("-stack-deploy");
export const isProgram = (urn: string): boolean => !urn || urn.includes("::pulumi:pulumi:Stack::");

/** Returns the name of the SwarmStack with this URN, or of the SwarmStack that has a Command with this URN. */
export function stackNameOf(urn: string): string | undefined {
  if (urn.includes(`${STACK_TYPE}::`)) return nameOf(urn);
  const isCommand = urn.includes(`${STACK_TYPE}$`) && STACK_COMMAND.test(urn);
  return isCommand ? nameOf(urn).replace(STACK_COMMAND, "") : undefined;
}
