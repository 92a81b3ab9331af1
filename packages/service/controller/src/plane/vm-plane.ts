import type {
  ConsoleKind,
  HostName,
  KeptDefinition,
  KeptDefinitionEntry,
  SecondDefinition,
  StartPlan,
  VmDetails,
  VmId,
  VmObservation,
  VmPlacements,
  VmPowerAction,
  VmPowerResult,
} from "@trunkline/model";
import type { VmConsoleLine } from "@trunkline/ports";

export interface VmPowerRequest {
  readonly action: VmPowerAction;
  /** Host for the start. If absent, placement selects one. */
  readonly host?: HostName;
  /** Allows stopping a VM without a stored definition, which is then lost. */
  readonly mayVanish?: boolean;
}

export interface VmPlane {
  definitions(): Promise<readonly KeptDefinitionEntry[]>;
  /** Returns a definition with new console passwords, because they are not stored. @throws vm.unknown. */
  definition(vm: VmId): Promise<KeptDefinition>;
  /** Returns stopped copies of VMs that run or have their newest definition on another host. */
  secondDefinitions(): readonly SecondDefinition[];
  placements(vm: VmId): Promise<VmPlacements>;
  /** ISO 8601 in UTC. Undefined: unknown, or the VM is not running. */
  runningSince(vm: VmObservation): string | undefined;
  addresses(): ReadonlyMap<VmId, readonly string[]>;
  /** Searches hosts and switches for the guest and adds it to `addresses`. Takes seconds. */
  lookUpAddress(address: string, signal: AbortSignal): Promise<void>;
  /** @throws vm.unknown, host.unreachable, host.failed. */
  details(vm: VmId, signal: AbortSignal): Promise<VmDetails>;
  /** Changes nothing. @throws the errors of a start, except host.failed. */
  planStart(vm: VmId, host: HostName | undefined, signal: AbortSignal): Promise<StartPlan>;
  /**
   * @throws vm.unknown, vm.running, vm.not-running, vm.in-doubt, vm.busy, vm.transient, vm.no-place, host.unknown,
   * host.unreachable, host.failed.
   */
  power(vm: VmId, request: VmPowerRequest, actor: string, signal: AbortSignal): Promise<VmPowerResult>;
  /** @throws vm.unknown, vm.transient, host.unreachable, host.failed. */
  setAutostart(vm: VmId, isOn: boolean, actor: string, signal: AbortSignal): Promise<void>;
  /** @throws vm.unknown, vm.not-running, console.none, host.unreachable, host.failed. */
  openConsole(vm: VmId, kind: ConsoleKind, signal: AbortSignal): Promise<VmConsoleLine>;
}
