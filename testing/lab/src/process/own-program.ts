/**
 * Programs of this package that run as separate processes. In a source tree they run with tsx, in a release as bundled
 * files.
 */
import { fileURLToPath } from "node:url";

const sources = {
  bridge: "../switch-agent/main.ts",
  glbp: "../glbp/main.ts",
  hsrp: "../hsrp/main.ts",
  lisp: "../lisp/main.ts",
  power: "../power/main.ts",
} as const;

export function ownProgram(name: keyof typeof sources): readonly string[] {
  const isSource = import.meta.url.endsWith(".ts");
  const program = isSource ? sources[name] : `../../../../dist/program/lab-${name}.mjs`;
  const loader = isSource ? ["--conditions=source", "--import", import.meta.resolve("tsx")] : [];
  return [process.execPath, ...loader, fileURLToPath(new URL(program, import.meta.url))];
}
