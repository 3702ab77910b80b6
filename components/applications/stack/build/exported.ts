/** Builds an image into a folder of this machine, from which its layers can be sent. */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { createReadStream, createWriteStream, mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { mkdir, readdir, readFile, rm, stat } from "node:fs/promises";
import * as path from "node:path";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import { createGzip } from "node:zlib";

import { cachePath } from "../../../common/cache";
import { BuildError, type BuildRun, csvField, runBuild } from "./buildx";

const SAVE_SECONDS = 1800;
const MAX_CACHE_AGE_MS = 30 * 86_400_000;

/** A gzipped layer. */
export interface LayerFile {
  readonly file: string;
  readonly digest: string;
  readonly size: number;
}

export interface ExportedImage {
  readonly config: Buffer;
  /** By diff ID. A layer may have to be compressed first, which is only done if it is sent. */
  readonly layers: ReadonlyMap<string, () => Promise<LayerFile>>;
}

/** https://github.com/opencontainers/image-spec/blob/v1.1.0/descriptor.md */
type Descriptor = Omit<LayerFile, "file">;

/** Returns the folder that keeps the last image of one service. BuildKit then writes only the new layers. */
export const cacheFolder = (...key: readonly string[]): string => cachePath("images", ...key);

/**
 * Builds an image into a cache folder, and returns the image's config and layers.
 * @throws BuildError, or the error of a file or a program.
 */
export async function buildAndExport(run: BuildRun, folder: string): Promise<ExportedImage> {
  // These two calls are synchronous, so no other build finds its folder half removed.
  mkdirSync(path.dirname(folder), { recursive: true, mode: 0o700 });
  removeStaleFolders(path.dirname(folder));
  await mkdir(folder, { recursive: true });
  await removeExcept(folder, ["blobs"]);

  try {
    await runBuild(run, [
      `--output=type=oci,tar=false,compression=gzip,force-compression=true,${csvField("dest", folder)}`,
    ]);
  } catch (error) {
    if (error instanceof BuildError && error.lacksOciExporter) return buildAndSave(run, folder);
    throw error;
  }
  return readOciFolder(folder);
}

/**
 * Reads the image in an OCI layout folder, and deletes the blobs that the image does not use:
 * https://github.com/opencontainers/image-spec/blob/v1.1.0/image-layout.md
 */
async function readOciFolder(folder: string): Promise<ExportedImage> {
  const blobs = path.join(folder, "blobs", "sha256");
  const nameOf = ({ digest }: Descriptor) => digest.replace("sha256:", "");
  const fileOf = (blob: Descriptor) => path.join(blobs, nameOf(blob));
  const index = await readJson<{ manifests: [Descriptor] }>(path.join(folder, "index.json"));
  const { config, layers } = await readJson<{ config: Descriptor; layers: Descriptor[] }>(
    fileOf(index.manifests[0]),
  );

  await removeExcept(blobs, [...index.manifests, config, ...layers].map(nameOf));
  return readExportedImage(
    fileOf(config),
    layers.map(layer => () => Promise.resolve({ ...layer, file: fileOf(layer) })),
  );
}

/**
 * Builds an image, and unpacks the output of `docker save` into a folder. This is the fallback for Docker's classic
 * image store, which can only export a whole image, uncompressed.
 */
async function buildAndSave(run: BuildRun, folder: string): Promise<ExportedImage> {
  const tag = `digitalocean-swarm-export:${path.basename(folder)}`;
  await runBuild(run, ["--load", `--tag=${tag}`]);
  run.onProgress("exporting the image");
  await removeExcept(folder, []);
  const script = `trap 'docker rmi "$0"' EXIT; set -o pipefail; docker save "$0" | tar -xf - -C "$1"`;
  await promisify(execFile)("bash", ["-c", script, tag, folder], {
    env: process.env,
    timeout: SAVE_SECONDS * 1000,
  });

  const [{ Config, Layers }] = await readJson<[{ Config: string; Layers: string[] }]>(
    path.join(folder, "manifest.json"),
  );
  return readExportedImage(
    path.join(folder, Config),
    Layers.map(layer => () => compress(path.join(folder, layer))),
  );
}

/** Writes a gzipped copy of a layer's file, and returns the copy's path, digest and size. */
async function compress(plain: string): Promise<LayerFile> {
  const file = `${plain}.gz`;
  const hash = createHash("sha256");
  const gzip = createGzip().on("data", (chunk: Buffer) => hash.update(chunk));
  await pipeline(createReadStream(plain), gzip, createWriteStream(file));
  return { file, digest: `sha256:${hash.digest("hex")}`, size: (await stat(file)).size };
}

/** Reads an image's config file, and indexes the layers by the diff IDs in that config. */
async function readExportedImage(
  configFile: string,
  layers: readonly (() => Promise<LayerFile>)[],
): Promise<ExportedImage> {
  const config = await readFile(configFile);
  const { rootfs } = JSON.parse(config.toString()) as { rootfs: { diff_ids: string[] } };
  return { config, layers: new Map(layers.map((layer, i) => [rootfs.diff_ids[i] ?? "", layer])) };
}

/** Removes the folders of services and checkouts that are no longer built. */
function removeStaleFolders(cache: string): void {
  for (const name of readdirSync(cache)) {
    const folder = path.join(cache, name);
    const { mtimeMs = Date.now() } = statSync(folder, { throwIfNoEntry: false }) ?? {};
    if (Date.now() - mtimeMs > MAX_CACHE_AGE_MS) rmSync(folder, { recursive: true, force: true });
  }
}

async function removeExcept(folder: string, kept: readonly string[]): Promise<void> {
  for (const name of await readdir(folder))
    if (!kept.includes(name)) await rm(path.join(folder, name), { recursive: true, force: true });
}

async function readJson<Value>(file: string): Promise<Value> {
  return JSON.parse(await readFile(file, "utf8")) as Value;
}
