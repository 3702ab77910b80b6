/** Combines a unit test's own mocks with the outputs that this package's resources need. */
import { AsyncLocalStorage } from "node:async_hooks";

import * as pulumi from "@pulumi/pulumi";

import { READ_STATE } from "../last-state/read";
import { MockCloud } from "./cloud";
import { scriptOutput } from "./scripts";
import { revealed, type Values } from "./values";

/** Your own mocks. They have the form of Pulumi's mocks, but a function may be missing, or return nothing. */
export interface OtherMocks {
  /** Is called for every resource, including the resources of this package. */
  newResource?(
    args: pulumi.runtime.MockResourceArgs,
  ): OptionalResult<Partial<pulumi.runtime.MockResourceResult>>;
  /**
   * Is called for every provider function of your program. It may also answer this package's queries of the account,
   * such as `getVpc`. If it throws for such a query, the query gets its default answer.
   */
  call?(args: pulumi.runtime.MockCallArgs): OptionalResult<object>;
}

// eslint-disable-next-line @typescript-eslint/no-invalid-void-type -- A mock that only records has no `return`.
type OptionalResult<Result> = Result | void | Promise<Result | void>;

const ownQuery = new AsyncLocalStorage<true>();

/** Runs a query of this package, which a test's `call` mock need not know. */
export const asOwnQuery = <Result>(query: () => Result): Result => ownQuery.run(true, query);

const withDefaults = new WeakSet<pulumi.runtime.Mocks>();

/**
 * Returns mocks for `pulumi.runtime.setMocks` that simulate the first deployment of `SwarmCluster`, `SwarmIngress` and
 * `SwarmStack`. The IDs and outputs that your own mocks return take precedence.
 *
 * @example
 * await pulumi.runtime.setMocks(swarmMocks({ newResource: resource => void resources.push(resource) }));
 */
export function swarmMocks(other: OtherMocks = {}): pulumi.runtime.Mocks {
  const cloud = new MockCloud();
  const mocks: pulumi.runtime.Mocks = {
    async newResource(args) {
      const given = (await other.newResource?.(args)) ?? {};
      const inputs = args.inputs as Values;
      // In a preview, a resource that does not exist yet has no ID and no computed outputs.
      const isPending = pulumi.runtime.isDryRun() && !given.id && !args.id;
      if (isPending) return { id: undefined, state: { ...inputs, ...given.state } };

      const plainInputs = revealed(inputs) as Values;
      const { id, outputs } = cloud.create({ ...args, inputs: plainInputs }, given.id);
      const state: Values = { ...outputs, ...inputs, ...given.state };

      // Mocks that give every Command the same `stdout` must not hide the result of a script.
      const result = args.type === "command:remote:Command" ? scriptOutput(plainInputs) : undefined;
      if (result) state.stdout = [result, revealed(state.stdout)].filter(Boolean).join("\n");
      return { id, state };
    },
    async call(args) {
      try {
        return { ...cloud.call(args), ...((await other.call?.(args)) ?? {}) };
      } catch (error) {
        // A strict mock throws for each function that its author has not called.
        if (ownQuery.getStore()) return cloud.call(args);
        throw error;
      }
    },
  };

  withDefaults.add(mocks);
  return mocks;
}

/** Returns a test's mocks with the defaults of {@link swarmMocks}, and with an empty last state. */
export function completeMocks(mocks: pulumi.runtime.Mocks): pulumi.runtime.Mocks {
  const complete = withDefaults.has(mocks) ? mocks : swarmMocks(mocks);
  const withState: pulumi.runtime.Mocks = {
    ...complete,
    call: args => (args.token === READ_STATE ? {} : complete.call(args)),
  };

  withDefaults.add(withState);
  return withState;
}
