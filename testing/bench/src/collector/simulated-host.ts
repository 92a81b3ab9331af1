/**
 * Replies of a simulated libvirt daemon. They are encoded once; only the statistics counters are updated, because the
 * hosts share the machine with the benchmark.
 */
import { createHash } from "node:crypto";
import { domainState, encodeAnswer, remoteErrorCode, runningReason, typedParam } from "@trunkline/libvirt";
import type { Dom, EncodedAnswer, EndpointAnswers, NoAnswer, TypedParam } from "@trunkline/libvirt";

export function simulatedHost(host: number, vmCount: number): EndpointAnswers {
  const doms = Array.from({ length: vmCount }, (_, vm) => domOf(host, vm));
  const started = process.hrtime.bigint();
  const elapsedNs = (): bigint => process.hrtime.bigint() - started;
  const stats = new MovingStats(doms, host);
  const descriptions = new Map(doms.map((dom, vm) => [dom.uuid, descriptionOf(dom, host, vm)]));
  const defined = encodeAnswer("connectListAllDomains", { domains: doms, ret: doms.length });
  const constants = {
    authList: encodeAnswer("authList", { types: [] }),
    connectSupportsFeature: encodeAnswer("connectSupportsFeature", { supported: 1 }),
    connectOpen: encodeAnswer("connectOpen", undefined),
    registered: encodeAnswer("connectDomainEventCallbackRegisterAny", { callbackId: 0 }),
    hostname: encodeAnswer("connectGetHostname", { hostname: `host${host}` }),
    hypervisor: encodeAnswer("connectGetVersion", { version: 7_002_022n }),
    libvirt: encodeAnswer("connectGetLibVersion", { version: 9_000_000n }),
    node: encodeAnswer("nodeGetInfo", node),
    capabilities: encodeAnswer("connectGetCapabilities", { xml: capabilitiesOf(host) }),
    memory: encodeAnswer("nodeGetMemoryStats", memoryStats),
    cpuCount: encodeAnswer("nodeGetCpuStats", { params: [], count: 4 }),
  };
  return {
    authList: () => constants.authList,
    connectSupportsFeature: () => constants.connectSupportsFeature,
    connectOpen: () => constants.connectOpen,
    connectDomainEventCallbackRegisterAny: () => constants.registered,
    connectGetHostname: () => constants.hostname,
    connectGetVersion: () => constants.hypervisor,
    connectGetLibVersion: () => constants.libvirt,
    nodeGetInfo: () => constants.node,
    connectGetCapabilities: () => constants.capabilities,
    nodeGetMemoryStats: () => constants.memory,
    nodeGetCpuStats: ({ count }) => (count === 0 ? constants.cpuCount : cpuStats(elapsedNs())),
    connectListAllDomains: () => defined,
    connectListAllStoragePools: () => encodeAnswer("connectListAllStoragePools", { pools: [], ret: 0 }),
    connectGetAllDomainStats: () => stats.at(elapsedNs()),
    ...answersOfVms(descriptions),
  };
}

/** Replies for single VMs. A migration starts, but its copy never completes. */
function answersOfVms(descriptions: ReadonlyMap<string, string>): EndpointAnswers {
  const ifHere =
    (answer: (xml: string) => EncodedAnswer | NoAnswer) =>
    ({ dom }: { readonly dom: Dom }): EncodedAnswer | NoAnswer => {
      const xml = descriptions.get(dom.uuid);
      return xml === undefined ? { refuse: remoteErrorCode.noDomain } : answer(xml);
    };
  const state = encodeAnswer("domainGetState", { state: domainState.running, reason: runningReason.booted });
  const noJob = encodeAnswer("domainGetJobStats", { type: 0, params: [] });
  const noAutostart = encodeAnswer("domainGetAutostart", { autostart: 0 });
  const noSavedImage = encodeAnswer("domainHasManagedSaveImage", { result: 0 });
  const address = { type: 0, address: "10.1.2.3", prefix: 24 };
  const addresses = encodeAnswer("domainInterfaceAddresses", {
    interfaces: [{ name: "eth0", mac: null, addresses: [address] }],
  });
  const cookie = new Uint8Array(0);
  return {
    domainGetXmlDesc: ifHere((xml) => encodeAnswer("domainGetXmlDesc", { xml })),
    domainGetState: ifHere(() => state),
    domainGetJobStats: ifHere(() => noJob),
    domainGetAutostart: ifHere(() => noAutostart),
    domainHasManagedSaveImage: ifHere(() => noSavedImage),
    domainListAllSnapshots: ifHere(() => encodeAnswer("domainListAllSnapshots", { snapshots: [], ret: 0 })),
    domainInterfaceAddresses: ifHere(() => addresses),
    domainMigrateBegin3Params: ifHere((xml) => encodeAnswer("domainMigrateBegin3Params", { cookie, xml })),
    domainMigratePrepare3Params: () => encodeAnswer("domainMigratePrepare3Params", { cookie, uri: "tcp://127.0.0.1" }),
    domainMigratePerform3Params: ifHere(() => "silence"),
  };
}

/**
 * Encoded statistics of all VMs. Each counter starts with a unique marker value, which locates it in the encoded bytes.
 */
class MovingStats {
  readonly #answer: EncodedAnswer;
  readonly #counters: readonly { readonly at: number; readonly perS: bigint }[];
  readonly #view: DataView;

  constructor(doms: readonly Dom[], host: number) {
    const records = doms.map((dom, vm) => ({ dom, params: paramsOf(vm) }));
    this.#answer = encodeAnswer("connectGetAllDomainStats", { records });
    this.#view = new DataView(this.#answer.buffer, this.#answer.byteOffset, this.#answer.byteLength);
    const bytes = Buffer.from(this.#answer.buffer, this.#answer.byteOffset, this.#answer.byteLength);
    this.#counters = doms.flatMap((_, vm) =>
      perSecond.map((rate, which) => {
        const mark = Buffer.alloc(8);
        mark.writeBigUInt64BE(markOf(vm, which));
        return { at: bytes.indexOf(mark), perS: rate * BigInt(1 + ((host + vm) % 7)) };
      }),
    );
  }

  at(elapsedNs: bigint): EncodedAnswer {
    const elapsedMs = elapsedNs / 1_000_000n;
    for (const { at, perS } of this.#counters) this.#view.setBigUint64(at, (perS * elapsedMs) / 1_000n);
    return this.#answer;
  }
}

/** CPU time (ns), received bytes and sent bytes per second. */
const perSecond = [125_000_000n, 400_000n, 150_000n] as const;
const markOf = (vm: number, which: number): bigint => 0x5452_4e4b_0000_0000n + BigInt(vm * perSecond.length + which);

/** The same number of fields as in libvirt 9 for a running VM with two vCPUs, a balloon device and one interface. */
function paramsOf(vm: number): readonly TypedParam[] {
  const [cpuTime, received, sent] = perSecond.map((_, which) => markOf(vm, which));
  const kib = 1_048_576n * BigInt(1 + (vm % 4));
  const ullong = (field: string, value: bigint): TypedParam => typedParam.ullong(field, value);
  return [
    typedParam.int("state.state", domainState.running),
    typedParam.int("state.reason", runningReason.booted),
    ullong("cpu.time", cpuTime ?? 0n),
    ullong("cpu.user", 4_610_000_000n),
    ullong("cpu.system", 1_260_000_000n),
    typedParam.uint("cpu.cache.monitor.count", 0),
    ullong("cpu.haltpoll.success.time", 0n),
    ullong("cpu.haltpoll.fail.time", 0n),
    ...["current", "maximum", "swap_in", "swap_out", "major_fault", "minor_fault", "unused", "available", "usable"].map(
      (field) => ullong(`balloon.${field}`, kib),
    ),
    ullong("balloon.last-update", 0n),
    ullong("balloon.rss", kib - 4_096n),
    typedParam.uint("vcpu.current", 2),
    typedParam.uint("vcpu.maximum", 2),
    ...[0, 1].flatMap((processor) => [
      typedParam.int(`vcpu.${processor}.state`, 1),
      ullong(`vcpu.${processor}.time`, 5_080_000_000n),
      ullong(`vcpu.${processor}.wait`, 0n),
      ullong(`vcpu.${processor}.delay`, 390_317_983n),
    ]),
    typedParam.uint("net.count", 1),
    typedParam.string("net.0.name", `vnet${vm}`),
    ullong("net.0.rx.bytes", received ?? 0n),
    ...["rx.pkts", "rx.errs", "rx.drop"].map((field) => ullong(`net.0.${field}`, 22n)),
    ullong("net.0.tx.bytes", sent ?? 0n),
    ...["tx.pkts", "tx.errs", "tx.drop"].map((field) => ullong(`net.0.${field}`, 14n)),
  ];
}

function domOf(host: number, vm: number): Dom {
  const digits = createHash("sha256").update(`${host}/${vm}`).digest("hex");
  const uuid = digits.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*$/, "$1-$2-$3-$4-$5");
  return { name: `vm-${host}-${vm}`, uuid, id: vm + 1 };
}

function cpuStats(elapsedNs: bigint): EncodedAnswer {
  const used = elapsedNs * 8n;
  const params = ["kernel", "user", "idle", "iowait"].map((field) => ({ field, value: used / 4n }));
  return encodeAnswer("nodeGetCpuStats", { params, count: params.length });
}

const node = {
  model: "x86_64",
  memoryKiB: 263_000_000n,
  cpus: 64,
  mhz: 2_400,
  nodes: 2,
  sockets: 1,
  cores: 16,
  threads: 2,
};

const memoryStats = {
  params: [
    { field: "total", value: 263_000_000n },
    { field: "free", value: 180_000_000n },
    { field: "buffers", value: 1_000_000n },
    { field: "cached", value: 20_000_000n },
  ],
  count: 4,
};

function capabilitiesOf(host: number): string {
  const uuid = domOf(host, -1).uuid;
  return `<capabilities><host><uuid>${uuid}</uuid><cpu><arch>x86_64</arch><model>Skylake-Server</model></cpu></host>
<guest><os_type>hvm</os_type><arch name='x86_64'><wordsize>64</wordsize><emulator>/usr/bin/qemu-system-x86_64</emulator>
<machine canonical='pc-q35-7.2' maxCpus='288'>q35</machine><domain type='kvm'/></arch></guest></capabilities>`;
}

function descriptionOf(dom: Dom, host: number, vm: number): string {
  const mac = [host >> 8, host & 0xff, vm].map((byte) => byte.toString(16).padStart(2, "0")).join(":");
  return `<domain type='kvm' id='${dom.id}'><name>${dom.name}</name><uuid>${dom.uuid}</uuid>
<memory unit='KiB'>${1_048_576 * (1 + (vm % 4))}</memory><currentMemory unit='KiB'>1048576</currentMemory>
<vcpu placement='static'>2</vcpu><os><type arch='x86_64' machine='pc-q35-7.2'>hvm</type><boot dev='hd'/></os>
<features><acpi/><apic/></features><cpu mode='custom' match='exact'><model fallback='forbid'>Skylake-Server</model></cpu>
<clock offset='utc'/><on_poweroff>destroy</on_poweroff><on_reboot>restart</on_reboot><on_crash>destroy</on_crash>
<devices><emulator>/usr/bin/qemu-system-x86_64</emulator>
<disk type='network' device='disk'><driver name='qemu' type='raw' cache='none'/><source protocol='rbd' name='vms/${dom.name}'><host name='ceph.example.org' port='6789'/></source><target dev='vda' bus='virtio'/></disk>
<interface type='bridge'><mac address='52:54:00:${mac}'/><source bridge='br-int'/><virtualport type='openvswitch'/><target dev='vnet${vm}'/><model type='virtio'/></interface>
<memballoon model='virtio'/></devices></domain>`;
}
