import { mermaid } from "../../../../commands/verbs/topology/mermaid";
import { type Topology, topologyOf } from "../../../../commands/verbs/topology/model";
import { svg } from "../../../../commands/verbs/topology/svg";
import { checked, CLUSTER, counted, engineNode, found, service, task } from "../../helpers/fixtures";

const names = ["manager-0", "manager-1", "manager-2", "web-0", "web-1"];
const on = (node: string, state = "running") => task("web", state, { NodeID: `id-of-${node}` });
const { swarm } = found({
  nodes: [engineNode("stranger"), ...names.map(name => engineNode(name))],
  services: [{ ...service("db"), Endpoint: {} }, service("web")],
  data: checked({ services: [counted("db", 1), counted("web", 2, 3)] }),
  tasks: [on("web-0"), on("web-0"), on("web-1", "failed")],
});
const topology = "view" in swarm ? topologyOf(CLUSTER, swarm.view) : ({} as Topology);

test("a service has its image and ports, and a node has its size and tasks", () => {
  expect(topology.services).toEqual([
    { name: "web", image: "shop/web:2", running: 2, desired: 3, ports: ["80/tcp"] },
    { name: "db", image: "shop/db:2", running: 1, desired: 1, ports: [] },
  ]);
  expect(topology.pools[1]?.nodes[0]).toEqual({
    name: "web-0",
    role: "",
    state: "ready",
    size: "2 CPUs, 4 GB",
    tasks: [{ service: "web", count: 2 }],
  });
});

test("no address and no ID is in a picture", () => {
  for (const picture of [JSON.stringify(topology), svg(topology), mermaid(topology)])
    expect(picture).not.toMatch(/203\.0\.113|198\.51\.100|10\.110|id-of-|service-web/);
});

test("the Mermaid chart shows the pools, the ports, and which node runs which service", () => {
  expect(mermaid(topology)).toBe(`flowchart TB
  outside(["outside"])
  service0("web<br/>2 of 3")
  service1("db<br/>1 of 1")
  subgraph pool0 ["manager"]
    node0_0["manager-0"]
    node0_1["manager-1<br/>leader"]
    node0_2["manager-2"]
  end
  subgraph pool1 ["web"]
    node1_0["web-0"]
    node1_1["web-1"]
  end
  subgraph pool2 ["not in the program"]
    node2_0["swarm-stranger-0a1b2c3"]
  end
  outside -- "80/tcp" --> service0
  service0 -- "2" --> node1_0
`);
});

/** Returns the rectangles of an SVG, moved by the `translate` of their groups. Throws if the groups do not nest. */
function boxes(picture: string): { x: number; y: number; width: number; height: number }[] {
  const found = [];
  const places = [{ x: 0, y: 0 }];
  for (const [tag, close, name, attributes = ""] of picture.matchAll(/<(\/?)(\w+)([^>]*)>/g)) {
    const number = (key: string) => Number(new RegExp(` ${key}="([\\d.-]+)"`).exec(attributes)?.[1] ?? 0);
    const here = places.at(-1) ?? { x: NaN, y: NaN };
    if (name === "g" && close) places.pop();
    else if (name === "g") {
      const [, x = 0, y = 0] = /translate\(([\d.-]+) ([\d.-]+)\)/.exec(tag) ?? [];
      places.push({ x: here.x + Number(x), y: here.y + Number(y) });
    } else if (name === "rect")
      found.push({
        x: here.x + number("x"),
        y: here.y + number("y"),
        width: number("width"),
        height: number("height"),
      });
  }
  expect(places).toHaveLength(1);
  return found;
}

test.each([1, 5, 24, 25, 400])("a pool of %i nodes fits into the picture", count => {
  const nodes = Array.from({ length: count }, (_, i) => ({
    name: `a-very-long-name-${i}`,
    role: "" as const,
    state: "ready",
    size: "",
    tasks: Array.from({ length: i % 9 }, (_, j) => ({ service: `service-${j}`, count: 1 })),
  }));
  const picture = svg({ services: topology.services, pools: [{ name: "web", nodes }] });
  const [page, ...others] = boxes(picture);
  expect(others.length).toBeGreaterThan(count);
  for (const { x, y, width, height } of others)
    expect([x >= 0, y >= 0, x + width <= (page?.width ?? 0), y + height <= (page?.height ?? 0)]).toEqual([
      true,
      true,
      true,
      true,
    ]);
});

test("markup in names is escaped", () => {
  const nodes = [{ name: '<b>"&', role: "" as const, state: "ready", size: "", tasks: [] }];
  const strange = { services: [], pools: [{ name: "web", nodes }] };
  expect(svg(strange)).toContain("&lt;b&gt;&quot;&amp;");
  expect(mermaid(strange)).toContain('["<b>#quot;&"]');
});
