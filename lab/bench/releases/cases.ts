/** The releases that the benchmark measures. */
import { RELEASED } from "../../../tests/upgrade/released-program";
import { DEPLOY } from "./packages";
import type { Change } from "./project";

const LAST_RELEASE = String(RELEASED.at(-1));

export interface Case {
  readonly title: string;
  readonly change: Change;
  readonly command: string;
  /** Whether the command needs a terminal, and prompts for a confirmation. */
  readonly prompts?: boolean;
  /** The seconds between the prompt and its answer. @default 0 */
  readonly readingSeconds?: number;
  /** The released commit with which the current code is compared. */
  readonly baseline: string;
}

export const CASES = {
  deploy: {
    title: "`deploy`, a variable",
    change: "variable",
    command: DEPLOY,
    prompts: true,
    baseline: LAST_RELEASE,
  },
  yes: {
    title: "`deploy --yes`, a variable",
    change: "variable",
    command: `${DEPLOY} --yes`,
    baseline: LAST_RELEASE,
  },
  source: {
    title: "`deploy --yes`, a source line",
    change: "source",
    command: `${DEPLOY} --yes`,
    baseline: LAST_RELEASE,
  },
  build: {
    title: "`deploy`, a build of 10 s, an answer after 3 s",
    change: "slow build",
    command: DEPLOY,
    prompts: true,
    readingSeconds: 3,
    baseline: LAST_RELEASE,
  },
  // The preview of 0.8.0 is faster than that of 0.9.0.
  up: {
    title: "`pulumi up --yes`, a variable",
    change: "variable",
    command: "pulumi up --yes",
    baseline: "0.8.0",
  },
  // Docker alone changes the service. The ratio of this case shows the noise of a run.
  docker: {
    title: "`docker service update` over SSH, a variable",
    change: "variable",
    command: '$SSH_TO_MANAGER docker service update --quiet --env-add "REVISION=$NEW_REVISION" shop_web',
    baseline: LAST_RELEASE,
  },
} as const satisfies Record<string, Case>;
