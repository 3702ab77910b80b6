/** Runs a real Traefik on loopback, with the flags and middlewares of the proxy's compose file. */
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import * as path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { execa, type Subprocess } from "execa";

import { CHECK_ADDRESS } from "../../../components/applications/ingress/health-check";
import { proxyFile } from "../../../components/applications/ingress/proxy";
import type { ProxySettings } from "../../../components/applications/ingress/traefik";

type Program = Subprocess<{ all: true; reject: false }>;

export const HOST = "shop.example.org";
const LOOPBACK = "127.0.0.1";
/** The only address in the proxy's VPC. */
export const BALANCER = "127.0.0.2";
const PROCESS_MS = 600_000;
const WAIT_MS = 60_000;

interface ComposeFile {
  readonly services: { readonly traefik: { readonly command: string[] } };
  readonly configs: { readonly middlewares: { readonly content: string } };
}

export interface ProxyOptions extends Partial<Pick<ProxySettings, "flags">> {
  readonly hasBalancer: boolean;
  /** The application's port on loopback. */
  readonly port: number;
  /** The URL of an ACME directory, from which the proxy orders its certificate. @default Traefik's own certificate */
  readonly authority?: string;
  /** Serves the Engine API, from which the proxy reads the route. @default a file has the route */
  readonly engine?: http.Server;
  /** The status of `HOST` once Traefik has read its route. @default 200 */
  readonly status?: number;
}

export interface RunningProxy {
  readonly process: Program;
  /** The port on loopback that stands for each of the proxy's ports. */
  readonly ports: Readonly<Record<string, number>>;
  /** Returns what Traefik has printed so far. */
  readonly log: () => string;
  /** Sends a request to the entry point that serves the sites. */
  readonly send: (options?: https.RequestOptions, body?: string) => Promise<http.IncomingMessage>;
}

/** The processes and servers of one test. */
export class Loopback {
  private readonly folder = mkdtempSync(path.join(tmpdir(), "traefik-"));
  private readonly certificate = path.join(this.folder, "loopback.pem");
  private readonly processes: Program[] = [];
  private readonly servers: http.Server[] = [];

  /** Starts an application, and returns its port. */
  public async serve(server: http.Server): Promise<number> {
    this.servers.push(server);
    await once(server.listen(0, LOOPBACK), "listening");
    return (server.address() as AddressInfo).port;
  }

  /** Starts a Pebble that approves every order, and returns the URL of its directory. */
  public async startPebble(): Promise<string> {
    const key = path.join(this.folder, "loopback.key");
    const request = `req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:${LOOPBACK}`;
    await execa("openssl", [...request.split(" "), "-keyout", key, "-out", this.certificate]);

    const listenAddress = `${LOOPBACK}:${await freePort()}`;
    const file = path.join(this.folder, "pebble.json");
    const pebble = { listenAddress, certificate: this.certificate, privateKey: key };
    writeFileSync(file, JSON.stringify({ pebble }));
    const env = { PEBBLE_VA_ALWAYS_VALID: "1", PEBBLE_VA_NOSLEEP: "1", PEBBLE_WFE_NONCEREJECT: "0" };
    const process = this.start("pebble", ["-config", file], env);

    const directory = `https://${listenAddress}/dir`;
    const ca = readFileSync(this.certificate);
    await waitFor("Pebble", process, async () => {
      return (await responseTo(https.get(directory, { ca, agent: false }))).resume().statusCode === 200;
    });
    return directory;
  }

  /** Starts Traefik with a route from `HOST` to an application. @throws With Traefik's output, if Traefik exits. */
  public async startProxy({
    hasBalancer,
    port,
    authority,
    flags,
    engine,
    status = 200,
  }: ProxyOptions): Promise<RunningProxy> {
    // Without an authority nothing is ordered, but no test may know the address of Let's Encrypt.
    const server = authority ?? `https://${LOOPBACK}:${port}`;
    const form = {
      address: LOOPBACK,
      ...(hasBalancer ? { trusted: `${BALANCER}/32` } : { node: "m", server }),
    };
    const file = proxyFile({ form, timeoutSeconds: 600, flags }).replaceAll("$$", "$");
    const { services, configs } = JSON.parse(file) as ComposeFile;

    // A file takes the place of the swarm's labels.
    const root = mkdtempSync(path.join(this.folder, "root-"));
    const ownCertificate = hasBalancer || authority ? {} : { tls: {} };
    const routes = {
      routers: { shop: { rule: `Host(\`${HOST}\`)`, service: "shop", ...ownCertificate } },
      services: { shop: { loadBalancer: { servers: [{ url: `http://${LOOPBACK}:${port}` }] } } },
    };
    for (const name of ["dynamic", "certificates", "questions"]) mkdirSync(path.join(root, name));
    const checkAddress = `${LOOPBACK}:${await freePort()}`;
    const middlewares = configs.middlewares.content.replace(CHECK_ADDRESS, checkAddress);
    writeFileSync(path.join(root, "dynamic/middlewares.yaml"), middlewares);
    if (engine) {
      this.servers.push(engine);
      await once(engine.listen(path.join(root, "questions/filter")), "listening");
    } else {
      writeFileSync(path.join(root, "dynamic/routes.yaml"), JSON.stringify({ http: routes }));
    }

    const ports = { 80: await freePort(), 443: await freePort(), 8480: await freePort() };
    const args = services.traefik.command.map(flag =>
      flag
        .replace(CHECK_ADDRESS, checkAddress)
        .replace(/=(unix:\/\/)?\//, `=$1${root}/`)
        .replace(/(?<=address)=:(80|443|8480)$/, (_, written: "80") => `=${LOOPBACK}:${ports[written]}`),
    );
    const process = this.start("traefik", args, authority ? { LEGO_CA_CERTIFICATES: this.certificate } : {});
    let log = "";
    process.all.on("data", (chunk: Buffer) => (log += chunk.toString()));

    const send: RunningProxy["send"] = (options, body) => {
      const request = (hasBalancer ? http : https).request({
        host: LOOPBACK,
        port: ports[hasBalancer ? 8480 : 443],
        servername: HOST,
        rejectUnauthorized: false,
        agent: false,
        ...options,
        headers: { host: HOST, ...(options?.headers as http.OutgoingHttpHeaders | undefined) },
      });
      return responseTo(request.end(body));
    };
    await waitFor("Traefik's route", process, async () => (await send()).resume().statusCode === status);
    return { process, ports, send, log: () => log };
  }

  public start(program: string, args: string[], env: NodeJS.ProcessEnv = {}): Program {
    const process = execa(program, args, { env, all: true, reject: false, timeout: PROCESS_MS });
    this.processes.push(process);
    return process;
  }

  public async close(): Promise<void> {
    for (const process of this.processes) process.kill("SIGKILL");
    await Promise.all(this.processes);
    for (const server of this.servers) server.close().closeAllConnections();
    rmSync(this.folder, { recursive: true });
  }
}

export const responseTo = (request: http.ClientRequest): Promise<http.IncomingMessage> =>
  new Promise((resolve, reject) => request.on("response", resolve).on("error", reject));

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, LOOPBACK);
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

/** Waits until `isReady` returns true. @throws With the process's output, if the process exits or the time is up. */
export async function waitFor(
  subject: string,
  process: Program,
  isReady: () => Promise<boolean>,
): Promise<void> {
  const deadline = Date.now() + WAIT_MS;
  let lastError = "";
  while (process.nodeChildProcess.exitCode === null && Date.now() < deadline) {
    try {
      if (await isReady()) return;
    } catch (error) {
      lastError = String(error);
    }
    await sleep(100);
  }
  process.kill("SIGKILL");
  throw new Error(`waited in vain for ${subject}. ${lastError}\n${(await process).all}`);
}
