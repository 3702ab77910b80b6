/** Cases in which a service has files in its container, and then gets a volume or loses that container. */
import * as assert from "node:assert/strict";

import { quote } from "../../../../../components/common/quote";
import { command, run } from "../../../clients/commands";
import { advised, DirectStack } from "../../../clients/direct-stack";
import { AppStack } from "../../../fixtures/app-stack";
import { on } from "../../../fixtures/data";
import { APPLICATION, shell, sleeper } from "../../../fixtures/workloads";
import { failing, type World } from "../../../runner/world";
import { Notes, paste } from "./notes";

const BROKEN = { command: "missing.py" };
export const PICTURE = "printf '\\211PNG\\r\\n'";
const LOST_FILES = /no named volume protects|did not get/;

export const server = (more: object = {}) => ({
  services: { web: sleeper({ restart: "always", ...more }) },
  volumes: { notes: null },
});
export const MOUNT = { volumes: ["notes:/notes"] };
/** Removes `web`, and starts no service that could be `web` under a new name. */
export const WITHOUT_WEB = { services: { idle: sleeper({ deploy: { replicas: 0 } }) } };
export const WOULD_DROP = /this release would drop files/;
export const ignoring = (paths: string) => ({
  deploy: { labels: { "digitalocean-swarm.ignore-files": paths } },
});

const ASKING = "--quiet --filter name=digitalocean-swarm-ask-";

export const upload = (stack: DirectStack, name: string) =>
  stack.execInAll("web", `mkdir -p /notes/2027; ${PICTURE} >/notes/2027/${name}`);

/** Lists the archive of the first download command in a log. */
export const savedFiles = ({ world }: DirectStack, log: string) =>
  paste(world, `${advised(log, /`(digitalocean-swarm ssh [^`]*) >[^`]+`/)} | tar -t`);

export async function assertNothingTemporary(world: World): Promise<void> {
  assert.equal(await world.onControl(`docker service ls ${ASKING} && docker config ls ${ASKING}`), "");
}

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
  const notes = new Notes(stack, undefined, {
    update_config: { order: "start-first" },
    labels: ["digitalocean-swarm.role=application"],
  });
  await stack.deploy(notes.next());
  await notes.write();
  notes.follow(await stack.refuses(notes.next(), WOULD_DROP));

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
  const notes = new Notes(stack, "/app/db");
  await stack.deploy(notes.next());
  await notes.write();
  notes.follow(await stack.refuses(notes.next(), WOULD_DROP));

  const typo = { deploy: { labels: ["digitalocean-swarm.move-files=/app/bd:/database"] } };
  await stack.refuses(notes.next(typo), /has written nothing there/);
  assert.match(await stack.fails(notes.next(BROKEN)), /The old version of \S+ stays stopped/);
  await twoMoreReleases(notes);
  assert.doesNotMatch(await stack.exec("web", "ls /database"), /notes.py/);
}

/** Runs `act` once a copy has written a part of its files. The copy goes on afterwards. */
async function duringCopy(stack: DirectStack, start: () => Promise<unknown>, act: () => unknown) {
  const tar = `#!/bin/sh
    case "$*" in *_incoming*) ;; *) exec /usr/bin/tar "$@" ;; esac
    { dd bs=512 count=8 iflag=fullblock status=none; echo $$ >/run/copying
      timeout 600 sh -c 'while [ -e /run/copying ]; do sleep 0.2; done'; cat; } | /usr/bin/tar "$@"`;
  await stack.onHost(`echo ${quote(tar)} >/usr/local/bin/tar && chmod +x /usr/local/bin/tar`);
  const interrupt = async () => {
    await stack.world.eventually(300, "the copy to begin", () => stack.onHost("test -e /run/copying"));
    await act();
  };
  await Promise.all([start(), interrupt()]).finally(() =>
    stack.onHost("rm -f /usr/local/bin/tar /run/copying"),
  );
}

export async function killedUp({ world, tiedTo }: DirectStack): Promise<void> {
  const app = new AppStack(world);
  const stack = new DirectStack(world, "shop", tiedTo);
  // Each node has a volume of its own.
  const notes = new Notes(stack, `/app/${stack.node.name}/notes`);
  const next = () => stack.placed(notes.next());
  await app.up(next());
  await notes.write();
  const log = await failing("preview", app.driver.preview(app.config(next())));
  assert.match(log, /the release is refused[^]*shop_web has a database/);
  notes.follow(log);

  const kill = new AbortController();
  await duringCopy(
    stack,
    () => app.upFails(next(), {}, { kill: kill.signal }),
    () => kill.abort(),
  );
  await app.driver.cancel();
  for (let i = 0; i < 2; i++) {
    assert.doesNotMatch((await app.up(next())).log, LOST_FILES);
    await assertNothingTemporary(world);
    await notes.write();
  }
  await app.destroy();
}

/** The script dies on the manager, and its copy on a worker is still running when the next one begins. */
export async function abandonedCopy(stack: DirectStack): Promise<void> {
  const { world } = stack;
  const notes = await warnedAndWritten(new Notes(stack));
  await duringCopy(
    stack,
    () => stack.attempt(notes.next()),
    async () => {
      const labels = await world.onControl(
        `docker service ls ${ASKING} | xargs docker service inspect --format '{{.Spec.Labels}}'`,
      );
      await world.onControl(`kill -KILL ${advised(labels, / (\d+)\]/)}`);
      await stack.onHost("rm /usr/local/bin/tar");
      assert.doesNotMatch(await stack.deploy(notes.next()), LOST_FILES);
    },
  );
  await assertNothingTemporary(world);
  await notes.write();
}

/** The script dies too, as in a power cut. */
export async function killedScript(stack: DirectStack): Promise<void> {
  const { world } = stack;
  const notes = await warnedAndWritten(new Notes(stack));
  await duringCopy(
    stack,
    () => stack.attempt(notes.next()),
    () => stack.onHost("kill -KILL $(ps -o pid= --sid $(ps -o sid= $(cat /run/copying)))"),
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
  await stack.onHost(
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
  await stack.onHost(`docker kill ${(await stack.container("web")).id}`);
  await stack.deploy(server(MOUNT));
  assert.equal(await stack.exec("web", "cat /notes/1"), "mine");
}

export async function twoReplicas(stack: DirectStack): Promise<void> {
  const deploy = { replicas: 2, labels: APPLICATION };
  await stack.deploy(server({ deploy }));
  await stack.execInAll("web", "mkdir /notes; echo mine >/notes/1");
  const log = await stack.refuses(server({ deploy, ...MOUNT }), /several containers have files/);
  await paste(stack.world, advised(log, /^ +(digitalocean-swarm ssh .*)/m));
  await stack.deploy(server({ deploy, ...MOUNT }));
  assert.deepEqual(await stack.execInAll("web", "cat /notes/1"), ["mine", "mine"]);
}

export async function anonymousVolume(stack: DirectStack): Promise<void> {
  const restart = (status: number) => run(stack.world, `restart ${stack.name}_web`, status);
  await stack.deploy(server({ volumes: ["/notes", "/bin"] }));
  await restart(0);
  await stack.exec("web", "echo mine >/notes/1");
  assert.match(await restart(2), /was not restarted[^]*anonymous volume[^]*- web-notes:\/notes/);
  assert.match(await stack.preview(server()), /^this release would drop files[^]*anonymous volume/m);
  await stack.deploy(server({ ...MOUNT, labels: ["digitalocean-swarm.ignore-files=/bin"] }));
  await restart(0);
  assert.equal(await stack.exec("web", "cat /notes/1"), "mine");
}

/** Like Redis, the service saves its data when it stops. */
export async function writtenWhileStopping(stack: DirectStack): Promise<void> {
  const saver = shell("trap 'echo saved >>/notes/dump; exit' TERM; sleep 100000 & wait", {
    stop_signal: "SIGTERM",
  });
  await stack.deploy(server({ ...saver, volumes: ["/notes"] }));
  await stack.deploy(server(MOUNT));
  assert.match(await stack.exec("web", "cat /notes/dump"), /saved/);
}

/** The volumes that replace unwritten anonymous volumes are like any other new volume. */
export async function unwrittenVolumes(stack: DirectStack): Promise<void> {
  await buildPages(stack);
  const file = (version: number, mount: (name: string) => string) => ({
    services: {
      web: sleeper({ restart: "always", image: `${stack.name}:${version}`, volumes: [mount("notes")] }),
      user: sleeper({ restart: "always", user: "1234", volumes: [mount("state")] }),
      two: sleeper({
        restart: "always",
        deploy: { replicas: 2, labels: APPLICATION },
        volumes: [mount("shared")],
      }),
    },
    volumes: { notes: null, state: null, shared: null },
  });
  await stack.deploy(file(1, name => `/${name}`));
  await stack.deploy(file(2, name => `${name}:/${name}`));
  assert.equal(await stack.exec("web", "cat /notes/index /notes/app-*"), "2\n2");
  await stack.exec("user", "touch /state/written");
}

export async function forcedRestart(stack: DirectStack): Promise<void> {
  await stack.deploy(server());
  await upload(stack, "first");
  const refusal = await command(stack.world, `restart ${stack.name}_web`, 2);
  await paste(
    stack.world,
    advised(refusal, /would lose files[^]*`(digitalocean-swarm restart --force \S+)`/),
  );
  await stack.exec("web", "test ! -e /notes");
  await stack.world.onControl(`docker service rm ${stack.name}_web`);
}

/** Makes each check of the container incomplete, with a path that fits into PATH_MAX only inside the container. */
export const writeUnreadablePath = (stack: DirectStack) =>
  stack.exec("web", `mkdir -p ${`/${"x".repeat(253)}`.repeat(16)}`);

export async function incompleteCheck(stack: DirectStack): Promise<void> {
  await stack.deploy(server());
  await writeUnreadablePath(stack);
  assert.match(await stack.deploy(server({ environment: { RELEASE: 2 } })), /note: .*File name too long/);

  await upload(stack, "first");
  await writeUnreadablePath(stack);
  await stack.refuses(server({ environment: { RELEASE: 3 } }), WOULD_DROP);
  const log = await stack.deploy(WITHOUT_WEB);
  assert.match(log, /containers may be deleted, but .*File name too long/);
  assert.match(await savedFiles(stack, log), /^notes\/2027\/first$/m);
}

/** Downloads each archive that a log names, and unpacks it as the log says. Returns the service's uploads. */
export async function putBack(stack: DirectStack, log: string): Promise<string[]> {
  const unpack = advised(log, /`(digitalocean-swarm exec [^`]*) <\S+`/);
  for (const [, download, archive] of log.matchAll(/`(digitalocean-swarm ssh [^`]* && mv \S+ (\S+))`/g))
    await paste(stack.world, `${download} && ${unpack} <${archive} && rm ${archive}`);
  return stack.execInAll("web", "echo $(ls /notes/2027)");
}

export async function uploadsPutBack(stack: DirectStack): Promise<void> {
  await stack.deploy(server());
  await upload(stack, "first");
  const log = await run(stack.world, `restart --force ${stack.name}_web`);
  await upload(stack, "second");

  const volumes = [advised(log, /add `- (\S+)` to the `volumes`/)];
  await stack.deploy({ ...server({ volumes }), volumes: { [advised(log, /`(\S+):` to the top/)]: null } });
  assert.deepEqual(await putBack(stack, log), ["first second"]);
  await stack.world.onControl(`docker service rm ${stack.name}_web`);
}

export async function databasePutBack(stack: DirectStack): Promise<void> {
  const notes = new Notes(stack);
  await stack.deploy(notes.next());
  await notes.write();
  const log = await run(stack.world, `restart --force ${stack.name}_web`);
  notes.follow(log);
  await paste(stack.world, advised(log, /`([^`]* volumes import [^`]*)`/));
  await stack.deploy(notes.next());
  await notes.write();
  await stack.world.onControl(`docker service rm ${stack.name}_web`);
}

export async function replicasWithoutPause(stack: DirectStack): Promise<void> {
  const two = { deploy: { replicas: 2, labels: APPLICATION }, environment: { SLOT: "{{.Task.Slot}}" } };
  await stack.deploy(server(two));
  await upload(stack, "$SLOT");
  const refusal = await stack.refuses(server({ ...two, ...MOUNT }), /leave out `docker pause`/);
  const line = advised(refusal, /^ +(digitalocean-swarm ssh .*)/m);
  await paste(stack.world, line.replace(/docker pause [^;]*; /, ""));
  await upload(stack, "late-$SLOT");

  const log = await stack.deploy(server({ ...two, ...MOUNT }));
  assert.deepEqual(await putBack(stack, log), Array(2).fill("1 2 late-1 late-2"));
  await stack.world.onControl(`docker service rm ${stack.name}_web`);
}

/** Builds versions 1 and 2 of an image that has the name of the stack. */
async function buildPages(stack: DirectStack): Promise<void> {
  for (const version of [1, 2]) {
    const fill = `mkdir /notes; cd /notes; echo ${version} | tee index edited deleted app-${version}`;
    await stack.onHost(
      `id=$(docker create lab/workload:1 sh -c '${fill}') && docker start --attach $id && docker commit $id ${stack.name}:${version}`,
    );
  }
}

export async function volumeOverImage(stack: DirectStack): Promise<void> {
  await buildPages(stack);
  await stack.deploy(server({ image: `${stack.name}:1` }));
  await stack.exec("web", "cd /notes; echo mine | tee edited written; rm deleted");
  await stack.deploy(server({ image: `${stack.name}:2`, ...MOUNT }));
  assert.equal(await stack.exec("web", "cd /notes; grep . *"), "app-2:2\nedited:mine\nindex:2\nwritten:mine");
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
  await stack.deploy(server());
  assert.doesNotMatch(await stack.deploy(server(MOUNT)), /and copy its|unchecked/);
}
