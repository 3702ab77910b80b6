/** Serves one lab's API until it gets a signal: `serve.ts NAME`. server-process.ts starts it. */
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

const say = (line: string) => void process.stdout.write(`${new Date().toISOString()} ${line}\n`);

async function main(): Promise<void> {
  const name = process.argv[2] ?? "";
  const settings = await loadSettings(name);
  if (!settings) throw new Error(`there is no lab "${name}"`);
  const directory = labDirectory(name);
  const { docker } = await ensureEngine(say);
  // This machine is the gateway of the public network. Droplets reach it there, and nothing else is on that network.
  const metadata = { address: gatewayOf(settings.publicRange), port: settings.port };
  const faults = new Faults();
  const packages = new PackageServers(metadata.address, (method, path) => faults.hit(method, path), say);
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
    log: say,
  });
  await watchReboots(docker, name, id => api.rebooted(id), say);
  const names = new NameServer(api.lookUp);
  const end = (signal: string) => {
    say(`${signal}: ending`);
    packages.close();
    names.close();
    void api.close().then(() => process.exit(0));
  };
  process.once("SIGTERM", end);
  process.once("SIGINT", end);
  // Only root may use port 53. Without it the lab still works, but droplets cannot look up the account's domains.
  await names.listen(metadata.address, 53).catch((error: unknown) => {
    say(`droplets do not find the account's domains: ${messageOf(error)}`);
  });
  await api.metadata.listen({ host: metadata.address, port: metadata.port });
  await packages.serveDebian();
  // Droplets from before a restart of this server still need the repository.
  if (await isRepositoryBuilt()) {
    await packages.serveDocker().catch((error: unknown) => {
      say(`droplets cannot get Docker's packages: ${messageOf(error)}`);
    });
  }
  await api.app.listen({ host: "127.0.0.1", port: settings.port });
  say(`answering at http://127.0.0.1:${settings.port}`);
}

main().catch((error: unknown) => {
  say(
    error instanceof Error
      ? [error.message, error.cause instanceof Error ? error.cause.message : ""].join(" ")
      : String(error),
  );
  process.exit(1);
});
