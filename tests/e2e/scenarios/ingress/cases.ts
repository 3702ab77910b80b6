/** Deployments behind an ingress. Each case has its own stacks and host names, so the cases can run side by side. */
import * as assert from "node:assert/strict";

import { PLACE } from "../../../../components/swarm/commands/script-copy";
import { DirectStack } from "../../clients/direct-stack";
import { failuresDuring, type Site } from "../../clients/https";
import { DOMAIN, fileOf, server, visit } from "../../fixtures/ingress-app/app";

/** The user `me` with the password `secret`. */
const USERS = "me:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=";
const LOGIN = { authorization: `Basic ${btoa("me:secret")}` };

const routerOf = (host: string) => `traefik.http.routers.${host}_example_org`;
const header = (value: string) => ({
  "traefik.http.middlewares.mark.headers.customRequestHeaders.X-Mark": value,
});
const withLogin = (host: string) => ({
  [`${routerOf(host)}.middlewares`]: "login",
  "traefik.http.middlewares.login.basicauth.users": USERS,
});
const web = (host: string, more: object = {}, port?: number) =>
  fileOf({ web: server([`${host}.${DOMAIN}`], more, port) });

/** Takes a function that returns the site for the first part of a host name, and returns the cases by name. */
type Cases = (at: (host: string) => Site) => Record<string, (stack: DirectStack) => Promise<void>>;

/** The cases that must have the same result with and without a load balancer. */
export const casesOf: Cases = at => ({
  async slow(stack) {
    const command = ["sh", "-c", "sleep 100; exec nc -ll -p 8000 -e sh /server.sh"];
    await stack.deploy(web("slow", { command, healthcheck: undefined }));
    assert.match(await visit(at("slow")), /^200 slow_web/);
  },

  async login(stack) {
    await stack.deploy(web("login", { labels: withLogin("login") }));
    assert.match(await visit(at("login")), /^401/);
    assert.match(await visit(at("login"), "/", LOGIN), /^200 login_web/);
    const wrongPort = { labels: withLogin("login"), "x-ports": [`login.${DOMAIN}:8080`] };
    assert.match(
      await stack.fails(web("login", wrongPort)),
      /nothing listens on the port in services.web.x-ports/,
    );
  },

  async unavailable(stack) {
    const { world } = stack;
    const [site, host] = [at("parts"), `parts.${DOMAIN}`];
    const command = ["sh", "-c", "until [ -e /go ]; do sleep 1; done; exec nc -ll -p 8000 -e sh /server.sh"];
    await stack.deploy(web("parts"));
    const whileStarting = async () => {
      await stack.container("api");
      await world.onControl(`python3 -ES ~/${PLACE}/every-minute.py manager-0`);
      // When this deployment ends, the proxy has also read what the timer wrote.
      await new DirectStack(world, "unavailable-other").deploy(web("other"));
      const page = await visit(site, "/api");
      await stack.exec("api", "touch /go");
      return page;
    };
    const file = fileOf({ web: server([host]), api: server([`${host}/api`], { command }) });
    const [page] = await Promise.all([whileStarting(), stack.deploy(file)]);
    assert.match(page, /^200 unavailable_web/);
    assert.match(await visit(site, "/api"), /^200 unavailable_api/);

    const { hostname, id } = await stack.container("api");
    await world.lab.exec(hostname, ["docker", "kill", id]);
    await world.eventually(60, "the 503", async () => assert.match(await visit(site, "/api"), /^503/));
    await stack.deploy(web("parts"));
    await world.eventually(60, "web to serve the path again", async () =>
      assert.match(await visit(site, "/api"), /^200 unavailable_web/),
    );
  },

  async hostname(prod) {
    const stage = new DirectStack(prod.world, "hostname-stage");
    await prod.deploy(web("first", { hostname: "site", container_name: "box" }));
    await stage.refuses(web("second", { hostname: "site" }), /Remove the `hostname` of hostname_web/);
    await stage.deploy(web("second"));
    const resolves = async (name: string) =>
      (await stage.exec("web", `nslookup -type=a ${name}. >/dev/null 2>&1; echo $?`)) === "0";
    assert.deepEqual(await Promise.all(["site", "box", "hostname_web"].map(resolves)), [true, false, true]);
  },
});

/** The cases that count failed requests. They belong in a scenario that runs alone. */
export const casesWithTraffic: Cases = at => ({
  async labels(prod) {
    const stage = new DirectStack(prod.world, "labels-stage");
    const labels = (value: string) => ({ [`${routerOf("live")}.middlewares`]: "mark", ...header(value) });
    await prod.deploy(web("live", { deploy: { labels: labels("1") } }));
    const failures = await failuresDuring(at("live"), "a second stack with production's labels", async () => {
      const log = await stage.deploy(web("test", { deploy: { labels: labels("1") } }));
      assert.match(log, /warning: .*routers.live_example_org has no effect/);
      const own = { [`${routerOf("test")}.middlewares`]: "mark", ...header("2") };
      await stage.deploy(web("test", { deploy: { labels: own } }));
    });
    assert.deepEqual(failures, []);
    // A deployment checks the first manager's proxy. The others read new labels at their next poll.
    await prod.world.eventually(30, "all proxies to have the new labels", async () => {
      for (let i = 0; i < 6; i++)
        assert.match(await visit(at("test")), /^200 labels-stage_web[^]*^X-Mark: 2$/m);
    });
    assert.match(await visit(at("live")), /^200 labels_web[^]*^X-Mark: 1$/m);

    const router = (rule: string) => ({
      deploy: { labels: { "traefik.http.routers.own.rule": rule } },
    });
    await stage.refuses(
      web("test", router(`Host(\`live.${DOMAIN}\`)`)),
      /has the same rule as a router of labels_web/,
    );
    const log = await stage.fails(web("test", router(`Host(\`live.${DOMAIN}\`) && PathPrefix(\`/\`)`)));
    assert.match(log, /was rolled back[^]*live.example.org reached labels_web before this deployment/);
    await prod.world.eventually(30, "production", async () =>
      assert.match(await visit(at("live")), /^200 labels_web/),
    );
  },

  async rename(stack) {
    await stack.deploy(web("rename"));
    const app = (more: object) => fileOf({ app: server([`rename.${DOMAIN}`], more, 9000) });
    const failures = await failuresDuring(at("rename"), "another name and port for a service", async () => {
      await stack.deploy(app({}));
      // The next release returns the router to its default priority.
      await stack.deploy(app({ working_dir: "/tmp" }));
    });
    assert.deepEqual(failures, []);
    assert.match(await visit(at("rename")), /^200 rename_app/);
  },
});
