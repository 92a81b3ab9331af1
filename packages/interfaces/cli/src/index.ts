export type { Command, Option } from "commander";
export { completionScripts } from "./completion/scripts.ts";
export { buildProgram } from "./program.ts";
export { runProgram } from "./run-program.ts";
export { version } from "./version.ts";
