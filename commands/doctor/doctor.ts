import type { Check } from "../../components/account/checks";
import { Api } from "../api";
import type { Cluster } from "../cluster";
import { readConfig } from "../config";
import { currentCluster } from "../current-cluster";
import { inspectCluster } from "../inspect/inspect";
import { readOutputs, type Source } from "../outputs";
import { CommandFailed } from "../process";
import { Ssh } from "../ssh";
import { readState, tagsIn } from "../state";
import { accountOf } from "../status/account";
import { diagnose } from "../status/diagnose";
import { checkAccount } from "./account";
import { checkAddress, checkMachine } from "./machine";
import { wantedOf } from "./wanted";

/** The options of `doctor`. */
export interface DoctorOptions {
  /** A JSON file with the configuration, read instead of the stack's configuration. */
  readonly config?: string;
  /** This machine's public IP address. @default looked up online */
  readonly address?: string;
}

/** Checks this machine, the account, and the cluster if it exists. */
export async function doctor(source: Source, options: DoctorOptions): Promise<Check[]> {
  const machine = await checkMachine();
  try {
    return [...machine, ...(await checkStack(source, options))];
  } catch (error) {
    if (!(error instanceof CommandFailed)) throw error;
    // Return the results of the local machine's checks together with the error, because a failed check may explain the error.
    return [...machine, { what: "the remaining checks could not run", todo: error.message }];
  }
}

async function checkStack(source: Source, { config, address }: DoctorOptions): Promise<Check[]> {
  const wanted = wantedOf(await readConfig(source, config));
  const cluster = await existingCluster(source, config !== undefined);
  const account: Check[] = wanted.token
    ? await checkAccount(
        new Api(wanted.token, wanted.endpoint),
        cluster ? { ...wanted, droplets: 0 } : wanted,
        cluster || config !== undefined || source.outputs !== undefined
          ? undefined
          : tagsIn(await readState(source))[0],
      )
    : [
        {
          what: "there is no API token",
          todo: "Run `pulumi config set --secret digitalocean:token`, which prompts for the token",
        },
      ];
  return [
    ...account,
    // With a bastion, the nodes see the bastion's address, so this machine's address is not checked.
    ...(wanted.ssh.proxy || !wanted.sshFrom ? [] : await checkAddress(wanted.sshFrom, address)),
    ...(cluster ? await checkCluster(cluster, source) : []),
  ];
}

/** Reads the cluster from the stack's outputs. Returns `undefined` if `pulumi up` has not created a cluster yet. */
async function existingCluster(source: Source, isFile: boolean): Promise<Cluster | undefined> {
  if (isFile && source.outputs === undefined) return undefined;
  const outputs = readOutputs(source);
  return Object.keys(await outputs).length === 0
    ? undefined
    : (await currentCluster(source, outputs)).cluster;
}

async function checkCluster(cluster: Cluster, source: Source): Promise<Check[]> {
  const account = await accountOf(cluster, source)();
  const found = await Ssh.within(cluster, async ssh =>
    diagnose(cluster, await inspectCluster(cluster, ssh), new Date(), account),
  );
  return found.length === 0
    ? [{ what: "nothing is wrong with the cluster" }]
    : found.map(({ what, todo }) => ({ what, todo }));
}
