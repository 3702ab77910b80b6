import type { World } from "../e2e/world";
import type { Model } from "./model";

/** One thing that somebody does to a cluster, or to what is asked for. */
export interface Step {
  /** The step in words. It tells the step from the others that a model allows. */
  readonly text: string;
  /** More about how it is done, for who reads along. */
  readonly how?: string;
  /** The model after the step. */
  readonly next: Model;
  /** Does it. What only edits the configuration does nothing. */
  readonly act?: (world: World) => Promise<void>;
}

/** Steps of one kind that make sense now; none if it is not their time. */
export type Kind = (model: Model) => Step[];
