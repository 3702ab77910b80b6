/** Follows the advice of a refusal as a user would. */
import {
  type ServiceKey,
  SERVICES,
  type Source,
  SOURCES,
  type StackFile,
  type StackKey,
  withExternal,
  withService,
} from "./model";
import type { Namespace } from "./namespace";
import type { Reason } from "./outcome";

/** An edit of the file, a volume to create by hand, or a volume to move. */
export type Remedy = { readonly text: string } & (
  | { readonly file: StackFile }
  | { readonly create: string }
  | { readonly move: string; readonly hostname: string }
);

export interface Refused {
  readonly namespace: Namespace;
  readonly stack: StackKey;
  readonly file: StackFile;
  /** The stack's file in its last green deployment. */
  readonly deployed?: StackFile;
}

/** Returns what a reason advises; nothing if the only way is to take the edit back. */
export function remedyFor(reason: Reason, refused: Refused): Remedy | undefined {
  if (reason.kind === "other") return undefined;
  if (reason.kind === "move")
    return {
      text: `move ${reason.name} to ${reason.hostname}`,
      move: reason.name,
      hostname: reason.hostname,
    };
  if ("volume" in reason) {
    const source = SOURCES.find(known => known === reason.volume);
    return source && volumeRemedy(reason.kind, source, refused);
  }
  const key = SERVICES.find(known => known === reason.service);
  return key && serviceRemedy(reason, key, refused);
}

function volumeRemedy(kind: "owner" | "absent", source: Source, { namespace, stack, file }: Refused): Remedy {
  if (kind === "owner") return { text: `mark ${source} external`, file: withExternal(file, source, true) };
  // Both ways out are tried, each by one stack.
  return stack === "a" && source === "assets"
    ? { text: `create ${source} by hand`, create: namespace.data(stack, "db", source) }
    : { text: `drop external from ${source}`, file: withExternal(file, source, false) };
}

function serviceRemedy(
  reason: Reason,
  key: ServiceKey,
  { namespace, stack, file, deployed }: Refused,
): Remedy {
  const service = file.services[key];
  if (reason.kind === "unmount") {
    const sources = SOURCES.filter(source => reason.names.includes(namespace.data(stack, key, source)));
    const unmount = [...new Set([...service.unmount, ...sources])];
    return {
      text: `let ${key} unmount ${reason.names.join(", ")}`,
      file: withService(file, key, { unmount }),
    };
  }
  if (reason.kind === "full") {
    const port = service.port === "host" ? undefined : service.port;
    return { text: `let ${key} need no room`, file: withService(file, key, { port, reserves: undefined }) };
  }
  if (reason.kind === "spread") {
    const changes = reason.line.includes("`deploy.replicas: 1`") ? { replicas: 1 } : { spread: undefined };
    return { text: `keep ${key} on one node`, file: withService(file, key, changes) };
  }
  // Both ways out are tried. The service `db` stays a database, whose upgraded files a rollback must keep.
  if (reason.kind === "database" && key !== "db" && !service.format)
    return { text: `declare ${key} an application`, file: withService(file, key, { isApplication: true }) };
  if (reason.kind === "crowded" || reason.kind === "database")
    return { text: `lower the replicas of ${key}`, file: withService(file, key, { replicas: 1 }) };
  const previous = deployed?.services[key].constraint;
  const constraint = JSON.stringify(previous) === JSON.stringify(service.constraint) ? undefined : previous;
  return { text: `take back the constraint of ${key}`, file: withService(file, key, { constraint }) };
}
