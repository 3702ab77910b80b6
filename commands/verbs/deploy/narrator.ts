/** Decides what `deploy` prints for each event of one run of Pulumi. */
import type { DiagnosticEvent, EngineEvent, StepEventMetadata } from "@pulumi/pulumi/automation";

import { briefly } from "../../../components/stack/preview/brief";
import { announceStack } from "../../common/print";
import type { Listener } from "./engine";
import type { Screen } from "./screen";

const OWN = "digitalocean-swarm:index:";
const PLANNED: Readonly<Record<string, string>> = {
  create: "creates",
  update: "changes",
  replace: "REPLACES",
  delete: "DELETES",
  "delete-replaced": "DELETES the old",
  import: "imports",
  "import-replacement": "imports",
};
const RUNNING: Readonly<Record<string, string>> = {
  create: "creating",
  "create-replacement": "creating a new",
  update: "changing",
  delete: "deleting",
  "delete-replaced": "deleting the old",
  import: "importing",
  "import-replacement": "importing",
};
const MOST_STEPS = 8;
/** The Commands of a stack, whose changes the program describes. */
const STACK_STEP = /-stack-(deploy|mounts|reachable|scripts|remove-(?<removed>.+))$/;
/** The error of one of our scripts. The provider puts the command line and all earlier output before it. */
const SCRIPT_ERROR = /^([\w .-]+): error: ([^]*)/m;

const nameOf = (urn: string): string => urn.split("::").slice(3).join("::");
const isOwn = (urn: string): boolean => urn.includes(OWN);
const isDeployment = (urn: string): boolean => isOwn(urn) && urn.endsWith("-stack-deploy");
/** Whether a step only runs a script or makes a new key. */
const isInternal = ({ op, urn, type }: StepEventMetadata): boolean =>
  isOwn(urn) && (type.startsWith("command:") || (type.startsWith("tls:") && op === "create"));
const titleOf = ({ urn, type }: StepEventMetadata): string =>
  `${type.slice(type.lastIndexOf(":") + 1)} ${nameOf(urn)}`;

export class Narrator implements Listener {
  public hasBegun = false;
  private readonly start = Date.now();
  /** What each running operation is doing, by its URN. The latest is last. */
  private readonly running = new Map<string, string>();
  /** The lines of a script's error, by its URN, until Pulumi reports that error as a whole. */
  private readonly failing = new Map<string, string[]>();
  private readonly scripts = new Set<string>();
  private readonly replaced = new Set<string>();
  /** The URNs of the deployments that a manager has begun. */
  private readonly deploying = new Set<string>();
  private hasChanges = false;
  private hasError = false;
  private isNewCluster = false;

  public constructor(
    private readonly screen: Screen,
    private readonly isPreview: boolean,
  ) {}

  public onEvent(event: EngineEvent): void {
    this.hasBegun = true;
    const { diagnosticEvent, policyEvent, resourcePreEvent, stdoutEvent } = event;
    if (resourcePreEvent) this.onStep(resourcePreEvent.metadata);
    if (diagnosticEvent) this.onDiagnostic(diagnosticEvent);
    if (policyEvent)
      this.screen.once(
        `${policyEvent.enforcementLevel} policy ${policyEvent.policyName}: ${nameOf(policyEvent.resourceUrn ?? "")}: ${policyEvent.message.trim()}`,
      );
    if (stdoutEvent) this.onText(stdoutEvent.message.trim());

    const ended = event.resOutputsEvent ?? event.resOpFailedEvent;
    if (ended) this.running.delete(ended.metadata.urn);
  }

  public onText(line: string): void {
    if (line.trim()) this.screen.once(line);
  }

  public onInterrupt(): void {
    this.screen.advice(
      [...this.running.keys()].some(urn => this.deploying.has(urn))
        ? "\nThe deployment continues on the manager. `digitalocean-swarm rollback` stops it, and the next `digitalocean-swarm deploy` takes it over."
        : `\n${this.isPreview ? "Nothing was changed." : "What Pulumi has created stays. The next `digitalocean-swarm deploy` goes on from there."}`,
    );
  }

  public awaited(): string {
    return [...this.running.values()].at(-1) ?? "running the Pulumi program";
  }

  public finish(status: number, errors: string): void {
    for (const lines of this.failing.values()) this.screen.line(lines.join("\n"));
    if (errors) this.screen.once(errors.trim());
    if (status !== 0) return;

    if (this.isPreview && this.scripts.size > 0 && !this.isNewCluster)
      this.screen.line(`runs these steps: ${briefly([...this.scripts], MOST_STEPS)}`);
    if (!this.hasChanges) this.screen.once("No resource changes.");
    if (!this.isPreview && this.isNewCluster) this.screen.advice("`pulumi stack output` prints the outputs.");
    if (!this.isPreview) this.screen.line(`Done in ${Math.round((Date.now() - this.start) / 1000)} s.`);
  }

  private onStep(step: StepEventMetadata): void {
    const { op, urn, type } = step;
    announceStack(urn.split(":")[2] ?? "");
    const verb = (this.isPreview ? PLANNED : RUNNING)[op];
    if (!verb) return;

    this.hasChanges = true;
    this.isNewCluster ||= type === `${OWN}SwarmCluster` && op === "create";
    if (!(step.new ?? step.old)?.custom || type.startsWith("pulumi:providers:")) return;

    if (isInternal(step)) {
      this.doing(urn, `running ${nameOf(urn)}`);
      const ofStack = STACK_STEP.exec(urn);
      const removed = op === "delete" && ofStack?.groups?.removed;
      if (!ofStack) this.scripts.add(nameOf(urn));
      else if (removed) this.screen.line(`${verb} the stack ${removed}`);
      else if (op !== "delete" && isDeployment(urn) && urn.includes(`${OWN}SwarmIngress$`))
        this.screen.once("deploys the ingress's proxy");
    } else if (!this.isPreview) {
      this.doing(urn, `${verb} ${titleOf(step)}`);
      this.screen.line(`  ${verb} ${titleOf(step)}`);
    } else if (!this.replaced.has(urn)) {
      if (op === "replace") this.replaced.add(urn);
      const keys = op === "replace" ? step.keys : step.diffs;
      this.screen.line(`${verb} ${titleOf(step)}${keys?.length ? `: ${keys.join(", ")}` : ""}`);
    }
  }

  private onDiagnostic({ urn = "", message, severity, ephemeral }: DiagnosticEvent): void {
    const text = message.trimEnd();
    if (!text || (severity as string) === "debug") return;
    const subject = !urn || urn.includes("::pulumi:pulumi:Stack::") ? "" : `${nameOf(urn)}: `;

    if (severity === "error") this.onError(urn, text);
    else if (severity === "warning") this.screen.once(`warning: ${subject}${text}`);
    else if (!isOwn(urn)) this.screen.line(subject + text);
    else if (urn.includes("$command:remote:")) this.onScriptLine(urn, text);
    else if (ephemeral) this.onProgress(urn, text);
    // The changes name a new image too.
    else if (/^services\.\S+: will build /.test(text)) return;
    else {
      this.running.delete(urn);
      // The heading of a release's changes names no stack, because Pulumi's own display does.
      this.screen.once(text.includes("\n") ? `${nameOf(urn)}: ${text}` : text);
    }
  }

  private onError(urn: string, text: string): void {
    if (this.hasError && /^(update|preview) failed$/.test(text)) return;
    this.hasError = true;

    const [, who, cause] = (isOwn(urn) ? SCRIPT_ERROR.exec(text) : null) ?? [];
    if (cause) this.failing.delete(urn);
    const subject = who ?? (urn.includes("::pulumi:pulumi:Stack::") ? "" : nameOf(urn));
    this.screen.once(`error: ${subject && `${subject}: `}${cause ?? text}`);
  }

  private onScriptLine(urn: string, line: string): void {
    if (SCRIPT_ERROR.test(line) || this.failing.has(urn)) {
      this.failing.set(urn, [...(this.failing.get(urn) ?? []), line]);
      return;
    }

    const text = line.replace(/^stack \S+: /, "");
    const [, who, kind, message] = /^(?:stack )?([^:]+): (warning|note): (.*)/.exec(line) ?? [];
    if (message) this.screen.once(`${kind}: ${who}: ${message}`);
    // A deployment repeats its messages at its end, without the stack's name.
    else if (/^(warning|note): /.test(line)) {
      if (!this.screen.hasShown(line.replace(/^\w+: /, ""))) this.screen.line(line);
    }
    // The progress says the same when it happens.
    else if (text.startsWith("plan: ")) return;
    else {
      this.doing(urn, text);
      if (!isDeployment(urn)) return;
      this.deploying.add(urn);
      this.screen.line(`  ${text}`);
    }
  }

  /** Such a message names a task before its colon, as in "building web: [2/5] COPY". */
  private onProgress(urn: string, text: string): void {
    const task = /^(building|sending) \S+(?=:)/.exec(text)?.[0];
    if (task) this.doing(urn, text);
    this.screen.once(`  ${task ?? text}`);
  }

  private doing(urn: string, text: string): void {
    this.running.delete(urn);
    this.running.set(urn, text);
  }
}
