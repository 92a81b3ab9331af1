/** Releases contain the texts themselves (tools/release/program.ts). */
import { readFileSync } from "node:fs";

const read = (name: string): string =>
  readFileSync(new URL(`../../../src/host/files/${name}`, import.meta.url), "utf8");

export const imageJobScript = read("image-job.sh");
export const imageMapScript = read("image-map.sh");
