/** Services and images for the scenarios of the rules for volumes and lifecycles. */
import { sleeper } from "./app-stack";
import type { DirectStack } from "./direct-stack";
import { must } from "./faults/fault";
import { loadImage } from "./images/images";
import type { OutputNode, World } from "./world";

export const FOREVER = "exec sleep 100000";

/** Returns a service that has these mounts, and does nothing. */
export const mounting = (volumes: string | readonly string[], more: object = {}) =>
  sleeper({ volumes: [volumes].flat(), ...more });

/** Returns a service that runs a shell script. */
export const shell = (text: string, more: object = {}) =>
  sleeper({ ...more, command: ["sh", "-c", text.replaceAll("$", "$$$$")] });

/** Returns such a service with the volume `data` at /data. */
export const script = (text: string, more: object = {}) => shell(text, { volumes: ["data:/data"], ...more });

/** Returns the part of a service that ties it to a node. */
export const onNode = (node: string, deploy: object = {}) => ({
  deploy: { placement: { constraints: [`node.labels.digitalocean-swarm.node == ${node}`] }, ...deploy },
});

/** Returns a health check that has all the time it needs to pass for the first time. */
export const healthcheck = (test: string) => ({ test, interval: "30s", start_period: "10m" });

/** Makes an image on a node from another one and some instructions of a Dockerfile. */
export async function deriveImage(
  world: World,
  node: OutputNode,
  from: string,
  image: string,
  instructions: readonly string[],
): Promise<void> {
  const changes = instructions.map(instruction => `--change '${instruction}'`).join(" ");
  await must(
    world,
    node,
    `id=$(docker create ${from}) && docker commit ${changes} $id ${image} && docker rm $id`,
  );
}

/** Gives a node images of PostgreSQL, each with its instructions. PG_MAJOR chooses the version: 15 or 17. */
export async function providePostgres(
  world: World,
  node: OutputNode,
  images: Readonly<Record<string, readonly string[]>>,
): Promise<void> {
  await loadImage(world, "postgres-upgrade", "1", [node]);
  for (const [image, instructions] of Object.entries(images))
    await deriveImage(world, node, "postgres-upgrade:1", image, instructions);
}

/** Returns a PostgreSQL service on a node. */
export const postgres = (image: string, node: string, more: object = {}) => ({
  image,
  healthcheck: healthcheck("pg_isready --host 127.0.0.1 --username postgres"),
  ...onNode(node),
  ...more,
});

/** Runs SQL in the service `db`. */
export const sql = (stack: DirectStack, text: string) =>
  stack.exec("db", `psql --username postgres -Atq --command "${text}"`);

export const addOrder = (stack: DirectStack) => sql(stack, "CREATE TABLE orders AS SELECT 'book' AS item");
export const orders = (stack: DirectStack) => sql(stack, "SELECT item FROM orders");
