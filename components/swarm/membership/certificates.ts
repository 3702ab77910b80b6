/**
 * Copies the proxy's certificates from the first manager to its successor. A Command cannot do that, because it would
 * store the keys in the state, and would fail the update if the old manager is dead. So the program uses the system's `ssh`.
 */
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../../common/errors";
import { log } from "../../common/log";
import { known } from "../../common/run";
import { lastDirectProxyOn } from "../../last-state/ingress";
import { CERTIFICATE_VOLUME } from "../../network/ingress";
import { surroundings } from "../../surroundings/surroundings";
import type { SwarmContext } from "../commands/context";
import { type ManagerLogin, runModuleOn } from "./ask-managers";

const MODULE = "copy_certificates";
const SECONDS = 90;
/** The sites are down while the update waits for a dead manager. */
const READ_ROUNDS = 2;
/** The time for the successor to get its labels, and to pull the proxy's images. */
const START_SECONDS = 120;

/** The output of nodes-program/src/copy_certificates.py. Secret. */
interface Copy {
  readonly text?: string;
}

export interface Handover {
  /**
   * The first manager's node ID, once that manager has the certificates. The node's labels and its `leave` wait for that ID.
   * The proxy therefore starts with the certificates, and an update that is interrupted earlier leaves no `leave`, so that
   * the next update repeats the copy.
   */
  readonly id: pulumi.Output<string>;
  /** Resolves when the first manager may get visitors. */
  readonly isReady: Promise<void>;
}

/** @param id - The first manager's node ID, once that manager has joined. */
export function handOverCertificates(context: SwarmContext, id: pulumi.Output<string>): Handover {
  if (!context.args.cluster || pulumi.runtime.isDryRun() || !surroundings().reachesHosts)
    return { id, isReady: Promise.resolve() };

  const copied = copyCertificates(context, id);
  return {
    id: pulumi.all([id, copied.then(() => undefined)]).apply(([nodeId]) => nodeId),
    isReady: copied.then(successor => successor && awaitProxy(context, successor)),
  };
}

/** Returns the successor if it has got the certificates, and its proxy is about to start. */
async function copyCertificates(
  context: SwarmContext,
  id: pulumi.Output<string>,
): Promise<ManagerLogin | undefined> {
  const { firstManager, parent } = context;
  const { leaves, controlLogin } = await context.last;
  const stack = controlLogin && (await lastDirectProxyOn(controlLogin));
  if (!controlLogin || !stack) return undefined;

  const identity = await known(firstManager.identity);
  if (identity === undefined || leaves.some(leave => leave.identity === identity)) return undefined;

  // The control endpoint still leads to the predecessor. The read runs while the successor boots.
  const volume = `${stack}_${CERTIFICATE_VOLUME}`;
  const predecessor = { name: "the old manager", login: controlLogin };
  const read = await runModuleOn<Copy>(predecessor, MODULE, { volume }, SECONDS, READ_ROUNDS);
  const [nodeId, login] = await Promise.all([known(id), known(context.connectionTo(firstManager))]);
  if (!nodeId || !login) return undefined;

  if ("reason" in read) {
    const warning = `the old manager's certificates could not be read (${read.reason}), so the proxy on ${firstManager.name} orders new certificates`;
    void log.warn(warning, parent);
    return undefined;
  }
  if (read.response.text === undefined) return undefined;

  const successor = { name: firstManager.name, login };
  const written = await runModuleOn(successor, MODULE, { volume, copy: read.response }, SECONDS);
  if ("reason" in written)
    throw new UserError(
      `the proxy's certificates could not be copied to the new ${firstManager.name} (${written.reason}). The old manager still serves the sites. Run \`pulumi up\` again`,
    );

  // The proxy's constraint has the node's name. After a new `revision`, only the ingress's deployment moves the proxy.
  const keepsName = leaves.some(({ name }) => name === firstManager.name);
  return keepsName ? successor : undefined;
}

/** Leaves the visitors with the old manager until the successor serves them. The update goes on even if it never does. */
async function awaitProxy({ parent, args }: SwarmContext, successor: ManagerLogin): Promise<void> {
  if (!args.reservedIp) return;

  void log.info(`the reserved IP waits for the proxy on the new ${successor.name}`, parent, undefined, true);
  const result = await runModuleOn<{ serves: boolean }>(
    successor,
    "await_proxy",
    { seconds: START_SECONDS },
    START_SECONDS + SECONDS,
  );
  if ("response" in result && result.response.serves) return;

  const reason = "reason" in result ? result.reason : `it has served no site within ${START_SECONDS} s`;
  void log.warn(
    `the reserved IP moves to the new ${successor.name}, although its proxy may not be ready (${reason}). Check the sites with \`digitalocean-swarm status\``,
    parent,
  );
}
