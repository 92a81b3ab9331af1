import type { FabricIndex } from "../../fabric-index.ts";
import type { ConfigChange } from "../../config-change.ts";
import { renderChanges } from "../../fix/render.ts";
import { tunnelAdvice } from "../gaps.ts";
import { objectionsTo } from "./judge-repair.ts";
import { objectionText } from "./objection.ts";

/** @param changes empty for a gap in a tunnel, which has no commands. */
export function repairText(index: FabricIndex, changes: readonly ConfigChange[]): string {
  if (changes.length === 0) return tunnelAdvice;
  const objections = objectionsTo(index, changes);
  if (objections.length > 0) return objectionText(objections);
  return renderChanges(index.fabric, changes).join("; ");
}
