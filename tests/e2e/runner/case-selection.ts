/** Runs a part of a scenario, on a new cluster or on the one that a failure has left. */

export interface SelectionOptions {
  /** The only case to run. */
  readonly case?: string;
  /** The first step to run. */
  readonly from?: string;
  /** Whether a failure keeps its cluster. */
  readonly keep?: boolean;
}

/** Ends a scenario once the selected part has passed, because the rest may depend on parts that did not run. */
export class SelectionPassed extends Error {}

/** The results of a scenario's setup, by name. */
export type Setup = Record<string, unknown>;

export class Selection {
  public readonly setup: Setup;
  /** The flags that select each part that has failed. */
  public readonly failed: string[] = [];
  /** The flags that select each part that the scenario has come to. */
  public readonly offered: string[] = [];
  /** True on a kept cluster, until the scenario comes to the selected part. */
  public skipsSetup: boolean;

  public constructor(
    public readonly options: SelectionOptions = {},
    kept?: Setup,
  ) {
    this.setup = { ...kept };
    this.skipsSetup = kept !== undefined;
  }

  /** Runs setup that a kept cluster already has, and there returns its earlier result. That must be JSON. */
  public async once<Result>(name: string, setUp: () => Promise<Result>): Promise<Result> {
    if (!this.skipsSetup) this.setup[name] = await setUp();
    return this.setup[name] as Result;
  }

  /** Returns those of some independent cases that are selected. */
  public cases<Case>(cases: Readonly<Record<string, Case>>): [string, Case][] {
    this.offered.push(...Object.keys(cases).map(name => `--case ${name}`));
    const selected = Object.entries(cases).filter(([name]) => name === (this.options.case ?? name));
    if (selected.length > 0) this.skipsSetup = false;
    return selected;
  }

  /** Runs steps in order, from the selected one on. */
  public async runSteps<Step>(
    steps: Readonly<Record<string, Step>>,
    run: (step: Step) => Promise<void>,
  ): Promise<void> {
    const { from } = this.options;
    this.offered.push(...Object.keys(steps).map(name => `--from ${name}`));
    const first = from === undefined ? 0 : Object.keys(steps).indexOf(from);
    if (first < 0 || this.options.case !== undefined) throw this.notFound();

    this.skipsSetup = false;
    for (const [name, step] of Object.entries(steps).slice(first))
      await run(step).catch((error: unknown) => {
        this.failed.push(`--from ${name}`);
        throw error;
      });
    if (from !== undefined) throw new SelectionPassed();
  }

  public notFound(): Error {
    return new Error(`this scenario has no such case or step. It has: ${this.offered.join(", ") || "none"}`);
  }
}
