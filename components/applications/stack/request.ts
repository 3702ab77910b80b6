/** Builds the input of the deployment script. See nodes-program/src/deploy-stack.py. */
import * as pulumi from "@pulumi/pulumi";

import { httpRanges } from "../../network/ports";
import type { StackContext } from "./context";
import { foldersForManager } from "./folders";
import { loginsIn } from "./logins";
import { type Mounts, mountsOf } from "./mounts";
import type { Plan } from "./plan";

/** What counts as open if the cluster is in another program. */
const ALL_PORTS = { toAll: ["1-65535/tcp"], toSome: [] };

/** The stack's arguments that the deployment script reads. */
interface Settings {
  readonly redeploy: pulumi.Input<string>;
  readonly prune: boolean;
  readonly rollback: boolean;
  readonly seconds: number;
  readonly readiness_check?: boolean;
}

/** The input of the deployment script, and those of its parts that are also used separately. */
export interface Request {
  readonly settings: Settings;
  /** The part of the input whose change deploys the stack again. */
  readonly desired: object;
  readonly mounts: pulumi.Output<Mounts>;
  /**
   * The whole input as JSON, without the manager's address. The address resolves only after the whole cluster, and the
   * preview must not wait for that.
   */
  readonly json: pulumi.Output<string>;
}

export function requestOf(context: StackContext, plan: Plan): Request {
  const { name, args, seconds } = context;
  const { real } = plan;
  const { redeploy = "", prune = true, rollback = true } = args;

  // LEGACY: a further key would deploy the stacks of earlier versions again. So would the default of `readinessCheck`,
  // which is therefore among the details.
  const settings = {
    redeploy,
    prune,
    rollback,
    seconds,
    ...(args.readinessCheck && { readiness_check: true }),
  };
  const desired = {
    ...settings,
    owner: context.owner,
    compose: real.file,
    contents: real.contents,
    hidden: real.hidden,
    registries: registriesOf(context),
  };

  // The details, the mounts and the local folders are left out of `desired`, because they only affect how a change is
  // applied. For example, editing only `depends_on` does not redeploy the stack. Neither does editing the files in a
  // local folder whose bind mount was replaced by a volume.
  const folders = real.apply(compose => foldersForManager(name, compose));
  const mounts = real.apply(async ({ file }) => mountsOf(name, file, await context.history));
  const json = pulumi
    .all([desired, folders, mounts, detailsOf(context, plan)])
    .apply(parts => JSON.stringify(Object.assign({}, ...parts)));

  return { settings, desired, mounts, json };
}

/** Returns the complete input of the deployment script. */
export function stdinOf({ connection }: StackContext, { json }: Request): pulumi.Output<string> {
  return pulumi
    .all([json, connection.host])
    .apply(([request, address]) => JSON.stringify({ ...(JSON.parse(request) as object), address }));
}

/** Returns the logins from the arguments `registries` and `dockerConfig`. */
function registriesOf({ args, errorPrefix }: StackContext): pulumi.Output<object[]> {
  return pulumi
    .output({ named: args.registries ?? [], config: args.dockerConfig })
    .apply(({ named, config }) => [...named, ...(config === undefined ? [] : loginsIn(config, errorPrefix))]);
}

/** Returns the values that tell the script how to apply a change and how to record it. */
function detailsOf(context: StackContext, { real, redacted }: Plan): object {
  const { release, plain, imageSources, origin, hazardRecord } = real;
  return {
    release,
    plain,
    built: imageSources.apply(Object.keys),
    sources: imageSources,
    build_salt: real.buildSalt,
    // Not a trigger either: a commit that changes no input deploys nothing.
    origin,
    hazards: hazardRecord.hazards,
    earlier_hazards: hazardRecord.earlier_hazards,
    env_sources: real.envSources,
    // Without an ingress, these ports and the manager's address make up the stack's URLs.
    http_ranges: pulumi.output(context.openPorts).apply(open => httpRanges(open ?? ALL_PORTS)),
    setting_prefix: context.settingPrefix,
    readiness_check: context.args.readinessCheck ?? true,
    was_deployed: context.history.then(last => Boolean(last.deployedFor ?? last.savedMounts?.wasDeployed)),
    // The record of a release stores only values that these files show. The second is that of the last deployment.
    shown: redacted.apply(async ({ file }) => [
      file,
      ...((await context.history).deployedFor ?? []).slice(0, 1),
    ]),
  };
}
