/**
 * Describes the arguments that become timers on the nodes.
 *
 * A new node gets `imageCleanup` from its `join` Command, so a new cluster needs no further resources. The same Command
 * installs the image store, because a global service starts as soon as its node has joined.
 */
import { createHmac } from "node:crypto";

import * as pulumi from "@pulumi/pulumi";

import { COMMAND_NAMES } from "../../last-state/command-names";
import { volumeBackupInput } from "../backup/volumes";
import { saveSettings } from "../commands/context";
import { input, type Inputs } from "../commands/script";
import { SCRIPTS_VERSION } from "../commands/script-archive";
import type { ResolvedSwarmArgs } from "../resolved";
import { type NodeSetting, OFF } from "./node-settings";

/**
 * Returns the settings that install timers and services on the nodes, in the order in which they are
 * applied. Alerts come last, so that a new cluster reports no success while it cannot access its backup
 * bucket.
 */
export function timerSettings(
  namePrefix: string,
  args: ResolvedSwarmArgs,
  parent: pulumi.Resource,
): NodeSetting[] {
  const { volumeBackups, settings } = args;
  const backups = volumeBackups
    ? volumeBackupInput(
        volumeBackups,
        saveSettings(`${namePrefix}-volume-backups`, [], parent),
        settings.generation,
      )
    : input({ SCHEDULE: "", SETTINGS: "" } satisfies Inputs["volume-backups"]);

  return [
    ...imageCleanupSettings(args),
    imageStoreSetting(args),
    logRetentionSetting(args),
    {
      argument: "volumeBackups",
      script: "volume-backups",
      command: COMMAND_NAMES.volumeBackups,
      stdin: () => backups,
      version: volumeBackups ? settingHash(args, volumeBackups) : OFF,
      initial: () => OFF,
    },
    alertsSetting(args),
  ];
}

/**
 * Describes how `alerts` is applied to the nodes. Only managers get the ping URL, and only the first manager
 * gets the addresses and stacks to monitor.
 */
function alertsSetting(args: ResolvedSwarmArgs): NodeSetting {
  const { alertUrl, settings, nodes, cluster, controlAddress } = args;
  const firstManager = nodes.find(({ role }) => role === "manager");
  const stdin = (URL = "", SET_UP = "") =>
    input({ PORT: settings.ports.report ?? 0, URL, SET_UP } satisfies Inputs["alerts"]);
  const alertSettings = alertUrl && {
    url: alertUrl,
    address: controlAddress,
    ranges: cluster?.httpPorts ?? [],
  };

  return {
    argument: "alerts",
    script: "alerts",
    stdin(node) {
      if (!alertSettings || node.role !== "manager") return stdin();
      return pulumi.output(alertSettings).apply(async resolved => {
        const { deployed: stacks = [], declared = [] } = (await cluster?.stacks()) ?? {};
        return stdin(
          resolved.url,
          node === firstManager ? JSON.stringify({ ...resolved, stacks, declared }) : "",
        );
      });
    },
    version: alertSettings ? settingHash(args, alertSettings) : OFF,
    initial: () => OFF,
  };
}

/** Returns a hash of secret values, keyed with the SSH key. It also changes with the scripts, and when the nodes rejoin. */
function settingHash(
  { ssh, settings }: ResolvedSwarmArgs,
  values: pulumi.Input<unknown>,
): pulumi.Output<string> {
  const text = pulumi.jsonStringify([values, SCRIPTS_VERSION, settings.generation, settings.reconcile]);
  return pulumi.unsecret(
    pulumi
      .all([ssh.privateKey, text])
      .apply(([key, resolved]) => createHmac("sha256", key).update(resolved).digest("hex").slice(0, 12)),
  );
}

/**
 * Describes how `imageStore` is applied to the nodes. While the store is on, each new version of the scripts
 * applies the setting again.
 */
function imageStoreSetting({ settings }: ResolvedSwarmArgs): NodeSetting {
  const { store: STORE_PORT = 0 } = settings.ports;
  return {
    argument: "imageStore",
    script: "image-store",
    stdin: ({ role, host }) =>
      host.apply(({ privateAddress }) =>
        input({ ROLE: role, ADDRESS: privateAddress, STORE_PORT } satisfies Inputs["image-store"]),
      ),
    version: STORE_PORT ? SCRIPTS_VERSION : OFF,
    initial: () => OFF,
  };
}

/** Describes how `logRetention` is applied to the nodes. The script runs again whenever `version` changes. */
function logRetentionSetting({ logDays = 0 }: ResolvedSwarmArgs): NodeSetting {
  return {
    argument: "logRetention",
    script: "log-retention",
    stdin: () => input({ LOG_DAYS: logDays } satisfies Inputs["log-retention"]),
    version: logDays ? `${logDays} ${SCRIPTS_VERSION}` : OFF,
    initial: () => OFF,
  };
}

/**
 * Describes how `imageCleanup` is applied to the nodes, or returns an empty list if the argument is not set.
 * A node gets the current number of days when it joins, so the script runs only after that number changes.
 */
function imageCleanupSettings({ imageCleanup, ssh }: ResolvedSwarmArgs): NodeSetting[] {
  if (!imageCleanup) return [];

  const { days, isDefault } = imageCleanup;
  return [
    {
      argument: "imageCleanup",
      script: "image-cleanup",
      stdin: () => input({ IMAGE_DAYS: days } satisfies Inputs["image-cleanup"]),
      version: String(days),
      initial: join => String(join ? (join.imageDays ?? 0) : days),
      // LEGACY: behind a bastion, the Command would fail on a node that is down. An upgrade alone must not cause that.
      exemption: join =>
        ssh.proxy && isDefault && join?.imageDays === undefined
          ? "was created by an older version of this package, and keeps all images until you set `imageCleanup.days`"
          : undefined,
    },
  ];
}
