import { readFileSync } from "node:fs";
import * as path from "node:path";

import { local, remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../../common/errors";
import { quote } from "../../common/quote";
import { SCRIPTS } from "../../common/scripts-folder";
import { mayBeCluster } from "../../ssh/access";
import { dockerPrefix, type StackContext } from "./context";

/** The time limit for saving a stack's files outside volumes. See nodes-program/src/files/archives.py. */
const SAVE_SECONDS = 3720;

/** A Node.js script that prints $ADVICE and fails if it cannot open a TCP connection to $HOST:$PORT. */
const PROBE = `const { HOST, PORT, ADVICE } = process.env;
const fail = () => { console.error(ADVICE); process.exit(1); };
net.connect(PORT, HOST, () => process.exit(0)).on("error", fail).setTimeout(15000, fail);`;

/**
 * Creates the Command whose deletion removes the stack from the swarm. The script is passed on stdin, because the
 * manager that holds a copy of the scripts may have been replaced by the time the stack is removed.
 *
 * The Command's name contains the stack's name in the swarm. Changing that name therefore creates a new Command, even if the
 * `SwarmStack` has an alias, and Pulumi removes the old stack.
 *
 * The deploy Command cannot remove the stack, because Pulumi would not delete a Command that has failed. The script
 * leaves a service alone if the service's owner label has a different URN, so giving a `SwarmStack` a new parent
 * removes no service.
 */
export function removal(context: StackContext): pulumi.Resource {
  const { resourceName, name, args, parent, cluster, connection, seconds } = context;
  const volumes = args.removeVolumes ? "remove-volumes" : "keep-volumes";
  // `pulumi destroy` runs the script only if the cluster is in another program, and must not fail for an archive.
  const unsavedFiles = cluster ? "refuse" : "warn";
  const limit = seconds + SAVE_SECONDS + 60;
  const remove = new remote.Command(
    `${resourceName}-stack-remove-${name}`,
    {
      connection,
      delete: context.owner.apply(
        owner =>
          `${dockerPrefix(context)}timeout ${limit} bash -s ${name} ${seconds} ${volumes} ${quote(owner)} ${unsavedFiles}`,
      ),
      stdin: readFileSync(path.join(SCRIPTS, "remove-stack.sh"), "utf8"),
      logging: remote.Logging.Stderr,
      addPreviousOutputInEnv: false,
    },
    {
      parent,
      deletedWith: cluster?.resource,
      dependsOn: refuseRemovalOfVolumes(context).apply(() => (cluster?.ingress ? [cluster.ingress] : [])),
      aliases: [
        ...(name === resourceName ? [formerAlias(context)] : []),
        ...(args.formerCommand ? [pulumi.createUrn(args.formerCommand, "command:remote:Command")] : []),
      ],
      // The `formerCommand` argument lets this resource take over a Command that the user wrote, which may have `triggers`.
      // Ignore that difference. Otherwise Pulumi would replace the Command, and deleting the old one would remove the stack.
      ignoreChanges: ["triggers"],
    },
  );

  if (!cluster) adviseIfUnreachable(context, remove);
  return remove;
}

/**
 * LEGACY: returns an alias for the name that the removal Command had in version 0.3.0, so that an upgrade keeps the
 * Command. If the stack was renamed, returns an alias that matches nothing. Pulumi then deletes the old Command, which
 * removes the stack with the old name from the swarm.
 */
async function formerAlias({ resourceName, name, history }: StackContext): Promise<pulumi.Alias> {
  const { isNew, removed } = await history;
  return { name: `${resourceName}-stack-remove${isNew && removed.length > 0 ? `-${name}` : ""}` };
}

/**
 * Fails if this stack is new while another stack is being removed together with its volumes. The user may only have meant to
 * rename the stack.
 */
function refuseRemovalOfVolumes({ errorPrefix, history }: StackContext): pulumi.Output<never[]> {
  return pulumi.output(history).apply(({ isNew, removed }) => {
    const former = removed.find(({ removesVolumes }) => removesVolumes)?.name;
    if (!isNew || former === undefined) return [];
    throw new UserError(
      `${errorPrefix} is new, while the stack ${former} is being removed and \`removeVolumes\` would delete its data. Nothing was changed. If this is ${former} under a new name, give it \`name: "${former}"\`. Otherwise remove ${former} in a separate \`pulumi up\``,
    );
  });
}

/**
 * Makes `pulumi destroy` print advice if the cluster is unreachable. Skipping the stack's removal in that case would be
 * unsafe: the cluster may only be blocked by a firewall rather than deleted, and the services would keep running.
 */
function adviseIfUnreachable(
  { resourceName, name, parent, connection }: StackContext,
  remove: pulumi.Resource,
): void {
  const environment = pulumi.all([connection, remove.urn]).apply(([login, urn]) => {
    const { host, port = 22 } = login.proxy ?? login;
    const allow = mayBeCluster(login)
      ? "If the cluster runs, add this machine to its firewall.sshFrom"
      : "If the manager runs, allow this machine in its firewall";
    return {
      HOST: host,
      PORT: String(port),
      ADVICE: `stack ${name}: error: nobody answers SSH at ${host}:${port}, so the stack was not removed. ${allow}. If it is gone for good, run \`pulumi state delete --target-dependents ${quote(urn)}\`. Then try again`,
    };
  });

  new local.Command(
    `${resourceName}-stack-reachable`,
    {
      interpreter: ["node", "--eval"],
      delete: PROBE,
      environment: pulumi.unsecret(environment),
      logging: local.Logging.None,
    },
    { parent, dependsOn: remove },
  );
}
