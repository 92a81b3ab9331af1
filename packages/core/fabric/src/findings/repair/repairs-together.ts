/** Combines repairs. Repairs that are safe alone can still create a loop together. */
import type { FabricIndex } from "../../fabric-index.ts";
import type { ConfigChange } from "../../config-change.ts";
import { objectionsTo } from "./judge-repair.ts";
import { objectionText } from "./objection.ts";

export interface RepairsTogether {
  readonly changes: readonly ConfigChange[];
  readonly withheld: readonly string[];
}

export function repairsTogether(index: FabricIndex, repairs: readonly (readonly ConfigChange[])[]): RepairsTogether {
  let changes: readonly ConfigChange[] = [];
  const withheld = new Set<string>();
  for (const repair of repairs) {
    const known = new Set(changes.map((change) => JSON.stringify(change)));
    const more = [...changes, ...repair.filter((change) => !known.has(JSON.stringify(change)))];
    if (more.length === changes.length) continue;
    const objections = objectionsTo(index, more);
    if (objections.length === 0) changes = more;
    else withheld.add(objectionText(objections));
  }
  return { changes, withheld: [...withheld] };
}
