/** Builds, and the ingress without a load balancer. first-shop.ts has the one with it. */
import * as assert from "node:assert/strict";
import { cp, mkdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";

import { endpointForThisKernel } from "../../../../lab/engine/mesh";
import { ask } from "../../clients/account-api";
import { pageOf, provideProxy, PROXY } from "../../clients/https";
import { poll } from "../../clients/poller";
import { UserProject } from "../../clients/project";
import { AppStack, newPassword } from "../../fixtures/app-stack";
import { Outside } from "../../fixtures/outside";
import { awaiting, provide } from "../../fixtures/public-images/images";
import { sleeper } from "../../fixtures/workloads";
import { needs, type Scenario } from "../../runner/scenario";
import { failing, type World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

const DOMAIN = "example.org";
const SHOP = path.resolve(__dirname, "../../../../examples/shop");

function firstHour(name: string, run: (world: World, outside: Outside) => Promise<void>): Scenario {
  return {
    name: `first hour: ${name}`,
    account: "new",
    run: world =>
      Outside.with(world, async outside => {
        await run(world, outside);
        await world.destroy();
      }),
  };
}

export const FIRST_HOUR: readonly Scenario[] = [
  firstHour("the configuration alone serves the shop by HTTPS, once its record is set elsewhere", configured),
  firstHour("a build that cannot be made changes nothing, and no secret of one gets out", builds),
  ...(["yaml", "python"] as const).map(language =>
    firstHour(
      `a project in ${language} builds an image, and has its certificate after one up`,
      (world, outside) => inLanguage(language, world, outside),
    ),
  ),
];

async function configured(world: World, outside: Outside): Promise<void> {
  await provideProxy(world);
  await provide(world, "postgres", "17", /swarm/);
  const folder = path.join(world.dir, "shop");
  await rm(folder, { recursive: true, force: true });
  await cp(SHOP, folder, { recursive: true });
  const compose = path.join(folder, "compose.yaml");
  const edit = async (file: string, from: string | RegExp, to: string) =>
    writeFile(path.join(folder, file), (await readFile(path.join(folder, file), "utf8")).replace(from, to));
  await edit("compose.yaml", /^ {2}db:$/m, `$&${await endpointForThisKernel()}`);
  const shop = {
    compose,
    variables: { DOMAIN, PASSWORD: newPassword() },
    build: { repository: outside.repository },
    dockerConfig: outside.dockerConfig(),
  };
  const config = (more: object = {}) => ({
    managers: managers(1, more),
    workers: workers(1, { volumes: { data: { size: 1, docker: true } } }),
    cloudInit: awaiting(...PROXY, "postgres:17") + outside.trust,
    ingress: { domain: DOMAIN, loadBalancer: false, dns: "elsewhere", letsEncrypt: outside.letsEncrypt },
    stacks: { shop },
  });
  const options = { env: outside.env };
  assert.match(
    await failing("preview", world.driver.preview(world.config(config({ availability: "drain" })), options)),
    /set `managers.availability: active`/,
  );
  const { log } = await world.up(config(), options);
  const address = world.output("ingressAddress");
  assert.ok(log.includes(`shop.${DOMAIN} has no DNS record yet. Set its A record to ${address}`), log);
  assert.deepEqual(world.outputs.urls, [`https://shop.${DOMAIN}`]);
  const site = { name: `shop.${DOMAIN}`, address, ca: await outside.root() };
  await assert.rejects(pageOf(site), /certificate/);

  await ask(world, "POST", "domains", { name: DOMAIN });
  await ask(world, "POST", `domains/${DOMAIN}/records`, { type: "A", name: "*", data: address });
  await world.eventually(120, "the certificate", () => pageOf(site));
  assert.match(await pageOf(site, { "X-Forwarded-For": "192.0.2.1" }), /You are at 198\.18\.\d+\.1\./);
  const moved = await fetch(`http://${address}/`, { redirect: "manual" });
  assert.match(moved.headers.get("location") ?? "", /^https:/);
  await noSocket(world);

  const other = new AppStack(world);
  const claim = { services: { web: sleeper({ "x-ports": [`shop.${DOMAIN}:80`] }) } };
  assert.match(await other.upFails(claim, { name: "other" }), /shop_web has the name shop.example.org/);
  await other.driver.destroy({ onOutput: world.report });
  await edit("compose.yaml", ":8000/https", ":8080/https");
  assert.match(
    await world.upFails(config(), options),
    /was rolled back[^]*nothing listens on the port in services.web.x-ports/,
  );
  await world.eventually(30, "the page", () => pageOf(site));
  await edit("compose.yaml", ":8080/https", ":8000/https");

  await world.up(config({ revision: "r2" }), options);
  await world.eventually(120, "the page on the new first manager", () => pageOf(site));
  await edit("app/shop.py", /Our [\w ]*books/, "Our red books");
  await world.up(config({ revision: "r2" }), options);
  assert.match(await pageOf(site), /Our red books/);
  await ask(world, "DELETE", `domains/${DOMAIN}`);
}

/** Asserts that Traefik has no socket of the engine, and that its filter lets only reading through. */
async function noSocket(world: World): Promise<void> {
  assert.doesNotMatch(await world.onControl("docker service inspect ingress_traefik"), /docker\.sock/);
  const socket = "$(docker volume inspect --format '{{.Mountpoint}}' ingress_questions)/filter";
  const status = (method: string, at: string) =>
    world.onControl(
      `curl -s -o /dev/null -w '%{http_code}' -X ${method} --unix-socket ${socket} http://docker/v1.41/${at}`,
    );
  const shown = await world.onControl(`curl -sf --unix-socket ${socket} http://docker/v1.41/services`);
  assert.deepEqual((JSON.parse(shown) as { Spec: { Name: string } }[]).map(({ Spec }) => Spec.Name).sort(), [
    "digitalocean-swarm-unavailable",
    "shop_web",
  ]);
  // The second answer comes from the filter's cache.
  assert.match(
    await world.onControl(`curl -sfi --unix-socket ${socket} http://docker/version http://docker/version`),
    /^age: /im,
  );
  for (const [method, at] of [
    ["POST", "services"],
    ["GET", "swarm"],
    ["GET", "secrets"],
    ["GET", "services/shop_web/logs"],
  ] as const)
    assert.equal(await status(method, at), "403", at);
}

async function builds(world: World, outside: Outside): Promise<void> {
  const folder = path.join(world.dir, "build");
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder);
  const dockerfile = (last: string) =>
    writeFile(
      path.join(folder, "Dockerfile"),
      `FROM lab/workload:1\nRUN --mount=type=secret,id=token sleep 2; wc -c </run/secrets/token >/length; ${last}\n`,
    );
  const file = (build: object = {}, more: object = {}) => ({
    services: {
      web: sleeper({ image: undefined, build: { context: folder, secrets: ["token"], ...build }, ...more }),
    },
    secrets: { token: { environment: "PASSWORD" } },
  });
  await world.up({ managers: managers(1), workers: {}, cloudInit: `#!/bin/sh\n${outside.trust}` });
  const app = new AppStack(world);
  app.password = newPassword();
  const args = { build: { repository: outside.repository }, dockerConfig: outside.dockerConfig() };
  const env = { ...outside.env, SHOP_PASSWORD: app.password };
  let processes = "";
  const looks = poll(
    100,
    async () =>
      void (processes +=
        (await execa("ps", ["-eww", "-o", "args"])).stdout.match(/.*(buildx|deploy-stack).*/g)?.join() ?? ""),
  );
  world.pollers.push(looks);
  await dockerfile("true");
  await writeFile(path.join(folder, "db.env"), "DB_PASSWORD=shop\n");
  const withoutLogin = await app.upFails(
    file({}, { env_file: `${folder}/db.env` }),
    { build: args.build },
    { env },
  );
  assert.match(withoutLogin, /warning: .*Add these lines at the end of .*dockerignore:\s+db\.env/);
  assert.match(
    withoutLogin,
    /nothing was changed[^]*nodes cannot pull it. The registry responds: .+ `registries`/,
  );
  const { outputs } = await app.up(file(), args, { env });
  const [{ image }] = outputs.services as [{ image: string }];
  assert.equal(await world.onControl(`docker run --rm ${image} cat /length`), "24");
  const history = await world.onControl(`docker history --no-trunc ${image}; docker inspect ${image}`);
  const before = await world.onControl("docker service inspect shop_web");

  await dockerfile("cat /run/secrets/token; exit 7");
  assert.match(
    await app.upFails(file(), args, { env }),
    /a build has failed, so the stack was not changed[^]*exit code: 7/,
  );
  await dockerfile("echo other");
  assert.match(
    await app.upFails(file({ args: { TOKEN: "${PASSWORD}" } }), args, { env }),
    /build.args: contains a secret/,
  );
  assert.match(
    await app.upFails(file(), args, { env: { ...env, DOCKER_HOST: `unix://${folder}/none` } }),
    /Docker engine does not respond/,
  );
  const tools = path.join(world.dir, "tools");
  await rm(tools, { recursive: true, force: true });
  await mkdir(tools);
  for (const tool of needs("node", "pulumi", "pulumi-language-nodejs", "npm", "sh"))
    await symlink(tool, path.join(tools, path.basename(tool)));
  assert.match(
    await app.upFails(file(), args, { env: { ...env, PATH: tools } }),
    /this machine has no `docker`/,
  );
  await outside.logIn("wrong");
  assert.match(await app.upFails(file(), args, { env }), /the registry did not accept .* run `docker login /);
  assert.equal(await world.onControl("docker service inspect shop_web"), before);

  const { stdout: state } = await execa("grep", ["-r", "", path.join(world.dir, "state")], {
    maxBuffer: 1e9,
  });
  assert.match(processes, /buildx build/);
  for (const [place, text] of Object.entries({ processes, history, state, log: app.log }))
    assert.ok(!text.includes(app.password), `the secret is in the ${place}`);
  await app.destroy();
}

/** Adds a build and an ingress with DigitalOcean's DNS to the example of a language. */
async function inLanguage(language: "yaml" | "python", world: World, outside: Outside): Promise<void> {
  await provideProxy(world);
  await ask(world, "POST", "domains", { name: DOMAIN });
  await UserProject.example(world, language, async project => {
    project.env = outside.env;
    const web = {
      build: { dockerfile_inline: "FROM lab/workload:1\nRUN echo built >/www/index.html" },
      init: true,
      command: "httpd -f -h /www",
      "x-ports": [`${DOMAIN}:80`],
    };
    await writeFile(path.join(project.dir, "../hello/compose.yaml"), JSON.stringify({ services: { web } }));
    const quoted = JSON.stringify;
    const cloudInit = quoted(awaiting(...PROXY) + outside.trust);
    const [build, login, acme] = [
      { repository: outside.repository },
      outside.dockerConfig(),
      outside.letsEncrypt,
    ].map(one => quoted(one));
    if (language === "yaml") {
      await project.insert("Pulumi.yaml", /properties:\n/, `      cloudInit: ${cloudInit}\n`);
      await project.insert(
        "Pulumi.yaml",
        /resources:\n/,
        `  ingress:\n    type: digitalocean-swarm:SwarmIngress\n    properties: { cluster: "\${swarm.access}", domain: ${DOMAIN}, loadBalancer: false, letsEncrypt: ${acme} }\n`,
      );
      await project.insert(
        "Pulumi.yaml",
        /compose.yaml\n/,
        `      build: ${build}\n      dockerConfig: ${login}\n`,
      );
      await project.shell("sed -i 's/^      cluster: ${swarm/      cluster: ${ingress/' Pulumi.yaml");
    } else {
      await project.insert("__main__.py", /"swarm",\n/, `    cloud_init=${cloudInit},\n`);
      await project.insert(
        "__main__.py",
        /\n\)\n/,
        `ingress = digitalocean_swarm.SwarmIngress("ingress", cluster=swarm.access, domain="${DOMAIN}", load_balancer=False, lets_encrypt=${acme})\n`,
      );
      await project.insert(
        "__main__.py",
        /compose.yaml",\n/,
        `    build=${build},\n    docker_config=${login},\n`,
      );
      await project.shell("sed -i 's/^    cluster=swarm/    cluster=ingress/' __main__.py");
    }
    const config = { [`swarm-${language}:sshFrom`]: "198.18.0.0/15" };
    const { values } = await project.up(config);
    assert.equal(
      await pageOf({ name: DOMAIN, address: String(values.controlEndpoint), ca: await outside.root() }),
      "built\n",
    );
    assert.deepEqual(Object.keys((await project.up(config)).changes), ["same"]);
    await project.destroy();
  });
  await ask(world, "DELETE", `domains/${DOMAIN}`);
}
