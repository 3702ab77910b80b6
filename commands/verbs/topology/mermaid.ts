import type { NodePicture, PoolPicture, ServicePicture, Topology } from "./model";

/** Draws a cluster in Mermaid's language. GitHub and GitLab show the picture if the text is between ```mermaid and ```. */
export function mermaid({ services, pools }: Topology): string {
  const ids = new Map(services.map(({ name }, i) => [name, `service${i}`]));
  const nodes = pools.flatMap((pool, i) => pool.nodes.map((node, j) => ({ node, id: `node${i}_${j}` })));
  const isPublic = services.some(({ ports }) => ports.length > 0);

  return [
    "flowchart TB",
    ...(isPublic ? ['  outside(["outside"])'] : []),
    ...services.map(service => `  ${ids.get(service.name) ?? ""}${serviceLabel(service)}`),
    ...pools.flatMap((pool, i) => subgraph(pool, i)),
    ...services
      .filter(({ ports }) => ports.length > 0)
      .map(({ name, ports }) => `  outside -- "${ports.join(", ")}" --> ${ids.get(name) ?? ""}`),
    ...nodes.flatMap(({ node, id }) =>
      node.tasks.map(
        ({ service, count }) => `  ${ids.get(service) ?? ""} --${count > 1 ? ` "${count}" --` : ""}> ${id}`,
      ),
    ),
    "",
  ].join("\n");
}

/** Returns the Mermaid lines that draw a pool and its nodes. */
function subgraph({ name, nodes }: PoolPicture, poolIndex: number): string[] {
  return [
    `  subgraph pool${poolIndex} [${quoted(name)}]`,
    ...nodes.map((node, j) => `    node${poolIndex}_${j}[${nodeLabel(node)}]`),
    "  end",
  ];
}

function serviceLabel({ name, stack, running, desired }: ServicePicture): string {
  return `(${quoted(`${name}<br/>${stack ? `stack ${stack}<br/>` : ""}${running} of ${desired}`)})`;
}

function nodeLabel({ name, role, state }: NodePicture): string {
  const notes = [role === "leader" ? role : "", state === "ready" ? "" : state].filter(Boolean);
  return quoted([name, ...notes].join("<br/>"));
}

function quoted(text: string): string {
  return `"${text.replaceAll('"', "#quot;")}"`;
}
