/** Cases in which a service that is not root must use its mounts. */
import * as assert from "node:assert/strict";
import { chmodSync, chownSync } from "node:fs";
import * as path from "node:path";

import { advised, type DirectStack } from "../../../clients/direct-stack";
import { sleeper } from "../../../fixtures/workloads";
import { paste } from "./notes";

const uploader = (user: string) => ({
  services: { web: sleeper({ user, volumes: ["./uploads:/app/uploads"] }) },
});

export async function unwritableUploads(stack: DirectStack): Promise<void> {
  assert.doesNotMatch(await stack.deploy(stack.save(uploader("1000:1000"))), /warning/);
  assert.equal(await stack.exec("web", "touch /app/uploads/photo; ls -A /app/uploads"), "photo");
}

export async function importedUploads(stack: DirectStack): Promise<void> {
  const file = stack.save(uploader("1000:1000"), { "uploads/old/photo": "old" });
  for (const name of ["uploads", "uploads/old", "uploads/old/photo"])
    chownSync(path.join(file, "..", name), 501, 20);
  await paste(stack.world, advised(await stack.refuses(file, /has files/), /import them: (.*)/));
  await stack.deploy(file);
  await stack.exec("web", "cd /app/uploads && touch new old/new old/photo");

  await stack.deploy({ services: { other: sleeper() } });
  const log = await stack.deploy(stack.save(uploader("2000:2000")));
  assert.equal(await stack.exec("web", "stat -c %u /app/uploads"), "1000");
  await paste(stack.world, advised(log, /cannot write to its volume .* run `(.*)`/));
  await stack.exec("web", "touch /app/uploads/newer");
}

/** The image names its user, and has the folder empty and owned by root. */
export async function userOfImage(stack: DirectStack): Promise<void> {
  const web = {
    image: "notes:1",
    init: true,
    environment: { DATABASE: "/of-root/db" },
    volumes: ["./rows:/of-root"],
  };
  await stack.deploy(stack.save({ services: { web } }));
  assert.equal(await stack.exec("web", "stat -c %u:%g /of-root"), "1234:1235");
}

export async function imageWithoutShell(stack: DirectStack): Promise<void> {
  await stack.onHost(
    "docker run --name bare lab/workload:1 rm /bin/sh && docker commit --change 'USER 65532' bare bare:1",
  );
  const web = { image: "bare:1", volumes: ["./files:/files"] };
  assert.doesNotMatch(await stack.deploy(stack.save({ services: { web: sleeper(web) } })), /warning/);
  await stack.onHost(`docker exec ${(await stack.container("web")).id} touch /files/1`);
}

export async function unreadableKey(stack: DirectStack): Promise<void> {
  const withKey = (more: object) => {
    const web = {
      image: "notes:1",
      init: true,
      entrypoint: "sleep 100000",
      volumes: ["./tls.key:/tls.key:ro"],
    };
    const file = stack.save({ services: { web: { ...web, ...more } } }, { "tls.key": "private" });
    chmodSync(path.join(file, "../tls.key"), 0o600);
    return file;
  };
  const asApp = (program: string) => ({
    user: "root",
    entrypoint: `chroot --userspec 1234:1235 / ${program}`,
  });
  assert.doesNotMatch(await stack.deploy(withKey({ user: "root" })), /cannot read/);
  assert.match(
    await stack.fails(withKey(asApp("cat /tls.key"))),
    /switches from root .* cannot read \/tls.key/,
  );
  assert.match(await stack.deploy(withKey(asApp("sleep 100000"))), /runs as 1234:1235, and cannot read/);

  const user = advised(await stack.deploy(withKey({})), /cannot read \/tls.key.*`user: "(\S+)"`/);
  assert.doesNotMatch(await stack.deploy(withKey({ user })), /cannot read/);
  assert.equal(await stack.exec("web", "cat /tls.key"), "private");
}
