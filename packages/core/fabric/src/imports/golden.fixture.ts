/** Functions for the tests of all imports. */
import { parseFabricDocument } from "../document/parse.ts";
import { writeFabricDocument } from "../document/write.ts";
import type { Fabric } from "../fabric.ts";
import { sortedFabric } from "./import-result.ts";

/** Writes the fabric as a document and parses the document, which checks all rules for fabrics. */
export function throughDocument(fabric: Fabric): Fabric {
  return sortedFabric(parseFabricDocument(writeFabricDocument(fabric), "fabric.yaml"));
}

/** Reverses every list and mapping, which must not change the result of an import. */
export function reversed(data: unknown): unknown {
  if (Array.isArray(data)) return data.map(reversed).toReversed();
  if (typeof data !== "object" || data === null) return data;
  return Object.fromEntries(
    Object.entries(data)
      .map(([key, value]) => [key, reversed(value)] as const)
      .toReversed(),
  );
}
