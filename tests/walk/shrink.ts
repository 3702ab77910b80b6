/**
 * Looks for a shorter list that still fails: it tries the last items alone, and then leaves out ever smaller parts. The last
 * item, at which the list failed, always stays.
 *
 * @param fails - Tries a list, which may take minutes.
 * @param hasTime - Is called before each try, and returns whether there is time for it.
 */
export async function shrink<Item>(
  items: readonly Item[],
  fails: (items: readonly Item[]) => Promise<boolean>,
  hasTime: () => boolean,
): Promise<readonly Item[]> {
  let shortest = items;
  const tried = new Set<string>();
  const tries = async (candidate: readonly Item[]) => {
    const key = candidate.map(item => items.indexOf(item)).join();
    if (tried.has(key) || !hasTime()) return false;
    tried.add(key);
    if (!(await fails(candidate))) return false;
    shortest = candidate;
    return true;
  };
  for (let length = 1; length < items.length; length *= 2) if (await tries(items.slice(-length))) break;
  for (
    let part = Math.ceil((shortest.length - 1) / 2);
    part >= 1;
    part = part === 1 ? 0 : Math.ceil(part / 2)
  )
    for (let at = 0; at < shortest.length - 1;)
      if (
        !(await tries([
          ...shortest.slice(0, at),
          ...shortest.slice(Math.min(at + part, shortest.length - 1)),
        ]))
      )
        at += part;
  return shortest;
}
