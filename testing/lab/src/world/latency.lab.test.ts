/** Tests delayed frames between two namespaces: at least the configured latency, and no loss. */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { LabContext } from "../context.ts";
import { labDown } from "../down.ts";
import { run } from "../process/run.ts";
import { labFolder } from "../state/lab-folder.ts";
import { StateFile } from "../state/state-file.ts";
import { planOf } from "../topology/plan-of.fixture.ts";
import { ensureLatencies } from "./latency.ts";
import { ensureCable } from "./links.ts";
import { ensureNamespace, inNamespace } from "./namespaces.ts";

const name = `d${process.pid}`;
const root = mkdtempSync(join(tmpdir(), "tl-far-"));
const oneWayMs = 25;

describe.runIf(process.getuid?.() === 0)("a link with latency", () => {
  const folder = labFolder(root, name);
  const whole = planOf("two-dc-lisp", folder, name);
  const nodes = whole.nodes.filter((node) => ["client", "edge"].includes(node.name));
  const cables = whole.cables
    .filter(({ a, b }) => [a, b].every(({ node }) => nodes.includes(node)))
    .map((cable) => ({ ...cable, latency: { ms: oneWayMs, devices: ["delay0a", "delay0b"] as const } }));
  const plan = { ...whole, nodes, cables, san: undefined };

  beforeAll(async () => {
    const namespaces = nodes.map(({ namespace }) => namespace);
    const state = StateFile.create(folder, { name, topology: "", topologyText: "", namespaces, folders: [folder] });
    const context: LabContext = { plan, state, log: () => undefined, signal: undefined };
    for (const node of nodes) {
      await ensureNamespace(plan, node.namespace, undefined);
      mkdirSync(node.folder, { recursive: true });
    }
    for (const cable of cables) await ensureCable(cable, undefined);
    await ensureLatencies(context);
  });
  afterAll(async () => {
    await labDown({ name, root });
    rmSync(root, { recursive: true, force: true });
  });

  test("delays frames in both directions", async () => {
    const [client = ""] = nodes.filter((node) => node.name === "client").map(({ namespace }) => namespace);
    const output = await run(inNamespace(client, ["ping", "-n", "-q", "-c", "5", "-i", "0.2", "10.82.200.1"]));
    expect(output).toContain(" 0% packet loss");
    expect(Number(/= ([\d.]+)\//.exec(output)?.[1])).toBeGreaterThanOrEqual(2 * oneWayMs);
  });
});
