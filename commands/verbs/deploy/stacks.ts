/** Follows each stack through one run of Pulumi, and words its result. */
import type { EngineEvent } from "@pulumi/pulumi/automation";

import { addStackFlag } from "../../../components/common/advice";
import { announcedStack } from "../../common/print";
import { mapWords } from "./layout";
import { isDeployment, stackNameOf } from "./urns";

const RESULTS = {
  waiting: "not deployed, because the update stopped before this stack",
  started: "the result is unknown. `digitalocean-swarm status` shows what is live",
  unchanged: "unchanged",
  deployed: "deployed",
  failed: "failed",
};
const SERVICE_NAME = /(?<=^\(?)[\w.-]+?(?=(-pre-start-\d+)?('s)?[.,:;)]*$)/;
const STORED_IMAGE = /(?<=^\(?)127\.0\.0\.1:\d+\/([\w./-]+:\w+)(@sha256:\w+)?/;

export class Stack {
  public state: keyof typeof RESULTS = "waiting";
  /** The manager's result, or the beginning of the manager's error. */
  public summary?: string;
  /** The URLs that have responded to this machine. */
  public readonly urls = new Set<string>();
  /** The URLs that only the manager has checked, because Pulumi has ended the program after another failure. */
  public readonly uncheckedUrls = new Set<string>();
  /** The name of each service in the compose file, by its name in the swarm. */
  public readonly services = new Map<string, string>();

  public constructor(public readonly name: string) {}

  public get hasSucceeded(): boolean {
    return this.state === "deployed" || this.state === "unchanged";
  }

  /**
   * Shortens the names in a message: services lose their stack's prefix, and built images lose their registry
   * address and digest.
   */
  public shorten(text: string): string {
    return mapWords(text, word =>
      word.replace(SERVICE_NAME, name => this.services.get(name) ?? name).replace(STORED_IMAGE, "$1"),
    );
  }

  /** Marks the stack as failed, with the first line of the error as its summary. */
  public fail(error: string): void {
    const [first = ""] = error.split("\n");
    this.state = "failed";
    this.summary = first.replace(/:$/, ".");
  }

  /** Returns a sentence with the result of the stack's deployment and its URLs. */
  public result(): string {
    const hasEnded = this.state === "deployed" || this.state === "failed";
    const text = (hasEnded ? this.summary : undefined) ?? addStackFlag(RESULTS[this.state], announcedStack());
    const urls = [...this.urls, ...(this.state === "deployed" ? this.uncheckedUrls : [])].join(" ");
    return text.charAt(0).toUpperCase() + text.slice(1) + (urls && `: ${urls}`);
  }
}

export class Stacks {
  /** The stacks that the program declares, without the ingress's proxy. */
  public readonly applications = new Set<Stack>();
  private readonly byName = new Map<string, Stack>();

  public of(urn: string): Stack | undefined {
    const name = stackNameOf(urn);
    return name === undefined ? undefined : this.getOrCreate(name);
  }

  public declare(name: string): void {
    this.applications.add(this.getOrCreate(name));
  }

  private getOrCreate(name: string): Stack {
    const stack = this.byName.get(name) ?? new Stack(name);
    this.byName.set(name, stack);
    return stack;
  }

  /** Returns what a line about a stack begins with. The only application needs no name. */
  public prefixOf(stack: Stack | undefined): string {
    return !stack || (this.applications.size === 1 && this.applications.has(stack)) ? "" : `${stack.name}: `;
  }

  /** Updates a stack's state when Pulumi starts, finishes or skips its deployment. */
  public onEvent({ resourcePreEvent, resOutputsEvent }: EngineEvent): void {
    const step = (resourcePreEvent ?? resOutputsEvent)?.metadata;
    const stack = step && this.of(step.urn);
    if (!step || !stack || !isDeployment(step.urn)) return;

    if (step.op === "same") stack.state = "unchanged";
    else if (["create", "create-replacement", "update"].includes(step.op))
      stack.state = resOutputsEvent ? "deployed" : "started";
  }
}
