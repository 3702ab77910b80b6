/** The preview's advice about source mounts, variables and env files. */
import * as path from "node:path";

import { checkBuilds } from "../../../../../../components/applications/stack/build/checks";
import { readCompose } from "../../../../../../components/applications/stack/compose/compose";
import { describeFolders, foldersForManager } from "../../../../../../components/applications/stack/folders";
import { type Contents, inFolder, read, web } from "../../../../helpers/compose/folder";

const COPY_ALL = "FROM node\nWORKDIR /app\nCOPY . .";

function adviceFor(mount: string, more: Contents, former: string[] = []): string {
  const files = {
    "compose.yaml": `${web(`build: web, volumes: ["${mount}"]`)}volumes: { code: }`,
    "web/Dockerfile": COPY_ALL,
    "web/src/token.js": "1",
    ...more,
  };
  const stack = read(files, { builds: true, variables: {}, folders: former });
  const hazards = stack.hazards.map(({ reason }) => reason);
  return [
    ...stack.errors,
    ...hazards,
    ...stack.warnings,
    ...describeFolders("shop", stack, former).warnings,
  ].join("\n");
}

test.each<[string, Contents]>([
  ["./web:/app", {}],
  ["./web:/app/:ro", {}],
  ["./web:/app", { "web/yarn.lock": "1" }],
  ["./web/src:/app/src", {}],
  ["code:/app", {}],
  ["code:/app/src", {}],
  ["code:/app", { "web/Dockerfile": "FROM node\nWORKDIR /app\nCOPY src src" }],
  ["code:/home/node", { "web/Dockerfile": "FROM node\nWORKDIR /home/node/app\nCOPY . ." }],
  [
    "code:/app",
    { "web/Dockerfile": "FROM node AS a\nCOPY . /b\nFROM node\nWORKDIR /app\nCOPY --from=a /b/dist dist" },
  ],
  [".:/srv", { "web/Dockerfile": "FROM node\nCOPY . /srv/web" }],
  [
    "./web:/app",
    {
      "web/Dockerfile":
        '\ufefffrom node\r\nENV HOME=/app\r\ncopy --chown=1 \\\r\n # why\r\n ["src", "${HOME}/src"]',
    },
  ],
  [
    "./web:/app",
    { "web/Dockerfile": "FROM node AS build\nCOPY . /build\nFROM node\nCOPY --from=build /build /app" },
  ],
])("the source mount %s with %j is to be removed", (mount, files) => {
  const advice = adviceFor(mount, files);
  expect(advice).toContain("remove the mount");
  expect(advice).not.toMatch(/`:ro`|named volume|import/);
});

test.each<[string, Contents]>([
  ["./web:/app", { "web/Dockerfile": "FROM node\nCOPY package.json /app/" }],
  ["./web/src:/app/src", { "web/.dockerignore": "src" }],
  ["./web/src:/plugins", {}],
  ["./web/uploads:/app/uploads", { "web/uploads/a.js": "1" }],
  ["./web/photos:/app/photos", { "web/photos/a.jpg": "1" }],
  ["code:/app/uploads", {}],
  ["code:/app/node_modules", { "web/node_modules/a.js": "1" }],
  ["code:/work", { "web/Dockerfile": "FROM node\nCOPY . /app\nWORKDIR /work" }],
  ["code:/app", { "web/Dockerfile": "FROM node\nWORKDIR /app\nCOPY seed.json .", "web/seed.json": "1" }],
])("the mount %s with %j is needed", (mount, files) =>
  expect(adviceFor(mount, files)).not.toContain("remove the mount"),
);

test("a deployed volume of code stays, and is to be exported first", () => {
  expect(adviceFor("./web:/app", {}, ["web"])).toMatch(/is the volume shop_web.*volumes export shop_web/);
});

test("the manager gets the advice for a source mount", () => {
  const files = {
    "compose.yaml": web('build: web, volumes: ["./web:/app"]'),
    "web/Dockerfile": COPY_ALL,
    "web/yarn.lock": "1",
  };
  expect(JSON.stringify(foldersForManager("shop", read(files, { builds: true })))).toContain(
    "remove the mount",
  );
});

test.each([
  ["env_file: .env, command: $KEY", /^services.web.env_file: the service gets KEY from this file/],
  ["env_file: .env, environment: [KEY]", /^$/],
  ["environment: { KEY: }", /^$/],
])("a variable beside %s gives the warning %s", (keys, warning) => {
  const { warnings } = read(
    { "compose.yaml": web(keys), ".env": "KEY=laptop" },
    { variables: { KEY: "live" } },
  );
  expect(warnings.join()).toMatch(warning);
  expect(warnings.join()).not.toMatch(/laptop|live/);
});

test("the warning about an image names each real env file, and neither samples nor code", () => {
  const files = {
    "compose.yaml": web('build: ., volumes: ["./src:/other:ro"]'),
    Dockerfile: COPY_ALL,
    ...Object.fromEntries(
      [".env.production", ".env.example", "api/db.env", "src/token.js"].map(name => [name, "A=1"]),
    ),
  };
  const warnings: string[] = [];
  inFolder(files, folder => {
    const stack = readCompose({
      name: "shop",
      files: [path.join(folder, "compose.yaml")],
      variables: {},
      profiles: [],
      builds: true,
    });
    checkBuilds(stack, stack.builds, warning => warnings.push(warning));
  });
  expect(warnings.join()).toMatch(/`env_file`.*:\n {4}.env.production\n {4}api\/db.env$/);
});
