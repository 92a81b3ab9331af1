/** libvirt serves five calls per connection at the same time. One stays free for other requests. */
const callsAtOnce = 4;

/** Works on a few items at a time, and returns the results in the order of the items. */
export async function eachOf<Item, Found>(
  items: readonly Item[],
  work: (item: Item) => Promise<readonly Found[]>,
): Promise<readonly Found[]> {
  const found: (readonly Found[])[] = [];
  const waiting = items.entries();
  const next = async (): Promise<void> => {
    for (const [at, item] of waiting) found[at] = await work(item);
  };
  await Promise.all(Array.from({ length: Math.min(callsAtOnce, items.length) }, next));
  return found.flat();
}
