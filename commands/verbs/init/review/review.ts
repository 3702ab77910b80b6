/** Lists the development settings of a stack, and applies the changes that the user accepts. */
import type { Draft } from "../draft/draft";
import { OVERRIDE_FILE } from "../draft/override";
import { type Suggestion, titleOf } from "../draft/suggestion";
import { tryToApply } from "../draft/verify";
import { isYes, itemsOf, type Questions, refuse, say, warn } from "../questions";
import { assetFolders } from "./assets";
import { developmentBuilds } from "./builds";
import { dataDeletionWarnings, developmentCommands, developmentMode, suggestImagePorts } from "./commands";
import { copiedSecrets } from "./copied-secrets";
import { dataStoreFiles, imageVolumes } from "./data-stores";
import { missingEnvFiles, missingSigningKeys, uncommittedEnvFiles } from "./env-files";
import { missingCodeWarnings, sourceMounts, staleAssetWarnings } from "./mounts";
import { suggestNewPasswords } from "./passwords";
import { sampleSecrets } from "./samples";
import { privatePorts, profiles, suggestRestartPolicy, tools, unsupportedKeys } from "./services";
import { signingKeys } from "./signing-keys";
import { switches } from "./switches";
import { uploadFolders } from "./uploads";
import { gracePeriods } from "./workers";

/**
 * Each finder yields suggestions, and changes nothing. It gets the draft with the accepted suggestions of
 * the earlier finders.
 */
const FINDERS: readonly ((draft: Draft) => Iterable<Suggestion>)[] = [
  missingEnvFiles,
  profiles,
  tools,
  unsupportedKeys,
  suggestRestartPolicy,
  developmentBuilds,
  developmentCommands,
  suggestImagePorts,
  privatePorts,
  sourceMounts,
  dataStoreFiles,
  imageVolumes,
  uploadFolders,
  assetFolders,
  uncommittedEnvFiles,
  copiedSecrets,
  switches,
  suggestNewPasswords,
  signingKeys,
  missingSigningKeys,
  sampleSecrets,
  gracePeriods,
  // These only warn.
  developmentMode,
  dataDeletionWarnings,
  missingCodeWarnings,
  staleAssetWarnings,
];

export interface Review {
  readonly draft: Draft;
  /** The suggestions that are left to the user. */
  readonly open: readonly Suggestion[];
}

/**
 * Finds a stack's development settings, and applies each suggested change that `accepts` approves. Returns
 * the changed stack as `draft`. `open` lists what is left to the user: warnings, declined changes, and
 * changes with side effects.
 */
export function review(start: Draft, accepts: (suggestion: Suggestion) => boolean): Review {
  const open: Suggestion[] = [];
  let draft = start;

  for (const finder of FINDERS)
    for (const suggestion of finder(draft)) {
      const outcome = suggestion.changes && accepts(suggestion) ? tryToApply(draft, suggestion) : undefined;
      if (!outcome) open.push(suggestion);
      else if ("draft" in outcome) draft = outcome.draft;
      else {
        const fix = `Change this in your own files, because \`init\` would also change ${outcome.unlisted.join(", ")}`;
        open.push({ where: suggestion.where, what: suggestion.what, fix });
      }
    }
  return { draft, open };
}

/**
 * Prints the suggested changes for production, and applies the changes that the user accepts.
 * @param check - Refuses a draft that the user must fix first.
 */
export async function promptForChanges(
  questions: Questions,
  start: Draft,
  check: (draft: Draft) => void,
): Promise<Review> {
  const { applyChanges } = questions.flags;
  const result = review(start, () => applyChanges ?? true);

  printReview(result, start);
  check(result.draft);
  return applyChanges === undefined ? confirmChanges(questions, start, result, check) : result;
}

const proposalsOf = ({ draft }: Review, start: Draft): Suggestion[] =>
  draft.applied.slice(start.applied.length);

/**
 * Prompts until the user accepts the listed changes. If the user leaves changes out, reviews the draft
 * again without them.
 */
async function confirmChanges(
  questions: Questions,
  start: Draft,
  result: Review,
  check: (draft: Draft) => void,
): Promise<Review> {
  const proposals = proposalsOf(result, start);
  if (proposals.length === 0) {
    if (result.open.length > 0 && !(await questions.confirm("Continue with these settings", true)))
      refuse("nothing was written. Change these settings, and run `init` again");
    return result;
  }

  const revised = await questions.prompt({
    text: "Apply these changes? Answer yes, no, or the numbers to leave out",
    byDefault: "yes",
    parse(typed) {
      const isList = /^\d/.test(typed);
      if (!isList && isYes(typed)) return undefined;

      const leftOut = (isList ? itemsOf(typed) : []).map(
        item => proposals[Number(item) - 1] ?? refuse(`${item} is not a number in the list`),
      );
      const declined = [...result.open.filter(({ changes }) => changes), ...leftOut].map(titleOf);
      const next = review(start, suggestion => isList && !declined.includes(titleOf(suggestion)));
      check(next.draft);
      return next;
    },
  });
  if (!revised) return result;

  printReview(revised, start);
  return confirmChanges(questions, start, revised, check);
}

/** Prints the numbered changes since the draft `start`, and then the warnings. */
function printReview(result: Review, start: Draft): void {
  const proposals = proposalsOf(result, start);
  if (proposals.length > 0)
    say(
      `\nDevelopment settings, and their changes in ${start.flags.dir}/${OVERRIDE_FILE} and the stack's configuration:`,
    );

  for (const [i, suggestion] of proposals.entries())
    say(`${String(i + 1).padStart(3)}. ${titleOf(suggestion)}.\n     ${suggestion.fix}.`);

  if (result.open.length > 0) say("\nDevelopment settings that are deployed unless you change them:");
  printWarnings(result.open);
  if (proposals.length + result.open.length > 0) say();
}

/** Prints suggestions as warnings. Suggestions with the same text share one warning. */
export function printWarnings(suggestions: Iterable<Suggestion>): void {
  // Services often share an image or an env file.
  const places = new Map<string, string[]>();
  for (const { where, what, fix, changes } of suggestions) {
    const text = `${what}.\n     ${changes ? "Not applied: " : ""}${fix}.`;
    places.set(text, [...(places.get(text) ?? []), where]);
  }
  for (const [text, where] of places) warn(`${where.join(", ")}: ${text}`);
}

/** Prints what an answer has changed, and returns the changed draft. */
export function printNewChanges(before: Draft, after: Draft): Draft {
  for (const { where, fix } of after.applied.slice(before.applied.length)) say(`  ${where}: ${fix}.`);
  return after;
}
