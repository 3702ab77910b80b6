/** Follows what an update changes besides the releases of its stacks, and words those changes for the last line. */
import type { EngineEvent, StepEventMetadata } from "@pulumi/pulumi/automation";

import { briefly } from "../../../components/applications/stack/preview/brief";
import { COMMAND_NAMES } from "../../../components/last-state/command-names";
import { rotatedBetween } from "../../../components/swarm/membership/rotation-text";
import { compareNodes, describeFirstNodes, type Outputs } from "./node-changes";
import {
  isDeployment,
  isInIngress,
  isInPackage,
  isScript,
  PACKAGE,
  scriptNameOf,
  STACK_COMMAND,
  STACK_TYPE,
  titleOf,
} from "./urns";

/** The operations that change something. A replacement also has the step `replace`, which does no work. */
const VERBS: Readonly<Record<string, string>> = {
  create: "created",
  "create-replacement": "replaced",
  update: "changed",
  delete: "deleted",
  "delete-replaced": "deleted the old",
  import: "imported",
  "import-replacement": "imported",
};
const SWARM_TYPE = `${PACKAGE}Swarm`;
const INGRESS_TYPE = `${PACKAGE}SwarmIngress`;
const MAX_LISTED_RESOURCES = 3;

type Step = StepEventMetadata;

const isCustom = (step: Step): boolean =>
  Boolean((step.new ?? step.old)?.custom) && !step.type.startsWith("pulumi:providers:");
const isOfStack = ({ urn }: Step): boolean => urn.includes(`${STACK_TYPE}$`);
/** Whether a step is about one of this package's scripts, keys or certificates, whose names mean nothing to a user. */
const isInternal = ({ urn, type }: Step): boolean => isInPackage(urn) && /^(command|tls):/.test(type);
const isUpload = ({ type }: Step): boolean => type.endsWith(":CopyToRemote");
const isProxyDeployment = ({ urn }: Step): boolean => isInIngress(urn) && isDeployment(urn);
const isOfSwarm = (step: Step): boolean => isInternal(step) && !isOfStack(step);

export class RunChanges {
  /** The step of each resource that the update changes, by the resource's URN. */
  private readonly byUrn = new Map<string, Step>();
  /** The outputs of each swarm before and after the update. */
  private readonly swarms: { readonly before: Outputs; readonly after: Outputs }[] = [];

  /** Whether the update has changed no resource, not even in Pulumi's state. */
  public get isEmpty(): boolean {
    return this.byUrn.size === 0;
  }

  private get steps(): Step[] {
    return [...this.byUrn.values()];
  }

  public onEvent({ resourcePreEvent, resOutputsEvent }: EngineEvent): void {
    const step = resourcePreEvent?.metadata;
    const endsReplacement = step?.op === "delete-replaced" && this.byUrn.has(step.urn);
    if (step && VERBS[step.op] && !endsReplacement) this.byUrn.set(step.urn, step);

    const ended = resOutputsEvent?.metadata;
    if (ended?.type === SWARM_TYPE && ended.new?.outputs)
      this.swarms.push({ before: ended.old?.outputs ?? {}, after: ended.new.outputs });
  }

  /** Returns a clause for each kind of change, such as "added the node worker-0". The update must have succeeded. */
  public describe(): string[] {
    const isFirstSwarm = this.scripts(/-bootstrap$/, "create").length > 0;
    const nodes = this.swarms.map(({ before, after }) =>
      isFirstSwarm && before.clusterId === undefined
        ? { clauses: [describeFirstNodes(after)], explained: [] }
        : compareNodes(before, after),
    );
    const ofSwarm = [...this.recoveries(), ...nodes.flatMap(({ clauses }) => clauses), ...this.rotations()];

    const explainedNodes = nodes.flatMap(({ explained }) => explained);
    const isExplained = ({ op, urn, type }: Step) =>
      (isFirstSwarm && op === "create" && urn.includes(`${PACKAGE}SwarmCluster$`)) ||
      (isInIngress(urn) && op === this.ingressOperation()) ||
      (isInPackage(urn) &&
        type.endsWith(":Droplet") &&
        explainedNodes.some(name => urn.endsWith(`-${name}`)));

    return [
      // Each change of the membership also runs scripts that apply the settings.
      ...(ofSwarm.length > 0 ? ofSwarm : this.routineScripts()),
      ...this.ingress(),
      ...this.removedStacks(),
      ...describeResources(
        this.steps.filter(
          step => isCustom(step) && !isInternal(step) && !isOfStack(step) && !isExplained(step),
        ),
      ),
    ];
  }

  /**
   * Returns whether the update has created or deleted the whole ingress. The first deployment of the proxy shows the
   * creation, because an update that has failed early may already have put the component into the state.
   */
  private ingressOperation(): "create" | "delete" | undefined {
    if (this.steps.some(step => isProxyDeployment(step) && step.op === "create")) return "create";
    return this.steps.some(({ type, op }) => type === INGRESS_TYPE && op === "delete") ? "delete" : undefined;
  }

  /** Returns the steps of an operation on the swarm's Commands whose names match a pattern. */
  private scripts(name: RegExp, op: string): Step[] {
    return this.steps.filter(
      step => isScript(step.urn) && step.op === op && name.test(scriptNameOf(step.urn)),
    );
  }

  /** Describes the effect of a higher `swarm.generation`. */
  private recoveries(): string[] {
    if (this.scripts(/-bootstrap-g\d+$/, "create").length === 0) return [];

    const isNewSwarm = this.swarms.some(({ before, after }) => before.clusterId !== after.clusterId);
    return [isNewSwarm ? "formed a new swarm" : "recovered the swarm"];
  }

  private rotations(): string[] {
    const numbersIn = (state: Step["old"]) => (state?.inputs.triggers as string[] | undefined)?.[0];

    // The Command also runs to read the tokens, and then has the same numbers.
    return this.scripts(new RegExp(`-${COMMAND_NAMES.tokens}$`), "create-replacement").flatMap(step => {
      const rotated = rotatedBetween(numbersIn(step.old), numbersIn(step.new));
      return rotated ? `rotated ${rotated}` : [];
    });
  }

  /** Describes the scripts of an update in which the same nodes have stayed in the same swarm. */
  private routineScripts(): string[] {
    if (this.scripts(/-join$/, "create-replacement").length > 0) return ["reconciled the nodes"];

    const steps = this.steps.filter(isOfSwarm);
    return [
      ...(steps.some(step => isUpload(step) && step.op !== "delete")
        ? ["updated the scripts on the nodes"]
        : []),
      ...(steps.some(step => !isUpload(step)) ? ["applied the cluster's settings"] : []),
    ];
  }

  private ingress(): string[] {
    const operation = this.ingressOperation();
    if (operation) return [operation === "create" ? "added the ingress" : "removed the ingress"];

    const isDeployed = this.steps.some(step => isProxyDeployment(step) && step.op !== "delete");
    return isDeployed ? ["deployed the ingress's proxy"] : [];
  }

  private removedStacks(): string[] {
    return this.steps.flatMap(step => {
      const isDeleted = step.op === "delete" && isOfStack(step) && !isInIngress(step.urn);
      const name = isDeleted && STACK_COMMAND.exec(step.urn)?.groups?.removed;
      return name ? `removed the stack ${name}` : [];
    });
  }
}

/** Returns a clause for each operation, such as "changed Firewall swarm". */
function describeResources(steps: readonly Step[]): string[] {
  return [...new Set(Object.values(VERBS))].flatMap(verb => {
    const titles = steps.filter(({ op }) => VERBS[op] === verb).map(titleOf);
    return titles.length > 0 ? `${verb} ${briefly(titles, MAX_LISTED_RESOURCES)}` : [];
  });
}
