import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LabContext } from "../context.ts";
import type { NodePlan } from "../topology/lab-plan.ts";
import { inNamespace } from "../world/namespaces.ts";
import { ensureDaemon } from "./daemon.ts";
import { ownProgram } from "./own-program.ts";

export interface SpeakerSpec {
  readonly protocol: "glbp" | "hsrp" | "lisp";
  readonly folder: string;
  readonly configuration: (readyFile: string) => object;
}

export async function ensureSpeaker(
  context: LabContext,
  node: NodePlan,
  { protocol, folder, configuration }: SpeakerSpec,
): Promise<void> {
  mkdirSync(folder, { recursive: true });
  const file = join(folder, `${protocol}.json`);
  const readyFile = join(folder, `${protocol}.ready`);
  writeFileSync(file, `${JSON.stringify(configuration(readyFile), null, 2)}\n`, { mode: 0o600 });
  await ensureDaemon(context, {
    node: node.name,
    role: protocol,
    command: inNamespace(node.namespace, [...ownProgram(protocol), file]),
    logFile: join(folder, `${protocol}.log`),
    isReady: async () =>
      existsSync(readyFile) &&
      readFileSync(readyFile, "utf8") === String(context.state.process(node.name, protocol)?.pid),
  });
}
