import { isDeepStrictEqual } from "node:util";

import * as pulumi from "@pulumi/pulumi";

import { readArguments, warnOfUnknownKeys } from "../../common/arguments";
import { introduceProgram } from "../../common/deploy-session";
import { log, logMessage } from "../../common/log";
import { sortUnknownKeys } from "../../common/misplaced";
import { integer, Reader } from "../../common/reader";
import { type DeclaredService, known, stackDeployments, stackServices } from "../../common/run";
import { withPlainUnknowns } from "../../common/unknown-secrets";
import { adviceOf } from "../../last-state/advice";
import { followAliases } from "../../last-state/components";
import { historyOf, registerStack } from "../../last-state/stacks";
import { otherClusters, withProgramCluster } from "../../ssh/access";
import { surroundings } from "../../surroundings/surroundings";
import { resultOf } from "../../swarm/commands/result";
import { STACK, type SwarmStackArgs } from "./args";
import { listOf, treeOf } from "./compose/tree";
import { connectionTo, type StackContext } from "./context";
import type * as Deployments from "./deploy";
import { parseDeploymentResult, type ServiceOutput } from "./deployment-result";
import { constraintsIn } from "./placement";
import type * as Plans from "./plan";
import { proxyStacks } from "./program-ingress";
import { removal } from "./removal";
import { namesOf } from "./setting-names";
import { announceUrls, checkUrls } from "./urls";

/**
 * Deploys a compose file to a swarm. `pulumi up` succeeds only if every service that it changes is healthy.
 *
 * @example
 * new SwarmStack("shop", { cluster: cluster.access, compose: "compose.yaml", variables: { TAG: "1.4.2" } });
 */
export class SwarmStack extends pulumi.ComponentResource {
  /** The stack's services. This output resolves once all of them are healthy. */
  public readonly services: pulumi.Output<ServiceOutput[]>;

  /**
   * @param name - The resource's name. It is also the stack's name in the swarm, unless `args.name` is set.
   * @throws InvalidArgsError that lists every validation error, before anything runs on the swarm.
   */
  public constructor(name: string, args: SwarmStackArgs, opts?: pulumi.ComponentResourceOptions) {
    const names = namesOf(name);
    const reader = new Reader(names.errorPrefix);
    const ignored: string[] = [];
    const parsedArgs = readArguments(reader, args, STACK, path => ignored.push(path));
    const nameInSwarm = parsedArgs.name ?? name;

    if (!/^[a-z\d][\w-]{0,39}$/i.test(nameInSwarm))
      reader.addError(
        "name",
        'a stack\'s name may contain only letters, digits, "-" and "_", must start with a letter or a digit, and may have at most 40 characters',
      );
    integer(parsedArgs.timeoutSeconds, [10, 86_400], reader.at("timeoutSeconds"));
    reader.errors.push(...surroundings().machineErrors());
    reader.raise();
    super("digitalocean-swarm:index:SwarmStack", name, {}, followAliases("stack", withPlainUnknowns(opts)));
    introduceProgram();
    if (!proxyStacks().has(name)) logMessage(undefined, { kind: "declared-stack", text: name });
    const { misplaced, unknown } = sortUnknownKeys(ignored, parsedArgs, STACK);
    warnOfUnknownKeys(unknown, this);

    const common: StackContext = {
      ...names,
      resourceName: name,
      name: nameInSwarm,
      history: historyOf(name, nameInSwarm),
      args: parsedArgs,
      argumentHazards: misplaced.map(error => ({
        ...error,
        rule: "misplaced-argument",
        subject: error.path,
      })),
      parent: this,
      // Copy the URN into an Output without dependencies. An input that depends on a component depends on all of its
      // children, so passing `this.urn` directly would make each child wait for all the others.
      owner: pulumi.output(new Promise<string>(resolve => this.urn.apply(resolve))),
      connection: connectionTo(parsedArgs.cluster),
      seconds: parsedArgs.timeoutSeconds ?? 600,
    };

    // Load the compose parser lazily, so that programs without a stack save the 0.1 s that it takes to load.
    // eslint-disable-next-line @typescript-eslint/no-require-imports
    const { planOf } = require("./plan") as typeof Plans;
    // eslint-disable-next-line @typescript-eslint/no-require-imports
    const { deploy } = require("./deploy") as typeof Deployments;
    let sampleKeys: pulumi.Output<string[]> | undefined;
    this.services = withProgramCluster(args.cluster, cluster => {
      cluster?.protection.include(`${name}-stack`, this);
      const context = {
        ...common,
        cluster,
        openPorts: cluster?.openPorts,
        ...otherClusters.get(args.cluster),
      };
      if (cluster) registerStack(cluster.resource, nameInSwarm);

      const plan = planOf(context);
      sampleKeys = plan.real.sampleKeys;
      if (!proxyStacks().has(name)) stackServices().push(() => declaredServicesOf(nameInSwarm, plan));
      announceUrls(context, plan.real);
      return servicesOf(context, plan, deploy(context, plan, removal(context)));
    });
    const deployed = known(this.services);
    // Pulumi reports a failure through the outputs, even if nothing else waits for the deployment.
    deployed.catch(() => undefined);
    stackDeployments().push(deployed);
    // `status` reads `sampleKeys`, which must describe a deployment that has succeeded.
    this.registerOutputs({
      services: this.services,
      sampleKeys: this.services.apply(() => sampleKeys),
      advice: this.services.apply(() => adviceOf(this)),
    });
  }
}

async function declaredServicesOf(stack: string, plan: Plans.Plan): Promise<DeclaredService[] | undefined> {
  const compose = await known(plan.redacted);
  if (!compose) return undefined;

  return Object.entries(compose.file.services).map(([name, { deploy, volumes = [] }]) => ({
    name: `${stack}_${name}`,
    constraints: constraintsIn(deploy),
    hasMounts: listOf(volumes).some(mount => treeOf(mount).type !== "tmpfs"),
  }));
}

/**
 * Returns the services that the deploy Command has printed. Unless Pulumi has skipped that Command, first checks the
 * services' URLs, and warns if `pull_policy: always` had no effect because the stack is unchanged.
 */
function servicesOf(
  context: StackContext,
  plan: Plans.Plan,
  { command, attempt }: Deployments.DeployCommand,
): pulumi.Output<ServiceOutput[]> {
  // A Command whose inputs have failed never settles its outputs, so an invalid stack must fail the result directly.
  const isValid = known(attempt).then(() => true);
  const printed = pulumi.all([resultOf(command, "list of services"), command.stdout, isValid]);
  return pulumi.unsecret(printed).apply(async ([servicesJson, stdout]) => {
    const result = parseDeploymentResult(servicesJson, stdout);
    const { services } = result;
    const triggers = await known(command.triggers);
    const isSkipped = !triggers?.includes(await known(attempt));
    if (isSkipped) return services;

    const isNew = !isDeepStrictEqual((await context.history).deployedFor, triggers);
    const releases = isNew ? [] : Object.entries((await known(plan.real.release)) ?? {});
    const unchecked = releases.filter(([, { always_pull }]) => always_pull).map(([key]) => `services.${key}`);
    if (unchecked.length > 0)
      void log.warn(
        `${unchecked.join(", ")}: the stack is unchanged, so its images were not checked, despite \`pull_policy: always\`. To deploy a tag that was pushed again, change \`${context.settingPrefix}redeploy\``,
        context.parent,
      );
    await checkUrls(context, { ...result, isNew, compose: await known(plan.real) });
    return services;
  });
}
