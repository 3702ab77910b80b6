/**
 * Builds the images that the cluster's image store lacks, and sends them.
 *
 * The upload is not a Pulumi resource. It runs before the old deploy Command is deleted, and only if that Command will
 * be replaced.
 */
import { setMaxListeners } from "node:events";

import * as pulumi from "@pulumi/pulumi";

import { ALLOW_ACCESS } from "../../../common/advice";
import { reasonOf, UserError, type ValidationError } from "../../../common/errors";
import { log, logActivity, logMessage } from "../../../common/log";
import { mayBeCluster, type ProgramCluster } from "../../../ssh/access";
import { type Login, NO_CONNECTION, RemoteError } from "../../../ssh/remote-program";
import { surroundings } from "../../../surroundings/surroundings";
import type { Compose } from "../compose/compose";
import { buildAll } from "./build-all";
import type { BuildRun } from "./buildx";
import { buildAndExport, cacheFolder, type ExportedImage } from "./exported";
import { type EarlyStore, Store } from "./store";

const PROGRESS_MS = 2000;

/** Returns the validation errors of a stack with `build.repository: cluster`. */
export function storeErrors(builds: Compose["builds"], cluster?: ProgramCluster): ValidationError[] {
  const errors = Object.entries(builds)
    .filter(([, { platforms }]) => platforms.length > 1)
    .map(([name]) => ({
      path: `services.${name}.build.platforms`,
      reason:
        "the cluster's image store supports only one platform; keep only linux/amd64, or use a registry",
    }));
  const path = "build.repository";
  if (cluster && !cluster.ports.store)
    errors.push({
      path,
      reason: "is `cluster`, but the image store is off. Set `imageStore: true` on the SwarmCluster",
    });
  if (!surroundings().hasSsh())
    errors.push({ path, reason: "`cluster` sends images with `ssh`; install OpenSSH's client" });
  return errors;
}

export class Upload {
  private readonly builds = new Map<BuildRun, Promise<ExportedImage>>();
  private readonly stopper = new AbortController();
  /** The current step of each early build. The step is shown once the release waits for that build. */
  private readonly earlySteps = new Map<BuildRun, string>();
  private isSending = false;

  /** @param changed - Those of the `runs` whose images the last deployment did not have. */
  public constructor(
    private readonly runs: readonly BuildRun[],
    private readonly changed: readonly BuildRun[],
    private readonly errorPrefix: string,
    private readonly parent: pulumi.Resource,
  ) {
    // Each build listens to the signal, and Node.js warns of more than ten listeners.
    setMaxListeners(0, this.stopper.signal);
  }

  /**
   * Starts all image builds in the background while a new stack's droplets boot. A failed build is logged as a warning
   * at once, unless the builds were cancelled, or `send` is already running and will report the failure.
   */
  public startBuilds(): void {
    for (const run of this.runs)
      buildAll(this.errorPrefix, [run], () => this.build(run)).catch((error: unknown) => {
        if (!this.isSending && !this.stopper.signal.aborted)
          void log.warn(
            `${(error as Error).message}\nThe cluster is still being set up. You can fix the build in the meantime`,
            this.parent,
          );
      });
  }

  /**
   * Starts image builds in the background while Pulumi checks the cluster's resources. Failures are ignored here:
   * `send` awaits the same builds later, and reports a failure if the cluster lacks that image.
   */
  public startEarly(): void {
    for (const run of this.changed) {
      this.earlySteps.set(run, "starting");
      this.build(run).catch(() => undefined);
    }
  }

  public stopBuilds(): void {
    this.stopper.abort();
  }

  /** Asks the store in the background which images it lacks. Sends no image. */
  public logInEarly(login: Login): EarlyStore {
    return Store.openEarly(login, this.images);
  }

  /**
   * Builds the images that the cluster's image store lacks, and sends them to the store.
   * @param early - A connection to the same store. If that connection is lost, this method logs in again.
   * @throws UserError if an image cannot be built or sent.
   */
  public async send(login: Login, early?: EarlyStore): Promise<void> {
    this.isSending = true;
    let store: Store | undefined;
    try {
      store = (await early?.resume()) ?? (await Store.open(login, this.images));
      const { missing } = store;
      const runs = this.runs.filter(({ image }) => missing.includes(image));
      for (const run of this.changed) if (!runs.includes(run)) run.onReuse();
      // Start showing the progress of the builds that have run silently in the background.
      for (const run of runs) {
        const step = this.earlySteps.get(run);
        this.earlySteps.delete(run);
        if (step) run.onProgress(step);
      }

      await buildAll(this.errorPrefix, runs, run => this.build(run));
      for (const run of runs) await this.sendImage(store, run);
    } catch (error) {
      if (error instanceof UserError) throw error;

      const isConnectionLost = error instanceof RemoteError && [NO_CONNECTION, null].includes(error.code);
      const advice = store
        ? ". The next `pulumi up` resumes the upload"
        : mayBeCluster(login)
          ? `. ${ALLOW_ACCESS}. Otherwise check that the manager is on`
          : ". Check that the manager is on, and that this machine can reach it over SSH";
      throw new UserError(
        `${this.errorPrefix}: the images could not be sent to ${login.host}, so the stack was not changed: ${reasonOf(error)}${isConnectionLost ? advice : ""}`,
      );
    } finally {
      store?.close();
      this.stopBuilds();
    }
  }

  private get images(): string[] {
    return this.runs.map(({ image }) => image);
  }

  /** Starts an image's build unless the build has already started, and returns the exported image. */
  private build(run: BuildRun): Promise<ExportedImage> {
    const folder = cacheFolder(process.cwd(), pulumi.getStack(), this.errorPrefix, run.service);
    const onProgress = (step: string) => {
      if (this.earlySteps.has(run)) this.earlySteps.set(run, step);
      else run.onProgress(step);
    };
    const building =
      this.builds.get(run) ?? buildAndExport({ ...run, onProgress, signal: this.stopper.signal }, folder);
    this.builds.set(run, building);
    return building;
  }

  /** Sends one built image to the store, and logs the progress. */
  private async sendImage(store: Store, run: BuildRun): Promise<void> {
    let lastLoggedAt = 0;
    const bytes = await store.send(run.image, await this.build(run), (done, total) => {
      if (Date.now() - lastLoggedAt < PROGRESS_MS) return;
      lastLoggedAt = Date.now();
      logActivity(this.parent, `sending ${run.service}`, `${megabytes(done)} of ${megabytes(total)}`);
    });

    logMessage(
      this.parent,
      { kind: "activity", text: `built ${run.service}, and sent ${megabytes(bytes)}` },
      `services.${run.service}.build: built ${run.image}, and sent ${megabytes(bytes)}`,
    );
  }
}

const megabytes = (bytes: number): string => `${(Math.ceil(bytes / 1e5) / 10).toFixed(1)} MB`;
