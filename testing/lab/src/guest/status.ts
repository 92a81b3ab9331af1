import { z } from "zod";
import { LabError } from "../lab-error.ts";
import { GUEST_LOAD_TIMEOUT_MS, GUEST_STATUS_TIMEOUT_MS, GUEST_VERIFY_TIMEOUT_MS } from "../limits.ts";
import { runUnchecked } from "../process/run.ts";
import type { VmPlan } from "../topology/lab-plan.ts";

export const ECHO_PORT = 7;
export const STATUS_PORT = 7000;

const statusSchema = z.object({
  uptimeMs: z.number(),
  /** Number of the last record on stable storage since the first boot with this disk. */
  recordsWritten: z.number(),
  writeErrors: z.number(),
  diskVerifyErrors: z.number(),
  memoryPagesChecked: z.number(),
  memoryErrors: z.number(),
  dirtyRateMiBps: z.number(),
  diskFull: z.boolean(),
  datagramsEchoed: z.number(),
  datagramsDiscarded: z.number(),
  bufferMiB: z.number(),
  workingSetMiB: z.number(),
});

export type GuestStatus = z.output<typeof statusSchema>;

export async function askGuest(
  clientCommand: readonly string[],
  vm: VmPlan,
  options: { readonly verify?: boolean; readonly signal?: AbortSignal | undefined } = {},
): Promise<GuestStatus | undefined> {
  const isVerifying = options.verify === true;
  // A verification may take minutes, so check first that the guest answers at all.
  if (isVerifying && (await askGuest(clientCommand, vm, { signal: options.signal })) === undefined) return undefined;
  const timeoutMs = isVerifying ? GUEST_VERIFY_TIMEOUT_MS : GUEST_STATUS_TIMEOUT_MS;
  const silenceS = isVerifying ? timeoutMs / 1000 : 2;
  const request = { line: isVerifying ? "verify" : "status", silenceS, timeoutMs };
  const stdout = await requestOfGuest(clientCommand, vm, request, options.signal);
  return stdout.trim() === "" ? undefined : readStatus(vm, stdout);
}

/** Memory load of a guest. It fills `bufferMiB` and keeps rewriting the first `workingSetMiB`. */
export interface GuestLoad {
  readonly bufferMiB: number;
  readonly workingSetMiB: number;
  readonly rateMiBps: number;
}

export async function loadGuest(
  clientCommand: readonly string[],
  vm: VmPlan,
  { bufferMiB, workingSetMiB, rateMiBps }: GuestLoad,
  signal: AbortSignal | undefined,
): Promise<GuestStatus | undefined> {
  const line = `load ${bufferMiB} ${workingSetMiB} ${rateMiBps}`;
  const request = { line, silenceS: GUEST_LOAD_TIMEOUT_MS / 1000, timeoutMs: GUEST_LOAD_TIMEOUT_MS };
  const stdout = await requestOfGuest(clientCommand, vm, request, signal);
  return stdout.trim() === "" ? undefined : readStatus(vm, stdout);
}

export async function hangGuest(
  clientCommand: readonly string[],
  vm: VmPlan,
  signal: AbortSignal | undefined,
): Promise<void> {
  await requestOfGuest(clientCommand, vm, { line: "hang", silenceS: 2, timeoutMs: GUEST_STATUS_TIMEOUT_MS }, signal);
}

export function readStatus(vm: Pick<VmPlan, "name" | "console">, stdout: string): GuestStatus {
  const parsed = statusSchema.safeParse(parseJson(stdout));
  if (parsed.success) return parsed.data;
  throw new LabError("lab.guest", `The guest ${vm.name} sent an invalid status line: ${stdout.slice(0, 200)}`, {
    hint: `Read the log of its console, ${vm.console}.`,
  });
}

export async function requestOfGuest(
  clientCommand: readonly string[],
  vm: VmPlan,
  request: { readonly line: string; readonly silenceS: number; readonly timeoutMs: number },
  signal: AbortSignal | undefined,
): Promise<string> {
  const { line, silenceS, timeoutMs } = request;
  // netcat's limit applies to connecting and to idle time. `timeout` limits the whole request.
  const netcat = ["busybox", "nc", "-w", String(silenceS), vm.address, String(STATUS_PORT)];
  const bound = ["timeout", String(timeoutMs / 1000)];
  const options = { input: `${line}\n`, signal, timeoutMs: timeoutMs * 2 };
  return (await runUnchecked([...clientCommand, ...bound, ...netcat], options)).stdout;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
