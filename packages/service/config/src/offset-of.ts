import { isMap, isNode, isScalar } from "yaml";
import type { Document } from "yaml";

/** @returns the position of the nearest parent if the value is missing. Undefined for an empty document. */
export function offsetOf(document: Document, keys: readonly (string | number)[], isKey: boolean): number | undefined {
  const around = isKey ? document.getIn(keys.slice(0, -1), true) : undefined;
  const key = isMap(around)
    ? around.items.find((pair) => isScalar(pair.key) && String(pair.key.value) === keys.at(-1))?.key
    : undefined;
  if (isNode(key)) return key.range?.[0];
  for (let length = keys.length; length > 0; length -= 1) {
    const node = document.getIn(keys.slice(0, length), true);
    if (isNode(node)) return node.range?.[0];
  }
  return document.contents?.range?.[0];
}
