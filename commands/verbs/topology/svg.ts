import { at, type Block, escape, flow, rect, stack, text, widthOf } from "./layout";
import type { NodePicture, PoolPicture, ServicePicture, Topology } from "./model";

const WIDTH = 960;
const MARGIN = 24;
const GAP = 16;
const COLUMNS = 4;
/** The space between the edge of a panel and its nodes. */
const PADDING = 12;
const CHIP = 22;
/** The maximum number of service lines on a node's card. If there are more services, the last line says how many. */
const MAX_CHIPS = 6;
/** The maximum pool size for which nodes are drawn as cards. In a larger pool, each node is a small square. */
const MAX_CARDS = 24;
const TILE = 18;

/** The colours of services, which are distinct on both white and black backgrounds. Red is reserved for problems. */
const COLOURS = ["#2f81f7", "#1a9c8b", "#a371f7", "#d9822b", "#db61a2", "#8a9a1f", "#5b6ee1", "#a0745a"];
const STATES: Readonly<Record<string, string>> = { ready: "#2da44e", drained: "#9a8a2a", paused: "#9a8a2a" };
const RED = "#e5484d";

/** The CSS for light and dark mode. The browser picks one from the user's colour scheme preference. */
const STYLE = `
text { font-family: ui-sans-serif, system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, sans-serif; fill: #1f2328 }
.strong { font-weight: 600 } .muted { fill: #636c76 } .white { fill: #fff; font-weight: 600 }
.page { fill: #fff } .panel { fill: #f6f8fa; stroke: #d1d9e0 } .card { fill: #fff; stroke: #d1d9e0 }
@media (prefers-color-scheme: dark) {
  text { fill: #e6edf3 } .muted { fill: #9198a1 }
  .page { fill: #0d1117 } .panel { fill: #151b23; stroke: #3d444d } .card { fill: #0d1117; stroke: #3d444d }
}`;

/**
 * Draws a cluster as SVG. The services and their published ports are at the top, and the nodes and their tasks are below.
 */
export function svg(topology: Topology): string {
  const innerWidth = WIDTH - 2 * MARGIN;
  const colours = new Map(topology.services.map(({ name }, i) => [name, COLOURS[i % COLOURS.length] ?? ""]));
  const colourOf = (service: string) => colours.get(service) ?? "#888";
  const columnWidth = (innerWidth - (COLUMNS - 1) * GAP) / COLUMNS;
  const section = (title: string, note: string, blocks: readonly Block[]) =>
    blocks.length > 0 ? [stack([heading(title, note), flow(blocks, innerWidth, GAP)], GAP - 2)] : [];
  const content = stack(
    [
      ...section(
        "Services",
        "published ports are on the upper edge",
        topology.services.map(service => serviceCard(service, columnWidth, colourOf(service.name))),
      ),
      ...section(
        "Nodes",
        nodeCountText(topology),
        topology.pools.map(pool => panel(pool, columnWidth, colourOf)),
      ),
    ],
    MARGIN,
  );

  const height = content.height + 2 * MARGIN;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${Math.ceil(height)}" width="${WIDTH}" role="img">`,
    `<title>A Docker Swarm: ${escape(nodeCountText(topology))}</title>`,
    `<style>${STYLE}\n</style>`,
    rect([0, 0, WIDTH, height], 12, 'class="page"'),
    at(MARGIN, MARGIN, content.draw(content.height)),
    "</svg>\n",
  ].join("\n");
}

/** Counts the nodes, as in `3 managers, 1 worker`. */
function nodeCountText({ pools }: Topology): string {
  const nodes = pools.flatMap(pool => pool.nodes);
  const managers = nodes.filter(({ role }) => role !== "").length;
  const plural = (count: number, what: string) => `${count} ${what}${count === 1 ? "" : "s"}`;
  return `${plural(managers, "manager")}, ${plural(nodes.length - managers, "worker")}`;
}

/** Draws a section's title in bold, followed by a grey note. */
function heading(title: string, note: string): Block {
  return {
    width: 0,
    height: 20,
    draw: () =>
      text([0, 15], title, { size: 16, attributes: 'class="strong"' }) +
      text([widthOf(title, 16) + 18, 15], note, { attributes: 'class="muted"' }),
  };
}

/** Draws a service's name, image and task count, with its published ports on the upper edge. */
function serviceCard(
  { name, stack, image, running, desired, ports }: ServicePicture,
  width: number,
  colour: string,
): Block {
  const count = `${running}/${desired}`;
  const right = width - 14;
  return {
    width,
    height: 74,
    draw(height) {
      let x = 14;
      const pills = ports.map(port => {
        const length = widthOf(port, 12) + 16;
        const pill =
          rect([x, 0, length, 20], 10, `fill="${colour}"`) +
          text([x + length / 2, 14], port, { size: 12, attributes: 'class="white" text-anchor="middle"' });
        x += length + 6;
        return pill;
      });

      return [
        rect([0, 10, width, height - 10], 8, 'class="card"'),
        rect([10, 33, 4, height - 42], 2, `fill="${colour}"`),
        ...pills,
        text([24, 46], name, { size: 14, width: right - 60, attributes: 'class="strong"' }),
        text([right, 46], count, {
          attributes: `text-anchor="end" class="strong"${running < desired ? ` style="fill: ${RED}"` : ""}`,
        }),
        text([24, 63], stack ? `stack ${stack} · ${image}` : image, {
          size: 12,
          width: right - 16,
          attributes: 'class="muted"',
        }),
      ].join("");
    },
  };
}

/** Draws a pool with a card for each node, or with a small tile for each node of a large pool. */
function panel(
  { name, nodes }: PoolPicture,
  columnWidth: number,
  colourOf: (service: string) => string,
): Block {
  const columns = nodes.length > MAX_CARDS ? COLUMNS : Math.min(COLUMNS, nodes.length);
  const width = columns * columnWidth + (columns - 1) * GAP;
  const innerWidth = width - 2 * PADDING;
  const cardWidth = (innerWidth - (columns - 1) * PADDING) / columns;
  const content =
    nodes.length > MAX_CARDS
      ? flow(nodes.map(tile), innerWidth, 4)
      : flow(
          nodes.map(node => nodeCard(node, cardWidth, colourOf)),
          innerWidth,
          PADDING,
        );

  const top = 38;
  return {
    width,
    height: top + content.height + PADDING,
    draw: height =>
      rect([0, 0, width, height], 10, 'class="panel"') +
      text([PADDING + 2, 25], name, { size: 14, width: innerWidth - 30, attributes: 'class="strong"' }) +
      text([width - PADDING - 2, 25], String(nodes.length), {
        attributes: 'class="muted" text-anchor="end"',
      }) +
      at(PADDING, top, content.draw(content.height)),
  };
}

/** Draws a node as a small square in the colour of its state. */
function tile({ name, state }: NodePicture): Block {
  const colour = STATES[state] ?? RED;
  return {
    width: TILE,
    height: TILE,
    draw: () =>
      `<g><title>${escape(`${name}: ${state}`)}</title>${rect([0, 0, TILE, TILE], 3, `fill="${colour}"`)}</g>`,
  };
}

/** Draws a node's name, state and size, with a coloured line for each service that runs on the node. */
function nodeCard(
  { name, role, state, size, tasks }: NodePicture,
  width: number,
  colourOf: (service: string) => string,
): Block {
  const visible = tasks.length > MAX_CHIPS ? tasks.slice(0, MAX_CHIPS - 1) : tasks;
  const lines = visible.length + (tasks.length > visible.length ? 1 : 0);
  const note = [state === "ready" ? "" : state, size].filter(Boolean).join(", ");

  return {
    width,
    height: 50 + Math.max(1, lines) * CHIP + 6,
    draw(height) {
      const badgeWidth = role === "leader" ? widthOf(role, 11) + 12 : 0;
      const chips = visible.map(({ service, count }, i) => {
        const colour = colourOf(service);
        const words = count > 1 ? `${service} × ${count}` : service;
        return at(
          12,
          50 + i * CHIP,
          rect([0, 0, width - 24, CHIP - 4], 4, `fill="${colour}" fill-opacity="0.16"`) +
            rect([0, 0, 4, CHIP - 4], 2, `fill="${colour}"`) +
            text([11, 13], words, { size: 12, width: width - 40 }),
        );
      });

      const hiddenCount = tasks.length - visible.length;
      const footer =
        tasks.length === 0 ? "no tasks" : hiddenCount > 0 ? `and ${hiddenCount} more services` : "";
      return [
        rect([0, 0, width, height], 8, 'class="card"'),
        `<circle cx="17" cy="19" r="5" fill="${STATES[state] ?? RED}"/>`,
        text([29, 23.5], name, { width: width - 41 - badgeWidth, attributes: 'class="strong"' }),
        ...(badgeWidth
          ? [
              rect([width - badgeWidth - 10, 10, badgeWidth, 18], 9, 'fill="#6e7781"'),
              text([width - badgeWidth / 2 - 10, 23], role, {
                size: 11,
                attributes: 'class="white" text-anchor="middle"',
              }),
            ]
          : []),
        text([12, 41], note, { size: 12, width: width - 24, attributes: 'class="muted"' }),
        ...chips,
        ...(footer
          ? [text([12, 63 + visible.length * CHIP], footer, { size: 12, attributes: 'class="muted"' })]
          : []),
      ].join("");
    },
  };
}
