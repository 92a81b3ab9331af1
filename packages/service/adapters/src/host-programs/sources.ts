import { readFileSync } from "node:fs";

const sourceOf = (name: string): string =>
  readFileSync(new URL(`../../src/host-programs/${name}.py`, import.meta.url), "utf8");

/** Releases contain the texts themselves (tools/release/program.ts). */
export const commonSources = [sourceOf("runtime"), sourceOf("launcher")];
export const programSources = { relay: sourceOf("relay"), guard: sourceOf("guard"), "hand-over": sourceOf("handover") };
