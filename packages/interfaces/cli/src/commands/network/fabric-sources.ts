import { diffFabric, mergeFabrics, withPortHints, writeFabricDocument } from "@trunkline/fabric";
import type { Difference, Fabric, ImportResult, Observation } from "@trunkline/fabric";
import type { ConfigImport } from "@trunkline/importers";
import { TrunklineError } from "@trunkline/model";
import type { Command } from "commander";
import { withClient } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import type { GlobalOptions } from "../../context.ts";
import { importConfigFiles, printOpenTrunks } from "../../fabric/import-configs.ts";
import { importFile, observationsIn } from "../../fabric/import-file.ts";
import { readFabricFile } from "../../fabric/open-fabric.ts";
import type { FabricOptions } from "../../fabric/open-fabric.ts";
import { writeDocument } from "../../fabric/write-document.ts";
import { exitCode, note, printJson, printText, writeDocumentTo } from "../../output/print.ts";
import type { Lines } from "../../output/lines.ts";

interface DiffOptions extends FabricOptions {
  readonly pcap?: string;
  readonly at?: string;
  readonly seconds?: string;
}

interface ImportOptions extends GlobalOptions {
  readonly at?: string;
  readonly vmotion?: string;
  readonly into?: string;
  readonly out?: string;
  readonly force?: boolean;
}

export function addFabricSourceCommands(fabric: Command): void {
  fabric
    .command("diff")
    .option("--file <document>", "use this fabric document")
    .option("--pcap <file>", "compare with a packet capture (pcap or pcapng)")
    .option("--at <device/port>", "device and port where the capture was taken")
    .option("--seconds <n>", "seconds for which hosts listen for LLDP, at most 60", "0")
    .description("compare the fabric document with the real network; exit code 1 if they definitely differ")
    .action(async (_: unknown, command: Command) => {
      await diff(command.optsWithGlobals<DiffOptions>());
    });
  fabric
    .command("import")
    .argument("<config|rvtools|netlab|containerlab|netbox|pcap|lldpcli>", "format")
    .argument("<files...>", "files of that format; for config and rvtools also folders")
    .option("--at <device/port>", "device and port where the capture was taken; for lldpcli only the device")
    .option("--vmotion <port-group>", "for rvtools: the port group of vMotion; default: guessed from the names")
    .option("--into <document>", "merge into this document")
    .option("--out <document>", "output file")
    .option("--force", "overwrite an existing file")
    .description("create a fabric document from the data of other tools")
    .action(async (format: string, files: readonly string[], _: unknown, command: Command) => {
      await importFrom(format, files, command.optsWithGlobals<ImportOptions>());
    });
}

async function diff(options: DiffOptions): Promise<void> {
  const { document, observations } = await bothSides(options);
  const differences = diffFabric(document, observations);
  if (options.json === true) printJson({ differences });
  else
    printText(
      differences.length === 0 ? "the document matches the visible part of the network" : differenceLines(differences),
    );
  process.exitCode = differences.some(({ certainty }) => certainty === "yes") ? exitCode.failed : exitCode.success;
}

/** Asks the controller only if the options do not name both a document and a capture. */
async function bothSides(options: DiffOptions): Promise<{ document: Fabric; observations: readonly Observation[] }> {
  const given = options.file === undefined ? undefined : readFabricFile(options.file);
  const captured = options.pcap === undefined ? undefined : await observationsIn(options.pcap, options.at);
  if (given !== undefined && captured !== undefined) return { document: given, observations: captured };
  const listenMs = secondsOf(options.seconds) * 1000;
  const answer = await withClient(options, { acts: false }, async ({ client }) => {
    return await client.call("fabric.observe", { query: { listenMs } }, { signal: requestTimeout("long") });
  });
  for (const { device, why } of answer.silent) note(`${device} could not be read: ${why}`);
  const document = given ?? answer.document;
  if (document === null)
    throw new TrunklineError("fabric.missing", "there is no fabric document to compare with", {
      hint: "Specify it with --file FILE, or as `fabric` in the inventory.",
    });
  return { document, observations: captured ?? answer.observations };
}

function secondsOf(text = "0"): number {
  if (!/^\d{1,2}$/.test(text) || Number(text) > 60)
    throw new TrunklineError("usage.invalid", `--seconds ${text} is not a whole number from 0 to 60`);
  return Number(text);
}

const differenceLines = (differences: readonly Difference[]): Lines =>
  differences.flatMap(({ kind, message, document, observed, certainty }) => [
    `${certainty === "yes" ? "DIFFERS" : "perhaps"}  ${kind.padEnd(20)} ${message}`,
    `         document: ${document ?? "–"}; network: ${observed}`,
  ]);

async function importFrom(format: string, files: readonly string[], options: ImportOptions): Promise<void> {
  const into = options.into === undefined ? undefined : readFabricFile(options.into);
  const configs = format === "config" ? importConfigFiles(files) : undefined;
  const { fabric, notes } = await imported(format, files, options, into, configs);
  const document = writeFabricDocument(fabric, options.out?.endsWith(".json") === true ? "json" : "yaml");
  for (const { path, message } of notes) note(`${path === "" ? "note" : path}: ${message}`);
  if (options.out !== undefined) writeDocument(options.out, document, options.force);
  if (options.json === true)
    printJson({ document, notes, ...(configs && { files: configs.files, openTrunks: configs.openTrunks }) });
  else if (options.out === undefined) writeDocumentTo(process.stdout, document);
  else
    note(
      `${fabric.devices.length} devices, ${fabric.links.length} links and ${fabric.segments.length} segments written to ${options.out}`,
    );
  if (configs !== undefined && options.json !== true)
    printOpenTrunks(configs.openTrunks, fabric, options.out !== undefined);
}

async function imported(
  format: string,
  files: readonly string[],
  { at, vmotion }: ImportOptions,
  into: Fabric | undefined,
  configs: ConfigImport | undefined,
): Promise<ImportResult> {
  if (format === "rvtools") {
    const { importRvtools } = await import("@trunkline/importers");
    return importRvtools(files, { into, vmotion });
  }
  if (vmotion !== undefined) throw new TrunklineError("usage.invalid", "--vmotion is only for the format rvtools");
  const results =
    configs === undefined
      ? await Promise.all(files.map(async (file) => await importFile(format, file, at, into)))
      : [configs];
  const base = into === undefined ? [] : [{ fabric: into, notes: [] }];
  const { fabric, notes } = [...base, ...results].reduce(joined);
  return { fabric: withPortHints(fabric, configs?.portHints ?? []), notes };
}

function joined(left: ImportResult, right: ImportResult): ImportResult {
  const merged = mergeFabrics(left.fabric, right.fabric);
  return { fabric: merged.fabric, notes: [...left.notes, ...right.notes, ...merged.notes] };
}
