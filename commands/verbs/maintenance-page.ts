/** `maintenance-page`: turns the maintenance page of a stack on or off. See nodes-program/src/cli/maintenance_page.py. */
import { pageIsOn } from "../../components/network/maintenance-page";
import { EXIT_PROBLEM, print, report } from "../common/print";
import { withView } from "../inspect/swarm";
import type { Source } from "../pulumi/cli";
import { clusterToChange } from "../pulumi/current-cluster";
import { Manager } from "../remote/manager";

interface Outcome {
  /** Missing if no page was on, so that there was nothing to turn off. */
  readonly stack?: string;
  /** Whether the proxy has followed the switch. */
  readonly isConfirmed: boolean;
  /** Set if the proxy responds with 503, but cannot load the page's text: the service that serves the text. */
  readonly failingService?: string;
}

/** `maintenance-page`: has any manager switch the page, and prints what visitors get. */
export async function main(
  source: Source,
  state: "on" | "off",
  stackName: string | undefined,
): Promise<void> {
  const request = { action: "maintenance-page", is_on: state === "on", stack: stackName ?? null } as const;
  const { stack, isConfirmed, failingService } = await withView(
    await clusterToChange(source),
    "services",
    (session, { from }) => Manager.request<Outcome>(session, request, from),
  );

  if (stack === undefined) {
    print("No maintenance page is on.\n");
  } else if (!isConfirmed) {
    report(
      `error: the maintenance page of ${stack} is switched ${state}, but the proxy has not confirmed that. The switch takes effect once the proxy works. \`digitalocean-swarm status\` shows what is wrong`,
    );
    process.exitCode = EXIT_PROBLEM;
  } else {
    print(`Done: ${state === "on" ? pageIsOn(stack) : `the maintenance page of ${stack} is off`}.\n`);
  }

  if (failingService)
    report(
      `warning: visitors see an error text in place of the page, because the page's container does not respond. \`docker service ps --no-trunc ${failingService}\` on a manager shows why`,
    );
}
