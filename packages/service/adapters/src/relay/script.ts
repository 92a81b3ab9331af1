import { readFileSync } from "node:fs";

/** Releases contain the text itself (tools/release/program.ts). */
export const relayScript = readFileSync(new URL("../../src/relay/relay.py", import.meta.url), "utf8");
