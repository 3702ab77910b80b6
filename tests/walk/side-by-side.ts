/**
 * Hands each worker the next item when it is done with one. If `act` returns `false` or throws, no further item is started,
 * but those in progress are finished.
 */
export async function sideBySide<Item, Worker>(
  items: readonly Item[],
  workers: readonly Worker[],
  act: (item: Item, worker: Worker) => Promise<boolean>,
): Promise<void> {
  const left = [...items];
  const ends = await Promise.allSettled(
    workers.map(async worker => {
      for (let item = left.shift(); item !== undefined; item = left.shift()) {
        let goesOn = false;
        try {
          goesOn = await act(item, worker);
        } finally {
          if (!goesOn) left.length = 0;
        }
      }
    }),
  );
  for (const end of ends) if (end.status === "rejected") throw end.reason;
}
