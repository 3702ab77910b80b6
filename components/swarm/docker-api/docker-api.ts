import * as pulumi from "@pulumi/pulumi";

import { legacyUrn } from "../../common/legacy-urns";
import { orLastValue } from "../../common/skipped";
import { lastDockerApi } from "../../last-state/outputs";
import { DOCKER_API_PORT } from "../../network/ports";
import type { SwarmNode } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";
import { relayWarnings } from "../commands/result";
import { input, type Inputs, type ServerFiles } from "../commands/script";
import { Authority } from "./certificates";

/** Time for the restart, for saving the files outside volumes, and for the waits of nodes-program/src/guard_restart.py. */
const RESTART_SECONDS = 600 + 720 + 900;

/** Address and credentials for a client of the Docker API. */
export interface DockerApiOutput {
  /** Address of the API at the control endpoint: `tcp://ADDRESS:2376`. */
  readonly host: pulumi.Output<string>;
  /** Certificate of the authority in PEM format, for `ca.pem`. */
  readonly ca: pulumi.Output<string>;
  /** The client's certificate in PEM format, for `cert.pem`. */
  readonly certificate: pulumi.Output<string>;
  /** The client's private key in PEM format, for `key.pem`. Anyone who has it is root on the managers. Secret. */
  readonly key: pulumi.Output<string>;
}

/** Arguments of {@link DockerApi}. */
export interface DockerApiServers {
  readonly managers: readonly SwarmNode[];
  readonly context: SwarmContext;
  /** Changing this number replaces the certificate authority and all certificates. If it is undefined, the API is off. */
  readonly renewal?: number;
}

/**
 * Serves the managers' Docker API over TLS on port 2376, for clients with a certificate. A new manager serves the API before
 * it joins the swarm. If the API is turned on, renewed or turned off later, each manager's engine restarts.
 *
 * Each manager always has a Command whose input says `on` or `off`, so turning the API off updates that Command. A delete
 * script is not used for this, because it would also run when the manager is removed, and would fail if the host no longer
 * exists.
 */
export class DockerApi extends pulumi.ComponentResource {
  /** Address and credentials for a client. Undefined if the API is off. */
  public readonly output?: DockerApiOutput;
  private readonly files = new Map<SwarmNode, pulumi.Output<ServerFiles>>();

  /**
   * Creates a certificate authority, a server certificate for each manager, and a client certificate. `args.renewal`
   * is a number that users raise to replace all certificates. If it is undefined, the API is off, and no certificate
   * is created.
   */
  public constructor(
    name: string,
    private readonly args: DockerApiServers,
    opts: { parent: pulumi.Resource },
  ) {
    super(
      "digitalocean-swarm:index:DockerApi",
      name,
      {},
      // The certificates are replaced each year, so they must not inherit the cluster's `protect`.
      { ...opts, protect: false, aliases: [legacyUrn("dockerApi", name, opts.parent)] },
    );

    const { context, managers, renewal } = args;
    if (renewal !== undefined) {
      const authority = new Authority(renewal === 0 ? name : `${name}-${renewal}`, { parent: this });
      for (const node of managers) {
        const { certificate, key } = authority.server(
          node.name,
          [node.host.hostname],
          [node.host.publicAddress, node.host.privateAddress, context.controlAddress],
        );
        const files = pulumi
          .all([authority.certificate, certificate, key])
          .apply(([CA, CERTIFICATE, KEY]) => ({ CA, CERTIFICATE, KEY }));
        this.files.set(node, pulumi.secret(files));
      }
      const client = authority.client("client");

      // If Pulumi skips a certificate, as with `--target`, keep the previous update's output.
      const last = lastDockerApi(context.namePrefix, name);
      const orLast = (field: keyof DockerApiOutput, value: pulumi.Output<string>): pulumi.Output<string> =>
        orLastValue(
          value,
          last.then(output => output?.[field]),
        );
      this.output = {
        host: pulumi.interpolate`tcp://${context.controlAddress}:${DOCKER_API_PORT}`,
        ca: orLast("ca", authority.certificate),
        certificate: orLast("certificate", client.certificate),
        key: orLast("key", client.key),
      };
    }

    this.registerOutputs({ output: this.output });
  }

  /** Returns the certificates and key of a manager, or `undefined` if the API is off. */
  public filesOf(node: SwarmNode): pulumi.Output<ServerFiles> | undefined {
    return this.files.get(node);
  }

  /**
   * Turns the API on or off on the managers, one after the other.
   *
   * @param change - Changing this value makes the Commands run again.
   * @param after - Resources that must be ready before engines are restarted.
   * @param unlockKey - Unlocks a manager after its engine was restarted, if the swarm is locked. Secret.
   * @returns The resources that later engine restarts must depend on, so that two restarts never overlap.
   */
  public reconcile(
    change: pulumi.Output<string>,
    after: readonly pulumi.Resource[],
    unlockKey?: pulumi.Input<string>,
  ): readonly pulumi.Resource[] {
    const { context, managers } = this.args;
    let dependencies = after;
    for (const node of managers) {
      const files = this.files.get(node);
      const stdin = pulumi.all([change, unlockKey ?? "", files]).apply(([CHANGE, UNLOCK_KEY, serverFiles]) =>
        input({
          WANTED: serverFiles ? "on" : "off",
          CHANGE,
          UNLOCK_KEY,
          ...serverFiles,
        } satisfies Inputs["docker-api"]),
      );
      const command = context.run(
        {
          name: `${node.name}-docker-api`,
          script: "docker-api",
          at: files ? "create" : "update",
          about: node.name,
          on: node,
          stdin: pulumi.secret(stdin),
          seconds: RESTART_SECONDS,
          triggers: [node.identity],
        },
        { parent: this, dependsOn: [...dependencies] },
      );
      relayWarnings(
        command,
        context.last.then(last => last.stdinOf(`${node.name}-docker-api`)),
        command.stdin,
      );
      dependencies = [command];
    }

    return dependencies;
  }
}
