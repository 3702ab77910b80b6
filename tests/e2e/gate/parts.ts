/** Runs the parts of the short gate, and measures each part. */
import { SelectionPassed } from "../runner/case-selection";
import { cpuSecondsOfRun } from "../runner/cpu-time";
import { say } from "../runner/make-world";
import type { World } from "../runner/world";

export class Parts {
  private started = Date.now();

  private constructor(
    private readonly world: World,
    private cpuSeconds: number,
  ) {}

  /** Begins to measure the first part. */
  public static async begin(world: World): Promise<Parts> {
    return new Parts(world, await cpuSecondsOfRun(world.lab.name));
  }

  /** Runs a part that later parts need. A kept cluster has been through such a part already. */
  public async setUp(name: string, act: () => Promise<void>): Promise<void> {
    if (this.world.selection.skipsSetup) return;
    await act();
    await this.end(name);
  }

  /** Runs the parts in order, or only the part that `--case` names. A failure ends the run. */
  public async runEach<Subject>(
    parts: Readonly<Record<string, (subject: Subject) => Promise<void>>>,
    subject: Subject,
  ): Promise<void> {
    const { selection } = this.world;
    const selected = selection.cases(parts);
    for (const [name, act] of selected) {
      await act(subject).catch((error: unknown) => {
        selection.failed.push(`--case ${name}`);
        say(`     ${name}: FAILS`);
        throw error;
      });
      await this.end(name);
    }
    if (selection.options.case && selected.length > 0) throw new SelectionPassed();
  }

  /** Prints the time since the previous part ended, and begins to measure the next part. */
  public async end(name: string): Promise<void> {
    const cpuSeconds = await cpuSecondsOfRun(this.world.lab.name);
    const seconds = (Date.now() - this.started) / 1000;
    say(`     ${name}: ok (${seconds.toFixed(0)} s; CPU: ${(cpuSeconds - this.cpuSeconds).toFixed(0)} s)`);

    this.started = Date.now();
    this.cpuSeconds = cpuSeconds;
  }
}
