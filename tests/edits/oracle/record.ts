/** Checks that the record of a stack's live release describes what runs. */
import type { StackKey } from "../model";
import type { Observation } from "../observation";
import { Violation } from "./violation";

export interface LiveRecord {
  readonly number: number;
  /** By the service's name in the swarm. */
  readonly services: Readonly<
    Record<string, { readonly version: { readonly image: string; readonly public: Record<string, unknown> } }>
  >;
}

export function checkRecord(
  stack: StackKey,
  { services }: LiveRecord,
  { running, specs }: Observation,
): void {
  for (const [name, { version }] of Object.entries(services))
    if (!JSON.stringify(specs[name] ?? {}).includes(`"Image":"${version.image}"`))
      throw new Violation("live record is wrong", `${name} does not have the image ${version.image}`);

  for (const { service, version } of running.filter(task => task.service.startsWith(`${stack}.`))) {
    const recorded = Object.values(services).find(entry => entry.version.public.$SERVICE === service);
    // A new database outlasts its failed deployment.
    if (recorded && recorded.version.public.$VERSION !== version)
      throw new Violation("live record is wrong", `${service} runs the version ${version}`, service);
  }
}
