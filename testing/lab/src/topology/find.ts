import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { LabError } from "../lab-error.ts";

/** The relative path is the same for source files and built files. */
const TOPOLOGIES = fileURLToPath(new URL("../../topologies/", import.meta.url));

/** Finds a file, or a bundled topology by NAME or `lab/topologies/NAME.yaml`. */
export function findTopology(nameOrPath: string): { readonly file: string; readonly name: string } {
  const isPath = nameOrPath.includes("/") || /\.ya?ml$/.test(nameOrPath);
  const path = existsSync(nameOrPath)
    ? nameOrPath
    : nameOrPath.replace(/^(?:\.\/)?lab\/topologies\//, () => TOPOLOGIES);
  const file = isPath ? path : join(TOPOLOGIES, `${nameOrPath}.yaml`);
  if (existsSync(file)) return { file, name: basename(file).replace(/\.ya?ml$/, "") };
  throw new LabError("lab.not-found", `There is no topology "${nameOrPath}": ${file} does not exist`, {
    hint: "Use the name of a file in testing/lab/topologies without its extension, or the path of a YAML file.",
  });
}
