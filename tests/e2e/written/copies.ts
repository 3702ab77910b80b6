/** Cases in which a service has files in its container, and then gets a volume or loses that container. */
import * as assert from "node:assert/strict";

import { AppStack, sleeper } from "../app-stack";
import { command, on } from "../data";
import { advised, deployDirectly, DirectStack } from "../direct-stack";
import type { World } from "../world";
import { Notes, paste } from "./notes";

const BROKEN = { command: "missing.py" };
const PICTURE = "printf '\\211PNG\\r\\n'";
const LOST_FILES = /no named volume protects|did not get/;

const server = (more: object = {}) => ({
  services: { web: sleeper({ restart: "always", ...more }) },
  volumes: { notes: null },
});
const MOUNT = { volumes: ["notes:/notes"] };

async function twoMoreReleases(notes: Notes): Promise<void> {
  for (let i = 0; i < 2; i++) {
    assert.doesNotMatch(await notes.stack.deploy(notes.next()), LOST_FILES);
    await notes.write();
  }
}

async function warnedAndWritten(notes: Notes): Promise<Notes> {
  notes.follow(await notes.stack.deploy(notes.next()));
  await notes.write();
  return notes;
}

export async function followedAdvice(stack: DirectStack): Promise<void> {
  const notes = await warnedAndWritten(
    new Notes(stack, undefined, { update_config: { order: "start-first" } }),
  );
  const log = await stack.deploy(notes.next());
  assert.match(log, /plan: stop \S+, and copy its \/app\/state into/);
  assert.doesNotMatch(log, LOST_FILES);
  await notes.write();
  await twoMoreReleases(notes);
}

export async function failedRelease(stack: DirectStack): Promise<void> {
  const notes = await warnedAndWritten(new Notes(stack));
  const log = await stack.fails(notes.next(BROKEN));
  assert.match(log, /The stack was rolled back[^]*keeps \S+, which has its files now/);
  assert.doesNotMatch(log, /volumes remove/);
  await notes.write();
  await stack.refuses(notes.next({ volumes: [] }), /would no longer mount it/);
  await twoMoreReleases(notes);
}

export async function databaseBesideCode(stack: DirectStack): Promise<void> {
  const notes = await warnedAndWritten(new Notes(stack, "/app/db"));
  const typo = { deploy: { labels: ["digitalocean-swarm.move-files=/app/bd:/database"] } };
  await stack.refuses(notes.next(typo), /has written nothing there/);
  assert.match(await stack.fails(notes.next(BROKEN)), /The old version of \S+ stays stopped/);
  await twoMoreReleases(notes);
  assert.doesNotMatch(await stack.exec("web", "ls /database"), /notes.py/);
}

/** Runs `act` once a copy has written a part of its files. The copy goes on afterwards. */
async function duringCopy(world: World, start: () => Promise<unknown>, act: () => unknown) {
  const tar = `#!/bin/sh
    case "$*" in *_incoming*) ;; *) exec /usr/bin/tar "$@" ;; esac
    { dd bs=512 count=8 iflag=fullblock status=none; touch /run/copying
      timeout 600 sh -c 'while [ -e /run/copying ]; do sleep 0.2; done'; cat; } | /usr/bin/tar "$@"`;
  await world.onControl("sudo tee /usr/local/bin/tar && sudo chmod +x /usr/local/bin/tar", tar);
  const interrupt = async () => {
    await world.eventually(300, "the copy to begin", () => world.onControl("test -e /run/copying"));
    await act();
  };
  await Promise.all([start(), interrupt()]).finally(() =>
    world.onControl("sudo rm -f /usr/local/bin/tar /run/copying"),
  );
}

export async function killedUp(world: World): Promise<void> {
  const app = new AppStack(world);
  const notes = new Notes(new DirectStack(world, "shop"));
  notes.follow((await app.up(notes.next())).log);
  await notes.write();

  const kill = new AbortController();
  await duringCopy(
    world,
    () => app.upFails(notes.next(), {}, { kill: kill.signal }),
    () => kill.abort(),
  );
  await app.driver.cancel();
  for (let i = 0; i < 2; i++) {
    assert.doesNotMatch((await app.up(notes.next())).log, LOST_FILES);
    await notes.write();
  }
}

/** The script dies too, as in a power cut. */
export async function killedScript(world: World): Promise<void> {
  const stack = new DirectStack(world, "killed");
  const notes = await warnedAndWritten(new Notes(stack));
  await duringCopy(
    world,
    () => deployDirectly(world, stack.name, notes.next()),
    () => world.onControl("sudo pkill -KILL -f '[d]eploy-stack.py killed|[f]iles.root|[_]incoming'"),
  );
  await world.onControl("sudo systemctl restart docker");
  await world.eventually(120, "the swarm", () => world.onControl("docker node ls | grep Ready"));
  assert.deepEqual(await stack.containers("web"), []);
  assert.equal(await world.onControl("sudo ls /var/lib/docker/volumes/killed_web-app-state/_data"), "");
  assert.match(await command(world, "status", 1), /copy of its files[^]*Run `pulumi up`/);
  await twoMoreReleases(notes);
}

export async function lateVolume(stack: DirectStack): Promise<void> {
  await stack.deploy(server());
  await stack.exec(
    "web",
    "mkdir -m 750 /notes; echo mine >/notes/1; ln -s 1 /notes/link; chown -R 7:8 /notes",
  );
  await stack.deploy(server({ ...MOUNT, pre_start: [{ command: "cp /notes/1 /notes/2" }] }));
  assert.equal(
    await stack.exec("web", "cat /notes/link /notes/2; stat -c '%u:%g %a' /notes /notes/1"),
    "mine\nmine\n7:8 750\n7:8 644",
  );
}

/** As with postgres:17 and a volume at /var/lib/postgresql. */
export async function imageVolumeInVolume(stack: DirectStack): Promise<void> {
  await stack.world.onControl(
    "docker create --name inner lab/workload:1 && docker commit --change 'VOLUME /outer/notes' inner inner:1",
  );
  const file = (...volumes: string[]) => ({
    ...server({ image: "inner:1", volumes }),
    volumes: { outer: null, notes: null },
  });
  await stack.deploy(file("outer:/outer"));
  await stack.exec("web", "echo mine >/outer/notes/1");
  await stack.deploy(file("outer:/outer", "notes:/outer/notes"));
  assert.equal(await stack.exec("web", "cat /outer/notes/1"), "mine");
}

export async function stoppedService(stack: DirectStack): Promise<void> {
  await stack.deploy(server({ deploy: { restart_policy: { condition: "none" } } }));
  await stack.exec("web", "mkdir /notes; echo mine >/notes/1");
  await stack.world.onControl(`docker kill ${(await stack.container("web")).id}`);
  await stack.deploy(server(MOUNT));
  assert.equal(await stack.exec("web", "cat /notes/1"), "mine");
}

export async function twoReplicas(stack: DirectStack): Promise<void> {
  const deploy = { replicas: 2 };
  await stack.deploy(server({ deploy }));
  await stack.execInAll("web", "mkdir /notes; echo mine >/notes/1");
  const log = await stack.refuses(server({ deploy, ...MOUNT }), /several containers have files/);
  await paste(stack.world, advised(log, /^ +(digitalocean-swarm ssh .*)/m));
  await stack.deploy(server({ deploy, ...MOUNT }));
  assert.deepEqual(await stack.execInAll("web", "cat /notes/1"), ["mine", "mine"]);
}

export async function anonymousVolume(stack: DirectStack): Promise<void> {
  const restart = (status: number) => command(stack.world, `restart ${stack.name}_web`, status);
  await stack.deploy(server({ volumes: ["/notes", "/bin"] }));
  await restart(0);
  await stack.exec("web", "echo mine >/notes/1");
  assert.match(await restart(2), /was not restarted[^]*anonymous volume[^]*- web-notes:\/notes/);
  await stack.deploy(server({ ...MOUNT, labels: ["digitalocean-swarm.ignore-files=/bin"] }));
  await restart(0);
  assert.equal(await stack.exec("web", "cat /notes/1"), "mine");
}

export async function outgoingContainers(stack: DirectStack): Promise<void> {
  const upload = (name: string) => stack.exec("web", `mkdir -p /srv/a/2027; ${PICTURE} >/srv/a/2027/${name}`);
  const saved = (log: string) =>
    paste(stack.world, `${advised(log, /`(digitalocean-swarm ssh .*) >\S+`/)} | tar -t`);
  await stack.deploy(server());
  await upload("first");
  const log = await stack.deploy(server({ environment: { RELEASE: 2 } }));
  assert.match(log, /a stopped container .* what look like uploads .* 4 more times/);
  assert.match(await saved(log), /^a\/2027\/first$/m);

  await upload("second");
  assert.match(await saved(await stack.deploy({ services: { renamed: sleeper() } })), /^a\/2027\/second$/m);
}

/** A deployment cannot read a worker's containers, so it stops with a command. */
export async function onWorker(stack: DirectStack, database?: string): Promise<void> {
  const notes = new Notes(stack, database, on("node.role==worker").deploy);
  assert.match(await stack.deploy(notes.next()), /note: not all files outside volumes were checked/);
  await notes.write();
  notes.follow(await paste(stack.world, "digitalocean-swarm status || true"));
  const log = await stack.refuses(notes.next(), /only containers on the first manager/);
  await paste(stack.world, advised(log, /^ +(digitalocean-swarm ssh .*)/m));
  if (!database) {
    await stack.fails(notes.next(BROKEN));
    await notes.write();
  }
  await twoMoreReleases(notes);
}

/** A new volume would otherwise be created on a worker. */
export async function besideItsContainer(stack: DirectStack): Promise<void> {
  await stack.deploy(server(on("node.role==manager")));
  await stack.exec("web", "mkdir /notes; echo mine >/notes/1");
  await stack.refuses(server({ ...MOUNT, ...on("node.role==worker") }), /not pinned to the container's node/);
  await stack.deploy(server(MOUNT));
  assert.equal(await stack.exec("web", "cat /notes/1"), "mine");
}

export async function nothingToCover(stack: DirectStack): Promise<void> {
  await stack.deploy(server(on("node.role==worker")));
  await stack.deploy(server({ ...MOUNT, ...on("node.role==worker") }));
}
