/** The API route `/v2/sizes`. */
import { SIZES } from "../catalog";
import type { App } from "../context";
import { PageQuery, paginate } from "../paging";

/** Serves the list of sizes. */
export function catalogRoutes(app: App): void {
  app.get("/v2/sizes", { schema: { querystring: PageQuery } }, request => paginate(request, "sizes", SIZES));
}
