/**
 * Classifies the values in a domain's XML by their position. Sources: libvirt's domain schema
 * (src/conf/schemas/domaincommon.rng) and formatdomain. The behaviour on the target of a migration follows
 * src/qemu/qemu_process.c and qemu_domain.c.
 */
import { attribute, find } from "./tree.ts";
import type { XmlElement } from "./tree.ts";

export type DomainReferenceKind =
  | "file"
  /** A file that is created if it is missing. Its folder must exist. */
  | "created-file"
  | "folder"
  | "socket"
  | "named-pipe"
  /** A device with an equivalent on every host, such as a random number generator or a GPU for rendering. */
  | "device"
  /** A device that depends on connected hardware, such as a serial port or a keyboard. */
  | "plugged-device"
  | "listen-address"
  | "tcp-port"
  | "udp-port"
  | "listen-network"
  | "new-device-name"
  | "secret"
  | "network-filter"
  | "vsock-cid"
  | "shared-memory"
  | "shared-folder"
  | "disk"
  | "nic"
  | "host-device"
  | "not-migratable"
  | "block-job"
  | "other";

type Kind = DomainReferenceKind | "local";
/** @param elements the element with the value, followed by its parents */
type Decide = (elements: readonly XmlElement[], value: string) => Kind;

export function kindOfPlace(place: string, value: string, elements: readonly XmlElement[]): Kind | undefined {
  const kind = places.find(([pattern]) => pattern.test(place))?.[1];
  return typeof kind === "function" ? kind(elements, value) : kind;
}

const modeOf = ([element]: readonly XmlElement[]): string => attribute(element, "mode") ?? "bind";
/** If QEMU is the client, the address belongs to a server outside the target host. */
const ifBound =
  (bound: Kind, connected: Kind): Decide =>
  (elements) =>
    modeOf(elements) === "bind" || modeOf(elements) === "server" ? bound : connected;

/** The folders for sockets that libvirt creates on each host. Other programs, such as oVirt, add their own ones. */
const generatedSocket = new RegExp(
  "^(?:/var/lib|/run|/var/run|/home/.*|/root/.*)/libvirt/qemu/(?:(?:run|lib)/)?" +
    "(?:(?:channel/target/)?domain-[^/]+/|channel/(?:target|\\d+-[^/]*)/|(?:passt|slirp|dbus|swtpm)/)?[^/]+$",
);
const unlessGenerated =
  (kind: Kind): Decide =>
  (_elements, value) =>
    generatedSocket.test(value) ? "local" : kind;

const unlessLibvirtFolder: Decide = (_elements, value) =>
  value.startsWith("/var/lib/libvirt/qemu/nvram/") ? "local" : "created-file";

const boundSocket: Decide = (elements, value) =>
  ifBound(generatedSocket.test(value) ? "local" : "created-file", "socket")(elements, value);

/** Wildcard and loopback addresses exist on every host. */
const listenAddress: Decide = (_elements, value) =>
  /^(?:0\.0\.0\.0|127\.[\d.]+|::|::1|localhost)$/.test(value) ? "local" : "listen-address";

const boundAddress: Decide = (elements, value) => {
  const kind = ifBound("listen-address", "other")(elements, value);
  return kind === "listen-address" ? listenAddress(elements, value) : kind;
};

/** The `listen` attribute repeats the first <listen> element. */
const graphicsListen: Decide = (elements, value) =>
  find(elements[0], "listen") === undefined ? listenAddress(elements, value) : "local";

/** With autoport, or with the port numbers -1 and 0, the target chooses the port. */
const consolePort: Decide = ([graphics], value) =>
  attribute(graphics, "autoport") === "yes" || Number(value) <= 0 ? "local" : "tcp-port";

const filesystemSource: Decide = (elements) => {
  const filesystem = elements.find(({ name }) => name === "filesystem");
  return attribute(find(filesystem, "driver"), "type") === "virtiofs" ? "shared-folder" : "host-device";
};

/** libvirt unplugs host devices with a failover partner and selects a new one on the target. */
const hostDevice: Decide = (elements) => {
  const device = elements.find(({ name }) => name === "hostdev");
  return attribute(find(device, "teaming"), "type") === "transient" ? "other" : "host-device";
};

const newDevice: Decide = ([target], value) => {
  if (/^(?:vnet|macvtap|macvlan)\d+$/.test(value)) return "local";
  return attribute(target, "managed") === "no" ? "other" : "new-device-name";
};

const forwardedPort: Decide = ([, forward]) => (attribute(forward, "proto") === "udp" ? "udp-port" : "tcp-port");

const character = "(?:serial|parallel|console|channel|redirdev|smartcard|rng/backend)";
const disk = "disk:(?:file|block|network|volume)/(?:backingStore:(?:file|block|network|volume)/)*source";
const at = (pattern: string): RegExp => new RegExp(`^${pattern}$`);

/** Kinds by position in the XML. The first matching pattern applies. */
const places: readonly (readonly [RegExp, Kind | Decide])[] = [
  // LOCAL: names of the VM, and values that only the guest sees.
  [at("(?:name|title|description|uuid|genid)"), "local"],
  [/^memory(?::\w+)?\/uuid$/, "local"],
  // libvirt and QEMU do not use the metadata of applications.
  [/^metadata[/@:]/, "local"],
  // SMBIOS strings of the guest. fw_cfg files are on the host.
  [/^sysinfo:fwcfg\/entry@file$/, "file"],
  [/^sysinfo/, "local"],
  [/^os\/cmdline$/, "local"],
  [/^(?:cpu|clock|features|vcpus?|on_\w+|type)[/@:]/, "local"],
  // libvirt sets new security labels on each host. `DomainNeeds.securityLabels` lists the drivers that they need.
  [/(?:^|\/)seclabel/, "local"],
  // Device aliases, and addresses on the guest's own buses (PCI, USB, drive, CCW).
  [/\/alias@/, "local"],
  [/^[^/]+\/address[:@]/, "local"],
  // Names that the guest sees, such as "vda", a mount tag, a port number or the address of a forwarded channel.
  [
    /^(?:controller|disk|filesystem|serial|parallel|console|channel|smartcard|memory|redirdev)(?::[\w-]+)?\/target/,
    "local",
  ],
  [/^disk(?::\w+)?@device$|^os\/boot@dev$|^video\/model:virtio@device$/, "local"],
  [/^disk.*\/(?:serial|wwn|vendor|product|iotune\/group_name|throttlefilters\/.*)$/, "local"],
  [/^interface.*\/mac(?::\w+)?@/, "local"],
  // Addresses of the guest, and parameters of its network filter.
  [/^interface:[\w-]+\/(?:ip|route)@/, "local"],
  [/^interface.*\/filterref\/parameter@/, "local"],
  // Open vSwitch's ID of the NIC, which libvirt sets on each host.
  [/^interface.*\/virtualport(?::[\w.-]+)?\/parameters@interfaceid$/, "local"],
  // libvirt creates the network port and chooses the bridge on each host.
  // While the VM runs, a NIC in a libvirt network has the type of its connection, such as "bridge".
  [/^interface:network\/source@bridge$|^interface:(?:network|bridge|direct|hostdev)\/source@portid$/, "local"],
  [/^interface.*\/portForward\/range@to$/, "local"],
  // Login names and cookies for storage servers. The related secret is on the host.
  [/\/auth@|\/cookies?[/@]|\/cookie$/, "local"],
  [/^graphics.*@(?:passwd\w*|username|keymap)$/, "local"],
  // Pseudo-terminals are created on each host. SPICE and D-Bus channels have names inside QEMU.
  [at(`${character}(?::pty)?@tty`), "local"],
  [at(`${character}:(?:pty|vc|null|stdio|spicevmc|spiceport|dbus|qemu-vdagent)/source@\\w+`), "local"],
  [/^lease\/(?:lockspace|key)$/, "local"],

  [/^launchSecurity/, "not-migratable"],
  [/^disk.*\/mirror/, "block-job"],

  [/^emulator$/, "file"],
  [/^os\/(?:loader(?::\w+)?|kernel|initrd|dtb|shim|acpi\/table(?::\w+)?|varstore@template)$/, "file"],
  // The target creates the file with UEFI variables from its template, and the migration fills it.
  [/^os\/(?:nvram|nvram:file|nvram:file\/source@file|varstore@path)$/, unlessLibvirtFolder],
  [/^os\/nvram(?::\w+)?@template$/, "file"],
  [/^resource\/partition$/, (_elements, value) => (value === "/machine" ? "local" : "other")],
  [/^blkiotune\/device\/path$/, "device"],
  [/\/rom@file$|^interface.*\/(?:down)?script@path$|^filesystem.*\/binary@path$|^lease\/target@path$/, "file"],
  [/^disk.*\/source\/(?:config@file|identity@keyfile|knownHosts@path)$/, "file"],
  [/\/log@file$|^interface.*\/backend(?::\w+)?@logFile$|^audio:file@path$/, "created-file"],
  [/^(?:memory\/source|pstore)\/path$|^tpm\/backend:emulator\/source:(?:file|dir)@path$/, "created-file"],
  [/^smartcard\/database$/, "folder"],
  [/^smartcard@mode$/, (_elements, value) => (value === "host" ? "other" : "local")],
  [
    /@rendernode$|^rng\/backend$|^audio:oss\/(?:in|out)put@dev$|^interface.*\/backend(?::\w+)?@(?:tap|vhost)$/,
    "device",
  ],
  [/^interface:vdpa\/source@dev$|^disk:vhostvdpa\/source@dev$/, "device"],
  [/^input:(?:passthrough|evdev)\/source@(?:ev)?dev$/, "plugged-device"],

  [at(`${character}:dev/source@path`), "plugged-device"],
  [at(`${character}:file/source@path`), "created-file"],
  [at(`${character}:pipe/source@path`), "named-pipe"],
  [at(`${character}:unix/source@path`), boundSocket],
  [at(`${character}:(?:tcp|udp)/source@host`), boundAddress],
  [at(`${character}:tcp/source@service`), ifBound("tcp-port", "other")],
  [at(`${character}:udp/source@service`), ifBound("udp-port", "other")],
  [/^tpm\/backend:external\/source:unix@path$|^shmem\/server@path$|^disk:vhostuser\/source:unix@path$/, "socket"],
  [/^disk.*\/reservations\/source:unix@path$|^filesystem.*\/source@socket$/, unlessGenerated("socket")],
  [/^disk.*\/identity@agentsock$/, "socket"],
  [/^interface:vhostuser\/source:unix@path$/, boundSocket],
  [/^interface:server\/source@address$|^interface:udp\/source\/local@address$/, listenAddress],
  [/^interface:server\/source@port$/, "tcp-port"],
  [/^interface:udp\/source\/local@port$/, "udp-port"],
  [/^interface.*\/portForward@address$/, listenAddress],
  [/^interface.*\/portForward\/range@(?:start|end)$/, forwardedPort],

  [/^graphics:\w+@(?:port|tlsPort)$/, consolePort],
  [/^graphics:\w+@websocket$/, (_elements, value) => (Number(value) <= 0 ? "local" : "tcp-port")],
  [/^graphics:\w+@listen$/, graphicsListen],
  [/^graphics:\w+\/listen:address@address$/, listenAddress],
  // For a console that listens in a libvirt network, the target uses the address of its own network.
  [/^graphics:\w+\/listen:network@address$/, "local"],
  [/^graphics:\w+\/listen:network@network$/, "listen-network"],
  [/^graphics:\w+(?:@socket|\/listen:socket@socket)$/, unlessGenerated("created-file")],

  [/\/secret(?::\w+)?@(?:uuid|usage)$|^tpm\/backend:emulator\/encryption@secret$/, "secret"],
  [/^interface.*\/filterref@filter$/, "network-filter"],
  [/^vsock\/cid@address$/, ([cid]) => (attribute(cid, "auto") === "yes" ? "local" : "vsock-cid")],
  [/^shmem@name$/, "shared-memory"],
  // libvirt generates names with these prefixes on each host (virNetDevGenerateName).
  [/^interface:\w+\/target@dev$/, newDevice],

  [at(`${disk}@(?:file|dev|name|pool|volume)|${disk}/host@(?:name|port|socket)`), "disk"],
  [/^interface:(?:bridge|network|direct)\/source@(?:bridge|network|dev|portgroup)$/, "nic"],
  [/^interface:hostdev\/source\/address(?::\w+)?$/, "nic"],
  [/^filesystem.*\/source@(?:dir|file|dev|name)$/, filesystemSource],
  [/^hostdev.*\/source/, hostDevice],
  [/^tpm\/backend:passthrough\/device@path$/, "host-device"],

  // Names that cannot be checked: disk servers and initiators, NFS users and audio sinks.
  [
    /\/source(?::\w+)?\/host@(?:name|port|socket)$|\/source(?::\w+)?@(?:name|query|master|slave)$|\/(?:iqn|snapshot|backenddomain)@name$/,
    "other",
  ],
  [/\/identity@(?:user|group)$|^audio:\w+\/(?:in|out)put@(?:name|connectPorts)$/, "other"],
  // Additional QEMU arguments may refer to anything.
  [/^commandline\/arg@value$/, "other"],
];

/** Devices in the schema of libvirt 9.0.0, and pstore of 10.6. The requirements of other devices are unknown. */
export const knownDevices: ReadonlySet<string> = new Set(
  [
    "audio channel console controller crypto disk emulator filesystem graphics hostdev hub input interface iommu lease memballoon memory",
    "nvram panic parallel pstore redirdev redirfilter rng serial shmem smartcard sound tpm video vsock watchdog",
  ].flatMap((line) => line.split(" ")),
);
