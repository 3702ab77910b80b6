/** Builds the application in this folder, and deploys it without Pulumi. */
import * as assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import execa from "execa";
import { parse } from "yaml";

import type { DirectStack } from "../clients/direct-stack";
import type { Site } from "../clients/https";
import type { Outside } from "../fixtures/outside";
import { loadImage } from "../images/images";
import { visit } from "../ingress/app";
import type { World } from "../runner/world";

const read = (name: string) => readFileSync(path.join(__dirname, name), "utf8");
const imageOf = (outside: Outside, service: string, version: number) =>
  `${outside.repository}:${service}-${version}`;

/** Pushes the versions 1 and 2 of the backend and of a built database. */
export async function buildGallery(world: World, outside: Outside): Promise<void> {
  await Promise.all([
    loadImage(world, "nginx", "1"),
    loadImage(world, "shop", "1", [outside]),
    loadImage(world, "postgres", "17", [outside, ...world.nodes]),
  ]);
  const options = { cwd: __dirname, env: outside.env, timeout: 600_000 * world.labs };
  for (const service of ["web", "db"])
    for (const version of [1, 2]) {
      const flags = [`--build-arg=VERSION=${version}`, `--tag=${imageOf(outside, service, version)}`];
      await execa("docker", ["buildx", "build", "--push", ...flags, service], options);
    }
}

interface Release {
  readonly databaseHost?: string;
  readonly migrationSeconds?: number;
  readonly timeoutSeconds?: number;
  /** Whether the backend is routed without nginx, and the database's image is built, too. */
  readonly isDirect?: boolean;
}

export class Gallery {
  public constructor(
    public readonly stack: DirectStack,
    private readonly outside: Outside,
    public readonly site: Site,
  ) {}

  /** Saves a version's files, and returns the arguments for its deployment. */
  public release(version: number, release: Release = {}): [file: string, args: object] {
    const { databaseHost = "db", migrationSeconds = 0, timeoutSeconds = 600, isDirect } = release;
    const file = parse(read("compose.yaml")) as { services: Record<string, object> };
    const { services } = file;
    const built = (isDirect ? ["web", "db"] : ["web"]).map(key => {
      const image = imageOf(this.outside, key, version);
      services[key] = { ...services[key], build: undefined, image };
      return image;
    });
    const [routed, port] = isDirect ? ["web", 8000] : ["nginx", 80];
    services[routed] = { ...services[routed], "x-ports": [`${this.site.name}:${port}/https`] };
    if (isDirect) delete services.nginx;
    const env = `${read("app.env").replace("@db", `@${databaseHost}`)}MIGRATION_SECONDS=${migrationSeconds}\n`;
    const registries = [{ server: this.outside.server, username: "me", password: "lab" }];
    return [
      this.stack.save(file, { "app.env": env, "nginx.conf": read("nginx.conf") }),
      { built, registries, seconds: timeoutSeconds },
    ];
  }

  /** Waits until the site serves this page. */
  public serves(page: string, url = "/"): Promise<void> {
    return this.stack.world.eventually(120, `${this.site.name}${url}`, async () =>
      assert.equal(await visit(this.site, url), `200 ${page}`),
    );
  }
}
