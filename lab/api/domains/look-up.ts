/** Resolves DNS queries for the lab's name server, which knows only the domains in the simulated account. */
import type { Answer } from "../../names/server";
import type { Context } from "../context";

/** Returns the DNS records with this name and type, or `undefined` if the name does not exist. */
export function lookUp({ store, behaviour }: Context, queried: string, type: string): Answer[] | undefined {
  const name = queried.toLowerCase();
  const { undelegated } = behaviour.current;
  if (type === "NS" && store.domains.get(name)) {
    const provider = undelegated.includes(name) ? "registrar.example" : "digitalocean.com";
    return [1, 2, 3].map(number => ({ name, type, ttl: 1800, data: `ns${number}.${provider}` }));
  }
  if (undelegated.some(zone => `.${name}`.endsWith(`.${zone}`))) return undefined;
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
