/** Reports labels that are meant for this package, but have no effect. docs/compose.md lists the labels. */
import { isTypoOf } from "../../../../common/typos";
import { INGRESS_LABELS } from "../../../../network/ingress";
import type { DeployedBefore } from "../../hazard";
import type { Service } from "../table";
import { getOwnProperty, type Tree, treeOf } from "../tree";
import type { TranslationContext } from "./context";
import { JOB_LABEL } from "./lifecycle";

const PREFIX = "digitalocean-swarm.";
const RULE = "ignored-label";
const VOLUME_LABELS = ["backup", "disposable"];
export const SERVICE_LABELS = [
  ...VOLUME_LABELS,
  ...["allow-4xx", "allow-5xx", "allow-old-code", "listens"],
  ...["assets", "ignore-files", "move-files", "unmount"],
  ...["lifecycle", "role"],
];
/** The labels that the translation and the ingress write into a compose file. */
const GENERATED = [JOB_LABEL, ...INGRESS_LABELS];
/** Other tools use these names too. Without the prefix, such a label is meant for this package only if it has one of these values. */
const VALUES_OF_COMMON_NAMES = new Map([
  ["assets", []],
  ["backup", ["pause", "live", "off"]],
  ["lifecycle", ["server", "one-off"]],
  ["role", ["application", "database"]],
]);

/** Returns the comma-separated values of one of this package's labels on a service. */
export function valuesOfLabel({ labels, deploy }: Service, name: string): string[] {
  const value = getOwnProperty({ ...labels, ...deploy?.labels }, PREFIX + name) ?? "";
  return value.split(/[\s,]+/).filter(Boolean);
}

/** Reports the labels in all sections of a translated compose file. */
export function reportLabels(
  file: Readonly<Record<string, Tree>>,
  { warn, addHazard }: TranslationContext,
): void {
  for (const [section, definitions] of Object.entries(file))
    for (const [name, definition] of Object.entries(definitions)) {
      const places = labelsOf(definition);
      const all = { ...places.labels, ...places["deploy.labels"] };

      for (const [place, placed] of Object.entries(places))
        for (const key of Object.keys(placed)) {
          const advice = adviceFor(key, all, section);
          if (!advice) continue;

          const path = `${section}.${name}.${place}.${key}`;
          const reason = `is ignored; ${advice}`;
          // A label without the prefix may be meant for another tool.
          if (SERVICE_LABELS.includes(key)) warn(path, reason);
          else if (section !== "services") addHazard({ rule: RULE, subject: path, path, reason });
          else addHazard({ rule: RULE, service: name, subject: key, path, reason, wasIn: hadLabel(key) });
        }
    }
}

function labelsOf(definition: unknown): Record<"labels" | "deploy.labels", Tree> {
  const { labels, deploy } = treeOf(definition);
  return { labels: treeOf(labels), "deploy.labels": treeOf(treeOf(deploy).labels) };
}

const hadLabel =
  (key: string) =>
  ({ definition }: DeployedBefore): boolean =>
    !definition || Object.values(labelsOf(definition)).some(labels => Object.hasOwn(labels, key));

/**
 * Returns how to correct a label, or `undefined` if the label works or is meant for another tool.
 * @param labels - All labels of the same service or object.
 * @param section - The top-level key, such as `volumes`.
 */
function adviceFor(key: string, labels: Tree, section: string): string | undefined {
  const supported = { services: SERVICE_LABELS, volumes: VOLUME_LABELS }[section] ?? [];
  if (GENERATED.includes(key) || supported.some(name => PREFIX + name === key)) return undefined;

  if (supported.includes(key)) {
    const value = String(labels[key]).trim().toLowerCase();
    const isMeant = VALUES_OF_COMMON_NAMES.get(key)?.includes(value) ?? true;
    return isMeant && !(PREFIX + key in labels) ? `did you mean ${PREFIX}${key}?` : undefined;
  }
  if (SERVICE_LABELS.some(name => PREFIX + name === key))
    return "put this label into a service's `deploy.labels`";

  const similar = supported.map(name => PREFIX + name).filter(label => isTypoOf(key, label));
  // `allow4xx` is also close to `allow-5xx`.
  const digitsOf = (label: string) => label.replaceAll(/\D/g, "");
  const meant = similar.find(label => digitsOf(label) === digitsOf(key)) ?? similar.join(" or ");
  if (meant) return `did you mean ${meant}?`;
  return key.startsWith(PREFIX) ? 'choose one of the "Labels" in docs/compose.md' : undefined;
}
