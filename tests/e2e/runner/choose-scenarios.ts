/** Chooses the scenarios of a run by their names, their tiers and their topics. */
import { RELEASED, type Version } from "../../upgrade/released-program";
import { FOUND_FAULTS } from "../scenarios/found-faults";
import { type Group, keepOnly, type ListedScenario } from "./scenario";
import { topicsOf } from "./topics";

/** The releases whose upgrades always run: the oldest, the first with backups, and the last. */
const ALWAYS_UPGRADED = new Set([RELEASED[0], "0.6.0", RELEASED.at(-1)]);
const DAY_MS = 86_400_000;

export interface Choice {
  /** Only scenarios whose name has one of these texts. */
  readonly grep?: readonly string[];
  /** No scenario whose name has one of these texts. */
  readonly except?: readonly string[];
  readonly core?: boolean;
  readonly gate?: boolean;
  readonly longGate?: boolean;
  readonly versionRun?: boolean;
  /** Only the random samples, which are left out otherwise. */
  readonly random?: boolean;
  /** Only the upgrades from this release. */
  readonly release?: Version;
  /** Only scenarios that cover one of these files. */
  readonly files?: readonly string[];
}

/** Returns the release whose upgrades run on a day, beside those that always run. */
export function furtherReleaseOn(day: Date): Version | undefined {
  const further = RELEASED.filter(version => !ALWAYS_UPGRADED.has(version));
  return further[Math.floor(day.getTime() / DAY_MS) % further.length];
}

/** Returns the chosen scenarios in their groups. */
export function choose(groups: readonly Group[], choice: Choice): Group[] {
  const { grep = [""], except = [], random = false, release } = choice;
  const topics = choice.files && new Set(choice.files.flatMap(topicsOf));
  const isChosen = (scenario: ListedScenario) =>
    hasAny(scenario.name, grep) &&
    !hasAny(scenario.name, except) &&
    isInTiers(scenario, choice) &&
    (scenario.random ?? false) === random &&
    (release ? scenario.release === release : !scenario.release || ALWAYS_UPGRADED.has(scenario.release)) &&
    (!topics || scenario.topics.some(topic => topics.has(topic)));
  return keepOnly(groups, isChosen);
}

function isInTiers(scenario: ListedScenario, { core, gate, longGate, versionRun }: Choice): boolean {
  const isInLongGate = scenario.gate === "long" || scenario.core === true;
  return (
    (!core || scenario.core === true) &&
    (!gate || scenario.gate === "short") &&
    (!longGate || isInLongGate) &&
    (!versionRun || isInLongGate || hasAny(scenario.name, FOUND_FAULTS))
  );
}

const hasAny = (name: string, texts: readonly string[]) =>
  texts.some(text => name.toLowerCase().includes(text.toLowerCase()));
