import { built, interview, printed } from "../../../helpers/init";

/** Returns the mounts and the `ignore-files` label that a service gets, beside a site with these variables. */
async function proposalFor(name: string, keys: string, variables = "", others = ""): Promise<unknown[]> {
  const compose = built(`environment: [${variables}]`, `${name}: { ${keys} }, ${others}`);
  const { containers, services } = await interview(
    { "compose.yaml": compose, "dump.sql": "select 1;" },
    {},
    { yes: true, registryUser: "none" },
  );
  const { labels = {} } = (services[name]?.deploy ?? {}) as { labels?: Record<string, string> };
  return [containers[name]?.mounts, labels["digitalocean-swarm.ignore-files"]];
}

const WORKER = "worker: { build: ., command: sidekiq },";

test.each([
  ["redis", "image: redis", '"REDIS_URL=redis://redis"', ""],
  ["redis", "image: valkey/valkey, volumes: [/data]", "", ""],
  ["redis", "image: redis", "CACHE_STORE=redis, QUEUE_CONNECTION=redis", ""],
  ["cache", "image: redis", '"CELERY_BROKER_URL=redis://cache"', ""],
  ["cache", "image: redis", '"REDIS_URL=redis://cache"', WORKER],
  ["cache", "image: redis, command: redis-server --appendonly yes", "", ""],
])("%s with {%s} and %j may be a queue, so it gets a volume", async (name, keys, variables, others) =>
  expect(await proposalFor(name, keys, variables, others)).toEqual([[`${name}-data:/data`], undefined]),
);

test.each([
  ["cache", "image: redis", '"REDIS_URL=redis://cache"', ""],
  ["redis", "image: redis", '"CACHE_URL=redis://redis"', WORKER],
  ["redis", "image: redis", "REDIS_HOST=redis, CACHE_STORE=redis, QUEUE_CONNECTION=sync", ""],
  ["redis", "image: redis, command: [--maxmemory-policy, allkeys-lru]", "", WORKER],
])("%s with {%s} and %j is only a cache, so its files are ignored", async (name, keys, variables, others) =>
  expect(await proposalFor(name, keys, variables, others)).toEqual([[], "/data"]),
);

test.each([
  ['image: redis, command: [redis-server, --save, ""]', []],
  [`image: redis, command: 'redis-server --save "" --appendonly no'`, []],
  ["image: redis, command: redis-cli ping", []],
  ["image: redis, tmpfs: /data", [expect.not.stringContaining("store-data")]],
  ["image: redis, deploy: { replicas: 2 }", []],
  ["image: redis, volumes: [/srv/redis:/data]", ["/srv/redis:/data"]],
  ["image: redis, command: redis-server --dir /state", ["store-data:/state"]],
  ["image: bitnami/redis", ["store-data:/bitnami/redis/data"]],
  ["image: postgres:17-alpine", ["store-data:/var/lib/postgresql/data"]],
  ["image: pgvector/pgvector:0.8.0-pg16", ["store-data:/var/lib/postgresql/data"]],
  ["image: postgres, volumes: [./dump.sql:/dump.sql]", ["store-data:/var/lib/postgresql"]],
  ["image: postgres:18, environment: [PGDATA=/rows]", ["store-data:/rows"]],
  [`image: "postgres:alpine@sha256:${"4f".repeat(32)}"`, ["store-data:/var/lib/postgresql"]],
  [`image: "postgres:17@sha256:${"94".repeat(32)}"`, ["store-data:/var/lib/postgresql/data"]],
  ["image: mariadb", ["store-data:/var/lib/mysql"]],
])("{%s} gets the mounts %j", async (keys, mounts) => {
  expect(await proposalFor("store", keys)).toEqual([mounts, undefined]);
  expect(printed).not.toContain("DATA IS LOST");
});

test.each([
  ["VOLUME /data /var/log/app /app/var", ["web-data:/data"]],
  ["COPY app.js /data/\nVOLUME /data", []],
])("an image with %j gets the mounts %j", async (lines, mounts) => {
  const { containers } = await interview({ "compose.yaml": built(), Dockerfile: `FROM node\n${lines}` });
  expect(containers.web?.mounts).toEqual(mounts);
});

test.each([
  ["", "queue"],
  ["hostname: mine", "mine"],
  ["environment: [RABBITMQ_NODENAME=rabbit@localhost]", undefined],
])("RabbitMQ with {%s} keeps the name of its data folder", async (keys, hostname) => {
  const { services } = await interview({ "compose.yaml": built("", `queue: { image: rabbitmq, ${keys} },`) });
  expect(services.queue?.hostname).toBe(hostname);
});

test("a database whose volume is left out gets a warning", async () => {
  await interview({ "compose.yaml": built("", "db: { image: postgres },") }, { Apply: ["1"] });
  expect(printed).toContain("db: is a database without a volume, so its DATA IS LOST");
});
