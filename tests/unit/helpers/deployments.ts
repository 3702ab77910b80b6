/** Deploys the stack `shop` from a temporary folder under mocks, and gives each run the state of an earlier run. */
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { SwarmCluster, type SwarmClusterArgs, SwarmStack, type SwarmStackArgs } from "../../../components";
import * as buildx from "../../../components/applications/stack/build/buildx";
import { COMPLETE_LIST } from "../../../components/applications/stack/hazard";
import * as errors from "../../../components/common/errors";
import { commitAll, gitIn } from "../../checkout";
import { CLUSTER, ONE_NODE } from "./cluster";
import { type Contents, save } from "./compose/folder";
import { quiet, type Recording, startRecording } from "./mocks";
import { after } from "./next-up";

export interface Run extends Recording {
  /** The error, if the run was refused. `state` is then that of the last run. */
  readonly refusal?: string;
  /** The services whose images the run has built. */
  readonly built: string[];
  /** What each of those builds was given. */
  readonly builds: Omit<buildx.BuildRun, "onReuse">[];
}

export interface RunOptions {
  readonly last?: Recording;
  readonly args?: Partial<SwarmStackArgs>;
  /** Puts a cluster with these arguments into the program. */
  readonly cluster?: Partial<SwarmClusterArgs>;
  readonly preview?: boolean;
  /** Deploys only the cluster. */
  readonly withoutStack?: boolean;
  /** The names of further stacks, each with one harmless service. */
  readonly others?: readonly string[];
  /** The images that the registry already has. */
  readonly pushed?: readonly string[];
  /** Whether each base image has `ONBUILD`. The registries do not answer for any other image. */
  readonly onbuild?: Readonly<Record<string, boolean>>;
}

const START = process.cwd();
const { raise } = errors;

/** Runs each test of the file in a new Git repository. */
export function useCheckout(): void {
  beforeEach(() => {
    process.chdir(realpathSync(mkdtempSync(path.join(tmpdir(), "deployments-"))));
    gitIn(process.cwd(), "init");
  });
  afterEach(() => {
    jest.restoreAllMocks();
    const folder = process.cwd();
    process.chdir(START);
    rmSync(folder, { recursive: true });
  });
}

/** Writes files, and commits all that `.gitignore` allows. */
export function commit(files: Contents): void {
  commitAll(save(process.cwd(), files), "Edit");
}

export async function deployShop({
  last,
  args,
  cluster,
  preview,
  withoutStack,
  others = [],
  pushed = [],
  onbuild = {},
}: RunOptions = {}): Promise<Run> {
  const world = await startRecording({ preview, answers: last && after(last) });
  const built: string[] = [];
  const builds: Run["builds"] = [];
  jest.spyOn(buildx, "whyNoBuildx").mockResolvedValue(undefined);
  jest.spyOn(buildx, "isDockerStopped").mockReturnValue(false);
  jest.spyOn(buildx, "isPushed").mockImplementation(image => Promise.resolve(pushed.includes(image)));
  jest.spyOn(buildx, "updateLocalCopy").mockResolvedValue(true);
  jest.spyOn(buildx, "hasLocalOnbuild").mockResolvedValue(undefined);
  jest.spyOn(buildx, "hasRemoteOnbuild").mockImplementation(image => Promise.resolve(onbuild[image]));
  jest.spyOn(buildx, "runBuild").mockImplementation(run => {
    built.push(run.service);
    builds.push(run);
    return Promise.resolve();
  });

  // A rejected Output would fail the test, so the first refusal is noted, and what follows it is discarded.
  let refused: Partial<Run> | undefined;
  jest.spyOn(errors, "raise").mockImplementation((...given) => {
    try {
      raise(...given);
    } catch (error) {
      refused ??= { refusal: (error as Error).message, built: [...built], state: last?.state ?? {} };
    }
  });

  const access = cluster
    ? new SwarmCluster("demo", { ...CLUSTER, ...ONE_NODE, ...cluster }).access
    : { host: "127.0.0.1", privateKey: "KEY" };
  if (!withoutStack) new SwarmStack("shop", { cluster: access, compose: "compose.yaml", ...args });
  for (const name of others)
    new SwarmStack(name, { cluster: access, compose: '{"services":{"web":{"image":"i"}}}' });
  await quiet();
  return { ...world, built, builds, ...refused };
}

/** Returns the state after a deployment has failed on the manager, which removes its Command. */
export function failed(run: Recording): Recording {
  const kept = Object.entries(run.state).filter(([urn]) => !urn.endsWith("-stack-deploy"));
  return { ...run, state: Object.fromEntries(kept) };
}

/** Returns the state as version 0.12.0 writes it, without any record of hazards. */
export function unrecorded(run: Recording): Recording {
  const strip = (stdin: string) =>
    JSON.stringify(
      JSON.parse(stdin, (key, value: unknown) =>
        ["hazards", "earlier_hazards", "accepted", "env_sources"].includes(key) ? undefined : value,
      ),
    );
  return withInputs(run, strip);
}

/** Returns the state as version 0.13.0 leaves it, which has recognized none of the run's hazards. */
export function withFormerRules(run: Recording): Recording {
  const strip = (stdin: string) =>
    JSON.stringify(
      JSON.parse(stdin, (_, value: unknown) =>
        Array.isArray(value) && value.includes(COMPLETE_LIST) ? [] : value,
      ),
    );
  return withInputs(run, strip);
}

export function withInputs(run: Recording, change: (stdin: string) => string): Recording {
  const state = Object.entries(run.state).map(([urn, { outputs }]) =>
    /-stack-(deploy|mounts)$/.test(urn)
      ? ([urn, { outputs: { ...outputs, stdin: change(String(outputs.stdin)) } }] as const)
      : ([urn, { outputs }] as const),
  );
  return { ...run, state: Object.fromEntries(state) };
}

/** Returns the state after the deployment of `shop` has not begun, as after a failed build. */
export function withoutShop(run: Recording): Recording {
  const kept = Object.entries(run.state).filter(([urn]) => !urn.includes("::shop-stack-"));
  return { ...run, state: Object.fromEntries(kept) };
}
