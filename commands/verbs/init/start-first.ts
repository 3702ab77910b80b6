/** Offers releases without an interruption to a site whose volumes have only uploads. */
import * as path from "node:path";

import type { Draft } from "./draft/draft";
import { apply } from "./draft/verify";
import type { ServiceView } from "./draft/view";
import { DATABASE, UPLOAD_FOLDER } from "./guesses";
import { type Questions, say } from "./questions";
import { codeFolderOf, mayUseSqlite, writableTargetsOf } from "./review/data";

export async function offerStartFirst(questions: Questions, start: Draft): Promise<Draft> {
  if (!questions.mayChange) return start;
  // An application without a database server may have an embedded one that `init` does not know.
  const hasServer = start.view.services.some(({ software }) => DATABASE.test(software));

  let draft = start;
  for (const service of start.view.services.filter(service => hasOnlyUploads(service, start))) {
    const what = `writes to ${writableTargetsOf(service).join(", ")}`;
    say(
      `${service.name} ${what}, so each release interrupts it. With \`start-first\`, its old and new task share those files for a moment, which suits uploads, but no database.`,
    );
    if (!(await questions.confirm(`Use start-first for ${service.name}`, hasServer))) continue;

    const keys = [...service.keys, "deploy", "update_config", "order"];
    const changes = [{ kind: "set", keys, value: "start-first" } as const];
    draft = apply(draft, { where: service.name, what, todo: "Start its new task first", changes });
  }
  return draft;
}

function hasOnlyUploads(service: ServiceView, draft: Draft): boolean {
  const { deploy, ports = [], "x-ports": routes = [] } = service.declared;
  const targets = writableTargetsOf(service);
  const needsRoom =
    Boolean(deploy?.resources?.reservations ?? deploy?.placement?.max_replicas_per_node) ||
    ports.some(({ mode }) => mode === "host");
  if (routes.length === 0 || targets.length === 0 || needsRoom || deploy?.update_config?.order) return false;

  // Nothing shows what a pulled image keeps in its volumes.
  return (
    codeFolderOf(service) !== undefined &&
    targets.every(target => UPLOAD_FOLDER.test(path.basename(target))) &&
    !mayUseSqlite(service, draft)
  );
}
