/** Sorts the files of a report by their content, and combines them into one fabric. Fabric documents take precedence. */
import { basename, resolve } from "node:path";
import { emptyFabric, endName, mergeFabrics, parseFabricDocument } from "@trunkline/fabric";
import type { Fabric, ImportResult } from "@trunkline/fabric";
import { importConfigs, importRvtools, isRvtoolsFile, openTrunksCsv } from "@trunkline/importers";
import type { ConfigImport, SavedFile } from "@trunkline/importers";
import { TrunklineError, decodeText } from "@trunkline/model";
import type { InputFile, ReportSources } from "@trunkline/report";
import { readSavedFiles } from "./config-files.ts";
import { recordingsIn, withRecordings } from "./report-recordings.ts";

interface InputOptions {
  readonly out?: string;
  readonly vmotion?: string;
  readonly accept?: readonly string[];
}

/** @throws fabric.import if no file can be used, and the error of any file that was named directly and is invalid. */
export async function readInputs(
  paths: readonly string[],
  options: InputOptions,
): Promise<{ readonly fabric: Fabric; readonly sources: ReportSources }> {
  const saved = readSavedFiles(paths);
  const isInput = ({ name }: { readonly name: string }): boolean =>
    options.out === undefined || resolve(name) !== resolve(options.out);
  const recordings = await recordingsIn(saved.files.filter(isInput));
  const texts = saved.files.filter((file) => isInput(file) && !recordings.has(file.name));
  const skipped = saved.skipped.filter(isInput);
  const uses = new Map<string, InputFile>(skipped.map(({ name, why }) => [name, unused(name, why)]));
  const record = (files: readonly InputFile[]): void => {
    for (const file of files) uses.set(file.name, file);
  };
  const candidates = [...texts.filter(mayBeSheet), ...skipped].map(({ name }) => name);
  const sheets = new Set(candidates.filter((name) => !officeFile.test(name) && isRvtoolsFile(name)));
  const others = texts.filter(({ name }) => !sheets.has(name));

  const configs = configsIn(
    others.filter((file) => !looksLikeDocument(file)),
    record,
  );
  let known: ImportResult | undefined = configs;
  for (const file of others.filter(looksLikeDocument)) {
    const fabric = documentIn(file, paths.includes(file.name));
    record([fabric === undefined ? unused(file.name, invalidDocument) : { name: file.name, kind: "fabric" }]);
    if (fabric === undefined) continue;
    const merged: ImportResult = known === undefined ? { fabric, notes: [] } : mergeFabrics(known.fabric, fabric);
    known = { fabric: merged.fabric, notes: [...(known?.notes ?? []), ...merged.notes] };
  }
  const exported = exportIn(
    [...sheets],
    paths,
    { into: known?.fabric, hints: configs?.portHints, vmotion: options.vmotion },
    record,
  );

  record([...recordings.keys()].map((name) => ({ name, kind: "manager" })));

  const files = [...uses.values()].sort((left, right) => (left.name < right.name ? -1 : 1));
  if (known === undefined && exported === undefined && recordings.size === 0) throw nothingUsable(files);
  if (exported === undefined && options.vmotion !== undefined)
    throw new TrunklineError("usage.invalid", "--vmotion needs an RVTools export among the files");
  const managed = withRecordings(exported?.fabric ?? known?.fabric ?? emptyFabric, recordings, configs?.portHints);
  const { fabric, unknownNetworks } = managed;
  const linked = new Set(fabric.links.flatMap(({ a, b }) => [endName(a), endName(b)]));
  const openTrunks = configs?.openTrunks.filter((trunk) => !linked.has(endName(trunk))) ?? [];
  const notes = [...(known?.notes ?? []), ...(exported?.notes ?? []), ...managed.notes];
  // The list of files has these reasons already.
  const unusedNames = new Set(files.flatMap(({ name, why }) => (why === undefined ? [] : [name])));
  const unusedNotes = new Set([...sheets].map((name) => unusedSheet(exported, name)?.note));
  return {
    fabric,
    sources: {
      files,
      notes: notes.filter(({ path, message }) => !unusedNames.has(path) && !unusedNotes.has(message)),
      accepted: options.accept,
      places: configs?.places ?? new Map(),
      unknownNetworks,
      switches: configs,
      teaming: [...(exported?.teaming ?? []), ...(managed.teaming ?? [])],
      rows: exported?.origins ?? new Map(),
      cableTemplate: openTrunks.length === 0 ? undefined : openTrunksCsv(openTrunks),
    },
  };
}

type Recorder = (files: readonly InputFile[]) => void;

const unused = (name: string, why: string): InputFile => ({
  name,
  kind: "unused",
  why,
  ...((officeFile.test(name) || /\.(?:pdf|png|jpe?g|gif|svg|md|html?)$/i.test(name)) && { content: "unrelated" }),
});

/** Office documents. They are zip archives like a workbook, and often lie beside the configurations. */
const officeFile = /\.(?:docx|pptx|vsdx|od[gpt])$/i;

/** Spares hundreds of configurations the search for column titles. */
const mayBeSheet = ({ name, text }: SavedFile): boolean =>
  (/\.(?:[ct]sv|xls[xm]|zip)$/i.test(name) && /\S/.test(text)) || /^(?:PK|[^\n]{0,200}[,;\t])/.test(text);

/** A JSON device usually begins with its name, but tools such as `jq -S` sort the keys. */
const looksLikeDocument = ({ name, text }: SavedFile): boolean =>
  /\.(?:ya?ml|json)$/i.test(name) &&
  !/^- set:/m.test(text) &&
  (/^[\uFEFF \u00A0]*["']?(?:devices|segments)["']?[ \u00A0]*:|"devices"\s*:\s*\[\s*\{\s*"name"/m.test(text) ||
    (/"devices"\s*:\s*\[\s*\{/.test(text) && /"kind"\s*:\s*"(?:switch|host|router)"/.test(text)));

/**
 * Replaces the errors of an invalid document. They quote its values, and the file of another tool may contain
 * passwords.
 */
const invalidDocument = "it is not a valid fabric document; trunkline network show --file lists its errors";

function documentIn({ name, text }: SavedFile, isNamed: boolean): Fabric | undefined {
  try {
    return parseFabricDocument(decodeText(Buffer.from(text)), name);
  } catch (error) {
    if (isNamed || !(error instanceof TrunklineError)) throw error;
    return undefined;
  }
}

/** Without a configuration, other files may still give a report. Exceeded limits end the command. */
function configsIn(files: readonly SavedFile[], record: Recorder): ConfigImport | undefined {
  try {
    const configs = importConfigs(files);
    record(configs.files);
    return configs;
  } catch (error) {
    if (!(error instanceof TrunklineError) || error.details["hasNoConfiguration"] !== true) throw error;
    const { path, unsupported } = error.details;
    const why = (name: string): string =>
      path === name && typeof unsupported === "string"
        ? `it is a configuration of ${unsupported}, which is not supported`
        : "it is not a supported switch configuration, RVTools export, recording or fabric document";
    record(files.map(({ name }) => unused(name, why(name))));
    return undefined;
  }
}

const unusedSheet = (exported: ReturnType<typeof importRvtools> | undefined, file: string) =>
  exported?.unusedFiles.find(({ name }) => name === file || name === basename(file));

function exportIn(
  sheets: readonly string[],
  named: readonly string[],
  options: Parameters<typeof importRvtools>[1],
  record: Recorder,
): ReturnType<typeof importRvtools> | undefined {
  if (sheets.length === 0) return undefined;
  try {
    const exported = importRvtools(sheets, options);
    record(
      sheets.map((name): InputFile => {
        const why = unusedSheet(exported, name)?.why;
        return why === undefined ? { name, kind: "rvtools" } : { ...unused(name, why), content: "unrelated" };
      }),
    );
    return exported;
  } catch (error) {
    // A folder may contain any workbook. A file that was named, or that has the name of an export, must be readable.
    const isMeant = sheets.some((name) => named.includes(name) || /rvtools|vinfo/i.test(name));
    if (isMeant || !(error instanceof TrunklineError) || error.code === "usage.invalid") throw error;
    record(sheets.map((name) => unused(name, "it is not a readable RVTools export with the sheet vInfo")));
    return undefined;
  }
}

function nothingUsable([first, ...others]: readonly InputFile[]): TrunklineError {
  const more = others.length === 0 ? "" : `, and neither could ${others.length} more`;
  const message =
    first === undefined ? "the input contains no files" : `${first.name} could not be used (${first.why})${more}`;
  return new TrunklineError("fabric.import", message, {
    hint: "Name saved switch configurations, an RVTools export, a recording of a manager or a fabric document, or a folder that contains them.",
  });
}
