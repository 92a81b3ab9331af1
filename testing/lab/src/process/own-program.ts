/** Programs of this package that run as separate processes. A release has them as bundled files. */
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
  const flags = isSource ? ["--conditions=source"] : [];
  return [process.execPath, ...flags, fileURLToPath(new URL(program, import.meta.url))];
}
