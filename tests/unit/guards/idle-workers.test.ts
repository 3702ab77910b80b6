import * as pulumi from "@pulumi/pulumi";

import * as query from "../../../components/ssh/docker-query";
import * as ssh from "../../../components/ssh/remote-program";
import * as mocked from "../../../components/surroundings/mocked";
import { commit, deployShop, type RunOptions, useCheckout } from "../helpers/deployments";

const PIN = "node.labels.digitalocean-swarm.data.volume.shop_files==here";
const PROXY = {
  name: "ingress_proxy",
  labels: { "digitalocean-swarm.owner": "urn:pulumi:prod::shop::digitalocean-swarm:index:SwarmIngress$x" },
  placement: null,
};
const service = (name: string, ...Constraints: string[]) => ({
  name,
  labels: null,
  placement: { Constraints },
});
const pools = (workers: number, managers = 1) => ({
  managers: { count: managers },
  workers: { web: { count: workers } },
});
const WEB = { image: "i:1", volumes: ["files:/files"] };
const bound = (constraint: string) => ({
  image: "i:1",
  deploy: { placement: { constraints: [constraint] } },
});
const compose = (services: object) =>
  commit({ "compose.yaml": JSON.stringify({ services, volumes: { files: {} } }) });

useCheckout();

/** Deploys one manager and one worker, and returns the notes of a preview with `cluster`. */
async function notesOf(
  services: object[] | Error,
  cluster: RunOptions["cluster"] = pools(2),
  edit?: () => void,
) {
  compose({ web: WEB });
  const last = await deployShop({ cluster: pools(1) });
  edit?.();

  const said: string[] = [];
  jest.spyOn(pulumi.log, "info").mockImplementation(text => Promise.resolve(void said.push(text)));
  jest.spyOn(mocked, "hasEngine").mockReturnValue(true);
  const program = {
    response: () => Promise.resolve({ records: [] }),
    stdin: { end: jest.fn() },
    close: jest.fn(),
  };
  jest.spyOn(ssh, "RemoteProgram").mockReturnValue(program as unknown as ssh.RemoteProgram);
  jest
    .spyOn(query, "queryDocker")
    .mockImplementation(() =>
      services instanceof Error ? Promise.reject(services) : Promise.resolve({ services }),
    );
  await deployShop({ last, cluster, preview: true });
  return said.filter(text => text.includes("idle"));
}

test("a preview says that a new worker stays idle, if each service is pinned or bound to other nodes", async () => {
  const services = [service("shop_web", PIN), service("blog_admin", "node.role == manager"), PROXY];
  expect(await notesOf(services)).toEqual([
    expect.stringMatching(/^note: web-1 will stay idle.*`digitalocean-swarm volumes move VOLUME web-1`$/),
  ]);
});

test.each<[string, ...Parameters<typeof notesOf>]>([
  ["a service of another project is free", [service("shop_web", PIN), service("blog_web")]],
  ["a service waits for that worker", [service("shop_web", "node.labels.digitalocean-swarm.node==web-1")]],
  [
    "the update adds a service",
    [service("shop_web", PIN)],
    pools(2),
    () => compose({ web: WEB, cache: { image: "i:1" } }),
  ],
  [
    "the update removes a service's volume",
    [service("shop_web", PIN)],
    pools(2),
    () => compose({ web: { image: "i:1" } }),
  ],
  [
    "the update sends a service to the workers",
    [service("shop_web", PIN), service("shop_jobs", "node.role == manager")],
    pools(2),
    () => compose({ web: WEB, jobs: bound("node.role == worker") }),
  ],
  ["the update adds only managers", [service("shop_web", PIN)], pools(1, 3)],
  ["the update removes another node", [service("shop_web", PIN)], { workers: { large: { count: 2 } } }],
  ["the manager does not respond", new Error("timed out")],
])("there is no such note if %s", async (_, ...given) => {
  expect(await notesOf(...given)).toEqual([]);
});
