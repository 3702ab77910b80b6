/** Reads the placement constraints of a stack's services. */
import type { Compose } from "./compose/compose";
import { listOf, treeOf } from "./compose/tree";
import type { Hazard } from "./hazard";

/** A constraint that requires a node label. nodes-program/src/model/constraints.py has the whole grammar. */
const NEEDS_LABEL = /^\s*node\.labels\.(?<name>\S+?)\s*==\s*(?<value>.*?)\s*$/i;

/** Returns the constraints in a service's `deploy` section. */
export const constraintsIn = (deploy: unknown): string[] =>
  listOf(treeOf(treeOf(deploy).placement).constraints ?? []).map(String);

/**
 * Returns a hazard for each service that needs a label which this update takes from the last node. The swarm would stop
 * that service, and no deployment of an unchanged stack would notice.
 * @param lost - The result of `lostLabels`.
 */
export function lostLabelHazards({ file }: Compose, lost: readonly string[]): Hazard[] {
  return Object.entries(file.services).flatMap(([key, { deploy }]) =>
    constraintsIn(deploy).flatMap(constraint => {
      const { name = "", value = "" } = NEEDS_LABEL.exec(constraint)?.groups ?? {};
      if (!lost.includes(`${name}==${value.toLowerCase()}`)) return [];

      return {
        rule: "lost-label",
        service: key,
        subject: name,
        isOfCheckout: true,
        wasIn: () => false,
        path: `services.${key}.deploy.placement.constraints`,
        reason: `needs the node label \`${name}: ${value}\`, which this update removes from the last node that has it, so the service would stop. Keep the label in the cluster's \`labels\`, or change the constraint`,
      };
    }),
  );
}
