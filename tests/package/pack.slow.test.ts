import { readFileSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { execa } from "execa";
import { parse } from "yaml";

import { compressedArchive } from "../../components/swarm/commands/script-archive";
import { linksOf } from "../../tools/markdown";
import { needing } from "../needs";
import { CLUSTER, sharedCluster } from "../unit/helpers/cluster";
import { DROPLET } from "../unit/helpers/mocks";
import { unwrap } from "../unit/helpers/unwrap";
import { install, pack, type Packed, runGraph, TYPESCRIPT } from "./consumer";
import { PROGRAM, PROJECTS } from "./programs";
import type { Asked } from "./run-graph";
import { faultsInTypes } from "./types";

const template = path.join(__dirname, "../../template");
const named = { PROJECT: "my-swarm" };
/** Returns a file of the template, filled in as `pulumi new` does it. */
const filledIn = async (file: string) =>
  Object.entries(named).reduce(
    (text, [key, value]) => text.replaceAll(`\${${key}}`, value),
    await readFile(path.join(template, file), "utf8"),
  );

/** The folder with the dependencies of the template's project. The programs are in folders below it, so they find them. */
let dir = "";
let packed: Packed;
beforeAll(async () => {
  dir = await mkdtemp(path.join(tmpdir(), "consumer-"));
  packed = await pack(dir);
  const manifest = JSON.parse(await filledIn("package.json")) as { dependencies: Record<string, string> };
  expect(manifest.dependencies).not.toHaveProperty("digitalocean-swarm");
  await install(packed, dir, { ...manifest, devDependencies: TYPESCRIPT });
}, 300_000);
afterAll(() => rm(dir, { recursive: true, force: true }));

describe("the package", () => {
  test("is smaller than 3 MiB, with its sources, the packed scripts and the manual", () => {
    expect(packed.size).toBeLessThan(3 * 1024 * 1024);
  });

  test("contains only the compiled component, its sources, the scripts for nodes, and the files that describe it", () => {
    const allowed = [
      /^(package\.json|README\.md|LICENSE|CHANGELOG\.md)$/,
      // Errors name these pages.
      /^docs\/[\w-]+\.md$/,
      /^docs\/images\/topology\.svg$/,
      /^dist\/([\w-]+\/)*[\w-]+\.(js|d\.ts|d\.ts\.map)$/,
      /^dist\/([\w-]+\/)*scripts\/([\w-]+\/)*[\w-]+\.(sh|py|pl)$/,
      /^dist\/nodes-program\/src\/([\w-]+\/)*[\w-]+\.(sh|py|pl)$/,
      /^dist\/nodes-program\/scripts\.tar\.gz$/,
      /^template\/(Pulumi\.yaml|index\.js|package\.json|README\.md)$/,
      /^examples\/github-actions\/deploy\.yaml$/,
      /^components\/plugin\.js$/,
      /^components\/([\w-]+\/)*[\w-]+\.ts$/,
    ];
    expect(packed.files.filter(file => !allowed.some(pattern => pattern.test(file)))).toEqual([]);
    expect(packed.files).toEqual(
      expect.arrayContaining(["README.md", "LICENSE", "CHANGELOG.md", "examples/github-actions/deploy.yaml"]),
    );
  });

  test("has the same archive of the scripts that a clone packs", () => {
    const prepacked = readFileSync(
      path.join(dir, "node_modules/digitalocean-swarm/dist/nodes-program/scripts.tar.gz"),
    );
    expect(prepacked.equals(compressedArchive())).toBe(true);
  });

  test("has every file that its pages link to", () => {
    const links = packed.files
      .filter(file => file.endsWith(".md"))
      .flatMap(page =>
        linksOf(readFileSync(path.join(dir, "node_modules/digitalocean-swarm", page), "utf8"))
          .filter(link => !/^([a-z]+:|#)/.test(link))
          .map(link => ({ page, target: path.posix.join(path.dirname(page), link.replace(/#.*/, "")) })),
      );
    expect(links.length).toBeGreaterThan(100);
    expect(links.filter(({ target }) => !packed.files.includes(target))).toEqual([]);
  });

  test("has each of its sources compiled, with a declaration map that leads to the source", () => {
    const sources = packed.files.filter(file => /^components\/.*ts$/.test(file));
    expect(sources.length).toBeGreaterThan(20);
    for (const source of sources) {
      const stem = source.replace(/^(.*)\.ts$/, "dist/$1");
      for (const file of [`${stem}.js`, `${stem}.d.ts`, `${stem}.d.ts.map`])
        expect(packed.files).toContain(file);
      const map = path.join(dir, "node_modules/digitalocean-swarm", `${stem}.d.ts.map`);
      const { sources: named } = JSON.parse(readFileSync(map, "utf8")) as { sources: string[] };
      expect(named.map(name => path.join(path.dirname(map), name))).toEqual([
        path.join(dir, "node_modules/digitalocean-swarm", source),
      ]);
    }
  });

  test("brings one copy of Pulumi's SDK", async () => {
    const { stdout } = await execa("npm", ["ls", "@pulumi/pulumi", "--parseable", "--all"], { cwd: dir });
    const copies = stdout.split("\n").filter(at => at.endsWith("/@pulumi/pulumi"));
    expect([...new Set(copies)]).toEqual([path.join(dir, "node_modules/@pulumi/pulumi")]);
  });
});

const sorted = (resources: readonly Asked[]) =>
  [...resources].sort((one, other) => (`${one.type} ${one.name}` < `${other.type} ${other.name}` ? -1 : 1));

describe.each(Object.entries(PROJECTS))("a program in %s", (title, project) => {
  test("makes the same resources as the component in this repository", async () => {
    const place = path.join(dir, title.replace(/\W+/g, "-"));
    await mkdir(place);
    await writeFile(path.join(place, "package.json"), JSON.stringify({ type: project.type }));
    const file = path.join(place, "index.ts");
    await writeFile(file, PROGRAM);
    const declarations = packed.files.filter(name => name.endsWith(".d.ts"));
    const installed = path.join(dir, "node_modules/digitalocean-swarm");
    expect(faultsInTypes(file, installed, declarations, project.compiler)).toEqual([]);

    const { resources, outputs } = await runGraph(dir, path.join(place, "index.js"));
    const here = await sharedCluster();
    const asked = here.resources.map(({ type, name, inputs }) => ({
      type,
      name,
      inputs: unwrap(inputs, "", []),
    }));
    expect(sorted(resources)).toEqual(JSON.parse(JSON.stringify(sorted(asked))));
    expect(outputs).toEqual({
      clusterId: "cluster0000000000000000000",
      nodeIds: [0, 1, 2].map(() => expect.stringMatching(/^\w{25}$/) as string),
    });
  });
});

test("the last commit can be installed from git, and makes a cluster", async () => {
  const place = await mkdtemp(path.join(tmpdir(), "from-git-"));
  try {
    await install({ file: `git+file://${path.dirname(template)}` }, place, {});
    const program = `new (require("digitalocean-swarm").SwarmCluster)("demo", ${JSON.stringify(CLUSTER)});`;
    await writeFile(path.join(place, "index.js"), program);
    const { resources } = await runGraph(place, path.join(place, "index.js"));
    expect(resources).toHaveLength((await sharedCluster()).resources.length);
  } finally {
    await rm(place, { recursive: true, force: true });
  }
}, 600_000);

describe("the template", () => {
  test("becomes a project that works with the package", async () => {
    const place = path.join(dir, "my-swarm");
    await mkdir(place);
    await writeFile(path.join(place, "index.js"), await filledIn("index.js"));
    const { config } = parse(await filledIn("Pulumi.dev.yaml")) as { config: Record<string, object> };
    const { resources, outputs } = await runGraph(dir, path.join(place, "index.js"), {
      "consumer:managers": JSON.stringify(config.managers),
      "consumer:firewall": JSON.stringify({ sshFrom: ["192.0.2.7/32"] }),
      "consumer:region": "nyc3",
    });
    expect(resources.filter(({ type }) => type === DROPLET)).toMatchObject([
      { inputs: { region: "nyc3", image: "debian-13-x64" } },
    ]);
    expect(outputs).toMatchObject({ controlEndpoint: "198.51.100.1" });
    expect(outputs).not.toHaveProperty("vpcId");
  });

  needing("pulumi")("is accepted by `pulumi new`", async () => {
    const place = path.join(dir, "new");
    const options = ["--name", named.PROJECT, "--dir", place];
    await execa("pulumi", ["new", template, "--generate-only", "--yes", ...options], {
      env: { PULUMI_SKIP_UPDATE_CHECK: "true", PULUMI_BACKEND_URL: `file://${dir}` },
    });
    const text = await readFile(path.join(place, "Pulumi.yaml"), "utf8");
    expect(text).toMatch(/^name: my-swarm\n/);
    for (const file of ["index.js", "package.json", ".npmrc", "Pulumi.dev.yaml", "README.md"])
      expect([file, await readFile(path.join(place, file), "utf8")]).toEqual([file, await filledIn(file)]);
  });
});
