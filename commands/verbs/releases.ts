/** `releases`: lists who has released which commit. */
import { type Json, show } from "../common/print";
import { releaseLines } from "../inspect/releases";
import { withView } from "../inspect/swarm";
import type { Source } from "../pulumi/cli";
import { currentCluster } from "../pulumi/current-cluster";

const NONE = "No release is recorded yet. The next deployment that changes a stack records a release.\n";

/** `releases`: prints the release history of all stacks. */
export async function main(source: Source, options: Json): Promise<void> {
  const releases = await withView(await currentCluster(source), "releases", (_, view) =>
    Promise.resolve(view.releases),
  );
  show(options, releases, () => releaseLines(releases).join("\n") || NONE);
}
