/** libvirt restores a snapshot or checkpoint only after its parent. */
export function parentsFirst<Item extends { readonly name: string; readonly parent?: string }>(
  items: readonly Item[],
): readonly Item[] {
  const left = new Map(items.map((item) => [item.name, item]));
  const ordered: Item[] = [];
  const add = (name: string): void => {
    const item = left.get(name);
    if (item === undefined) return;
    left.delete(name);
    if (item.parent !== undefined) add(item.parent);
    ordered.push(item);
  };
  for (const { name } of items) add(name);
  return ordered;
}
