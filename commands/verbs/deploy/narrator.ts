/** Decides what `deploy` prints for each event of one run of Pulumi. */
import type { DiagnosticEvent, EngineEvent, StepEventMetadata } from "@pulumi/pulumi/automation";

import { briefly } from "../../../components/applications/stack/preview/brief";
import { liveCommitIn } from "../../../components/applications/stack/preview/checkout";
import { addStackFlag } from "../../../components/common/advice";
import { PHRASES } from "../../../components/common/masking";
import {
  addLine,
  formatMessage,
  type Message,
  messagesIn,
  parseMessage,
} from "../../../components/common/messages";
import { announcedStack, announceStack } from "../../common/print";
import type { Listener } from "./engine";
import { ProviderAdvice } from "./provider-advice";
import { RunChanges } from "./run-changes";
import { RunSummary } from "./run-summary";
import type { Screen } from "./screen";
import { Stacks } from "./stacks";
import {
  isDeployment,
  isInIngress,
  isInPackage,
  isProgram,
  isScript,
  nameOf,
  PACKAGE,
  scriptNameOf,
  STACK_COMMAND,
  titleOf,
} from "./urns";

/** The download or the installation of a provider. The SDK's types lack this event. */
interface ProgressEvent {
  readonly id: string;
  readonly message: string;
  readonly received: number;
  readonly total: number;
  readonly done: boolean;
}

const PREVIEW_VERBS: Readonly<Record<string, string>> = {
  create: "creates",
  update: "changes",
  replace: "REPLACES",
  delete: "DELETES",
  "delete-replaced": "DELETES the old",
  import: "imports",
  "import-replacement": "imports",
};
const PROGRESS_VERBS: Readonly<Record<string, string>> = {
  create: "creating",
  "create-replacement": "creating a new",
  update: "changing",
  delete: "deleting",
  "delete-replaced": "deleting the old",
  import: "importing",
  "import-replacement": "importing",
};
const MAX_LISTED_STEPS = 8;
/** A step of a node's first boot with its error: see `relay_progress` in nodes-program/src/shared/host.sh. */
const FIRST_BOOT_ERROR = /^the first boot is still .*: /;
/**
 * These messages of Pulumi have no code, and arrive before the program can log `PHRASES`. So each is recognized
 * by either of two phrases, in case Pulumi masks a word in the other.
 */
const PENDING_OPERATIONS = /\d+ pending operations from|, interrupted while \w+$/m;
const CONFIG_TOO_LARGE = /language executor.* long$|fork\/exec .*: argument list too long/;

const withStackFlag = (text: string): string => addStackFlag(text, announcedStack());
/** Whether a step only runs a script or makes a new key. */
const isScriptOrNewKey = ({ op, urn, type }: StepEventMetadata): boolean =>
  isInPackage(urn) && (type.startsWith("command:") || (type.startsWith("tls:") && op === "create"));

/**
 * Rewrites Pulumi's warning about the pending operations of an interrupted update as short advice. Names the
 * resources that may have been left behind.
 */
function explainPendingOperations(warning: string): string {
  const urns = [...warning.matchAll(/^ {2}\* (.+), interrupted while creating$/gm)]
    .map(([, urn = ""]) => urn)
    // This package's scripts run again, its keys exist only in the state, and it adopts the assignment of an IP.
    .filter(urn => !isInPackage(urn) || !/\$(command|tls):|:ReservedIpAssignment::/.test(urn));

  const search = urns.some(isInPackage)
    ? "Look for such copies with `digitalocean-swarm orphans`, and delete them."
    : "Delete such copies.";
  const advice =
    urns.length > 0
      ? `Your account may have an unused copy of ${urns.map(nameOf).join(", ")}. ${search} Then`
      : "To clear them,";

  return withStackFlag(
    `an interrupted update has left pending operations. ${advice} run \`pulumi refresh --clear-pending-creates\``,
  );
}

/** Prints the events of one run of Pulumi as plain lines. */
export class Narrator implements Listener {
  public hasBegun = false;
  /** Whether Pulumi has planned or started a change of any resource. */
  public hasChanges = false;
  /** Whether Pulumi could not start the program, because the configuration does not fit into a variable. */
  public isConfigTooLarge = false;
  public start = Date.now();
  /** The warning of an outdated checkout, for an update without a preview. It is printed before the first change. */
  public checkoutWarning?: string;
  /** What each running operation is doing, by its URN. The latest is last. */
  private readonly running = new Map<string, string>();
  /** The messages of each script so far, by its URN. */
  private readonly messages = new Map<string, Message[]>();
  private readonly stacks = new Stacks();
  private readonly changes = new RunChanges();
  private readonly providerAdvice = new ProviderAdvice();
  private readonly runSummary: RunSummary;
  private readonly scripts = new Set<string>();
  private readonly replaced = new Set<string>();
  private isNewCluster = false;

  public constructor(
    public readonly screen: Screen,
    private readonly isPreview: boolean,
  ) {
    this.runSummary = new RunSummary(screen, this.stacks);
  }

  /** Passes an event of Pulumi's engine to the handler for its type. */
  public onEvent(event: EngineEvent & { readonly progressEvent?: ProgressEvent }): void {
    this.hasBegun = true;
    this.stacks.onEvent(event);
    this.changes.onEvent(event);
    this.providerAdvice.onEvent(event);

    const { diagnosticEvent, policyEvent, progressEvent, resourcePreEvent, stdoutEvent } = event;
    if (progressEvent) this.onDownload(progressEvent);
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
    if (line.trim() && this.screen.isNew(line.trim())) this.screen.verbatim(line);
  }

  /** Adds a warning of the CLI itself to the summary. */
  public warn(text: string): void {
    this.runSummary.add("", { kind: "warning", text: withStackFlag(text) });
  }

  /** Adds an error of the CLI itself to the summary. */
  public fail(text: string): void {
    this.runSummary.add("", { kind: "error", text: withStackFlag(text) });
  }

  /** Tells the user what Ctrl-C leaves behind, and how to continue. */
  public onInterrupt(): void {
    const isDeploying = [...this.running.keys()].some(urn => isDeployment(urn) && this.messages.has(urn));
    const advice = isDeploying
      ? "The deployment continues on the manager. `digitalocean-swarm rollback` stops that deployment, and the next `digitalocean-swarm deploy` takes it over."
      : this.isPreview
        ? "Nothing was changed."
        : "The resources that Pulumi has created are kept. The next `digitalocean-swarm deploy` finishes the update.";
    this.screen.paragraph(withStackFlag(advice));
  }

  /** Describes the most recently active operation, for the status line. */
  public awaited(): string {
    return [...this.running.values()].at(-1) ?? "running the Pulumi program";
  }

  /**
   * Prints the collected notes, warnings and errors, and then the result of an update.
   * @param status - Pulumi's exit status.
   * @param errors - The errors on Pulumi's stderr.
   */
  public finish(status: number, errors: string): void {
    if (errors) this.runSummary.add("", { kind: "error", text: errors.trim().replace(/^error: /, "") });
    if (status === 0) this.summarizeChanges();

    this.runSummary.printMessages("note");
    this.runSummary.printMessages("warning");
    if (status === 0 || this.isPreview) this.runSummary.printMessages("error");
    if (this.isPreview) return;

    const seconds = Math.round((Date.now() - this.start) / 1000);
    if (status === 0) this.runSummary.printSuccess(seconds, this.changes);
    else this.runSummary.printFailure(seconds);
  }

  /** Prints the closing remarks of a successful run, such as the scripts that an update would run. */
  private summarizeChanges(): void {
    if (this.isPreview && this.scripts.size > 0 && !this.isNewCluster)
      this.screen.line(`runs these steps: ${briefly([...this.scripts], MAX_LISTED_STEPS)}`);
    if (!this.hasChanges) this.screen.once("No resource changes.");
    if (!this.isPreview && this.isNewCluster)
      this.screen.line(withStackFlag("`pulumi stack output` prints the outputs."));
  }

  /** Shows the progress of a provider's download or installation. */
  private onDownload({ id, message, received, total, done }: ProgressEvent): void {
    this.screen.once(`  ${message}`);
    if (done) this.running.delete(id);
    else this.setActivity(id, total > 0 ? `${message}: ${Math.floor((100 * received) / total)} %` : message);
  }

  /**
   * Prints an operation that Pulumi plans or starts on a resource. Most of this package's scripts appear only
   * in the status line.
   */
  private onStep(step: StepEventMetadata): void {
    const { op, urn, type } = step;
    announceStack(urn.split(":")[2] ?? "");
    const verb = (this.isPreview ? PREVIEW_VERBS : PROGRESS_VERBS)[op];
    if (!verb) return;

    if (!this.hasChanges && this.checkoutWarning)
      this.warnOfCheckout("", withStackFlag(this.checkoutWarning));
    this.hasChanges = true;
    this.isNewCluster ||= type === `${PACKAGE}SwarmCluster` && op === "create";
    // Components and providers are not cloud resources, so they are not printed.
    if (!(step.new ?? step.old)?.custom || type.startsWith("pulumi:providers:")) return;

    if (isScriptOrNewKey(step)) {
      // The step runs a script or creates a key. Print only a stack's removal and the proxy's deployment.
      const stackCommand = STACK_COMMAND.exec(urn);
      this.setActivity(urn, stackCommand ? "waiting for the manager" : `running ${scriptNameOf(urn)}`);
      const removedStack = op === "delete" && stackCommand?.groups?.removed;
      if (!stackCommand) this.scripts.add(scriptNameOf(urn));
      else if (removedStack) this.screen.line(`${verb} the stack ${removedStack}`);
      else if (op !== "delete" && isDeployment(urn) && isInIngress(urn))
        this.screen.once("deploys the ingress's proxy");
    } else if (!this.isPreview) {
      this.setActivity(urn, `${verb} ${titleOf(step)}`);
      this.screen.line(`  ${verb} ${titleOf(step)}`);
    } else if (!this.replaced.has(urn)) {
      // In a preview, list the changed properties. A replacement has several steps, but is printed once.
      if (op === "replace") this.replaced.add(urn);
      const keys = op === "replace" ? step.keys : step.diffs;
      this.screen.line(`${verb} ${titleOf(step)}${keys?.length ? `: ${keys.join(", ")}` : ""}`);
    }
  }

  /** Routes a log message of Pulumi by its severity, and by the resource that logged it. */
  private onDiagnostic({ urn = "", message, severity, ephemeral }: DiagnosticEvent): void {
    const text = message.trimEnd();
    if (!text || (severity as string) === "debug") return;

    const parsed = parseMessage(text);
    if (severity === "error") this.onError(urn, text);
    else if (severity === "warning" && text.includes(PHRASES.retry)) this.onRetry(urn);
    else if (severity === "warning") this.onWarning(urn, text);
    else if (parsed.kind === "declared-stack") this.stacks.declare(parsed.text);
    else if (!isInPackage(urn)) this.screen.verbatim(isProgram(urn) ? text : `${nameOf(urn)}: ${text}`);
    else if (isScript(urn)) this.onScriptLine(urn, withStackFlag(text));
    else this.onProgramMessage(urn, parsed, ephemeral);
  }

  /** Drops the errors that a provider has logged for an attempt which Pulumi now repeats. */
  private onRetry(urn: string): void {
    this.runSummary.removeErrorsOf(urn);
    this.screen.line(`  trying ${nameOf(urn)} again`);
  }

  /** Prints a warning of an outdated checkout at once. The CLI and the program may both warn of the same commit. */
  private warnOfCheckout(urn: string, text: string): void {
    if (this.screen.isNew(liveCommitIn(text) ?? text))
      this.runSummary.printMessage(urn, { kind: "warning", text });
  }

  /** Saves the warning of a stack or a script for the summary. Prints any other warning at once. */
  private onWarning(urn: string, text: string): void {
    if (!this.isPreview && liveCommitIn(text)) {
      this.warnOfCheckout(urn, text);
      return;
    }

    const message: Message = {
      kind: "warning",
      text: PENDING_OPERATIONS.test(text) ? explainPendingOperations(text) : text,
    };
    if (this.stacks.of(urn) || isScript(urn)) this.runSummary.add(urn, message);
    // Such a warning may say why the update hangs, for example because a host does not respond.
    else this.runSummary.printMessage(urn, message);
  }

  /**
   * Saves an error for the summary. For a failed script, saves only the error messages in the script's
   * output.
   */
  private onError(urn: string, text: string): void {
    this.isConfigTooLarge ||= isProgram(urn) && CONFIG_TOO_LARGE.test(text);
    if (this.isConfigTooLarge) return;

    // The provider's error has the script's command line and all of its output.
    const errors = isScript(urn)
      ? messagesIn(withStackFlag(text)).filter(({ kind }) => kind === "error")
      : [];
    if (errors.length === 0)
      this.runSummary.add(urn, { kind: "error", text: this.providerAdvice.addTo(urn, text) });
    else this.runSummary.removeErrorsOf(urn, errors);
    for (const error of errors) this.onScriptError(urn, error);
  }

  private onScriptError(urn: string, error: Message): void {
    this.runSummary.add(urn, error);
    this.stacks.of(urn)?.fail(error.text);
  }

  /**
   * Handles a line of output from a script on a node. Shows progress at once, and saves notes, warnings,
   * errors and the result for the summary.
   */
  private onScriptLine(urn: string, line: string): void {
    const messages = this.messages.get(urn) ?? [];
    this.messages.set(urn, messages);
    // `message` is undefined if the line continues the previous message.
    const message = addLine(messages, line);
    const stack = this.stacks.of(urn);
    const continuesProgress = !message && messages.at(-1)?.kind === "progress";
    if (continuesProgress && isDeployment(urn))
      this.screen.verbatim(`  ${this.stacks.prefixOf(stack)}${line}`);
    // Skip planned changes, because a progress message reports each change when it happens.
    if (!message || message.kind === "plan") return;

    // A terminal cuts the status line before the error.
    if (FIRST_BOOT_ERROR.test(message.text)) this.screen.once(`  ${line}`);

    if (message.kind === "error" && message.source) this.onScriptError(urn, message);
    else if (message.kind === "note" || message.kind === "warning") this.runSummary.add(urn, message);
    else if (!stack || !isDeployment(urn)) this.setActivity(urn, line);
    else if (message.kind === "result") stack.summary = message.text;
    else {
      const text = message.source?.startsWith("stack ") ? stack.shorten(message.text) : line;
      this.setActivity(urn, text);
      this.screen.line(`  ${this.stacks.prefixOf(stack)}${text}`);
    }
  }

  /**
   * Handles a message that this package's Pulumi program has logged. Stores a stack's services and URLs, and
   * prints changes and progress.
   */
  private onProgramMessage(urn: string, message: Message, isEphemeral = false): void {
    const { source = "", kind, text } = message;
    const stack = this.stacks.of(urn);
    const prefix = this.stacks.prefixOf(stack);

    if (kind === "services")
      for (const name of text.split(" ")) stack?.services.set(`${source}_${name}`, name);
    else if (kind === "url") stack?.urls.add(text);
    else if (kind === "note") this.runSummary.add(urn, message);
    else if (kind === "unchecked-url") stack?.uncheckedUrls.add(text);
    else if (kind === "checked-stack") stack?.uncheckedUrls.clear();
    else if (kind === "changes") this.screen.once(`${nameOf(urn)}: ${text}`);
    else if (kind === "activity") {
      // The text is `ACTIVITY: DETAILS` while the activity runs, and only `ACTIVITY` otherwise.
      const [activity = "", details] = text.split(": ");
      if (details) this.setActivity(urn, text);
      else this.running.delete(urn);
      this.screen.once(`  ${prefix}${activity}`);
    } else if (kind !== "plan")
      this.screen.once(`${isEphemeral ? "  " : ""}${prefix}${formatMessage(message)}`);
  }

  /** Sets what a resource is doing, and makes that text the next status line. */
  private setActivity(urn: string, text: string): void {
    this.running.delete(urn);
    this.running.set(urn, this.stacks.prefixOf(this.stacks.of(urn)) + text);
  }
}
