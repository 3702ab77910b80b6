/** The releases that the swarm has recorded: see components/scripts/model/releases.py. */
import { printable } from "../../components/common/advice";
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

export interface Release extends Summary {
  readonly stack: string;
  readonly live: boolean;
  readonly images: readonly string[];
  /** For a rollback: the release that it has restored, and the last one that `pulumi up` had made. */
  readonly restores?: number;
  readonly deployed?: number;
}

const timeOf = ({ time }: Summary): string => `${time.slice(0, 16).replace("T", " ")} UTC`;
const commitOf = ({ commit, dirty }: Summary): string => commit.slice(0, 8) + (dirty ? "+uncommitted" : "");

export function describeRelease(release: Summary): string {
  const commit = `${commitOf(release)} ${release.subject}`.trim();
  return printable(
    [`release ${release.number}`, timeOf(release), release.who, commit].filter(Boolean).join(", "),
  );
}

/** Returns the lines of a table, and a paragraph for each rollback that holds. */
export function releaseLines(releases: readonly Release[] = []): string[] {
  if (releases.length === 0) return [];

  const rows = releases.map(release =>
    [
      release.stack,
      `${release.number}${release.live ? " (live)" : ""}`,
      String(release.restores ?? ""),
      timeOf(release),
      release.who,
      commitOf(release),
      release.subject,
    ].map(printable),
  );
  return [
    table(["STACK", "RELEASE", "RESTORES", "TIME", "BY", "COMMIT", "SUBJECT"], rows),
    "",
    ...releases.flatMap(({ stack, live, restores, deployed }) =>
      live && restores && deployed && restores !== deployed ? [holding(stack, restores, deployed), ""] : [],
    ),
  ];
}

export function holding(stack: string, restores: number, deployed: number): string {
  return `${stack} is rolled back to release ${restores}, until \`pulumi up\` deploys a change of it. \`digitalocean-swarm rollback ${stack} --to ${deployed}\` undoes that.`;
}
