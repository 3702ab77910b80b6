/** Finds the answers of the lab's name server. It knows only the account's domains. */
import type { Answer } from "../../names/server";
import type { Store } from "../store";

/** Returns the records of a name that have this type, or `undefined` if there is no such name. */
export function lookUp(store: Store, asked: string, type: string): Answer[] | undefined {
  const name = asked.toLowerCase();
  const recordsOf = (wanted: string) =>
    store.domains
      .all()
      .flatMap(({ id, records }) =>
        records.filter(
          record => (record.name === "@" ? id : `${record.name.toLowerCase()}.${id}`) === wanted,
        ),
      );
  const own = recordsOf(name);
  const found = own.length > 0 ? own : recordsOf(name.replace(/^[^.]+/, "*"));
  if (found.length === 0 && store.domains.get(name) === undefined) return undefined;
  return found
    .filter(record => record.type === type)
    .map(({ ttl, data }) => ({ name, type: "A", ttl, data }));
}
