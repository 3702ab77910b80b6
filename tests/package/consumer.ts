import { mkdir, readFile, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";
import ts from "typescript";

import type { Graph } from "./run-graph";
import { withWorkingTreeCopy } from "./working-tree";

const ROOT = path.resolve(__dirname, "../..");

/** What a program in TypeScript needs. */
export const TYPESCRIPT = { "@types/node": "^26.6.13", "ts-node": "^10.9.2", typescript: "^6.0.3" };

/** The package as npm makes it. */
export interface Packed {
  /** Path of the tarball. */
  readonly file: string;
  /** Size of the tarball, in bytes. */
  readonly size: number;
  /** Paths in the package, sorted. */
  readonly files: readonly string[];
}

/** Packs the working tree, as for a release. */
export const pack = (into: string): Promise<Packed> => withWorkingTreeCopy(copy => makePackage(copy, into));

async function makePackage(source: string, into: string): Promise<Packed> {
  await mkdir(into, { recursive: true });
  const { stdout } = await execa(
    "npm",
    ["pack", "--ignore-scripts=false", "--json", "--pack-destination", into],
    { cwd: source },
  );
  // npm 12 prints an object, and earlier versions print an array.
  const [made] = Object.values(JSON.parse(stdout) as object) as [
    { filename: string; size: number; files: { path: string }[] },
  ];
  const files = made.files.map(file => file.path).sort();
  return { file: path.join(into, made.filename), size: made.size, files };
}

/**
 * Installs the package and what it needs into a folder, as a user does.
 * @param manifest - The folder's `package.json`, which gets the package as a dependency.
 */
export async function install({ file }: Pick<Packed, "file">, into: string, manifest: object): Promise<void> {
  await mkdir(into, { recursive: true });
  await writeFile(path.join(into, "package.json"), JSON.stringify(manifest));
  // npm takes the packages from its cache.
  const flags = [
    "--prefer-offline",
    "--allow-git=root",
    "--no-audit",
    "--no-fund",
    "--loglevel=error",
    `--ignore-scripts=${!file.startsWith("git+")}`,
  ];
  await execa("npm", ["install", ...flags, file], { cwd: into });
}

/**
 * Runs a program under mocks in a folder where the package is installed. The runner is compiled into that folder, so
 * that it has the same SDK.
 * @param config - The stack's configuration, with keys such as `digitalocean-swarm:region`.
 */
export async function runGraph(
  into: string,
  program: string,
  config: Readonly<Record<string, string>> = {},
): Promise<Graph> {
  for (const file of ["package/run-graph", "unit/helpers/mock-cloud", "unit/helpers/unwrap"]) {
    const source = await readFile(path.join(ROOT, "tests", `${file}.ts`), "utf8");
    const installed = source.replaceAll(/(\.\.\/)+components\//g, "digitalocean-swarm/");
    const { outputText } = ts.transpileModule(installed, {
      compilerOptions: { module: ts.ModuleKind.Node16, target: ts.ScriptTarget.ES2022 },
    });
    await mkdir(path.join(into, path.dirname(file)), { recursive: true });
    await writeFile(path.join(into, `${file}.js`), outputText);
  }
  const { stdout } = await execa("node", ["package/run-graph.js", program], {
    cwd: into,
    env: { PULUMI_CONFIG: JSON.stringify(config) },
  });
  return JSON.parse(stdout) as Graph;
}
