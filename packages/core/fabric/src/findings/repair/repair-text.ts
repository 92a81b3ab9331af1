import type { FabricIndex } from "../../fabric-index.ts";
import type { ConfigChange } from "../../config-change.ts";
import { renderChanges } from "../../fix/render.ts";
import { objectionsTo } from "./judge-repair.ts";
import { objectionText } from "./objection.ts";

export function repairText(index: FabricIndex, changes: readonly ConfigChange[]): string {
  const objections = objectionsTo(index, changes);
  if (objections.length > 0) return objectionText(objections);
  return renderChanges(index.fabric, changes).join("; ");
}
