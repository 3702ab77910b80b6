import type { Contents } from "../../../../unit/helpers/compose/folder";
import { built, interview, printed } from "../../../helpers/init";

const RAILS = `FROM ruby AS base
WORKDIR /rails
FROM base AS build
COPY . .
RUN SECRET_KEY_BASE_DUMMY=1 ./bin/rails assets:precompile
FROM base
COPY --from=build /rails /rails
EXPOSE 3000
CMD ["./bin/rails", "server"]`;
const NODE_BUILD = "FROM node AS build\nWORKDIR /app\nCOPY . .\nRUN npm run build\n";
const NEXT = `${NODE_BUILD}FROM node\nWORKDIR /srv
COPY --from=build /app/.next/standalone ./
COPY --from=build /app/.next/static ./.next/static
CMD ["node", "server.js"]`;
const VITE = { Dockerfile: `${NODE_BUILD}FROM nginx\nCOPY --from=build /app/dist /html`, "index.html": "" };

/** Returns the folder that `init` proposes for each service that gets the label. */
async function proposals(files: Contents, compose = built(), flags = {}): Promise<Record<string, string>> {
  const { services } = await interview({ ...files, "compose.yaml": compose }, {}, { yes: true, ...flags });
  return Object.fromEntries(
    Object.entries(services).flatMap(([name, { deploy = {} }]) => {
      const folder = (deploy as { labels?: Record<string, string> }).labels?.["digitalocean-swarm.assets"];
      return folder ? [[name, folder]] : [];
    }),
  );
}

test.each<[string, Contents]>([
  ["/rails/public/assets", { Dockerfile: RAILS, ".dockerignore": "/public/assets" }],
  ["/srv/.next/static", { Dockerfile: NEXT, "next.config.mjs": "export default {}" }],
  ["/html/assets", { ...VITE, "vite.config.ts": "export default {}" }],
])("the site gets the label for %s, and its worker does not", async (folder, files) => {
  const workers = [
    "worker: { build: ., command: bundle exec sidekiq },",
    "mail: { build: ., command: bundle exec good_job start },",
    "exports: { build: ., entrypoint: bin/jobs },",
  ];
  expect(await proposals(files, built("", workers.join(" ")))).toEqual({ web: folder });
});

test.each<[string, Contents, string]>([
  ["the build has no known bundler", { Dockerfile: NEXT }, ""],
  ["the bundler has another folder", { ...VITE, "vite.config.ts": "build: { assetsDir: 'js' }" }, ""],
  ["the service compiles at its start", { Dockerfile: RAILS }, "command: bin/rails assets:precompile server"],
  [
    "nginx runs a script at its start",
    {
      ...VITE,
      Dockerfile: `${VITE.Dockerfile}\nCOPY env.sh /docker-entrypoint.d/`,
      "env.sh": "sed -i s/API_URL/$API_URL/ /html/assets/*.js",
      "vite.config.ts": "export default {}",
    },
    "",
  ],
])("no label is proposed if %s", async (_, files, keys) =>
  expect(await proposals(files, built(keys))).toEqual({}),
);

describe("in a workspace", () => {
  const VITE_APP = { "apps/web/index.html": "", "apps/web/vite.config.js": "export default {}" };
  const NEXT_APP = { "apps/web/next.config.js": "export default {}" };
  const stage = (command: string, copy = ". .") =>
    `FROM node AS build\nWORKDIR /app\nCOPY ${copy}\nRUN ${command}\n`;
  const NGINX = "FROM nginx\nCOPY --from=build /app/apps/web/dist /html";
  const STANDALONE = `FROM node\nWORKDIR /srv
COPY --from=build /app/apps/web/.next/standalone ./
COPY --from=build /app/apps/web/.next/static ./apps/web/.next/static`;

  test.each<[string, string, string, Contents]>([
    [
      "/html/assets",
      "apps/web/Dockerfile",
      stage("npm run build --workspace web", "apps/web apps/web") + NGINX,
      VITE_APP,
    ],
    ["/html/assets", "images/web.Dockerfile", stage("pnpm --filter web build") + NGINX, VITE_APP],
    ["/html/assets", "Dockerfile", stage("yarn workspace web build") + NGINX, VITE_APP],
    ["/app/apps/web/.next/static", "apps/web/Dockerfile", stage("npm -w web run build"), NEXT_APP],
    ["/app/.next/static", "Dockerfile", stage("npm run build", "apps/web ."), NEXT_APP],
    [
      "/srv/apps/web/.next/static",
      "apps/web/Dockerfile",
      `FROM node AS pruned\nWORKDIR /app\nCOPY . .\nRUN turbo prune web --docker
${stage("yarn turbo run build", "--from=pruned /app/out/full/ .")}${STANDALONE}`,
      NEXT_APP,
    ],
  ])("only the front end gets the label for %s, with %s", async (folder, dockerfile, text, files) => {
    // The API's image has the built front end too, but does not serve it.
    const backend = (name: string) => `${stage("npm run build")}CMD ["node", "apps/${name}/server.js"]`;
    const compose = `services:
  web: { build: { context: ., dockerfile: ${dockerfile} }, ports: ["8080:80"] }
  api: { build: { context: ., dockerfile: apps/api/Dockerfile }, ports: ["3000:3000"] }
  worker: { build: { context: ., dockerfile: apps/worker/Dockerfile } }
`;
    const backends = { "apps/api/Dockerfile": backend("api"), "apps/worker/Dockerfile": backend("worker") };
    const project = { ...files, ...backends, [dockerfile]: text };
    expect(await proposals(project, compose, { service: "web:80" })).toEqual({ web: folder });
  });
});

test("no label is proposed if a config is mounted in the folder", async () => {
  const site = built("configs: [{ source: env, target: /rails/public/assets/env.js }]");
  expect(await proposals({ Dockerfile: RAILS }, `${site}configs: { env: { content: x } }`)).toEqual({});
});

test("the user's own label stays", async () => {
  const compose = built("deploy: { labels: { digitalocean-swarm.assets: /rails/public } }");
  expect(await proposals({ Dockerfile: RAILS }, compose)).toEqual({ web: "/rails/public" });
});

test("a volume at the folder gets a warning that advises the label", async () => {
  const compose = `${built("volumes: [assets:/rails/public/assets]")}volumes: { assets: }`;
  expect(await proposals({ Dockerfile: RAILS }, compose)).toEqual({});
  expect(printed).toContain(
    "replace the volume with the label `digitalocean-swarm.assets: /rails/public/assets`",
  );
});
