/** On one droplet, the heartbeat reports success exactly when the site works. */
import * as assert from "node:assert/strict";

import { ask } from "../../clients/account-api";
import { command } from "../../clients/commands";
import { advised, DirectStack } from "../../clients/direct-stack";
import { provideProxy, PROXY } from "../../clients/https";
import { lose } from "../../clients/swarm";
import { nextGeneration } from "../../faults/disaster";
import { containersOf, inContainer } from "../../fixtures/data";
import { type Ping, withHeartbeat } from "../../fixtures/heartbeat";
import { DOMAIN } from "../../fixtures/ingress-app/app";
import { Outside } from "../../fixtures/outside";
import { awaiting } from "../../fixtures/public-images/images";
import { Storage } from "../../fixtures/storage";
import { stacks, withStacks } from "../../fixtures/with-stacks";
import { FOREVER, shell, sleeper } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import { ofItsOwnCluster } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers } from "../cluster/configs";

const UNIT = "digitalocean-swarm-minute";
const PAGE = "#!/bin/sh\n[ -e /broken ] && echo 'Status: 500 Error'\necho Content-Type: text/plain\necho\n";
const site = (web: object, services: object = {}, jobs?: object) => ({
  services: {
    web: sleeper({
      command: "httpd -f -h /site",
      configs: [{ source: "page", target: "/site/cgi-bin/index.cgi", mode: "0755" }],
      ...web,
    }),
    ...services,
  },
  jobs,
  configs: { page: { content: PAGE } },
  volumes: { rows: null },
});
/** A kernel without IPVS has no routing mesh. */
const published = (port: number) => ({ ports: [{ target: 80, published: port, mode: "host" }] });

/** Runs the checks of several minutes without waiting for them, and follows what the receiver hears. */
export class Receiver {
  public constructor(
    public readonly world: World,
    public readonly pings: Ping[],
  ) {}

  public async minutes(count: number): Promise<void> {
    const { hostname } =
      (await this.world.lab.droplets()).find(own => own.hostname.includes("manager")) ?? assert.fail();
    for (let i = 0; i < count; i++) {
      const script = `systemctl reset-failed ${UNIT}; systemctl start ${UNIT} || ! journalctl -n 30 -u ${UNIT}`;
      const { code, stdout } = await this.world.lab.exec(hostname, ["sh", "-c", script]);
      assert.equal(code, 0, stdout);
    }
  }

  public async status(exitStatus: number): Promise<string> {
    return command(this.world, "status", exitStatus, { env: await this.world.lab.visitorEnvironment() });
  }

  public async staysQuiet(): Promise<string> {
    await this.minutes(4);
    assert.deepEqual(
      this.pings.filter(({ isFailure }) => isFailure),
      [],
    );
    const body = this.pings.splice(0).at(-1)?.body ?? "";
    assert.match(body, /^Nothing is wrong/);
    return body;
  }

  /** Asserts that there is one alert, that `status` agrees, and that one recovery follows the fix. */
  public async alerts(reason: RegExp, fix: (status: string) => Promise<unknown>): Promise<void> {
    await this.minutes(3);
    assert.match(this.pings.at(-1)?.body ?? "", reason);
    say(this.pings.at(-1)?.body ?? "");
    let printed = "";
    for (let i = 0; i < 10; i++) assert.match((printed = await this.status(1)), reason);
    await fix(printed);
    await this.minutes(4);
    assert.match(
      this.pings
        .splice(0)
        .map(({ isFailure }) => (isFailure ? "F" : "s"))
        .join(""),
      /^s*F+s+$/,
    );
  }
}

export const TRUTHFUL_ALERTS = [
  withStacks(
    "alerts: a port's errors, a missing stack and a new swarm without its data are no success",
    world =>
      Storage.with(world, storage =>
        withHeartbeat(world, (url, pings) => withoutDomain(new Receiver(world, pings), url, storage)),
      ),
  ),
  ofItsOwnCluster(
    "alerts: a missing certificate, frequent errors and a full disk are reported, and the advice works",
    async world => {
      await provideProxy(world, /manager/);
      await ask(world, "POST", "domains", { name: DOMAIN });
      await Outside.with(world, outside =>
        withHeartbeat(world, (url, pings) => withDomain(new Receiver(world, pings), url, outside)),
      );
      await ask(world, "DELETE", `domains/${DOMAIN}`);
    },
  ),
];

async function withoutDomain(receiver: Receiver, url: string, storage: Storage): Promise<void> {
  const { world, pings } = receiver;
  const queue = shell(`nc -ll -p 80 -e echo hello; ${FOREVER}`, published(8081));
  const cluster = {
    managers: managers(1),
    workers: {},
    firewall: { sshFrom: ["198.18.0.0/15"], publish: [8080, 8081] },
    cloudInit: storage.cloudInit(),
    volumeBackups: storage.forVolumes,
    alerts: { url },
  };
  const config = (web: object = {}, redeploy = "", jobs?: object) => ({
    ...cluster,
    ...stacks({
      shop: {
        compose: site({ ...published(8080), volumes: ["rows:/data"], ...web }, { queue }, jobs),
        redeploy,
      },
    }),
  });
  const hang = sleeper({
    command: "sh -c 'echo waiting; sleep 99999'",
    triggers: { schedule: ["* * * * *"] },
  });
  const { log } = await world.up(config({}, "", { hang }));
  assert.match(log, /shop_web serves http:\S+:8080/);
  assert.doesNotMatch(log, /:8081/);
  await inContainer(world, "shop_hang-run-.*", "true");
  await world.up(config());
  await command(
    world,
    advised(await command(world, "status", 1), /shop_hang was removed[^]*run `digitalocean-swarm (.*)`/),
  );
  await inContainer(world, "shop_web", "echo order >/data/file");
  await command(world, "volumes backup");
  await receiver.minutes(3);
  assert.match(await command(world, "logs shop_hang"), /^waiting/);
  pings.length = 0;
  await command(world, "volumes restore shop_rows --yes");
  await world.eventually(120, "the site", async () => say(await command(world, "status")));
  assert.match(await receiver.staysQuiet(), /1 URL \(http:\S+:8080\) and 2 services .* oldest volume backup/);

  const broken = config({ command: "sh -c 'touch /broken; exec httpd -f -h /site'" });
  assert.match(await world.upFails(broken), /rolled back[^]*:8080 responds with 500, but it worked before/);
  await world.up(config());
  await receiver.minutes(4);
  pings.length = 0;

  await inContainer(world, "shop_web", "touch /broken");
  assert.match((await world.up(config())).log, /warning: http:\S+:8080 responds with 500/);
  await receiver.alerts(/8080 responds with 500/, () => inContainer(world, "shop_web", "rm /broken"));
  await inContainer(world, "shop_queue", "killall nc");
  await receiver.alerts(/shop_queue .* no longer listens/, () => command(world, "restart queue"));
  await world.onControl("docker stack rm shop");
  await receiver.alerts(/the stack shop is missing/, () => world.up(config({}, "again")));

  await world.upFails(config({ command: "false" }, "again"));
  await lose(world, "manager-0");
  pings.length = 0;
  const recovered = nextGeneration(config({}, "again"));
  assert.match(await world.upFails(recovered, { refresh: true }), /waits for shop_rows/);
  await receiver.alerts(/the stack shop is missing, or waits/, async () => {
    await command(world, "volumes restore");
    assert.ok(pings.every(({ isFailure }) => isFailure));
    await world.up(recovered);
  });
  await world.up(nextGeneration({ ...cluster, ...stacks({}) }));
  assert.match(await receiver.staysQuiet(), /no URL and no service/);

  await world.destroy();
  pings.length = 0;
  const load = sleeper({ command: "false", triggers: { manual: true } });
  await takeOver(receiver, config({}, "", { load }));
  await command(world, "run load", 1);
  await receiver.alerts(/the job shop_load failed/, status =>
    command(world, advised(status, /(run --dismiss \w+)/)),
  );
  await receiver.status(0);
}

async function takeOver(receiver: Receiver, config: { readonly volumeBackups: object }): Promise<void> {
  const { world, pings } = receiver;
  const owner = advised(await world.upFails(config), /takeOver` to (cluster-\w+)/);
  const next = { ...config, volumeBackups: { ...config.volumeBackups, takeOver: owner } };
  assert.match(await world.upFails(next), /waits for shop_rows/);
  await receiver.alerts(/the stack shop is missing, or waits/, async () => {
    await command(world, "volumes restore");
    assert.deepEqual(
      pings.filter(({ isFailure }) => !isFailure),
      [],
    );
    await world.up(next);
  });
}

async function withDomain(receiver: Receiver, url: string, outside: Outside): Promise<void> {
  const { world } = receiver;
  const authority = (action: string) =>
    outside.run(`docker ${action} $(docker ps --quiet --filter ancestor=pebble:2)`);
  await world.up({
    managers: managers(1),
    workers: {},
    cloudInit: awaiting(...PROXY),
    // The proxy must get a certificate by itself after the authority has been down.
    ingress: {
      domain: DOMAIN,
      loadBalancer: false,
      letsEncrypt: { ...outside.letsEncrypt, retrySeconds: 10 },
    },
    alerts: { url },
  });
  const disk = await giveDockerADisk(world);
  const stack = new DirectStack(world, "shop");
  const web = { "x-ports": [`shop.${DOMAIN}:80`], volumes: ["rows:/data"], deploy: { replicas: 2 } };
  const slow = { ...web, healthcheck: { test: "[ -e /data/ready ]", interval: "2s", start_period: "1h" } };
  const deployed = stack.deploy(site(slow));
  await world.eventually(120, "the tasks", async () =>
    assert.equal((await stack.containers("web")).length, 2),
  );
  assert.match(await receiver.staysQuiet(), /Still being deployed: shop_web/);
  await stack.execInAll("web", "touch /data/ready");
  await deployed;
  await stack.deploy(site({ ...slow, environment: { VERSION: 2 } }));
  const reboot = () => world.lab.act(world.node("manager-0").hostname, "power_cycle");
  const works = () => world.eventually(240, "the site", () => receiver.status(0));
  await reboot();
  await works();
  say(await receiver.staysQuiet());

  const [{ id } = assert.fail()] = await containersOf(world, "shop_web");
  await world.onControl(`docker exec ${id} touch /broken`);
  await receiver.alerts(/shop.\S+ responds with 500/, () => world.onControl(`docker exec ${id} rm /broken`));
  await authority("pause");
  await stack.deploy(site({ ...slow, "x-ports": [`new.${DOMAIN}:80`] }));
  await receiver.alerts(/new.\S+ has no certificate/, () => authority("unpause").then(works));

  // fallocate takes the free blocks without writing them, and dd takes any that are left.
  // Unlike BusyBox's head, dd stops at the first write error.
  await stack.execInAll(
    "web",
    "fallocate -l 5000000000 /log; dd if=/dev/zero bs=4k count=1000000 >>/log; sync /log",
  );
  await reboot();
  for (const problem of [/One thing is wrong:\s+the disk .* so Docker cannot run/, /% full\./]) {
    let printed = "";
    await world.eventually(240, String(problem), async () =>
      assert.match((printed = await receiver.status(1)), problem),
    );
    say(printed);
    await command(world, `ssh manager-0 ${advised(printed, /ssh manager-0 '(.*)'`/)}`);
  }
  await works();
  assert.deepEqual(await stack.execInAll("web", "ls /data"), ["ready", "ready"]);
  await world.destroy();
  await world.eventually(60, "the disk to be free", () => ask(world, "DELETE", `volumes/${disk}`));
}

/** The lab's droplets share this machine's disk, which must not be filled. Returns the ID of the block volume. */
async function giveDockerADisk(world: World): Promise<string> {
  const { volume } = await ask<{ volume: { id: string } }>(world, "POST", "volumes", {
    name: "docker",
    region: "fra1",
    size_gigabytes: 4,
  });
  const [{ dropletId } = assert.fail()] = world.outputs.managers as { dropletId: string }[];
  await ask(world, "POST", `volumes/${volume.id}/actions`, { type: "attach", droplet_id: Number(dropletId) });
  const device = "/dev/disk/by-id/scsi-0DO_Volume_docker";
  await world.eventually(60, "the disk", () => world.onControl(`mkfs.ext4 -q -m 0 ${device}`));
  const mount = `findmnt --source ${device} || mount ${device} /var/lib/docker`;
  // With a custom engine, containerd's directory is bound from Docker's, so the disk must be mounted before that.
  await world.onControl(`set -e; systemctl stop ${UNIT}.timer docker.socket docker containerd
    ! mountpoint -q /var/lib/containerd || umount /var/lib/containerd
    mount ${device} /mnt; rm -f /var/lib/docker/*-reserve; cp --archive /var/lib/docker/. /mnt; umount /mnt
    mkdir -p /etc/systemd/system/containerd.service.d
    printf '[Service]\\nExecStartPre=sh -c "%s"\\n' '${mount}' >/etc/systemd/system/containerd.service.d/disk.conf
    systemctl daemon-reload; systemctl start containerd docker`);
  const size = await world.onControl("docker run --rm lab/workload:1 df -Pk / | awk 'END { print $2 }'");
  assert.ok(
    Number(size) > 0 && Number(size) <= 4 * 2 ** 20,
    `containers write to a disk of ${size} KiB, not to the block volume`,
  );
  await world.eventually(120, "the proxy", () => command(world, "status"));
  await world.onControl(`systemctl start ${UNIT}.timer`);
  return volume.id;
}
