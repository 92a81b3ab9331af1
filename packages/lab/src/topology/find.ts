import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { LabError } from "../lab-error.ts";

/** The relative path is the same for source files and built files. */
const TOPOLOGIES = fileURLToPath(new URL("../../../../lab/topologies/", import.meta.url));

export function findTopology(nameOrPath: string): { readonly file: string; readonly name: string } {
  const isPath = nameOrPath.includes("/") || /\.ya?ml$/.test(nameOrPath);
  const file = isPath ? nameOrPath : join(TOPOLOGIES, `${nameOrPath}.yaml`);
  if (existsSync(file)) return { file, name: basename(file).replace(/\.ya?ml$/, "") };
  throw new LabError("lab.not-found", `There is no topology "${nameOrPath}": ${file} does not exist`, {
    hint: "Use the name of a file in lab/topologies without its extension, or the path of a YAML file.",
  });
}
