import * as pulumi from "@pulumi/pulumi";

import type { Role } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";
import { relayWarnings, resultOf } from "../commands/result";
import { BOUNDS, input, type Inputs } from "../commands/script";
import { digest, NO_SOFTWARE, poolDaemonHashes, type SoftwareChange } from "../updates/software";
import { engineAddresses } from "./addresses";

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
  /** Whether the report includes the join tokens. Reports from older versions of this package do not. */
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

/** Extra time for a restore: to install the encryption tool `age`, and to download the backup. */
const RESTORE_SECONDS = 900;

/**
 * Creates the Command that initialises the swarm on the first manager, or restores it from a backup. Returns facts
 * about the swarm, such as its ID, and its first join tokens. The Command runs again only when the user raises
 * `swarm.generation`, because `docker swarm init` on a replaced first manager would create a second swarm.
 *
 * @param change - The hosts' desired software settings, if the program has any.
 */
export function initSwarm(context: SwarmContext, change?: SoftwareChange): Initialised {
  const { firstManager, settings } = context;
  const { timeouts } = settings;
  // Increasing `generation` recovers a broken swarm by initialising a new one. The script must first check that the old
  // swarm has stopped, because two swarms would conflict, so it gets the other managers' addresses. If all managers are
  // being replaced, only the control endpoint still leads to the old swarm.
  const isRecovery = settings.generation > 0;
  const others = isRecovery ? context.managers.filter(node => node !== firstManager) : [];

  const peersToCheck = pulumi.all([
    ...others.map(({ name, host }) =>
      host.apply(facts => `${name} ${engineAddresses(facts, settings).advertise}`),
    ),
    ...(isRecovery && settings.listen === "any"
      ? [pulumi.interpolate`- ${context.controlAddress}:${settings.ports.listen}`]
      : []),
  ]);

  const stdin = pulumi
    .all([
      firstManager.host,
      peersToCheck,
      settings.addressPools,
      context.args.backup?.restore,
      change?.wanted ?? NO_SOFTWARE,
      pulumi.output(change?.pools ?? {}),
    ])
    .apply(([facts, OTHERS, pools, backup, software, softwareByPool]) => {
      const engine = engineAddresses(facts, settings);
      const report = input({
        HOST: facts.hostname,
        ADVERTISE: engine.advertise,
        WORKER_ROTATION: settings.workerTokenRotation,
        MANAGER_ROTATION: settings.managerTokenRotation,
        CA_ROTATION: settings.caRotation,
        UNLOCK_ROTATION: settings.unlockKeyRotation,
        DAEMON: digest(software.DAEMON),
        ...poolDaemonHashes(softwareByPool),
        MAINTENANCE: software.MAINTENANCE,
      } satisfies Inputs["report-swarm"]);

      return input({
        ADVERTISE: engine.advertise,
        LISTEN: engine.listen,
        DATA_PATH: engine.dataPath,
        DATA_PATH_PORT: settings.ports.dataPath,
        POOLS: pools.join(" "),
        POOL_SIZE: settings.addressPoolSize,
        INGRESS_SIZE: settings.ingressSize,
        BOOT_SECONDS: timeouts.boot,
        GENERATION: settings.generation,
        OTHERS: OTHERS.join("\n"),
        RESTORE: backup
          ? input({
              ADVERTISE: engine.advertise,
              LISTEN: engine.listen,
              DATA_PATH: engine.dataPath,
              ...backup,
            } satisfies Inputs["restore-backup"])
          : "",
        REPORT: report,
      } satisfies Inputs["bootstrap"]);
    });

  const command = context.run(
    {
      name: context.inGeneration("bootstrap"),
      script: "bootstrap",
      about: firstManager.name,
      on: firstManager,
      stdin,
      // The time limit allows for up to four waits in the script: for the engine to load its swarm state, for a leader,
      // for a leader again if this host became the only manager, and for the report.
      seconds:
        timeouts.boot + 4 * BOUNDS.WAIT_SECONDS + 60 + (context.args.backup?.restore ? RESTORE_SECONDS : 0),
    },
    { ignoreChanges: ["*"], additionalSecretOutputs: ["stdout"] },
  );

  // The Command has no triggers, so it has run now unless it is in the last state.
  relayWarnings(
    command,
    context.last.then(last => (last.generations.includes(settings.generation) ? undefined : [])),
  );

  const report = resultOf(command, "report of the swarm").apply(
    text => JSON.parse(text) as Bootstrap & { readonly tokens?: JoinTokens },
  );

  return {
    bootstrapped: pulumi.unsecret(
      report.apply(({ tokens, ...others }) => ({ ...others, hasTokens: tokens !== undefined })),
    ),
    firstTokens: pulumi.secret(report.apply(({ tokens }) => tokens ?? { worker: "", manager: "" })),
  };
}
