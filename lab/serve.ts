/** Runs one lab's API server until it receives SIGTERM or SIGINT. Usage: `serve.ts NAME`. server-process.ts starts it. */
import * as path from "node:path";

import { gatewayOf } from "./api/addresses";
import { Faults } from "./api/faults";
import { createApi } from "./api/server";
import { ensureEngine } from "./engine/engine";
import { messageOf } from "./engine/errors";
import { labDirectory } from "./engine/paths";
import { ContainerHosts } from "./hosts/container-hosts";
import { watchReboots } from "./hosts/reboots";
import { NameServer } from "./names/server";
import { isRepositoryBuilt } from "./packages/repository";
import { PackageServers } from "./packages/server";
import { loadSettings } from "./settings";

const log = (line: string) => void process.stdout.write(`${new Date().toISOString()} ${line}\n`);

async function main(): Promise<void> {
  const name = process.argv[2] ?? "";
  const settings = await loadSettings(name);
  if (!settings) throw new Error(`there is no lab "${name}"`);
  const directory = labDirectory(name);
  const { docker } = await ensureEngine(log);
  // This machine is the gateway of the lab's public network. The metadata service listens on that address, for droplets
  // only.
  const metadata = { address: gatewayOf(settings.publicRange), port: settings.port };
  const faults = new Faults();
  const packages = new PackageServers(metadata.address, (method, path) => faults.hit(method, path), log);
  const api = await createApi({
    hosts: new ContainerHosts({
      docker,
      lab: name,
      directory,
      egress: settings.egress,
      metadata,
      agentSeconds: settings.agentSeconds,
      packages: async needed => {
        if (needed || (await isRepositoryBuilt())) await packages.serveDocker();
      },
    }),
    faults,
    stateFile: path.join(directory, "state.json"),
    publicRange: settings.publicRange,
    log,
  });
  await watchReboots(docker, name, id => api.rebooted(id), log);
  const names = new NameServer(api.lookUp);
  const shutDown = (signal: string) => {
    log(`received ${signal}, shutting down`);
    packages.close();
    names.close();
    void api.close().then(() => process.exit(0));
  };
  process.once("SIGTERM", shutDown);
  process.once("SIGINT", shutDown);
  // Port 53 requires root. Without the DNS server the lab still works, but droplets cannot resolve the account's domains.
  await names.listen(metadata.address, 53).catch((error: unknown) => {
    log(`droplets cannot resolve the account's domains: ${messageOf(error)}`);
  });
  await api.metadata.listen({ host: metadata.address, port: metadata.port });
  await packages.serveDebian();
  // After a server restart, existing droplets still need the Docker package repository.
  if (await isRepositoryBuilt()) {
    await packages.serveDocker().catch((error: unknown) => {
      log(`droplets cannot get Docker's packages: ${messageOf(error)}`);
    });
  }
  await api.app.listen({ host: "127.0.0.1", port: settings.port });
  log(`listening at http://127.0.0.1:${settings.port}`);
}

main().catch((error: unknown) => {
  log(
    error instanceof Error
      ? [error.message, error.cause instanceof Error ? error.cause.message : ""].join(" ")
      : String(error),
  );
  process.exit(1);
});
