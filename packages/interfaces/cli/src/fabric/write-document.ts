import { existsSync, writeFileSync } from "node:fs";
import { TrunklineError } from "@trunkline/model";

export function writeDocument(path: string, document: string, force = false): void {
  if (existsSync(path) && !force)
    throw new TrunklineError("usage.invalid", `${path} exists`, { hint: "Choose another name, or add --force." });
  writeFileSync(path, document);
}
