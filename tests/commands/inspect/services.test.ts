import { findContainer, findService, resolveServices } from "../../../commands/inspect/services";
import type { SwarmView } from "../../../commands/inspect/swarm";
import { DISMISS_FLAG, FORCE_RUN_FLAG } from "../../../commands/usage/options";
import { parseRemoteCommand } from "../../../commands/usage/remote-command";
import { splitCommand, whyStopped } from "../../../commands/verbs/exec";
import { CLUSTER, engineNode, found, service, task } from "../helpers/fixtures";

const inStack = (stack: string, name: string) => {
  const plain = service(`${stack}_${name}`);
  return { ...plain, Spec: { ...plain.Spec, Labels: { "com.docker.stack.namespace": stack } } };
};
const on = (node: string, Slot: number) =>
  task("shop_web", "running", {
    Slot,
    NodeID: `id-of-${node}`,
    Status: { State: "running", ContainerStatus: { ContainerID: `c${Slot}` } },
  });
const { view } = found({
  nodes: [engineNode("manager-0", { Status: { State: "down" } }), engineNode("web-0"), engineNode("web-1")],
  services: [inStack("shop", "web"), inStack("blog", "web"), inStack("shop", "db")],
  tasks: [on("web-0", 3), on("manager-0", 1), on("web-1", 2)],
}).swarm as { view: SwarmView };

test("a service is found by its short name, unless several stacks have it", () => {
  expect(findService(view, "db").Spec.Name).toBe("shop_db");
  expect(() => findService(view, "web")).toThrow("name one of blog_web, shop_web");
  expect(() => findService(view, "wbe")).toThrow("the swarm has blog_web, shop_db, shop_web");
});

test("`exec` takes the first replica whose node is up, or that of a certain node", () => {
  const web = findService(view, "shop_web");
  expect(findContainer(CLUSTER, view, web)).toEqual({ node: "web-1", id: "c2" });
  expect(findContainer(CLUSTER, view, web, "web-0")).toEqual({ node: "web-0", id: "c3" });
  expect(() => findContainer(CLUSTER, view, findService(view, "db"))).toThrow("shop_db runs no task");
});

test("`logs` takes a stack, or several services", () => {
  const names = (...given: string[]) => resolveServices(view, given).map(({ Spec }) => Spec.Name);
  expect(names("shop")).toEqual(["shop_db", "shop_web"]);
  expect(names("db", "blog", "shop_db")).toEqual(["blog_web", "shop_db"]);
  expect(() => names("shop", "wbe")).toThrow("the swarm has");
});

test.each([
  ["--node web-0 hostname", { node: "web-0" }, "hostname"],
  ["-u root --node=web-0 ls -l", { node: "web-0", user: "root" }, "ls -l"],
  ["--user root", { user: "root" }, ""],
  ["hostname --node web-0", { node: "web-0" }, "hostname"],
  ["-u root -- ls", { user: "root" }, "ls"],
  ["psql --user shop", {}, "psql --user shop"],
  ["rabbitmqctl status --node rabbit", {}, "rabbitmqctl status --node rabbit"],
  ["-- tool --node web-0", {}, "tool --node web-0"],
])("`exec web %s` has the options %j", (line, options, command) => {
  expect(splitCommand(line.split(" "), ["web-0"])).toEqual({ options, command: command.match(/\S+/g) ?? [] });
});

test.each([
  ["--dismiss", { dismiss: true }, ""],
  ["--force --stack prod", { force: true, stack: "prod" }, ""],
  ["rake db:reset --force --help", {}, "rake db:reset --force --help"],
  ["--stack prod -- --force", { stack: "prod" }, "--force"],
])("`run web %s` has the options %j", (line, options, command) => {
  expect(parseRemoteCommand("run", line.split(" "), [DISMISS_FLAG, FORCE_RUN_FLAG])).toEqual({
    options,
    command: command.match(/\S+/g) ?? [],
  });
});

test("a killed `exec` blames a release only if its container has stopped and its service was updated", () => {
  const web = findService(view, "shop_web");
  const updated = { ...view, services: [{ ...web, UpdatedAt: "later" }] };
  expect(whyStopped(web, "c2", updated)).toBeUndefined();
  expect(whyStopped(web, "old", updated)).toMatch(/a release.*`digitalocean-swarm run shop_web COMMAND`/);
  expect(whyStopped(web, "old", view)).toMatch(/because its container has stopped/);
  expect(whyStopped(web, "old", { ...view, services: [] })).toMatch(/shop_web was removed/);
});

test.each([
  ["updating", /a release/],
  ["rollback_started", /a release/],
  ["completed", /its container has stopped/],
])("an `exec` that began while an update was %s names the cause", (State, cause) => {
  const web = { ...findService(view, "shop_web"), UpdateStatus: { State } };
  expect(whyStopped(web, "old", { ...view, services: [web] })).toMatch(cause);
});
