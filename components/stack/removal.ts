import { readFileSync } from "node:fs";
import * as path from "node:path";

import { local, remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../common/faults";
import { quote } from "../swarm/commands/script";
import { SCRIPTS } from "../swarm/commands/script-copy";
import type { StackContext } from "./context";

/** A program for Node.js that fails with ADVICE if nobody answers at HOST and PORT. */
const PROBE = `const { HOST, PORT, ADVICE } = process.env;
const fail = () => { console.error(ADVICE); process.exit(1); };
net.connect(PORT, HOST, () => process.exit(0)).on("error", fail).setTimeout(15000, fail);`;

/**
 * Creates the Command that removes the stack when Pulumi deletes it. It brings its script on stdin, as the manager that has a
 * copy may have been replaced by then.
 *
 * The Command's name has the stack's name in the swarm. So another one gives a new Command, even if the `SwarmStack` has an
 * alias, and Pulumi removes the old stack.
 */
export function removal(context: StackContext): pulumi.Resource {
  const { stem, name, args, parent, cluster, connection, seconds } = context;
  const volumes = args.removeVolumes ? "remove-volumes" : "keep-volumes";
  const remove = new remote.Command(
    `${stem}-stack-remove-${name}`,
    {
      connection,
      delete: context.owner.apply(
        owner => `timeout ${seconds + 60} bash -s ${name} ${seconds} ${volumes} ${quote(owner)}`,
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
        ...(name === stem ? [formerAlias(context)] : []),
        ...(args.formerCommand ? [pulumi.createUrn(args.formerCommand, "command:remote:Command")] : []),
      ],
      // A replacement would remove the stack, and the former Command may have triggers.
      ignoreChanges: ["triggers"],
    },
  );
  if (!cluster) explainSilence(context, remove);
  return remove;
}

/** Returns the name that the Command has in a state of 730d06d. An alias of a renamed stack must not lead to it. */
async function formerAlias({ stem, name, history }: StackContext): Promise<pulumi.Alias> {
  const { isNew, removed } = await history;
  return { name: `${stem}-stack-remove${isNew && removed.length > 0 ? `-${name}` : ""}` };
}

/** Fails if this stack is new while another one goes with its volumes: it may be that one under a new name. */
function refuseRemovalOfVolumes({ stem, history }: StackContext): pulumi.Output<never[]> {
  return pulumi.output(history).apply(({ isNew, removed }) => {
    const former = removed.find(({ removesVolumes }) => removesVolumes)?.name;
    if (!isNew || former === undefined) return [];
    throw new UserError(
      `SwarmStack "${stem}" is new, while the stack ${former} goes and \`removeVolumes\` deletes its data. Nothing was changed. If this is ${former} under a new name, give it \`name: "${former}"\`. Otherwise remove ${former} in a \`pulumi up\` of its own`,
    );
  });
}

/**
 * Makes `destroy` say what to do if the cluster does not answer. It cannot just go on: a cluster that is gone looks like one
 * behind a firewall, whose services would keep running.
 */
function explainSilence({ stem, name, parent, connection }: StackContext, remove: pulumi.Resource): void {
  const environment = pulumi.all([connection, remove.urn]).apply(([login, urn]) => {
    const { host, port = 22 } = login.proxy ?? login;
    return {
      HOST: host,
      PORT: String(port),
      ADVICE: `stack ${name}: error: nobody answers SSH at ${host}:${port}, so the stack was not removed. If the cluster runs, add this machine to its firewall.sshFrom. If it is gone for good, run \`pulumi state delete --target-dependents ${quote(urn)}\`. Then try again`,
    };
  });
  new local.Command(
    `${stem}-stack-reachable`,
    {
      interpreter: ["node", "--eval"],
      delete: PROBE,
      environment: pulumi.unsecret(environment),
      logging: local.Logging.None,
    },
    { parent, dependsOn: remove },
  );
}
