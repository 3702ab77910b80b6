/** The settings of a lab, which are saved on disk and survive restarts of the server and the machine. */
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { networkInterfaces } from "node:os";
import * as path from "node:path";

import { labDirectory, labHome } from "./engine/paths";

export interface LabSettings {
  readonly name: string;
  /** The lab's number on this machine. It decides the port and the public range. */
  readonly index: number;
  /** The TCP port of the API on loopback. It never changes, because Pulumi saves the endpoint in its state. */
  readonly port: number;
  /**
   * The CIDR range of the public addresses. It is part of 198.18.0.0/16, which RFC 2544 reserves for benchmarks, so it
   * cannot conflict with addresses on the internet.
   */
  readonly publicRange: string;
  /** Whether droplets may reach the internet. */
  readonly egress: boolean;
  /**
   * How long the apt and dpkg locks are each held during a stock Debian droplet's first boot, in seconds. This simulates
   * DigitalOcean's agents and apt-daily, which hold those locks on a real droplet.
   * @default 10
   */
  readonly agentSeconds?: number;
}

/** The settings that can be chosen when a lab is first started. */
export interface LabChoices {
  readonly name: string;
  readonly port?: number;
  readonly egress?: boolean;
  readonly agentSeconds?: number;
}

const DEFAULT_LAB = "default";
const FIRST_PORT = 8780;
/** The maximum number of labs. Each needs its own /22 range within 198.18.0.0/16. */
const MAX_LABS = 64;

/** Returns the settings of a lab, or `undefined` if it does not exist. */
export async function loadSettings(name: string): Promise<LabSettings | undefined> {
  const text = await readFile(settingsFile(name), "utf8").catch(() => undefined);
  return text === undefined ? undefined : (JSON.parse(text) as LabSettings);
}

/**
 * Returns the settings of a lab. For a new lab, chooses and saves them first.
 * @throws If the lab exists with a different `port`, `egress` or `agentSeconds`, or if this machine already has the maximum
 * number of labs.
 */
export async function ensureSettings(choices: LabChoices): Promise<LabSettings> {
  const existing = await loadSettings(choices.name);
  if (existing) {
    if (choices.port !== undefined && choices.port !== existing.port)
      throw differs(existing, `port ${existing.port}`);
    if (choices.egress !== undefined && choices.egress !== existing.egress) {
      throw differs(existing, existing.egress ? "egress" : "no egress");
    }
    if (choices.agentSeconds !== undefined && choices.agentSeconds !== existing.agentSeconds)
      throw differs(existing, "another value of --agent-seconds");
    return existing;
  }
  const index = await freeIndex(choices.name);
  const settings: LabSettings = {
    name: choices.name,
    index,
    port: choices.port ?? FIRST_PORT + index,
    publicRange: `198.18.${index * 4}.0/22`,
    egress: choices.egress ?? false,
    ...(choices.agentSeconds === undefined ? {} : { agentSeconds: choices.agentSeconds }),
  };
  await mkdir(labDirectory(choices.name), { recursive: true, mode: 0o700 });
  await writeFile(settingsFile(choices.name), JSON.stringify(settings), { mode: 0o600 });
  return settings;
}

/** Returns the settings of all labs of this machine. */
export async function allSettings(): Promise<LabSettings[]> {
  const names = await readdir(labHome()).catch(() => []);
  const found = await Promise.all(names.filter(name => !name.startsWith("_")).map(loadSettings));
  return found.filter(settings => settings !== undefined);
}

/** Returns an unused lab number. Number 0 is reserved for the default lab, because Pulumi.lab.yaml hard-codes its port. */
async function freeIndex(name: string): Promise<number> {
  if (name === DEFAULT_LAB) return 0;
  const taken = new Set([...(await allSettings()).map(({ index }) => index), ...indicesInUse()]);
  for (let index = 1; index < MAX_LABS; index++) if (!taken.has(index)) return index;
  throw new Error(`there are ${MAX_LABS} labs already: remove one with \`npm run lab -- down --name NAME\``);
}

/**
 * Returns the lab numbers whose public range already contains an address of this machine. Such a range may be in use by a
 * lab with another `SWARM_LAB_HOME`, or by an unrelated program.
 */
function indicesInUse(): number[] {
  return Object.values(networkInterfaces())
    .flatMap(addresses => addresses ?? [])
    .map(({ address }) => /^198\.18\.(\d+)\./.exec(address)?.[1])
    .filter(third => third !== undefined)
    .map(third => Math.floor(Number(third) / 4));
}

function settingsFile(name: string): string {
  return path.join(labDirectory(name), "lab.json");
}

function differs(existing: LabSettings, what: string): Error {
  return new Error(
    `the lab "${existing.name}" exists with ${what}: take it down first, with \`npm run lab -- down --name ${existing.name}\``,
  );
}
