/**
 * `trunkline doctor`: runs all checks in parallel, each with a timeout. Changes nothing on this machine or on hosts.
 */
import { existsSync, statSync } from "node:fs";
import { realWorld } from "@trunkline/adapters";
import { readConfig } from "@trunkline/config";
import { attachHosts } from "@trunkline/controller";
import { defined, TrunklineError, noHosts } from "@trunkline/model";
import type { EncryptionPolicy, HostFacts, Inventory, InventoryHost } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { openStateStore } from "../access/state-store.ts";
import {
  hasManagerFile,
  journalPath,
  namesHosts,
  namesState,
  resolveInventory,
  stateFolder as stateFolderOf,
} from "../context.ts";
import type { GlobalOptions } from "../context.ts";
import { limits } from "../limits.ts";
import { areas, askAll } from "./finding.ts";
import type { Finding } from "./finding.ts";
import { compareUuids, compareVersions, examineHost, processorQuestions } from "./hosts.ts";
import { leaseQuestions } from "./leases.ts";
import { machineQuestions } from "./machine.ts";
import type { Machine } from "./machine.ts";
import { managerQuestions } from "./managers.ts";
import { powerQuestions } from "./power.ts";
import { readinessQuestions } from "./readiness.ts";
import { secretFindings } from "./secrets.ts";
import { starterQuestions } from "./starters.ts";
import { loginFindings, stateQuestions } from "./state.ts";

export interface ExamineOptions extends GlobalOptions {
  /** Configuration file of the service. Options override its inventory and state folder. */
  readonly config?: string;
  readonly server?: string;
}

export async function examine(
  options: ExamineOptions,
  machine: Machine,
  deadlineMs: number = limits.doctorQuestionMs,
): Promise<readonly Finding[]> {
  const { findings: configFindings, resolved, tls } = withConfig(options);
  const { added, storedTls } = await readStore(resolved);
  const { findings: inventoryFindings, inventory } = await findInventory(
    resolved,
    added.length > 0 || hasManagerFile(stateFolderOf(resolved)),
  );
  const world = inventory === undefined ? undefined : realWorld(inventory, stateFolderOf(resolved));
  if (world !== undefined) await attachHosts(world, added);
  const observed: HostFacts[] = [];
  try {
    const answers = await Promise.all([
      askAll([...machineQuestions(machine), ...stateQuestions(journalPath(resolved), options.server)], deadlineMs),
      ...(world === undefined
        ? []
        : [
            ...world.inventory.hosts.map(async (host) => await examineHost(world, host, observed, deadlineMs)),
            askAll(
              [...powerQuestions(world), ...leaseQuestions(world), ...managerQuestions(world.managers)],
              deadlineMs,
            ),
          ]),
    ]);
    const hasHosts = world !== undefined && world.inventory.hosts.length > 0;
    const all = [
      ...configFindings,
      ...(hasHosts ? loginFindings(stateFolderOf(resolved), process.getuid?.()) : []),
      ...answers.flat(),
      ...inventoryFindings,
      ...compareVersions(observed),
      ...(world === undefined
        ? []
        : await askAll(
            [
              ...starterQuestions(world, observed),
              ...processorQuestions(world, observed),
              ...readinessQuestions(world, observed, { tls: tls ?? storedTls }),
            ],
            deadlineMs,
          )),
      ...compareUuids(observed),
    ];
    return all.toSorted((a, b) => areas.indexOf(a.area) - areas.indexOf(b.area));
  } finally {
    await closeWorld(world);
  }
}

function withConfig(options: ExamineOptions): {
  findings: readonly Finding[];
  resolved: GlobalOptions;
  tls?: EncryptionPolicy | undefined;
} {
  if (options.config === undefined) return { findings: [], resolved: options };
  const about = { area: "service", name: "configuration", isNeeded: true } as const;
  try {
    const config = readConfig(options.config);
    const { stateFolder, inventory } = config;
    const resolved = { state: stateFolder, inventory, ...defined(options) };
    const isValid: Finding = { ...about, state: "ok", message: options.config };
    const folder = stateFolderOf(resolved);
    const reader = existsSync(folder) ? statSync(folder) : undefined;
    const tls = config.migration.tls === "on" ? undefined : config.migration.tls;
    return { findings: [isValid, ...secretFindings(config, Date.now(), reader)], resolved, tls };
  } catch (error) {
    return { findings: [problemOf(about, error, "trunkline serve cannot start with this file")], resolved: options };
  }
}

async function readStore(
  options: GlobalOptions,
): Promise<{ added: readonly InventoryHost[]; storedTls?: EncryptionPolicy | undefined }> {
  try {
    const store = await openStateStore(options, true);
    try {
      const storedTls = (await store.intents.settings())["migration.tls"] as EncryptionPolicy | undefined;
      return { added: await store.intents.hosts(), storedTls };
    } finally {
      await store.close();
    }
  } catch {
    return { added: [] };
  }
}

async function findInventory(
  options: GlobalOptions,
  hasAdded: boolean,
): Promise<{ findings: readonly Finding[]; inventory?: Inventory }> {
  const about = { area: "hosts", name: "inventory", isNeeded: true } as const;
  if (hasAdded && !namesHosts(options) && namesState(options)) return { findings: [], inventory: noHosts };
  try {
    const inventory = await resolveInventory(options);
    return { findings: [], inventory };
  } catch (error) {
    const isMissing = error instanceof TrunklineError && error.code === "inventory.missing";
    if (!namesHosts(options) && isMissing && hasAdded) return { findings: [], inventory: noHosts };
    if (!namesHosts(options) && isMissing)
      return { findings: [{ ...about, state: "unknown", message: error.message, isNeeded: false, fix: error.hint }] };
    return { findings: [problemOf(about, error, "without hosts, no VM can be migrated")] };
  }
}

function problemOf(about: Pick<Finding, "area" | "name" | "isNeeded">, error: unknown, consequence: string): Finding {
  const { message, hint } =
    error instanceof TrunklineError ? error : { message: String(error), hint: "correct the problem in the message" };
  return { ...about, state: "missing", message, consequence, fix: hint };
}

/** Limits the wait for hosts that do not respond. */
async function closeWorld(world: World | undefined): Promise<void> {
  if (world === undefined) return;
  const enough = AbortSignal.timeout(limits.closeMs);
  await Promise.race([
    world.close().catch(() => undefined),
    new Promise<void>((resolve) => {
      enough.addEventListener("abort", () => {
        resolve();
      });
    }),
  ]);
}
