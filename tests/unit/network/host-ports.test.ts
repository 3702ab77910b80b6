/** `pulumi up` and `status` with a port that has `mode: host`. Each node is an address that only this file knows. */
import * as pulumi from "@pulumi/pulumi";
import { SwarmCluster, SwarmStack } from "digitalocean-swarm";
import { swarmMocks, waitForProgram } from "digitalocean-swarm/testing";

import type { SwarmView } from "../../../commands/inspect/swarm";
import { checkUrls } from "../../../commands/verbs/status/urls";
import { checkHostPort } from "../../../components/network/host-ports";
import * as urlCheck from "../../../components/network/url-check";
import { SIMULATED } from "../../../components/surroundings/simulated";
import { CLUSTER, engineNode, service, task } from "../../commands/helpers/fixtures";
import { valueOf } from "../helpers/mocks";

afterEach(() => void jest.restoreAllMocks());

/** Lets the port respond with a status, or in another protocol, at these addresses. All others refuse the connection. */
function serve(answers: Record<string, number | "other protocol">) {
  return jest.spyOn(urlCheck, "checkPort").mockImplementation(({ port, service }, address) => {
    const url = `http://${address}:${port}`;
    const status = answers[address];
    if (status === "other protocol") return Promise.resolve(undefined);
    const problems = status
      ? []
      : [{ kind: "connection" as const, what: `${url} is refused`, todo: "Fix it" }];
    return Promise.resolve({ url, service, status, problems });
  });
}

const MANAGER = { name: "manager-0", publicAddress: "first" };
const WORKER = { name: "web-0", publicAddress: "worker" };
const PRIVATE = { name: "db-0", publicAddress: "" };
const at = (address: string) => ({ url: `http://${address}:80`, status: 200 });

test.each([
  ["on every node", { control: 200, worker: 200 }, [MANAGER, WORKER], at("control")],
  ["on a worker", { worker: 200 }, [MANAGER, PRIVATE, WORKER], at("worker")],
  ["beside another service's port", { control: 503, worker: 200 }, [WORKER], at("worker")],
  ["in another protocol", { worker: "other protocol" as const }, [MANAGER, WORKER], undefined],
  ["perhaps on a private node", {}, [MANAGER, PRIVATE], undefined],
  ["nowhere, without a task", {}, [], undefined],
  [
    "nowhere",
    {},
    [MANAGER, WORKER],
    { problems: [{ what: expect.stringMatching(/no other node/) as string }] },
  ],
])("a port that answers %s", async (_, answers, nodes, expected) => {
  serve(answers);
  const site = { controlEndpoint: "control", firstManager: MANAGER.name, nodes };
  expect({ status: await checkHostPort({ port: 80, service: "web" }, site) }).toMatchObject({
    status: expected,
  });
});

test("`status` requests the port on the node of its task, even once the alerts know that it speaks HTTP", async () => {
  serve({ "203.0.113.60": 200 });
  const Ports = [{ Protocol: "tcp", TargetPort: 80, PublishedPort: 80, PublishMode: "host" }];
  const swarm = {
    nodes: CLUSTER.nodes.map(({ name }) => engineNode(name)),
    services: [{ ...service("web"), Endpoint: { Ports } }],
    tasks: [task("web", "running", { NodeID: "id-of-web-0" })],
    routes: [],
    ports: [{ port: 80, service: "web", isHttp: true }],
  } as unknown as SwarmView;
  const cluster = { ...CLUSTER, openPorts: { toAll: ["80/tcp"], toSome: [] } };
  expect(await checkUrls(cluster, swarm)).toMatchObject([{ ...at("203.0.113.60"), problems: [] }]);
});

test("`pulumi up` finds the port on a worker, and names that URL without a warning", async () => {
  const info = jest.spyOn(pulumi.log, "info").mockResolvedValue();
  const warn = jest.spyOn(pulumi.log, "warn").mockResolvedValue();
  await pulumi.runtime.setMocks(swarmMocks());
  const cluster = await waitForProgram(
    () =>
      new SwarmCluster("swarm", {
        region: "fra1",
        managers: { count: 1 },
        workers: { web: { count: 2 } },
        firewall: { sshFrom: ["192.0.2.7/32"], publish: ["8080/tcp"] },
      }),
  );
  const address = (await valueOf(cluster.workers))[1]?.publicAddress ?? "";
  serve({ [address]: 200 });
  jest.replaceProperty(SIMULATED, "makesOptionalRequests", true);

  const compose = "services:\n  web: { image: web, ports: [{ target: 80, published: 8080, mode: host }] }\n";
  const { services } = await waitForProgram(
    () => new SwarmStack("shop", { cluster: cluster.access, compose }),
  );
  await valueOf(services);
  expect(warn).not.toHaveBeenCalled();
  expect(info.mock.calls.map(([text]) => text)).toContain(`shop_web serves http://${address}:8080`);
});
