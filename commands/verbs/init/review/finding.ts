import type { Draft, View } from "../draft";

/** A setting that does not suit production. Its texts never quote a value that may be secret. */
export interface Finding {
  /** The service or file that has the setting. */
  readonly where: string;
  readonly what: string;
  /** What `apply` does, or else what the user should do. */
  readonly todo: string;
  /** Changes the draft. @param comment - The comment for compose.swarm.yaml. */
  readonly apply?: (comment: string) => void;
  /** Whether `pulumi up` would refuse the stack without the change. */
  readonly isRequired?: boolean;
}

export type Finder = (view: View, draft: Draft) => Iterable<Finding>;
