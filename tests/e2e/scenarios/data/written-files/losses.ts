/** Cases in which a change would drop files, and is either refused or saves them. */
import * as assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { quote } from "../../../../../components/common/quote";
import { SCRIPTS } from "../../../../../components/common/scripts-folder";
import { OWNER } from "../../../../stack-input";
import { command, run } from "../../../clients/commands";
import { advised, type DirectStack } from "../../../clients/direct-stack";
import type { Config } from "../../../faults/disaster";
import { on } from "../../../fixtures/data";
import { shell, sleeper } from "../../../fixtures/workloads";
import { ignoring, PICTURE, putBack, savedFiles, server, upload, WITHOUT_WEB, WOULD_DROP } from "./copies";
import { paste } from "./notes";

const UPLOAD = /^notes\/2027\/first$/m;
const NEXT = { environment: { RELEASE: 2 } };

/** Returns a compose file with the volume that a message proposes. */
const withAdvisedVolume = (log: string, more: object = {}) => ({
  ...server({ ...more, volumes: [advised(log, /add `- (\S+)` to the `volumes`/)] }),
  volumes: { [advised(log, /`(\S+):` to the top/)]: null },
});

export async function givenUp(stack: DirectStack): Promise<void> {
  await stack.deploy(server());
  await upload(stack, "first");
  assert.match(await stack.preview(server(NEXT)), WOULD_DROP);
  await stack.refuses(server({ deploy: { replicas: 0 } }), /because it scales the service down/);
  const log = await stack.refuses(server(NEXT), WOULD_DROP);

  const label = ignoring(advised(log, /do not matter, add `\S+ignore-files: (\S+)`/));
  assert.doesNotMatch(await stack.deploy(server({ ...NEXT, ...label })), /warning/);
  await stack.exec("web", "test ! -e /notes");
}

/** A deployment cannot copy uploads from the working directory, so the user saves them. */
export async function uploadsBesideCode(stack: DirectStack): Promise<void> {
  await stack.deploy(server({ working_dir: "/bin" }));
  await stack.exec("web", `${PICTURE} >/bin/first`);
  const log = await stack.refuses(server(NEXT), /make the program write to \/uploads/);
  assert.match(await savedFiles(stack, log), /^bin\/first$/m);

  const label = ignoring(advised(log, /saved the files, add `\S+ignore-files: (\S+)`/));
  await stack.deploy(withAdvisedVolume(log, label));
}

export async function nothingThatMatters(stack: DirectStack): Promise<void> {
  const write = `mkdir -p /app/log /app/cache /app/__pycache__ /app/uploads; cd /app
    echo line >log/production.log; ${PICTURE} | tee cache/1 uploads/1.part; echo code >__pycache__/a.pyc
    exec 3>uploads/2; ${PICTURE} >&3; touch /tmp/written; exec sleep 100000`;
  await stack.deploy(server(shell(write)));
  await stack.world.eventually(60, "the files", () => stack.exec("web", "test -e /tmp/written"));
  const log = await stack.deploy(server(NEXT));
  assert.doesNotMatch(log.slice(0, log.indexOf(": deploys ")), /warning/);
  await stack.world.onControl(`docker service rm ${stack.name}_web`);
}

export async function renamedOrRemoved(stack: DirectStack): Promise<void> {
  const renamed = { services: { site: sleeper({ restart: "always" }) } };
  await stack.deploy(server());
  await upload(stack, "first");
  await stack.refuses(renamed, /would be removed while \S+_site is new/);

  assert.match(await savedFiles(stack, await stack.deploy(WITHOUT_WEB)), UPLOAD);
  await stack.deploy(renamed);
}

export async function rollbackByCommand(stack: DirectStack): Promise<void> {
  await stack.deploy(server());
  await stack.deploy(server(NEXT));
  await upload(stack, "first");
  const log = await run(stack.world, `rollback ${stack.name} --yes`);
  const result = advised(log, /(a stopped container of [^]*)/);
  assert.match(result, /A copy stays on the node/);

  await stack.deploy(withAdvisedVolume(result, { environment: { RELEASE: 3 } }));
  assert.deepEqual(await putBack(stack, result), ["first"]);
  await stack.world.onControl(`docker service rm ${stack.name}_web`);
}

/** The broken version gets an upload in each service. The rollback replaces `web`, and removes `added`. */
export async function automaticRollback(stack: DirectStack): Promise<void> {
  const broken = shell(`mkdir -p /notes/2027; ${PICTURE} >/notes/2027/first; exit 1`, { restart: "always" });
  await stack.deploy(server());
  const replaced = await stack.fails({ services: { web: broken } });
  assert.match(replaced, /a stopped container of \S+_web [^]*A copy stays[^]*The stack was rolled back/);
  assert.match(await savedFiles(stack, advised(replaced, /(a stopped container of .*)/)), UPLOAD);

  const removed = await stack.fails({ services: { ...server().services, added: broken } });
  assert.match(removed, /The stack was rolled back/);
  assert.match(await savedFiles(stack, advised(removed, /(a container of \S+_added .*)/)), UPLOAD);
  await stack.world.onControl(`docker service rm ${stack.name}_web`);
}

export async function removedStack(stack: DirectStack): Promise<void> {
  await stack.deploy(server());
  await upload(stack, "first");
  const log = await stack.world.onControl(
    `bash -s ${stack.name} 120 keep-volumes ${quote(OWNER)} refuse 2>&1`,
    readFileSync(path.join(SCRIPTS, "remove-stack.sh"), "utf8"),
  );
  assert.deepEqual(await stack.names("service"), []);
  assert.match(await savedFiles(stack, log), UPLOAD);
}

/** The only worker has an archive, and a running container with an upload. */
export async function removedNode(stack: DirectStack, withoutWorker: Config): Promise<void> {
  const { world, name } = stack;
  const uploadOnWorker = async () => {
    await stack.deploy(server(on("node.role==worker")));
    await upload(stack, "first");
  };
  await uploadOnWorker();
  await stack.deploy(WITHOUT_WEB);
  await uploadOnWorker();
  // Removing the constraint keeps the container.
  await stack.deploy(server());

  const log = await world.upFails(withoutWorker);
  assert.match(log, /stays in the swarm, as it has files outside named volumes/);
  const move = advised(log, /move them to your machine, run `([^`]+)`/);
  const archive = advised(move, /&& mv \S+ (\S+)/);
  assert.match(await paste(world, `${move} && tar -xOf ${archive} | tar -t && rm ${archive}`), UPLOAD);
  await stack.deploy(withAdvisedVolume(log));
  await command(world, `volumes move ${name}_web-notes manager-0`);

  await world.up(withoutWorker);
  await stack.exec("web", "test -e /notes/2027/first");
  await world.onControl(`docker service rm ${name}_web`);
}
