import type { World } from "../e2e/runner/world";
import type { Model } from "./model";

/** One action on a cluster, or one edit of its configuration. */
export interface Step {
  /** The step in words. The text is unique among the steps that a model allows. */
  readonly text: string;
  /** Details that are printed after the text. */
  readonly how?: string;
  /** The model after the step. */
  readonly next: Model;
  /** Performs the step. A step that only edits the configuration has no `act`. */
  readonly act?: (world: World) => Promise<void>;
}

/** A kind of step: it returns the steps of that kind that the model allows, which may be none. */
export type Kind = (model: Model) => Step[];
