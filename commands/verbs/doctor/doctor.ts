import type { Check } from "../../../components/account/checks";
import { NoAccount, withAccount } from "../../account/cluster-account";
import { EXIT_PROBLEM, type Json, show } from "../../common/print";
import { CommandFailed } from "../../common/process";
import { inspectCluster } from "../../inspect/inspect";
import type { Source } from "../../pulumi/cli";
import type { Cluster } from "../../pulumi/cluster";
import { readConfig } from "../../pulumi/config";
import { settingsOf } from "../../pulumi/settings";
import { clusterTags, readStack } from "../../pulumi/state";
import { wantedBy } from "../../pulumi/wanted";
import { Ssh } from "../../remote/ssh";
import { accountChecker } from "../status/account";
import type { AccountView } from "../status/account-view";
import { diagnose } from "../status/diagnose";
import { clusterWithStacks } from "../status/services";
import { checkAccount } from "./account";
import { checksText } from "./check";
import { checkAddress, checkMachine } from "./machine";

/** The options of `doctor`. */
export interface DoctorOptions {
  /** A JSON file with the configuration, read instead of the stack's configuration. */
  readonly config?: string;
  /** This machine's public IP address. @default looked up online */
  readonly address?: string;
}

/** `doctor`: prints all checks, and fails if a check has found more than a warning. */
export async function main(source: Source, options: Json & DoctorOptions): Promise<void> {
  const checks = await doctor(source, options);
  show(options, checks, checksText);
  process.exitCode = checks.some(({ todo, isWarning }) => todo !== undefined && !isWarning)
    ? EXIT_PROBLEM
    : 0;
}

/** Checks this machine, the account, and the cluster if it exists. */
async function doctor(source: Source, options: DoctorOptions): Promise<Check[]> {
  const machine = await checkMachine();
  try {
    return [...machine, ...(await checkStack(source, options))];
  } catch (error) {
    if (!(error instanceof CommandFailed)) throw error;
    // Return the results of the local machine's checks together with the error, because a failed check may explain the error.
    return [...machine, { what: "the remaining checks could not run", todo: error.message }];
  }
}

/** Checks a Pulumi stack's DigitalOcean account, this machine's SSH access, and the cluster if it exists. */
async function checkStack(source: Source, { config, address }: DoctorOptions): Promise<Check[]> {
  const values = await readConfig(source, config);
  const readValues = () => Promise.resolve(values);
  const wanted = wantedBy(settingsOf(values));
  // With only a configuration file, there is no Pulumi stack to read.
  const stack =
    config !== undefined && source.outputs === undefined
      ? { outputs: {}, state: [] }
      : await readStack(source);

  // There are no outputs until `pulumi up` has created a cluster.
  const cluster = Object.keys(stack.outputs).length > 0 ? clusterWithStacks(stack) : undefined;
  // An existing cluster needs no new droplets, so the account's limits do not matter.
  const query = { state: stack.state, readConfig: readValues, isForNextDeployment: true };
  const account = await withAccount(query, ({ api }) =>
    cluster
      ? checkAccount(api, { ...wanted, droplets: 0 })
      : checkAccount(api, wanted, clusterTags(stack.state)[0]),
  ).catch((error: unknown): Check[] => {
    if (!(error instanceof NoAccount)) throw error;
    return [{ what: error.what, todo: error.todo }];
  });

  return [
    ...account,
    // With a bastion, the nodes see the bastion's address, so this machine's address is not checked.
    ...(wanted.ssh.proxy || !wanted.sshFrom ? [] : await checkAddress(wanted.sshFrom, address)),
    ...(cluster
      ? await checkCluster(
          cluster,
          await accountChecker(cluster, stack, {
            readConfig: readValues,
            readStack: () => readStack(source),
          })(),
        )
      : []),
  ];
}

/** Inspects the cluster, and returns each of its problems as a failed check. */
async function checkCluster(cluster: Cluster, account: AccountView): Promise<Check[]> {
  const problems = await Ssh.within(cluster, async ssh => {
    ssh.advisesAccess = false;
    return diagnose(cluster, await inspectCluster(cluster, ssh), new Date(), account);
  });
  return problems.length === 0
    ? [{ what: "nothing is wrong with the cluster" }]
    : problems.map(({ what, todo }) => ({ what, todo }));
}
