/** What the last state says about records in DigitalOcean's DNS. */
import { lastState } from "./read";

/** Returns the zone of each record, by the name of its resource; `undefined` if the state cannot be read. */
export async function zonesOfRecords(): Promise<ReadonlyMap<string, string | undefined> | undefined> {
  const state = await lastState();
  const records = [...state.byName<{ domain: string }>("DnsRecord")];
  return state.refusal === undefined
    ? new Map(records.map(([name, { domain }]) => [name, domain]))
    : undefined;
}
