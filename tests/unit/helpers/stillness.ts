import { setImmediate as nextTurn } from "node:timers/promises";

/**
 * A detector for the moment when no registration makes progress. It counts turns of the event loop, so the machine's speed does
 * not matter.
 */
export class Stillness {
  private moves = 0;
  private readonly waiting: { readonly name: string; readonly go: (value: undefined) => void }[] = [];

  /** @param order - The order in which the waiting names are released. */
  public constructor(private readonly order: readonly string[]) {}

  public moved(): void {
    this.moves++;
  }

  /** Resolves when no registration has begun or ended for a hundred turns. Each such pause releases one name, in order. */
  public reached(name: string): Promise<undefined> {
    return new Promise(go => {
      if (this.waiting.push({ name, go }) === 1) void this.serve();
    });
  }

  private async serve(): Promise<void> {
    while (this.waiting.length > 0) {
      for (let seen = this.moves, turns = 0; turns < 100; turns++) {
        await nextTurn();
        if (seen !== this.moves) [seen, turns] = [this.moves, 0];
      }
      this.waiting.sort((one, other) => this.order.indexOf(one.name) - this.order.indexOf(other.name));
      this.waiting.shift()?.go(undefined);
    }
  }
}
