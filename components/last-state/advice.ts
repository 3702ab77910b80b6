/**
 * Prints advice that needs no action only when its subject changes.
 *
 * The text names its subject, so another subject gives another text. A component registers the hashes of its present
 * advice as the output `advice`, and the next run skips those texts. A preview stores nothing, so the advice is shown
 * until an update has finished the component.
 */
import { createHash } from "node:crypto";

import type * as pulumi from "@pulumi/pulumi";

import { log } from "../common/log";
import { known, oncePerRun } from "../common/run";
import { lastStateOfResource } from "./components";

const hashesByComponent = oncePerRun(() => new Map<pulumi.Resource, Set<string>>());

const hashOf = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 16);

/** Logs those texts that the component's last update did not have. */
export async function advise(
  component: pulumi.Resource,
  severity: "info" | "warn",
  texts: readonly string[],
): Promise<void> {
  if (texts.length === 0) return;
  hashesByComponent().set(component, new Set([...adviceOf(component), ...texts.map(hashOf)]));

  const [state, urn = ""] = await Promise.all([lastStateOfResource(component), known(component.urn)]);
  const { advice: given } = state.outputsOf<{ advice: unknown }>(urn);
  for (const text of texts)
    if (!Array.isArray(given) || !given.includes(hashOf(text))) void log[severity](text, component);
}

/** Returns the value for a component's output `advice`. Advice that is given later is repeated in the next run. */
export function adviceOf(component: pulumi.Resource): string[] {
  return [...(hashesByComponent().get(component) ?? [])].sort();
}
