import { readFileSync } from "node:fs";
import * as path from "node:path";

import { local, remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { quote } from "../swarm/script";
import { SCRIPTS } from "../swarm/script-archive";
import type { StackContext } from "./context";

/** A program for Node.js that fails with ADVICE if nobody answers at HOST and PORT. */
const PROBE = `const { HOST, PORT, ADVICE } = process.env;
const fail = () => { console.error(ADVICE); process.exit(1); };
net.connect(PORT, HOST, () => process.exit(0)).on("error", fail).setTimeout(15000, fail);`;

/**
 * Creates the Command that removes the stack when Pulumi deletes it. It brings its script on stdin, as the manager that has a
 * copy may have been replaced by then.
 */
export function removal(context: StackContext): pulumi.Resource {
  const { name, args, parent, cluster, connection, seconds } = context;
  const volumes = args.removeVolumes ? "remove-volumes" : "keep-volumes";
  const remove = new remote.Command(
    `${name}-stack-remove`,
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
      deletedWith: cluster,
      aliases: args.formerCommand ? [pulumi.createUrn(args.formerCommand, "command:remote:Command")] : [],
      // A replacement would remove the stack, and the former Command may have triggers.
      ignoreChanges: ["triggers"],
    },
  );
  if (!cluster) explainSilence(context, remove);
  return remove;
}

/**
 * Makes `destroy` say what to do if the cluster does not answer. It cannot just go on: a cluster that is gone looks like one
 * behind a firewall, whose services would keep running.
 */
function explainSilence({ name, parent, connection }: StackContext, remove: pulumi.Resource): void {
  const environment = pulumi.all([connection, remove.urn]).apply(([login, urn]) => {
    const { host, port = 22 } = login.proxy ?? login;
    return {
      HOST: host,
      PORT: String(port),
      ADVICE: `stack ${name}: error: nobody answers SSH at ${host}:${port}, so the stack was not removed. If the cluster runs, add this machine to its firewall.sshFrom. If it is gone for good, run \`pulumi state delete --target-dependents ${quote(urn)}\`. Then try again`,
    };
  });
  new local.Command(
    `${name}-stack-reachable`,
    {
      interpreter: ["node", "--eval"],
      delete: PROBE,
      environment: pulumi.unsecret(environment),
      logging: local.Logging.None,
    },
    { parent, dependsOn: remove },
  );
}
