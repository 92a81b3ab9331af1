/** The machines of the topologies with complete hosts, and QEMU's options for them. docs/contributors/lab.md shows the network. */
import { readFileSync } from "node:fs";
import { join } from "node:path";

export type CompleteHost = "kvm1" | "kvm2" | "kvm3";
export type CompleteMachine = CompleteHost | "sw";

export type CompleteNic = {
  readonly bridge: string;
  readonly vlan: number;
  /** The bridge adds the tag. */
  readonly isTagged: boolean;
  /** The guest adds the tag. Only KVM guests can do this. */
  readonly isTaggedByGuest?: true;
};

export type CompleteVm = {
  readonly name: string;
  /** The last part of the VM's addresses, from 10 to 99. */
  readonly number: number;
  readonly nics: readonly CompleteNic[];
  /** Processors of a KVM guest, and queues of its network cards. Default: 1. */
  readonly queues?: number;
};

export type CompleteTopology = {
  readonly hosts: readonly CompleteHost[];
  readonly vms: readonly CompleteVm[];
  /** The hosts have KVM, and their VMs run the lab's Linux guest. With `mixed`, kvm2 has a newer processor than kvm1. */
  readonly kvm?: "equal" | "mixed";
  /** Default: Debian 13. */
  readonly release?: "bookworm";
};

const web1: CompleteVm = { name: "web1", number: 51, nics: [{ bridge: "br0", vlan: 110, isTagged: true }] };

/** The VMs start on the first host. */
export const completeTopologies: ReadonlyMap<string, CompleteTopology> = new Map<string, CompleteTopology>([
  [
    "complete-hosts",
    {
      hosts: ["kvm1", "kvm2"],
      vms: [
        web1,
        { name: "db1", number: 52, nics: [{ bridge: "br120", vlan: 120, isTagged: false }] },
        { name: "app1", number: 53, nics: [{ bridge: "br1", vlan: 130, isTagged: true }] },
      ],
    },
  ],
  ["complete-systemd", { hosts: ["kvm3"], vms: [] }],
  ["complete-kvm", { hosts: ["kvm1", "kvm2"], vms: [web1], kvm: "mixed" }],
  ["complete-kvm-bookworm", { hosts: ["kvm1", "kvm2"], vms: [], kvm: "equal", release: "bookworm" }],
  ["complete-kvm-trixie", { hosts: ["kvm1", "kvm2"], vms: [], kvm: "equal" }],
]);

export const ADMIN_ADDRESS = "10.91.10.9";
/** The tap device that connects the administrator's machine to the switch. */
export const ADMIN_DEVICE = "adm";

const CARDS = [0, 1, 2, 3, 4];
const NUMBERS = { kvm1: 1, kvm2: 2, kvm3: 3, sw: 9 };

export const addressOf = (vm: CompleteVm, nic: CompleteNic): string => `10.91.${nic.vlan}.${vm.number}`;

export function qemuCommand(
  machine: CompleteMachine,
  { kvm }: CompleteTopology,
  { image, disk, console }: Readonly<Record<"image" | "disk" | "console", string>>,
): readonly string[] {
  const options = `${readFileSync(join(image, "options"), "utf8").trim()} machine=${machine}`;
  const directBoot = ["-kernel", join(image, "vmlinuz"), "-initrd", join(image, "initramfs"), "-append", options];
  return [
    ["qemu-system-x86_64", "-name", machine, "-uuid", `91000000-0000-4000-8000-00000000000${NUMBERS[machine]}`],
    // Always emulated: the hosts run VMs themselves, and the machine may not allow nested virtualisation.
    ["-accel", "tcg", "-m", machine === "sw" ? "512" : "2048", "-nodefaults", "-display", "none"],
    ["-cpu", processorOf(machine, kvm)],
    ["-serial", `file:${console}`, "-drive", `file=${disk},if=virtio,cache=unsafe`, "-device", "virtio-rng-pci"],
    machine === "kvm3" ? ["-vga", "std"] : directBoot,
    machine === "sw" ? switchPorts() : CARDS.flatMap((card) => cableEnd(NUMBERS[machine], card, "host")),
  ].flat();
}

function processorOf(machine: CompleteMachine, kvm: CompleteTopology["kvm"]): string {
  // With QEMU 7.2, kernels were seen to panic with damaged processor flags right after the instruction cmpxchg16b.
  const plain = "qemu64,cx16=off";
  if (kvm === undefined || machine === "sw") return plain;
  // QEMU emulates AMD's virtualisation with nested paging, so the host can load kvm-amd.
  return `${plain},+svm,+npt${kvm === "mixed" && machine === "kvm2" ? ",+ssse3,+sse4.1,+sse4.2,+popcnt" : ""}`;
}

function switchPorts(): readonly string[] {
  const admin = nic("adm", `tap,ifname=${ADMIN_DEVICE},script=no,downscript=no`, "09:00");
  return [...admin, ...[1, 2, 3].flatMap((host) => CARDS.flatMap((card) => cableEnd(host, card, "switch")))];
}

/** A cable is a pair of UDP ports in the lab's namespace. It carries tags, LACP and LLDP, whatever the machine's kernel is. */
function cableEnd(host: number, card: number, end: "host" | "switch"): readonly string[] {
  const ports = [`127.0.0.1:71${host}${card}`, `127.0.0.1:70${host}${card}`];
  const [own, other] = end === "host" ? ports : ports.toReversed();
  const mac = end === "host" ? `0${host}:0${card}` : `09:${host}${card}`;
  return nic(`cable${host}${card}`, `socket,localaddr=${own},udp=${other}`, mac);
}

function nic(id: string, backend: string, macEnd: string): readonly string[] {
  // LACP joins only cards that report a speed.
  const card = `virtio-net-pci,netdev=${id},mac=52:54:00:91:${macEnd},speed=10000,duplex=full,romfile=`;
  return ["-netdev", `${backend},id=${id}`, "-device", card];
}

export function interfaceXml(vm: CompleteVm, { bridge, vlan, isTagged }: CompleteNic, driver = ""): string {
  return `<interface type="bridge"><source bridge="${bridge}"/>${isTagged ? `<vlan><tag id="${vlan}"/></vlan>` : ""}
<mac address="52:54:00:92:${vlan.toString(16)}:${vm.number}"/><model type="virtio"/>${driver}<rom enabled="no"/></interface>`;
}

/** The guest is iPXE, which boots in seconds under two emulators, answers ARP and ping, and sends nothing else. */
export function vmXml(vm: CompleteVm): string {
  const settings = vm.nics.flatMap((card, index) => [
    `set net${index}/ip ${addressOf(vm, card)}`,
    `set net${index}/netmask 255.255.255.0`,
    // With several gateways, iPXE would send all answers through one NIC.
    ...(index === 0 ? [`set net0/gateway 10.91.${card.vlan}.254`] : []),
  ]);
  return `<domain type="qemu"><name>${vm.name}</name><memory unit="MiB">32</memory>
<os><type arch="x86_64" machine="pc">hvm</type><kernel>/srv/vms/ipxe.lkrn</kernel>
<cmdline>${[...settings, "ifopen", "sleep 999999"].join(" ; ")}</cmdline></os>
<devices><disk type="file" device="disk"><driver name="qemu" type="qcow2" cache="none"/>
<source file="/srv/vms/${vm.name}.qcow2"/><target dev="vda" bus="virtio"/></disk>
${vm.nics.map((card) => interfaceXml(vm, card)).join("\n")}
<controller type="usb" model="none"/></devices></domain>`;
}

/** The lab's Linux guest with the machine, the processor and the network card that virt-install gives a KVM guest. */
export function kvmXml(vm: CompleteVm): string {
  const network = vm.nics
    .slice(0, 1)
    .flatMap((card) => [
      `lab.address=${addressOf(vm, card)}/24 lab.gateway=10.91.${card.vlan}.254`,
      ...(card.isTaggedByGuest === true ? [`lab.vlan=${card.vlan}`] : []),
    ]);
  const { queues = 1 } = vm;
  // Twice emulated, the guest is too slow for the kernel's tests of timers and for its usual load.
  const slow = "no_timer_check nowatchdog mitigations=off cryptomgr.notests lab.buffer=4 lab.rate=1 lab.records=1";
  return `<domain type="kvm"><name>${vm.name}</name><memory unit="MiB">128</memory><vcpu>${queues}</vcpu>
<os><type arch="x86_64" machine="q35">hvm</type><kernel>/srv/vms/vmlinuz</kernel><initrd>/srv/vms/initramfs.cpio</initrd>
<cmdline>console=ttyS0 quiet ${slow} ${network.join(" ")}</cmdline></os>
<features><acpi/><apic/></features><cpu mode="host-model"/>
<clock offset="utc"><timer name="rtc" tickpolicy="catchup"/><timer name="pit" tickpolicy="delay"/><timer name="hpet" present="no"/></clock>
<devices><disk type="file" device="disk"><driver name="qemu" type="qcow2" cache="none"/>
<source file="/srv/vms/${vm.name}.qcow2"/><target dev="vda" bus="virtio"/></disk>
${vm.nics.map((card) => interfaceXml(vm, card, `<driver name="vhost" queues="${queues}"/>`)).join("\n")}
<serial type="pty"><log file="/var/log/libvirt/qemu/${vm.name}.console"/></serial>
<controller type="usb" model="none"/></devices></domain>`;
}
