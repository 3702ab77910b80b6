/**
 * DigitalOcean's pagination: `?page=` starts at 1, and `?per_page=` is 20 by default and 200 at most. Responses include page
 * links and a total.
 */
import { type Static, Type } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";

import { baseOf } from "./context";

/** The pagination parameters that every list route accepts. Routes with more parameters extend this schema. */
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
 * Returns one page of a list. The DigitalOcean provider follows `links.pages.next` until it is absent, and derives the
 * current page from `prev`, so both links must be correct.
 * @param key - The field of the response that contains the items.
 * @param shape - Converts an item to its JSON representation.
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
