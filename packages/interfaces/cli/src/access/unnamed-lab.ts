/** A command uses a lab that nobody has named only if it says so, and only if no other controller works on that lab. */
import { labFolder } from "@trunkline/lab";
import { TrunklineError } from "@trunkline/model";
import { note } from "../output/note.ts";
import { announced } from "./announced.ts";

/** The controller of a lab announces itself here too, whichever state folder it has. */
export const controllerFolderOf = (lab: string): string => labFolder(undefined, lab);

/** @throws inventory.missing if a controller with another state folder works on the lab. */
export function joinUnnamedLab(lab: string, stateFolder: string): void {
  const other = announced(controllerFolderOf(lab));
  if (other === undefined || other.pid === announced(stateFolder)?.pid)
    return note(`Using the lab ${lab}, because no hosts were added. To omit this note, add --lab ${lab}.`);
  throw new TrunklineError("inventory.missing", `the lab ${lab} has another controller at ${other.url}`, {
    hint: `Use that controller with --server ${other.url}, or add your own hosts with: trunkline host add`,
    details: { lab },
  });
}
