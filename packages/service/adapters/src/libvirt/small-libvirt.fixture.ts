/**
 * A libvirt server with a few VMs on a real socket. Tests can change its VMs, make it hang, and restart it at the same
 * address.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import type { Server, Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  answerCalls,
  domainState,
  encodeAnswer,
  pausedReason,
  remoteErrorCode,
  runningReason,
  shutoffReason,
  typedParam,
} from "@trunkline/libvirt";
import type { Dom, Endpoint, EndpointAnswers, TypedParam } from "@trunkline/libvirt";
import { hostName } from "@trunkline/model";
import type { InventoryHost } from "@trunkline/model";

export interface SmallVm {
  readonly uuid: string;
  readonly name: string;
  /**
   * "arriving": the VM is being migrated to this host. Until it arrives, libvirt does not answer queries for its XML.
   */
  readonly power: "running" | "paused" | "shutoff" | "arriving";
  readonly persistent: boolean;
  readonly cpuTimeNs: number;
  /** Element of this name in the VM's XML. */
  readonly metadata?: string;
  readonly nics: readonly { readonly mac: string; readonly rxBytes: number; readonly txBytes: number }[];
}

/** The UUIDs of the VMs differ only in their last digits. */
export const uuidOf = (number: number): string => `00000000-0000-4000-8000-${String(number).padStart(12, "0")}`;

export function smallVm(number: number, differences: Partial<SmallVm> = {}): SmallVm {
  const nics = [{ mac: `52:54:00:00:00:${String(number).padStart(2, "0")}`, rxBytes: 0, txBytes: 0 }];
  const name = `vm${number}`;
  return { uuid: uuidOf(number), name, power: "running", persistent: true, cpuTimeNs: 0, nics, ...differences };
}

export class SmallLibvirt {
  readonly host: InventoryHost;
  readonly vms = new Map<string, SmallVm>();
  /** Names of all answered calls. */
  readonly calls: string[] = [];
  readonly #folder = mkdtempSync(join(tmpdir(), "small-libvirt-"));
  readonly #endpoints = new Map<Socket, Endpoint>();
  #server: Server | undefined;
  #accepted = 0;
  /** Answers that extend or replace the defaults. They apply to new connections. */
  changes: EndpointAnswers = {};
  isSilent = false;
  refusesMigrationEvents = false;
  /** Returns true for VMs whose XML query never gets an answer. */
  stuck = (_uuid: string): boolean => false;
  /** Number of memory statistics. Callers must request exactly this number: 4, or 5 since libvirt 12.3. */
  memoryFigures: 4 | 5 = 4;

  constructor(name: string, vms: readonly SmallVm[]) {
    this.host = { name: hostName(name), uri: `qemu+unix:///system?socket=${join(this.#folder, "sock")}` };
    for (const vm of vms) this.vms.set(vm.uuid, vm);
  }

  get openConnections(): number {
    return this.#endpoints.size;
  }

  get accepted(): number {
    return this.#accepted;
  }

  async start(): Promise<void> {
    const server = createServer((socket) => {
      this.#accepted += 1;
      socket.on("error", () => socket.destroy());
      socket.on("close", () => this.#endpoints.delete(socket));
      this.#endpoints.set(socket, answerCalls(socket, this.#answers()));
    });
    this.#server = server;
    await new Promise<void>((resolve) => {
      server.listen(join(this.#folder, "sock"), resolve);
    });
  }

  async kill(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    for (const socket of this.#endpoints.keys()) socket.destroy();
    await new Promise<void>((resolve) => {
      if (server === undefined) resolve();
      else server.close(() => resolve());
    });
  }

  async remove(): Promise<void> {
    await this.kill();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Changes or adds the VM and sends an event like libvirt does. `event` is a number of virDomainEventType. */
  put(vm: SmallVm, event: number): void {
    this.vms.set(vm.uuid, vm);
    this.#sendEvent(vm, event);
  }

  drop(vm: SmallVm, event: number): void {
    this.vms.delete(vm.uuid);
    this.#sendEvent(vm, event);
  }

  #sendEvent(vm: SmallVm, event: number): void {
    for (const endpoint of this.#endpoints.values()) endpoint.tell("lifecycle", { dom: domOf(vm), event, detail: 0 });
  }

  #answers(): EndpointAnswers {
    const doms = (): readonly Dom[] => [...this.vms.values()].map(domOf);
    const answers: EndpointAnswers = {
      authList: () => encodeAnswer("authList", { types: [] }),
      connectSupportsFeature: () => encodeAnswer("connectSupportsFeature", { supported: 1 }),
      connectOpen: () => encodeAnswer("connectOpen", undefined),
      connectDomainEventCallbackRegisterAny: ({ eventId }) =>
        eventId !== 0 && this.refusesMigrationEvents
          ? { refuse: remoteErrorCode.noSupport }
          : encodeAnswer("connectDomainEventCallbackRegisterAny", { callbackId: 0 }),
      connectGetHostname: () => encodeAnswer("connectGetHostname", { hostname: this.host.name }),
      connectGetVersion: () => encodeAnswer("connectGetVersion", { version: 7_002_022n }),
      connectGetLibVersion: () => encodeAnswer("connectGetLibVersion", { version: 9_000_000n }),
      nodeGetInfo: () => encodeAnswer("nodeGetInfo", node),
      connectGetCapabilities: () => encodeAnswer("connectGetCapabilities", { xml: capabilities }),
      nodeGetMemoryStats: ({ count }) => {
        const params = memoryStats.slice(0, this.memoryFigures);
        if (count === 0) return encodeAnswer("nodeGetMemoryStats", { params: [], count: params.length });
        if (count !== params.length) return { refuse: remoteErrorCode.invalidArgument };
        return encodeAnswer("nodeGetMemoryStats", { params, count: 0 });
      },
      nodeGetCpuStats: () => encodeAnswer("nodeGetCpuStats", { params: [], count: 0 }),
      connectListAllDomains: () => {
        const domains = doms().filter(({ uuid }) => this.vms.get(uuid)?.persistent === true);
        return encodeAnswer("connectListAllDomains", { domains, ret: domains.length });
      },
      connectGetAllDomainStats: () => {
        const records = [...this.vms.values()].map((vm) => ({ dom: domOf(vm), params: paramsOf(vm) }));
        return encodeAnswer("connectGetAllDomainStats", { records });
      },
      domainGetXmlDesc: ({ dom }) => {
        const vm = this.vms.get(dom.uuid);
        if (vm === undefined) return { refuse: remoteErrorCode.noDomain };
        if (vm.power === "arriving" || this.stuck(vm.uuid)) return "silence";
        return encodeAnswer("domainGetXmlDesc", { xml: xmlOf(vm) });
      },
      domainGetJobStats: ({ dom }) => {
        const vm = this.vms.get(dom.uuid);
        if (vm === undefined) return { refuse: remoteErrorCode.noDomain };
        if (vm.power === "arriving") return { refuse: remoteErrorCode.operationUnsupported };
        return encodeAnswer("domainGetJobStats", { type: 0, params: [] });
      },
    };
    return this.#recordCalls({ ...answers, ...this.changes });
  }

  /** Records all calls. Answers none while isSilent is set. */
  #recordCalls(answers: EndpointAnswers): EndpointAnswers {
    return new Proxy(answers, {
      get: (all, name, receiver): unknown => {
        const answer: unknown = Reflect.get(all, name, receiver);
        if (this.isSilent) return () => "silence";
        if (typeof answer === "function") this.calls.push(String(name));
        return answer;
      },
    });
  }
}

const states = {
  running: [domainState.running, runningReason.booted],
  paused: [domainState.paused, pausedReason.user],
  arriving: [domainState.paused, pausedReason.migration],
  shutoff: [domainState.shutoff, shutoffReason.destroyed],
} as const;

function paramsOf({ power, cpuTimeNs, nics }: SmallVm): readonly TypedParam[] {
  const [state, reason] = states[power];
  const always = [
    typedParam.int("state.state", state),
    typedParam.int("state.reason", reason),
    typedParam.ullong("balloon.maximum", 1_048_576n),
    typedParam.uint("vcpu.current", 2),
  ];
  if (power === "shutoff") return always;
  return [
    ...always,
    typedParam.ullong("cpu.time", cpuTimeNs),
    typedParam.ullong("balloon.rss", 524_288n),
    typedParam.uint("net.count", nics.length),
    ...nics.flatMap(({ rxBytes, txBytes }, index) => [
      typedParam.ullong(`net.${index}.rx.bytes`, rxBytes),
      typedParam.ullong(`net.${index}.tx.bytes`, txBytes),
    ]),
  ];
}

const domOf = ({ uuid, name, power }: SmallVm): Dom => ({ uuid, name, id: power === "shutoff" ? -1 : 1 });

const xmlOf = ({ uuid, name, nics, metadata = "" }: SmallVm): string =>
  `<domain type='kvm'><name>${name}</name><uuid>${uuid}</uuid>${metadata}<memory unit='KiB'>1048576</memory><vcpu>2</vcpu>
<os><type arch='x86_64'>hvm</type></os><devices>${nics
    .map(({ mac }) => `<interface type='bridge'><mac address='${mac}'/><source bridge='br'/></interface>`)
    .join("")}</devices></domain>`;

const node = {
  model: "x86_64",
  memoryKiB: 8_388_608n,
  cpus: 4,
  mhz: 2_000,
  nodes: 1,
  sockets: 1,
  cores: 4,
  threads: 1,
};

const memoryStats = [
  { field: "total", value: 8_388_608n },
  { field: "free", value: 4_194_304n },
  { field: "buffers", value: 0n },
  { field: "cached", value: 1_048_576n },
  { field: "available", value: 5_000_000n },
];

const capabilities = `<capabilities><host><uuid>${uuidOf(99)}</uuid><cpu><arch>x86_64</arch></cpu></host></capabilities>`;
