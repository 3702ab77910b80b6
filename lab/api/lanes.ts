/** Lanes are named queues. The jobs of one lane run one after another, and different lanes run concurrently. */

/** A set of lanes. An idle lane takes no memory. */
export class Lanes {
  private readonly tails = new Map<string, Promise<unknown>>();

  /** Runs a job when all earlier jobs of its lane have ended, even if they failed. */
  public run<Result>(lane: string, job: () => Promise<Result>): Promise<Result> {
    const before = this.tails.get(lane) ?? Promise.resolve();
    const result = before.then(job, job);
    // The lane goes on after a failure. The caller of `run` gets the failure through `result`.
    const tail = result
      .catch(() => undefined)
      .finally(() => {
        if (this.tails.get(lane) === tail) this.tails.delete(lane);
      });
    this.tails.set(lane, tail);
    return result;
  }

  /** Resolves when no job runs or waits, including jobs that other jobs started. */
  public async settled(): Promise<void> {
    while (this.tails.size > 0) await Promise.all(this.tails.values());
  }
}
