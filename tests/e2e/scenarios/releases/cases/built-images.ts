/** Releases of built images and of databases. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import { execa } from "execa";

import { save } from "../../../../unit/helpers/compose/folder";
import type { DirectStack } from "../../../clients/direct-stack";
import type { Outside } from "../../../fixtures/outside";
import { loadImage } from "../../../fixtures/public-images/images";
import { assertStatus, forwardingTo, limit, routed, serving } from "../../../fixtures/small-apps";
import { shell, sleeper } from "../../../fixtures/workloads";

/** Builds and pushes an image from instructions that follow `FROM lab/workload:1`. Returns its name. */
async function build(
  stack: DirectStack,
  outside: Outside,
  tag: string,
  instructions: string,
): Promise<string> {
  const image = `${outside.repository}:${stack.name}-${tag}`;
  const folder = path.join(stack.world.dir, "builds", stack.name);
  const context = save(folder, { Dockerfile: `FROM lab/workload:1\n${instructions}\n` });
  const flags = ["--push", "--provenance=false", `--tag=${image}`];
  await execa("docker", ["buildx", "build", ...flags, context], {
    env: outside.env,
    timeout: 600_000 * stack.world.patience,
  });
  return image;
}

const login = (outside: Outside) => ({
  registries: [{ server: outside.server, username: "me", password: "lab" }],
});

export async function sameDigest(stack: DirectStack, outside: Outside): Promise<void> {
  const release = async (tag: string, more: object = {}) => {
    const a = await build(stack, outside, `a${tag}`, `RUN echo ${tag} >/page`);
    const b = await build(stack, outside, `b${tag}`, "LABEL kind=b");
    const services = { a: sleeper({ image: a }), b: sleeper({ image: b, volumes: ["rows:/data"] }) };
    await stack.deploy({ services, volumes: { rows: null } }, { ...login(outside), built: [a, b], ...more });
    assert.equal(await stack.exec("a", "cat /page"), tag);
    return (await stack.container("b")).id;
  };
  const first = await release("1");
  for (const tag of ["2", "2", "3"]) assert.equal(await release(tag), first);
  assert.notEqual(await release("4", { redeploy: "1" }), first);
}

export async function hiddenFiles(stack: DirectStack, outside: Outside): Promise<void> {
  const release = async (tag: string, page: string, more: object = {}) => {
    const files = `RUN mkdir -p /www /uploads && echo ${page} | tee /www/page >/page && touch /uploads/.keep`;
    const image = await build(stack, outside, tag, `${files}\nLABEL tag=${tag}`);
    const a = shell(serving(200), {
      image,
      ...routed(stack),
      volumes: ["code:/www", "uploads:/uploads"],
      ...more,
    });
    const file = { services: { a }, volumes: { code: null, uploads: null } };
    return stack.deploy(file, { ...login(outside), built: [image] });
  };
  const hidden =
    /warning: services.a: the volume \S+_code hides changed files in the image, such as .www.page/;
  await release("1", "old");
  assert.doesNotMatch(await release("2", "old"), /hides/);
  assert.match(await release("3", "new"), hidden);
  assert.match(await release("4", "new"), hidden);
  assert.doesNotMatch(await release("5", "new", { pre_start: [{ command: "cp /page /www" }] }), /hides/);
  assert.equal(await stack.exec("a", "cat /www/page"), "new");
  assert.match(await release("6", "new", { working_dir: "/www" }), /covers its working directory .www/);
}

/**
 * `b` and `c` are pulled images with volumes. Only `b` gives the error, which `a` passes on.
 * @param deploy - The `deploy` settings of `b` and `c`.
 */
export async function pulledImages(stack: DirectStack, outside: Outside, deploy: object = {}): Promise<void> {
  const file = async (V: number, status: number) => {
    const image = await build(stack, outside, String(V), `ENV V=${V}`);
    const services = {
      a: shell(forwardingTo("b"), { ...routed(stack), depends_on: ["b", "c"] }),
      b: shell(serving(status), { image, deploy, volumes: ["b:/data"] }),
      c: shell(serving(200), {
        image,
        deploy,
        volumes: ["c:/data"],
        environment: { DATABASE_URL: "postgres://far" },
      }),
    };
    return { services, volumes: { b: null, c: null } };
  };
  await stack.deploy(await file(1, 200), login(outside));
  const log = await stack.fails(await file(2, 500), { ...login(outside), ...limit(stack) });
  assert.match(log, /_c keeps its new version/);
  assert.deepEqual([await stack.exec("b", "echo $V"), await stack.exec("c", "echo $V")], ["1", "2"]);
  await assertStatus(stack, "a", 200);
}

/** The kernel refuses an unknown format as it does a foreign program, which this machine might emulate. */
export async function foreignProgram(stack: DirectStack, outside: Outside): Promise<void> {
  const image = await build(stack, outside, "1", "RUN echo unknown >/program && chmod +x /program");
  const services = { a: { image, entrypoint: ["/program"], restart: "always" } };
  assert.match(await stack.fails({ services }, login(outside)), /built for a different architecture/);
}

/** The init script takes longer than the health check allows. */
export async function longInit(stack: DirectStack): Promise<void> {
  await loadImage(stack.world, "postgres", "17");
  const a = {
    image: "postgres:17",
    environment: { POSTGRES_PASSWORD: "a-long-password" },
    volumes: ["rows:/var/lib/postgresql/data", "./seed.sql:/docker-entrypoint-initdb.d/seed.sql:ro"],
    healthcheck: { test: "pg_isready --host 127.0.0.1 --username postgres", interval: "3s", retries: 5 },
  };
  const seed = "CREATE TABLE first_table (); SELECT pg_sleep(30); CREATE TABLE last_table ();";
  const file = stack.save({ services: { a }, volumes: { rows: null } }, { "seed.sql": seed });
  await stack.deploy(file);
  await stack.exec("a", "psql -U postgres -c 'SELECT FROM first_table, last_table'");
  assert.match(await stack.deploy(file), /no task changes/);
}
