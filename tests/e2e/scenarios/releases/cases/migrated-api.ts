/** An API that has uploads, and that waits for its migration, is an application. */
import * as assert from "node:assert/strict";

import { run } from "../../../clients/commands";
import { deployDirectly, type DirectStack } from "../../../clients/direct-stack";
import { onRegistry } from "../../../fixtures/registry";
import { uploadScriptsOf } from "../../../fixtures/released-scripts";
import { assertStatus, READY, routed, serving } from "../../../fixtures/small-apps";
import { healthcheck, mounting, shell } from "../../../fixtures/workloads";
import { needsRelease } from "../../../runner/scenario";

/** This version took such an API for a database, and stored that role in its releases. */
const MISTAKEN = "0.13.0";

/**
 * Pushes the API's image of a version, and returns the compose file with the input that marks the image as built.
 * @param server - The address of a registry that needs a login.
 */
async function release(stack: DirectStack, server: string, version: number): Promise<[object, object]> {
  const image = `${server}/${stack.name}:${version}`;
  const pushed = image.replace(server, "localhost:5000");
  await onRegistry(
    stack.world,
    `id=$(docker create lab/workload:1) && docker commit --change 'ENV VERSION=${version}' $id ${pushed} &&
      docker rm $id && docker push ${pushed}`,
  );

  const environment = { DATABASE_URL: "postgres://shop@db:5432/shop" };
  const services = {
    db: mounting("rows:/var/lib/postgresql/data", { healthcheck: healthcheck("true") }),
    migrate: shell("true", { image, environment, depends_on: { db: { condition: "service_healthy" } } }),
    api: shell(serving(200), {
      image,
      environment,
      volumes: ["uploads:/app/uploads"],
      depends_on: { migrate: { condition: "service_completed_successfully" } },
    }),
    web: shell(serving(200), { ...routed(stack), depends_on: ["api"] }),
  };
  return [
    { services, volumes: { rows: null, uploads: null } },
    { ...READY, built: [image], registries: [{ server, username: "me", password: "lab" }] },
  ];
}

async function assertRollbackRestores(stack: DirectStack, version: number): Promise<void> {
  const printed = await run(stack.world, `rollback ${stack.name} --yes`);
  assert.doesNotMatch(printed, /may be a database|present files/);
  assert.equal(await stack.exec("api", "echo $VERSION"), String(version));
  await assertStatus(stack, "api", 200);
}

export async function migratedApi(stack: DirectStack, server: string): Promise<void> {
  await stack.deploy(...(await release(stack, server, 1)));
  const log = await stack.deploy(...(await release(stack, server, 2)));
  await assertRollbackRestores(stack, 1);
  assert.match(log, /release of services.api interrupts .* To avoid that, .*start-first/);
}

export async function migratedApiAfterUpgrade(stack: DirectStack, server: string): Promise<void> {
  const { world, name } = stack;
  needsRelease(MISTAKEN);
  const [file, args] = await release(stack, server, 1);
  const scripts = await uploadScriptsOf(world, MISTAKEN);
  const { code, stderr } = await deployDirectly(world, name, stack.placed(file), args, scripts);
  assert.equal(code, 0, stderr);

  await stack.deploy(...(await release(stack, server, 2)));
  await assertRollbackRestores(stack, 1);
}
