/** Releases in which time matters: slow one-offs, rollbacks, moved tags, and what visitors see meanwhile. */
import * as assert from "node:assert/strict";

import { ask } from "../../clients/account-api";
import { type DirectStack, onManager, onWorker, sideBySide } from "../../clients/direct-stack";
import { failuresDuring, labAuthority, pageOf, provideProxy, PROXY } from "../../clients/https";
import { AppStack } from "../../fixtures/app-stack";
import { DOMAIN } from "../../fixtures/ingress-app/app";
import { removeDroplets } from "../../fixtures/prepared-droplet";
import { awaiting } from "../../fixtures/public-images/images";
import { onRegistry, privateRegistry } from "../../fixtures/registry";
import { FOREVER, onNode, shell, sleeper } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import { ofItsOwnCluster } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";
import { assetVersions } from "./cases/asset-versions";
import { assetsOnFullDisk } from "./cases/assets-on-full-disk";
import { migratedApi, migratedApiAfterUpgrade } from "./cases/migrated-api";
import { SHARED_IMAGES } from "./cases/shared-images";
import { RELEASES_ON_WORKER } from "./compose-applications";
import { FAILING_PULLS, rollbackWithoutRegistry } from "./pulls/cases";

/** The registry's images of an application. /version has the number of the build. */
class Images {
  public constructor(
    private readonly world: World,
    private readonly server: string,
  ) {}

  public get login(): object {
    return { registries: [{ server: this.server, username: "me", password: "lab" }] };
  }

  public of(tag: string | number): string {
    return `${this.server}/app:${tag}`;
  }

  public push(tag: string | number, build = tag): Promise<void> {
    const image = `localhost:5000/app:${tag}`;
    return onRegistry(
      this.world,
      `docker run --name build lab/workload:1 sh -c 'echo ${build} >/version' && docker commit build ${image} && docker rm build && docker push ${image}`,
    );
  }
}

export const RELEASE_VISITORS = ofItsOwnCluster(
  "release: one-offs are awaited, rollbacks are prompt, and visitors get no 404",
  async world => {
    await provideProxy(world, /manager/);
    await world.selection.once("domain", () => ask(world, "POST", "domains", { name: DOMAIN }));
    const server = await world.selection.once("registry", () => privateRegistry(world));
    const images = new Images(world, server);
    for (const build of [1, 2, 3]) await images.push(build);
    await world.up({
      managers: managers(1, { cloudInit: awaiting(...PROXY) }),
      workers: workers(1),
      daemon: { insecureRegistries: [server] },
      ingress: { domain: DOMAIN },
    });
    await sideBySide(world, {
      "late-failure": lateFailure,
      guesses,
      "same-wiki": stack => upgradedData(stack, images, "wiki", false),
      "renamed-wiki": stack => upgradedData(stack, images, "pages", false),
      "renamed-db": stack => upgradedData(stack, images, "mysql", true),
      tags: stack => tags(stack, images),
      room,
    });
    await sideBySide(world, RELEASES_ON_WORKER);
    await sideBySide(world, { ...FAILING_PULLS, ...SHARED_IMAGES });
    await sideBySide(
      world,
      onManager({
        api: stack => migratedApi(stack, server),
        "upgraded-api": stack => migratedApiAfterUpgrade(stack, server),
      }),
    );
    await sideBySide(world, { "registry-down": rollbackWithoutRegistry });
    await sideBySide(world, { "asset-versions": stack => assetVersions(stack, server) });
    await sideBySide(world, onWorker({ "full-disk": assetsOnFullDisk }));
    await sideBySide(world, { site: stack => outages(stack, images) });
    await removeDroplets(world, ["registry"]);
    await world.destroy();
    await ask(world, "DELETE", `domains/${DOMAIN}`);
  },
);

async function lateFailure(stack: DirectStack): Promise<void> {
  const file = (V: number) => ({
    services: {
      migrate: shell(`sleep ${V}; exit ${V}`, { deploy: { restart_policy: { condition: "none" } } }),
      web: sleeper({ environment: { V }, depends_on: ["migrate"] }),
    },
  });
  await stack.deploy(file(0));
  for (let i = 0; i < 2; i++) assert.match(await stack.fails(file(25)), /_migrate has failed.*exit \(25\)/);
  assert.equal(await stack.exec("web", "echo $V"), "0");
}

async function guesses(stack: DirectStack): Promise<void> {
  const file = (command: string) => ({ services: { seed: shell("sleep 1000"), worker: shell(command) } });
  assert.match(await stack.deploy(file("echo usage")), /note: if guesses_seed exits, it runs again.*one-off/);
  for (const command of ["exec sleep 99999", FOREVER])
    assert.doesNotMatch(await stack.deploy(file(command)), /note: if/);
}

async function upgradedData(
  stack: DirectStack,
  images: Images,
  renamed: string,
  isDatabase: boolean,
): Promise<void> {
  const store =
    "[ 0$(cat /data/format) -le $(cat /version) ] && cp /version /data/format && exec httpd -f -h /data";
  const file = (key: string, build: number, command: string) => ({
    services: {
      [key]: shell(store, {
        image: images.of(build),
        volumes: ["rows:/data"],
        deploy: { endpoint_mode: "dnsrr" },
      }),
      web: shell(command, isDatabase ? { depends_on: [key] } : {}),
    },
    volumes: { rows: null },
  });
  await stack.deploy(file("wiki", 1, FOREVER), images.login);
  assert.match(
    await stack.fails(file(renamed, 2, "false"), images.login),
    /Only part of the stack was rolled back[^]*its new version/,
  );
  assert.equal(await stack.exec("web", "wget -qO- wiki/format"), "2");
  await stack.deploy(file(renamed, 2, FOREVER), images.login);
}

async function tags(stack: DirectStack, images: Images): Promise<void> {
  const web = sleeper({ image: images.of("main") });
  const builds = () => Promise.all(["web", "worker"].map(key => stack.exec(key, "cat /version")));
  await images.push("main", 1);
  await stack.deploy({ services: { web } }, images.login);
  await images.push("main", 2);
  await stack.deploy({ services: { web, worker: web } }, images.login);
  assert.deepEqual(await builds(), ["1", "1"]);
  const always = { services: { web, worker: { ...web, pull_policy: "always" } } };
  await stack.deploy(always, images.login);
  assert.deepEqual(await builds(), ["2", "2"]);
  await stack.refuses(
    { services: { web: sleeper({ image: images.of(22) }) } },
    /the registry has no .*app:22/,
    images.login,
  );
  const app = new AppStack(stack.world);
  await app.up(always, images.login);
  assert.match((await app.up(always, images.login)).log, /images were not checked.*`redeploy`/);
  await app.destroy();
}

async function room(stack: DirectStack): Promise<void> {
  const memory = Number(await stack.world.onControl("docker info --format '{{.MemTotal}}'"));
  const reserves = (share: number) => ({
    resources: { reservations: { memory: String(Math.round(share * memory)) } },
  });
  const file = (V: number) => ({
    services: {
      app: sleeper({ deploy: { replicas: 2, ...reserves(0.4) } }),
      queue: sleeper(onNode("worker-0", reserves(0.7))),
      agent: sleeper({
        environment: { V },
        ports: [{ target: 80, published: 8033, mode: "host" }],
        deploy: { mode: "global", update_config: { order: "start-first" } },
      }),
    },
  });
  await stack.deploy(file(1));
  await stack.refuses(file(2), /agent.deploy.update_config.order: .* Set the order to `stop-first`/);
}

async function outages(stack: DirectStack, images: Images): Promise<void> {
  const { world } = stack;
  const site = {
    name: `files.${DOMAIN}`,
    address: world.output("ingressAddress"),
    ca: await labAuthority(world),
  };
  const file = (build: number, command = "exec httpd -f -h /www", deploy: object = {}) => ({
    services: {
      web: shell(`cp /version /www/index.html; ${command}`, {
        image: images.of(build),
        "x-ports": [`${site.name}:80`],
        volumes: ["uploads:/uploads"],
        healthcheck: { test: "wget -qO- 127.0.0.1" },
        ...onNode("manager-0", deploy),
      }),
      // In a broken release, this service is still starting when the site has failed.
      worker: sleeper({ healthcheck: { test: String(command !== "false"), start_period: "1h" } }),
    },
    volumes: { uploads: null },
  });
  const visited = async (title: string, change: () => Promise<string>) => {
    let log = "";
    const failures = await failuresDuring(site, title, async () => (log = await change()));
    assert.deepEqual(
      failures.filter(why => !/answered 50[23]/.test(why)),
      [],
    );
    return log;
  };
  await stack.deploy(file(1), images.login);
  await world.eventually(90, "the site", () => pageOf(site));
  assert.match(
    await visited("a good release", () => stack.deploy(file(2), images.login)),
    /pulls the image of site_web/,
  );
  assert.match(await stack.deploy(file(2), images.login), /no task changes/);
  for (const failure_action of ["pause", "rollback"]) {
    const log = await visited(`a broken release with ${failure_action}`, () =>
      stack.fails(file(2, "false", { update_config: { failure_action } }), images.login),
    );
    assert.match(log, /was rolled back[^]*site_web failed in its update/);
    assert.doesNotMatch(log, /resumes/);
  }
  await visited("a stop outside a deployment", () =>
    world.onControl("docker service scale site_web=0 && docker service scale site_web=1"),
  );
  const before = await stack.container("web");
  // Docker's classic image store downloads into the first folder, and containerd's into the second.
  await world.onControl(`for folder in /var/lib/docker/tmp /var/lib/containerd/io.containerd.content.v1.content/ingest; do
    mkdir -p $folder && mount -t tmpfs -o size=4k none $folder && fallocate -l 4k $folder/full || exit
  done`);
  const log = await stack.fails(file(3), images.login);
  say(log);
  assert.match(log, /site_web was not stopped[^]*no space left on device/);
  assert.deepEqual([await stack.container("web"), await stack.names("service")], [before, ["web", "worker"]]);
}
