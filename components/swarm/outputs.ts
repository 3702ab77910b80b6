/** Builds the outputs of a `Swarm`. */
import * as pulumi from "@pulumi/pulumi";

import { known } from "../common/run";
import { orLastValue } from "../common/skipped";
import type { NodeOutput } from "../nodes/node";
import type { DockerApiOutput } from "./docker-api/docker-api";

/** Lists the nodes. If Pulumi has skipped a node, lists the nodes of the last update, and the nodes that have joined since. */
export function existingNodes(
  nodes: pulumi.Output<NodeOutput>[],
  last: Promise<unknown>,
): pulumi.Output<NodeOutput[]> {
  return orLastValue(pulumi.output(nodes), async () => {
    const former = (await last) as NodeOutput[] | undefined;
    const joined = (await Promise.all(nodes.map(known))).flatMap(node => node ?? []);
    // Merge the lists by name. A node's current entry replaces its former entry.
    return former && [...new Map([...former, ...joined].map(node => [node.name, node])).values()];
  });
}

/**
 * Returns the Docker API's address and credentials as Outputs that resolve once all managers serve the API. The Outputs
 * wait for the URNs of the managers' Commands rather than their results, so that the values stay known in a preview.
 */
export function onceApiIsServed(
  api: DockerApiOutput,
  apiCommands: readonly pulumi.Resource[],
): DockerApiOutput {
  const commandsFinished = pulumi.all(apiCommands.map(({ urn }) => urn));
  const wait = (value: pulumi.Output<string>) => commandsFinished.apply(() => value);
  return {
    host: wait(api.host),
    ca: wait(api.ca),
    certificate: wait(api.certificate),
    key: pulumi.secret(wait(api.key)),
  };
}
