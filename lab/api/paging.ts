/** DigitalOcean's paging: `?page=` from 1, and `?per_page=`, 20 by default and 200 at most. Answers have links and a total. */
import { type Static, Type } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";

import { baseOf } from "./context";

/** The schema of every list's query parameters. A list with more parameters spreads its properties into its own schema. */
export const PageQuery = Type.Object({
  page: Type.Optional(Type.Integer({ minimum: 1 })),
  per_page: Type.Optional(Type.Integer({ minimum: 1, maximum: 200 })),
});

/** The URLs of other pages. */
interface PageLinks {
  first?: string;
  prev?: string;
  next?: string;
  last?: string;
}

/**
 * Returns one page of a list. The provider follows `links.pages.next` until it is absent, and finds out the current page from
 * `prev`, so both must be right.
 * @param key - The field of the answer that has the items.
 * @param shape - Turns an item into its form in the answer.
 */
export function paginate<Item>(
  request: Pick<FastifyRequest, "protocol" | "host" | "url"> & { readonly query: Static<typeof PageQuery> },
  key: string,
  all: readonly Item[],
  shape: (item: Item) => unknown = item => item,
): object {
  const { query, url } = request;
  const page = query.page ?? 1;
  const size = query.per_page ?? 20;
  const pages = Math.max(1, Math.ceil(all.length / size));
  const link = (number: number): string => {
    const target = new URL(url, baseOf(request));
    target.searchParams.set("page", String(number));
    target.searchParams.set("per_page", String(size));
    return target.href;
  };
  const links: PageLinks = {};
  if (page > 1) {
    links.first = link(1);
    links.prev = link(Math.min(page - 1, pages));
  }
  if (page < pages) {
    links.next = link(page + 1);
    links.last = link(pages);
  }
  return {
    [key]: all.slice((page - 1) * size, page * size).map(item => shape(item)),
    links: pages > 1 ? { pages: links } : {},
    meta: { total: all.length },
  };
}
