/** Reads the problems that `status` prints, and finds the steps that their advice asks for. */

/** A problem as `status` prints it. */
export interface PrintedProblem {
  readonly what: string;
  readonly advice: string;
}

export type Step =
  | { readonly kind: "reconcile" | "generation" | "deploy" | "wait" }
  | { readonly kind: "command"; readonly words: readonly string[] };

/** The steps of one piece of advice. */
export interface Steps {
  /** The steps that the advice asks for without a condition. */
  readonly plain: readonly Step[];
  /** The steps of the first sentence that has both a condition and a step. */
  readonly conditional: readonly Step[];
}

/** A shell's word that needs no expansion. */
const WORD = /(?:[\w@%+=:,./-]|'[^']*'|"'"|\\')+/g;
const PLACEHOLDER = /^[A-Z]{2,}$/;
const CONDITION = /^(\d\. )?(if|otherwise)\b/i;
/** Such advice applies only once another problem is gone. */
const POSTPONED = /first fix what is reported/i;
/** These commands only show something, so they repair nothing. */
const SHOWS = /\b(nft list|journalctl|digitalocean-swarm logs)\b/;
const NODE = /\b(?:manager|worker)-\d+\b/;

/** Matches each phrase that asks for a step. The last alternative is a command, which may be meant for a node. */
const PHRASE = new RegExp(
  [
    "(?<reconcile>`swarm\\.reconcile` to another value)",
    "(?<generation>`?swarm\\.generation`? by one)",
    "(?<wait>`digitalocean-swarm status` again)",
    "(?<deploy>(?:^|and |then )deploy\\b)",
    "(?<alternative>\\bor (?:run )?)?(?<verb>\\brun )?`(?<line>[^`]+)`(?<place> there| on that node| on \\w+-\\d+)?",
  ].join("|"),
  "gi",
);

/** Returns the list of problems at the end of a report. */
export function problemsIn(report: string): PrintedProblem[] {
  const [, list = ""] = report.split(/^(?:One thing is|\d+ things are) wrong:$/m);
  return [...list.matchAll(/^ {2}(\S.*)((?:\n {4}.*)*)/gm)].map(([, what = "", advice = ""]) => ({
    what,
    advice: advice.trim(),
  }));
}

/** Returns the node that a problem names first. */
export const subjectOf = ({ what }: PrintedProblem): string | undefined => NODE.exec(what)?.[0];

export const problemsText = (problems: readonly PrintedProblem[]): string =>
  problems.map(({ what, advice }) => `${what}\n  ${advice}`).join("\n");

/** Returns the steps that a problem's advice asks for, in their order. */
export function stepsOf(problem: PrintedProblem): Steps {
  if (POSTPONED.test(problem.advice)) return { plain: [], conditional: [] };

  const sentences = problem.advice.match(/(?:\d\. )?(?:`[^`]*`|[^\s`]|(?<![.;]) )+/g) ?? [];
  const stepsIn = (sentence: string) =>
    [...sentence.matchAll(PHRASE)].flatMap(({ groups = {} }) => stepOf(groups, problem) ?? []);

  return {
    plain: sentences.filter(sentence => !CONDITION.test(sentence)).flatMap(stepsIn),
    conditional:
      sentences
        .filter(sentence => CONDITION.test(sentence))
        .map(stepsIn)
        .find(steps => steps.length > 0) ?? [],
  };
}

function stepOf(
  phrase: Readonly<Partial<Record<string, string>>>,
  problem: PrintedProblem,
): Step | undefined {
  const kind = (["reconcile", "generation", "wait", "deploy"] as const).find(name => phrase[name]);
  if (kind) return { kind };

  const { line = "", alternative, verb, place } = phrase;
  if (alternative !== undefined || SHOWS.test(line)) return undefined;
  if (line === "digitalocean-swarm status") return { kind: "wait" };
  if (/^(digitalocean-swarm|pulumi) /.test(line)) {
    const words = wordsOf(line);
    return words && { kind: "command", words };
  }

  const node = place && (NODE.exec(place)?.[0] ?? subjectOf(problem));
  return verb && node ? { kind: "command", words: ["digitalocean-swarm", "ssh", node, line] } : undefined;
}

/** Splits a command line as a shell does. Returns nothing if the line has a placeholder, or needs a real shell. */
function wordsOf(line: string): string[] | undefined {
  const words: readonly string[] = line.match(WORD) ?? [];
  if (words.join(" ") !== line || words.some(word => PLACEHOLDER.test(word))) return undefined;

  return words.map(word =>
    word.replaceAll(/'([^']*)'|"'"|\\'/g, (_, quoted: string | undefined) => quoted ?? "'"),
  );
}
