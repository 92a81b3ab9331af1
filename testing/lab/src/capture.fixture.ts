/** Captures the traffic between the lab's switches with tcpdump and reads it with tshark. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Lab } from "./index.ts";
import { run } from "./process/run.ts";
import { inNamespace } from "./world/namespaces.ts";

export async function captureWhile(lab: Lab, file: string, filter: string, work: () => Promise<void>): Promise<string> {
  const namespace = lab.plan.nodes.find(({ name }) => name === "sw1")?.namespace ?? "";
  const tcpdump = ["tcpdump", "-U", "--immediate-mode", "-i", "p-sw2", "-w", file, filter];
  const [program = "", ...argv] = inNamespace(namespace, tcpdump);
  const child = spawn(program, argv, { stdio: ["ignore", "ignore", "pipe"] });
  const ended = once(child, "exit");
  // tcpdump prints "listening on p-sw2, …" when it is ready.
  await once(child.stderr, "data");
  await work();
  child.kill("SIGINT");
  await ended;
  return file;
}

/** Returns the given fields of matching frames as decoded by tshark: sorted lines without duplicates. */
export async function witness(file: string, filter: string, ...fields: readonly string[]): Promise<readonly string[]> {
  const shown = fields.flatMap((field) => ["-e", field]);
  const text = await run(["tshark", "-r", file, "-Y", filter, "-T", "fields", "-E", "separator=/s", ...shown]);
  return [...new Set(text.split("\n").filter(Boolean))].toSorted();
}
