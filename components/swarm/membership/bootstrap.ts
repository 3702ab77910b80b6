import * as assert from "node:assert/strict";

import * as pulumi from "@pulumi/pulumi";

import { lastOutput } from "../../last-state/outputs";
import type { HostFacts, Role, SwarmNode } from "../../nodes/node";
import type { BackupSettings } from "../backup/resolve";
import type { Run, SwarmContext } from "../commands/context";
import { relayWarnings, resultOf } from "../commands/result";
import { BOUNDS, input, type Inputs } from "../commands/script";
import type { SwarmSettings } from "../resolve";
import { digest, NO_SOFTWARE, poolDaemonHashes, type SoftwareChange } from "../updates/software";
import { engineAddresses } from "./addresses";
import { isFormerMember } from "./joined-hosts";
import { recoveryPosition } from "./recovery-host";

/**
 * The output of `report-swarm.py`, recorded when the swarm is initialised. It does not change during the swarm's lifetime.
 */
export interface Bootstrap {
  readonly clusterId: string;
  /** Advertise address of the manager that the bootstrap ran on, as `ip:port`. */
  readonly address: string;
  readonly workerRotation: number;
  readonly managerRotation: number;
  readonly caRotation: number;
  /**
   * Hostname of the manager that initialised the swarm. The IP address cannot identify that manager, because it may
   * since have been given to another host.
   */
  readonly hostname: string;
  /** Whether the report includes the join tokens. LEGACY: the reports of earlier versions do not. */
  readonly hasTokens: boolean;
}

/** The join token for each role. Secret. */
export type JoinTokens = Readonly<Record<Role, string>>;

/** The result of initialising the swarm. */
export interface Initialised {
  readonly bootstrapped: pulumi.Output<Bootstrap>;
  /** The swarm's original join tokens, which are invalid after a rotation. Empty strings if they were not reported. */
  readonly firstTokens: pulumi.Output<JoinTokens>;
}

/** Extra time to list the backups, and for a restore: to install the encryption tool `age`, and to download the backup. */
const BACKUP_SECONDS = 900;

/**
 * Creates the Command that initialises the swarm on the first manager, or restores it from a backup. Returns facts
 * about the swarm, such as its ID, and its first join tokens. The Command runs again only when the user raises
 * `swarm.generation`, because `docker swarm init` on a replaced first manager would create a second swarm.
 *
 * @param change - The hosts' desired software settings, if the program has any.
 */
export function initSwarm(context: SwarmContext, change?: SoftwareChange): Initialised {
  const { settings, args } = context;
  const target = settings.generation > 0 ? recoveryTarget(context) : firstTarget(context);
  const { on, about, host } = target;

  const command = context.run(
    {
      name: context.inGeneration("bootstrap"),
      script: "bootstrap",
      about,
      on,
      stdin: bootstrapInput(context, target, reportInput(settings, host, change)),
      // The time limit allows for up to four waits in the script: for the engine to load its swarm state, for a leader,
      // for a leader again if this host became the only manager, and for the report.
      seconds: settings.timeouts.boot + 4 * BOUNDS.WAIT_SECONDS + 60 + (args.backup ? BACKUP_SECONDS : 0),
    },
    { ignoreChanges: ["*"], additionalSecretOutputs: ["stdout"] },
  );

  // The Command has no triggers, so it has run now unless it is in the last state.
  relayWarnings(
    command,
    context.last.then(last => (last.generations.includes(settings.generation) ? undefined : [])),
  );
  return parseReport(resultOf(command, "report of the swarm"));
}

/** Where bootstrap.sh runs. */
interface Target extends Pick<Run, "on" | "about"> {
  readonly host: pulumi.Output<HostFacts>;
  /** The addresses at which an earlier swarm may still run, as bootstrap.sh expects them. */
  readonly others: pulumi.Input<string>;
  /** Whether a recovery may take the host out of whatever swarm it is in. */
  readonly isFormer: pulumi.Input<boolean>;
  readonly availability: SwarmNode["availability"];
}

function firstTarget({ firstManager }: SwarmContext): Target {
  return {
    on: firstManager,
    about: firstManager.name,
    host: firstManager.host,
    others: "",
    isFormer: false,
    availability: firstManager.availability,
  };
}

/**
 * Returns the manager that recovers the swarm. Two swarms would conflict, so the script checks that the other managers
 * have stopped. If all managers are being replaced, only the control endpoint still leads to the old swarm.
 */
function recoveryTarget(context: SwarmContext): Target {
  const { managers, settings, controlAddress } = context;
  const position = recoveryPosition(context);
  const hosts = pulumi.all(managers.map(({ name, host }) => host.apply(facts => ({ name, facts }))));
  const chosen = pulumi.all([position, hosts]).apply(([index, all]) => all[index] ?? assert.fail());

  const others = pulumi
    .all([chosen, hosts, controlAddress])
    .apply(([{ name }, all, control]) =>
      [
        ...all
          .filter(other => other.name !== name)
          .map(other => `${other.name} ${engineAddresses(other.facts, settings).advertise}`),
        ...(settings.listen === "any" ? [`- ${control}:${settings.ports.listen}`] : []),
      ].join("\n"),
    );
  const isFormer = position.apply(index => isFormerMember(context, managers[index] ?? assert.fail()));
  // A new swarm always begins on the first manager.
  const { availability } = context.firstManager;
  return { on: { position }, about: chosen.name, host: chosen.facts, others, isFormer, availability };
}

/** Returns the input of bootstrap.sh. Secret, if `backup` is set. */
function bootstrapInput(
  { settings, args, namePrefix }: SwarmContext,
  { host, others, isFormer, availability }: Target,
  report: pulumi.Output<string>,
): pulumi.Output<string> {
  const lastId = lastOutput("Swarm", namePrefix, "clusterId").then(id => (typeof id === "string" ? id : ""));
  return pulumi
    .all([
      host,
      others,
      settings.addressPools,
      backupInputs(args.backup),
      report,
      lastId,
      isFormer,
      availability,
    ])
    .apply(([facts, OTHERS, pools, { restore, check }, REPORT, CLUSTER, isFormerHost, AVAILABILITY]) => {
      const { advertise, listen, dataPath } = engineAddresses(facts, settings);
      const addresses = { ADVERTISE: advertise, LISTEN: listen, DATA_PATH: dataPath };
      return input({
        ...addresses,
        DATA_PATH_PORT: settings.ports.dataPath,
        POOLS: pools.join(" "),
        POOL_SIZE: settings.addressPoolSize,
        INGRESS_SIZE: settings.ingressSize,
        BOOT_SECONDS: settings.timeouts.boot,
        GENERATION: settings.generation,
        CLUSTER,
        IS_FORMER_MEMBER: isFormerHost ? "true" : "",
        AVAILABILITY,
        OTHERS,
        RESTORE: restore ? input({ ...addresses, ...restore } satisfies Inputs["restore-backup"]) : "",
        ...(check ? { BACKUPS: input(check satisfies Inputs["check_empty_swarm"]) } : {}),
        REPORT,
      } satisfies Inputs["bootstrap"]);
    });
}

/** Returns the values with which a new swarm restores a backup, or else checks that it may start empty. Secret. */
function backupInputs(backup?: BackupSettings) {
  return pulumi.output({
    restore: backup?.restore,
    check:
      backup && !backup.restore ? { STORAGE: backup.storage, START_EMPTY: backup.startEmpty } : undefined,
  });
}

/** Returns the input of report-swarm.py, which records in the swarm the rotations and the software that it begins with. */
function reportInput(
  settings: SwarmSettings,
  host: Target["host"],
  change?: SoftwareChange,
): pulumi.Output<string> {
  return pulumi
    .all([host, change?.wanted ?? NO_SOFTWARE, pulumi.output(change?.pools ?? {})])
    .apply(([facts, software, softwareByPool]) =>
      input({
        HOST: facts.hostname,
        ADVERTISE: engineAddresses(facts, settings).advertise,
        DATA_PATH_PORT: settings.ports.dataPath,
        WORKER_ROTATION: settings.workerTokenRotation,
        MANAGER_ROTATION: settings.managerTokenRotation,
        CA_ROTATION: settings.caRotation,
        UNLOCK_ROTATION: settings.unlockKeyRotation,
        DAEMON: digest(software.DAEMON),
        ...poolDaemonHashes(softwareByPool),
        MAINTENANCE: software.MAINTENANCE,
      } satisfies Inputs["report-swarm"]),
    );
}

/** Separates the secret tokens from the rest of the report. */
function parseReport(text: pulumi.Output<string>): Initialised {
  const report = text.apply(json => JSON.parse(json) as Bootstrap & { readonly tokens?: JoinTokens });
  return {
    bootstrapped: pulumi.unsecret(
      report.apply(({ tokens, ...others }) => ({ ...others, hasTokens: tokens !== undefined })),
    ),
    firstTokens: pulumi.secret(report.apply(({ tokens }) => tokens ?? { worker: "", manager: "" })),
  };
}
