/** The scripts write the page's labels, and a real Traefik reads them from a swarm in memory. */
import * as http from "node:http";
import { text } from "node:stream/consumers";

import { execa } from "execa";

import { SCRIPTS } from "../../../components/common/scripts-folder";
import { passIn } from "../../../components/network/maintenance-page";
import { needing } from "../../needs";
import { RoutedSwarm, type Spec } from "../helpers/routed-swarm";
import { freePort, HOST, Loopback, waitFor } from "../helpers/traefik";

const withTraefik = needing("traefik", "python");
const STACK = "com.docker.stack.namespace";
const PAGE = "503 maintenance";
const PRELUDE = `import json, sys
from types import SimpleNamespace
from checks.proxy import Proxy
from client.maintenance_page import *
from client.unavailable import update_unavailable_routes
from deploy.apply.client import StackClient
from deploy.plan.operations import Action, ServicePlan
from model.service import Lifecycle
from model.traefik import Route
given = json.loads(sys.argv[1])
`;

let loopback: Loopback;
beforeEach(() => (loopback = new Loopback()));
afterEach(() => loopback.close());

/** Starts a proxy with the stack `shop` at `HOST`. Each application responds with its name. */
async function start(hasBalancer: boolean) {
  const page = http.createServer((_, response) => response.end("maintenance"));
  const swarm = new RoutedSwarm(await loopback.serve(page));
  const received: string[] = [];
  const application = async (name: string, rule: string, router: object = {}): Promise<Spec> => {
    const server = http.createServer((request, response) => {
      received.push(JSON.stringify(request.headers));
      response.end(name);
    });
    const options = Object.entries({ rule, service: name, ...router });
    const Labels = {
      [STACK]: name.replace(/_.*/, ""),
      "traefik.enable": "true",
      [`traefik.http.services.${name}.loadBalancer.server.port`]: String(await loopback.serve(server)),
      ...Object.fromEntries(options.map(([key, value]) => [`traefik.http.routers.${name}.${key}`, value])),
    };
    return {
      Name: name,
      Labels,
      Mode: { Replicated: { Replicas: 1 } },
      TaskTemplate: { ContainerSpec: { Image: "app" } },
    };
  };

  const form = hasBalancer ? "loadBalancer" : "direct";
  const TaskTemplate = { ContainerSpec: { Image: "proxy" } };
  swarm.put({
    Name: "in_traefik",
    Labels: { [STACK]: "in", "digitalocean-swarm.ingress": form },
    TaskTemplate,
  });
  swarm.put({ Name: "in_filter", Labels: { [STACK]: "in" }, TaskTemplate });
  const web = await application("shop_web", `Host(\`${HOST}\`)`);
  swarm.put(web);
  const proxy = await loopback.startProxy({
    hasBalancer,
    port: await freePort(),
    engine: swarm.server,
    flags: ["--accessLog=true"],
  });

  const python = async (code: string, given: unknown = null) => {
    const env = { DOCKER_SOCKET: swarm.server.address() as string, PYTHONPATH: SCRIPTS };
    return (
      await execa("python3", ["-B", "-c", PRELUDE + code, JSON.stringify(given)], { env, timeout: 60_000 })
    ).stdout;
  };
  const visit = async (path = "/", headers: object = {}) => {
    const response = await proxy.send({ path, headers: { ...headers } });
    return `${response.statusCode} ${await text(response)}`;
  };
  const becomes = (expected: string, path = "/", host = HOST) =>
    waitFor(
      `${expected} at ${host}${path}`,
      proxy.process,
      async () => (await visit(path, { host })) === expected,
    );
  const turn = (state: "on" | "off") => python(`turn_${state}("test", "shop")`);
  return { swarm, proxy, web, form, received, application, python, visit, becomes, turn };
}

describe.each([
  ["behind a load balancer", true],
  ["without a load balancer", false],
])("%s", (_, hasBalancer) => {
  withTraefik("visitors get the page, and checks get past it with a pass that nobody else sees", async () => {
    const { swarm, proxy, form, received, python, visit, becomes, turn } = await start(hasBalancer);
    await turn("on");
    await python('update_unavailable_routes("timer")');
    await becomes(PAGE);
    const { headers } = (await proxy.send({ method: "POST" }, "order")).resume();
    expect(headers).toMatchObject({ "cache-control": "no-store", "retry-after": "60" });
    for (const guess of ["", "true", "0".repeat(12)])
      expect(await visit("/", { "X-Route-Pass": guess })).toBe(PAGE);

    received.length = 0;
    const Ports = [{ PublishedPort: proxy.ports[hasBalancer ? 8480 : 443], TargetPort: 1, Protocol: "tcp" }];
    const check = `print(Proxy(ServiceSpec(given)).problem_of(Route("${HOST}", "shop_web", ())))`;
    expect(
      await python(check, { Labels: { "digitalocean-swarm.ingress": form }, EndpointSpec: { Ports } }),
    ).toBe("None");
    const pass = [...swarm.services.values()].map(({ Labels }) => passIn(Labels)).find(Boolean) ?? "";
    expect(await visit("/", { "X-Route-Pass": pass })).toBe("200 shop_web");
    expect(received).toHaveLength(2);
    expect(received.join()).not.toContain(pass);

    await turn("off");
    await becomes("200 shop_web");
    // Without a load balancer, the order of the certificate has failed, and Traefik has logged a rule.
    const expected = hasBalancer ? /maintenance-page/ : /Unable to obtain ACME certificate.*Host\(/;
    await waitFor("the log", proxy.process, () => Promise.resolve(expected.test(proxy.log())));
    expect(proxy.log()).not.toContain(pass);
  });
});

withTraefik("the page needs neither a task of the stack nor a task of its own", async () => {
  const { swarm, web, becomes, turn } = await start(true);
  swarm.put({ ...web, Mode: { Replicated: { Replicas: 0 } } });
  await turn("on");
  await becomes(PAGE);

  swarm.tasksPort = await freePort();
  await becomes("503 Bad Gateway");
});

withTraefik("other stacks keep their visitors, whatever their priority", async () => {
  const { swarm, application, python, visit, becomes, turn } = await start(true);
  const below = (path: string) => `Host(\`${HOST}\`) && PathPrefix(\`${path}\`)`;
  const justAbove = { priority: String(`Host(\`${HOST}\`)`.length + 1) };
  swarm.put(await application("blog_web", below("/blog")));
  swarm.put(await application("shop_admin", below("/blog/admin")));
  swarm.put(await application("any_web", "HostRegexp(`.+`)", { priority: "-1000" }));
  await turn("on");
  await becomes(PAGE);
  expect(await visit("/blog")).toBe("200 blog_web");
  expect(await visit("/blog/admin")).toBe(PAGE);
  expect(await visit("/", { host: "other.example.org" })).toBe("200 any_web");

  await python(
    "with page_covering('test', ServiceSpec(given)): ask('POST', '/services/create', given)",
    await application("a_tie", below("/tie"), justAbove),
  );
  await becomes("200 a_tie", "/tie");
  expect(await visit()).toBe(PAGE);
});

withTraefik("a deployment's new host name is behind the page, and its former name is released", async () => {
  const { swarm, application, received, python, visit, becomes, turn } = await start(true);
  await turn("on");
  await becomes(PAGE);
  received.length = 0;

  const added = await application("shop_next", "Host(`new.example.org`)");
  const deploy = `client = StackClient(SimpleNamespace(name="shop", registries={}), SimpleNamespace(who="shop"))
client.deploy(ServicePlan(ServiceSpec(given), Action.CREATE, Lifecycle.SERVER))`;
  const put = swarm.put.bind(swarm);
  const writes: string[] = [];
  jest.spyOn(swarm, "put").mockImplementation(spec => (writes.push(spec.Name), put(spec)));
  await python(deploy, added);
  expect(writes).toEqual([expect.stringContaining("maintenance-page"), "shop_next"]);
  await becomes(PAGE, "/", "new.example.org");

  swarm.services.delete("shop_web");
  await python('update_pages("timer")');
  expect(writes).toHaveLength(2);
  await python('update_pages("shop", finished="shop")');
  await becomes("404 404 page not found\n");
  expect(await visit("/", { host: "new.example.org" })).toBe(PAGE);
  expect(received).toEqual([]);
});
