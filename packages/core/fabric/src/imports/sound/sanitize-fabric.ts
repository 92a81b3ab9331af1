/**
 * Ensures that an imported fabric follows the rules of fabric.ts and document/. Each step removes or changes as little
 * as possible and adds a note. Valid fabrics stay unchanged.
 */
import type { Fabric } from "../../fabric.ts";
import { noteList, sortedFabric } from "../import-result.ts";
import type { ImportResult, NoteList } from "../import-result.ts";
import { withAddressesInPlace } from "./addresses-in-place.ts";
import { withCleanNames } from "./clean-names.ts";
import { withOneSegmentANumber } from "./one-segment-a-number.ts";
import { withValidCabling } from "./plugs.ts";

export function sanitizeFabric(fabric: Fabric, notes: NoteList, preferred: ReadonlySet<string> = new Set()): Fabric {
  const named = withCleanNames(fabric, notes);
  const numbered = withOneSegmentANumber(named, preferred, notes);
  return withAddressesInPlace(withValidCabling(numbered, notes), notes);
}

export function sanitizedImport(fabric: Fabric): ImportResult {
  const notes = noteList();
  return { fabric: sortedFabric(sanitizeFabric(fabric, notes)), notes: notes.sorted() };
}
