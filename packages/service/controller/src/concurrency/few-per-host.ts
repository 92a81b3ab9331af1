import type { HostName } from "@trunkline/model";

/** libvirt serves five calls of a connection at a time. With a long queue, the calls at its end would time out. */
const itemsAtOnce = 8;

/** Works on all items, but on only a few of each host at a time. */
export async function fewPerHost<Item>(
  items: readonly Item[],
  hostOf: (item: Item) => HostName,
  work: (item: Item) => Promise<void>,
): Promise<void> {
  const workers = [...Map.groupBy(items, hostOf).values()].flatMap((own) => {
    const queue = own.values();
    return own.slice(0, itemsAtOnce).map(async () => {
      for (const item of queue) await work(item);
    });
  });
  await Promise.all(workers);
}
