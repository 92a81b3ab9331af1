/** The parts of `fabric import config` that other formats do not have. */
import type { Fabric } from "@trunkline/fabric";
import { importConfigs, openTrunksCsv } from "@trunkline/importers";
import type { ConfigImport, OpenTrunk } from "@trunkline/importers";
import { countText, TrunklineError } from "@trunkline/model";
import { note, writeDocumentTo } from "../output/print.ts";
import { readSavedFiles } from "./config-files.ts";

export function importConfigFiles(paths: readonly string[]): ConfigImport {
  const { files, skipped } = readSavedFiles(paths);
  const [first] = skipped;
  if (files.length === 0 && first !== undefined)
    throw new TrunklineError("fabric.import", `${first.name} could not be read: ${first.why}`, {
      hint: "Name a folder with configurations as text files.",
    });
  const result = importConfigs(files);
  return {
    ...result,
    notes: [...skipped.map(({ name, why }) => ({ path: name, message: `is not used: ${why}` })), ...result.notes],
    files: [...result.files, ...skipped.map(({ name, why }) => ({ name, kind: "unused" as const, why }))],
  };
}

/** @param isOutputFree false if standard output has the document. */
export function printOpenTrunks(trunks: readonly OpenTrunk[], fabric: Fabric, isOutputFree: boolean): void {
  // The document of --into may know more cables.
  const linked = new Set(fabric.links.flatMap(({ a, b }) => [a, b].map(({ device, port }) => `${device}/${port}`)));
  const open = trunks.filter(({ device, port }) => !linked.has(`${device}/${port}`));
  if (open.length === 0) return;
  note(
    `${countText(open.length, "trunk")} without a known cable: save the output of "show lldp neighbors detail" beside the configurations, or fill in this CSV and save it there`,
  );
  writeDocumentTo(isOutputFree ? process.stdout : process.stderr, openTrunksCsv(open));
}
