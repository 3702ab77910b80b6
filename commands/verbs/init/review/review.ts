/** Lists the development settings of a stack, and applies the changes that the user accepts. */
import type { Draft } from "../draft";
import { OVERRIDE_FILE } from "../override";
import { itemsOf, type Questions, refuse, say, warn, yesOrNo } from "../questions";
import { developmentBuilds, developmentCode, developmentCommands, movedPorts } from "./commands";
import { localEnvFiles } from "./env-files";
import type { Finder, Finding } from "./finding";
import { frozenAssets, missingCode, missingVolumes, sourceMounts } from "./mounts";
import { localServerNames, privatePorts, profiles, tools, unsupportedKeys } from "./services";
import { localValues, signingKeys, switches } from "./values";

/** Each finder sees the changes of those before it. */
const FINDERS: readonly Finder[] = [
  profiles,
  tools,
  unsupportedKeys,
  developmentBuilds,
  developmentCommands,
  movedPorts,
  privatePorts,
  localEnvFiles,
  switches,
  signingKeys,
  sourceMounts,
  missingCode,
  missingVolumes,
  frozenAssets,
  localServerNames,
  developmentCode,
  localValues,
];

export interface Review {
  readonly draft: Draft;
  readonly applied: readonly Finding[];
  /** The findings that are left to the user. */
  readonly open: readonly Finding[];
}

const titleOf = ({ where, what }: Finding): string => `${where}: ${what}`;

function review(draft: Draft, accepts: (finding: Finding) => boolean): Review {
  const [applied, open]: [Finding[], Finding[]] = [[], []];
  let view = draft.read();
  for (const finder of FINDERS) {
    const before = applied.length;
    for (const finding of [...finder(view, draft)])
      if (finding.apply && accepts(finding)) {
        finding.apply(`${titleOf(finding)}.`);
        applied.push(finding);
      } else open.push(finding);
    if (applied.length > before) view = draft.read();
  }
  return { draft, applied, open };
}

/**
 * Without a terminal and without a flag, only the required changes are applied.
 * @param check - Refuses a draft that the user must fix first.
 */
export async function askChanges(
  questions: Questions,
  newDraft: () => Draft,
  check: (draft: Draft) => void,
): Promise<Review> {
  const { applyChanges, dir } = questions.flags;
  const asks = questions.isInteractive && applyChanges === undefined;
  const declined = new Set<string>();
  let result = review(newDraft(), ({ isRequired = false }) => applyChanges ?? (asks || isRequired));
  print(result, dir);
  if (!asks && applyChanges === undefined && result.open.some(({ apply }) => apply))
    say("To have `init` make the changes that were not applied, add --apply-changes.");
  check(result.draft);
  while (asks && result.applied.length > 0) {
    const answer = await questions.ask({
      text: "Apply these changes? Answer yes, no, or the numbers to leave out",
      byDefault: "yes",
      parse(typed) {
        const isList = /^\d/.test(typed);
        if (!isList && yesOrNo(typed) === "yes") return "yes";
        const titles = (isList ? itemsOf(typed) : []).map(item =>
          titleOf(result.applied[Number(item) - 1] ?? refuse(`${item} is not a number of the list`)),
        );
        const next = review(
          newDraft(),
          finding => isList && ![...declined, ...titles].includes(titleOf(finding)),
        );
        check(next.draft);
        titles.forEach(title => declined.add(title));
        result = next;
        return "no";
      },
    });
    if (answer === "yes") return result;
    print(result, dir);
  }
  if (asks && result.open.length > 0) {
    const answer = await questions.ask({
      text: "Continue with these settings",
      byDefault: "yes",
      parse: yesOrNo,
    });
    if (answer === "no") refuse("nothing was written. Change these settings, and run `init` again");
  }
  return result;
}

function print({ applied, open }: Review, dir: string): void {
  if (applied.length > 0)
    say(
      `\nDevelopment settings, and their changes in ${dir}/${OVERRIDE_FILE} and the stack's configuration:`,
    );
  for (const [i, finding] of applied.entries())
    say(`${String(i + 1).padStart(3)}. ${titleOf(finding)}.\n     ${finding.todo}.`);
  if (open.length > 0) say("\nDevelopment settings that are deployed unless you change them:");
  // Services often share an image or an env file.
  const places = new Map<string, string[]>();
  for (const { where, what, todo, apply } of open) {
    const text = `${what}.\n     ${apply ? "Not applied: " : ""}${todo}.`;
    places.set(text, [...(places.get(text) ?? []), where]);
  }
  for (const [text, where] of places) warn(`${where.join(", ")}: ${text}`);
  if (applied.length + open.length > 0) say();
}
