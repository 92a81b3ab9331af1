/** Identifies a store by its place, because an ID inside the file would also be in each restored backup. */
import { hash, randomUUID } from "node:crypto";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { hostname } from "node:os";
import { inMemory } from "./connection.ts";

const machineIdFile = "/etc/machine-id";

export function identityOf(path: string): string {
  if (path === inMemory || !existsSync(path)) return randomUUID();
  const machineId = existsSync(machineIdFile) ? readFileSync(machineIdFile, "utf8") : "";
  // The machine's ID must not leave the machine (machine-id(5)).
  return hash("sha256", JSON.stringify([machineId, hostname(), realpathSync(path)]));
}
