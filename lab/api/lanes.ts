/** Lanes are named queues. The jobs of one lane run one after another, and different lanes run concurrently. */

/** A set of named job queues, called lanes. A lane uses no memory while it is idle. */
export class Lanes {
  private readonly tails = new Map<string, Promise<unknown>>();

  /** Runs a job after all earlier jobs in the same lane have finished, whether they succeeded or failed. */
  public run<Result>(lane: string, job: () => Promise<Result>): Promise<Result> {
    const before = this.tails.get(lane) ?? Promise.resolve();
    const result = before.then(job, job);
    // A failed job must not block later jobs in the queue. The caller still gets the error through `result`.
    const tail = result
      .catch(() => undefined)
      .finally(() => {
        if (this.tails.get(lane) === tail) this.tails.delete(lane);
      });
    this.tails.set(lane, tail);
    return result;
  }

  /** Resolves when no job is running or queued, including jobs that other jobs added. */
  public async settled(): Promise<void> {
    while (this.tails.size > 0) await Promise.all(this.tails.values());
  }
}
