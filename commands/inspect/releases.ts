/** The releases that the swarm has recorded: see nodes-program/src/release/record.py. */
import { printable } from "../../components/common/advice";
import { describeHold, hasHold, ROLE_LABEL, type Rollback } from "../../components/common/rollback";
import { table } from "../common/table";

export interface Summary {
  readonly number: number;
  /** In ISO format. */
  readonly time: string;
  /** Empty without Git. */
  readonly commit: string;
  readonly subject: string;
  /** Whether the checkout had uncommitted changes. */
  readonly dirty: boolean;
  readonly who: string;
}

export interface Release extends Summary, Rollback {
  readonly stack: string;
  readonly live: boolean;
  readonly images: readonly string[];
  /** The URLs that have shown a page, each with whether 400, 403 or 404 is an error there, or a warning. */
  readonly pages?: Readonly<Record<string, boolean>>;
}

const formatTime = ({ time }: Summary): string => `${time.slice(0, 16).replace("T", " ")} UTC`;
const commitOf = ({ commit, dirty }: Summary): string => commit.slice(0, 8) + (dirty ? "+uncommitted" : "");

/** Formats a release's number, time, author and commit as one line. */
export function describeRelease(release: Summary): string {
  const commit = `${commitOf(release)} ${release.subject}`.trim();
  return printable(
    [`release ${release.number}`, formatTime(release), release.who, commit].filter(Boolean).join(", "),
  );
}

/**
 * Formats releases as a table. Adds a paragraph for each live release that has a hold, which means that the
 * release is a rollback and later deployments keep it in place.
 */
export function releaseLines(releases: readonly Release[] = []): string[] {
  if (releases.length === 0) return [];

  const rows = releases.map(release =>
    [
      release.stack,
      `${release.number}${release.live ? (release.partial?.length ? " (live, partial)" : " (live)") : ""}`,
      String(release.restores ?? ""),
      formatTime(release),
      release.who,
      commitOf(release),
      release.subject,
    ].map(printable),
  );
  return [
    table(["STACK", "RELEASE", "RESTORES", "TIME", "BY", "COMMIT", "SUBJECT"], rows),
    "",
    ...releases.flatMap(release =>
      release.live && hasHold(release) ? [rollbackNotice(release.stack, release), ""] : [],
    ),
  ];
}

export const rollbackNotice = (stack: string, rollback: Rollback): string =>
  `${stack} is ${describeHold(stack, rollback)}.`;

/**
 * Returns a problem and its fix if a rollback was partial, which means that it left some services on a later
 * version.
 */
export function partialRollbackProblems(
  stack: string,
  { restores = 0, partial = [] }: Rollback,
): { what: string; todo: string }[] {
  if (partial.length === 0) return [];

  const flags = partial.map(name => `--include ${name}`).join(" ");
  return [
    {
      what: `the rollback of ${stack} to release ${restores} is partial: a later version still runs in ${partial.join(", ")}`,
      todo: `If the old version can read the present data, run \`digitalocean-swarm rollback ${stack} ${flags}\`. For later rollbacks, set the service's label \`${ROLE_LABEL}\` to \`application\` or \`database\``,
    },
  ];
}
