export { countsText, pageStart, reportPage } from "./page.ts";
export { counted, placeText } from "./parts.ts";
export { verdictOf } from "./verdict.ts";
export { fabricReport } from "./data/report.ts";
export type { FabricReport } from "./data/report.ts";
export type { Evacuation } from "./data/evacuations.ts";
export type { Problem } from "./data/problems.ts";
export type { InputFile, ReportSources } from "./data/sources.ts";
export type { VlanMatrix } from "./data/vlan-matrix.ts";
