/** Lists labs without loading the rest of the package, because every CLI command needs this. */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { labRoot } from "./lab-folder.ts";

/** Lists all labs, including incomplete ones. */
export function listLabs(root?: string): readonly string[] {
  const folder = labRoot(root);
  if (!existsSync(folder)) return [];
  return readdirSync(folder).filter((name) => existsSync(join(folder, name, "state.json")));
}
