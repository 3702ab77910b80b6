/**
 * Copies the proxy's certificates from the first manager to its successor. A Command cannot do that, because it would
 * store the keys in the state, and would fail the update if the old manager is dead. So the program uses the system's `ssh`.
 */
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../../common/errors";
import { log } from "../../common/log";
import { known } from "../../common/run";
import { lastProxyOn } from "../../last-state/ingress";
import { CERTIFICATE_VOLUME } from "../../network/ingress";
import { surroundings } from "../../surroundings/surroundings";
import type { SwarmContext } from "../commands/context";
import { runModuleOn } from "./ask-managers";

const MODULE = "copy_certificates";
const SECONDS = 90;
/** The sites are down while the update waits for a dead manager. */
const READ_ROUNDS = 2;

/** The output of scripts/copy_certificates.py. Secret. */
interface Copy {
  readonly text?: string;
}

/**
 * Returns the first manager's node ID once that manager has the certificates of its predecessor. The reserved IP, the node's
 * labels and the node's `leave` all wait for that ID. The proxy therefore starts with the certificates, and an update that
 * is interrupted earlier leaves no `leave`, so that the next update repeats the copy.
 */
export function withCertificates(context: SwarmContext, id: pulumi.Output<string>): pulumi.Output<string> {
  if (!context.args.cluster || pulumi.runtime.isDryRun() || !surroundings().reachesHosts) return id;
  return pulumi.all([id, copyCertificates(context, id)]).apply(([nodeId]) => nodeId);
}

async function copyCertificates(context: SwarmContext, id: pulumi.Output<string>): Promise<void> {
  const { firstManager, parent } = context;
  const { leaves, controlLogin } = await context.last;
  const proxy = controlLogin && (await lastProxyOn(controlLogin));
  if (!controlLogin || !proxy) return;

  const identity = await known(firstManager.identity);
  if (identity === undefined || leaves.some(leave => leave.identity === identity)) return;

  // The control endpoint still leads to the predecessor. The read runs while the successor boots.
  const volume = `${proxy.stack}_${CERTIFICATE_VOLUME}`;
  const predecessor = { name: "the old manager", login: controlLogin };
  const read = await runModuleOn<Copy>(predecessor, MODULE, { volume }, SECONDS, READ_ROUNDS);
  const [nodeId, login] = await Promise.all([known(id), known(context.connectionTo(firstManager))]);
  if (!nodeId || !login) return;

  if ("reason" in read) {
    const warning = `the old manager's certificates could not be read (${read.reason}), so the proxy on ${firstManager.name} orders new certificates`;
    if (!proxy.hasBalancer) void log.warn(warning, parent);
    return;
  }
  if (read.response.text === undefined) return;

  const successor = { name: firstManager.name, login };
  const written = await runModuleOn(successor, MODULE, { volume, copy: read.response }, SECONDS);
  if ("reason" in written)
    throw new UserError(
      `the proxy's certificates could not be copied to the new ${firstManager.name} (${written.reason}). The old manager still serves the sites. Run \`pulumi up\` again`,
    );
}
