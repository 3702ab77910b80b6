/** The API routes under `/v2/actions`: the actions of all resources. */
import { Type } from "@fastify/type-provider-typebox";

import type { App, Context } from "../context";
import { existing } from "../errors";
import { actionShape } from "../shapes";

/** Serves an action by its id. */
export function actionRoutes(app: App, { store }: Context): void {
  app.get("/v2/actions/:id", { schema: { params: Type.Object({ id: Type.Integer() }) } }, request => {
    const action = existing(store.actions.get(request.params.id));
    return { action: actionShape(action) };
  });
}
