/** The servers from which droplets install packages. They listen on two ports of the public network's gateway address. */
import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import {
  createServer,
  type IncomingMessage,
  type Server as HttpServer,
  type ServerResponse,
} from "node:http";
import type { Server } from "node:net";
import * as path from "node:path";

import type { Report } from "../engine/prerequisites";
import { approxServer } from "./approx";
import { ensureRepository, repositoriesDirectory } from "./repository";

/** The port of the cached Debian mirror, which is served at `/debian`. */
export const MIRROR_PORT = 3142;
/** The port of the imitation of Docker's apt repository, which is served at `/linux/debian`. */
export const REPOSITORY_PORT = 3143;

/** Returns the HTTP status of an injected failure for a request, or `undefined` to serve the request normally. */
export type FaultLookup = (method: string, path: string) => { readonly status: number } | undefined;

/** The package servers of one lab. */
export class PackageServers {
  private started: Promise<void> | undefined;
  private servers: Server[] = [];

  /** @param gateway - This machine's address on the lab's public network. */
  public constructor(
    private readonly gateway: string,
    private readonly findFault: FaultLookup,
    private readonly report: Report,
  ) {}

  /** Serves Debian's packages. @throws If the address is in use. */
  public async serveDebian(): Promise<void> {
    await this.listen(approxServer(repositoriesDirectory(), this.report), MIRROR_PORT);
  }

  /** Starts serving the imitation of Docker's apt repository, unless it is already served. @throws If it cannot be built. */
  public serveDocker(): Promise<void> {
    this.started ??= this.serveRepository().catch((error: unknown) => {
      this.started = undefined;
      throw error;
    });
    return this.started;
  }

  public close(): void {
    for (const server of this.servers) server.close();
    this.servers = [];
  }

  private async serveRepository(): Promise<void> {
    await this.listen(repositoryServer(await ensureRepository(this.report), this.findFault), REPOSITORY_PORT);
    this.report(`droplets get Docker's packages from ${this.gateway}`);
  }

  private async listen(server: Server, port: number): Promise<void> {
    await listen(server, this.gateway, port);
    this.servers.push(server);
  }
}

/** Creates a server for the files of a repository. It serves nothing outside of that directory. */
export function repositoryServer(directory: string, findFault: FaultLookup = () => undefined): HttpServer {
  return createServer((request, response) => {
    respond(directory, findFault, request, response).catch(() => response.destroy());
  });
}

async function respond(
  directory: string,
  findFault: FaultLookup,
  { method = "GET", url = "/" }: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const end = (status: number) => response.writeHead(status).end(`${status}\n`);
  const fault = findFault(method, url);
  if (fault !== undefined) return void end(fault.status);
  if (method !== "GET" && method !== "HEAD") return void end(405);
  // A normalized absolute path cannot lead out of the directory.
  const file = path.join(directory, path.normalize(`/${decodeURIComponent(url.split("?")[0] ?? "")}`));
  const found = await stat(file).catch(() => undefined);
  if (found?.isFile() !== true) return void end(404);
  response.writeHead(200, { "content-length": found.size });
  if (method === "HEAD") return void response.end();
  createReadStream(file)
    .on("error", () => response.destroy())
    .pipe(response);
}

/** Listens at an address of this machine. Port 0 means any free port. */
export function listen(server: Server, host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once("error", error => {
      reject(new Error(`could not listen at ${host}:${port}: ${error.message}`, { cause: error }));
    });
    server.listen(port, host, () => resolve());
  });
}
