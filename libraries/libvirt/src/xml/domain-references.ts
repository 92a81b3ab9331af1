/**
 * Finds all values in a domain's XML that refer to something outside the VM, such as paths, ports, addresses, names and
 * UUIDs.
 *
 * The reader examines the whole document. domain-places.ts classifies known positions. In unknown elements, values are
 * found by their format and by the name of their attribute, so that new libvirt elements are not ignored.
 */
import { kindOfPlace, knownDevices } from "./domain-places.ts";
import type { DomainReferenceKind } from "./domain-places.ts";
import { attribute, elementsOf, find, textOf } from "./tree.ts";
import type { XmlElement } from "./tree.ts";

export interface DomainReference {
  /** Device or element with the reference, for display: "serial port 1", "TPM". */
  readonly owner: string;
  /** Path of elements with types, and the attribute: "serial:tcp/source@host". */
  readonly place: string;
  readonly kind: DomainReferenceKind;
  readonly value: string;
}

interface Found {
  readonly place: string;
  readonly name: string;
  readonly value: string;
  readonly elements: readonly XmlElement[];
}

export function readReferences(domain: XmlElement): readonly DomainReference[] {
  const devices = elementsOf(find(domain, "devices"));
  const others = elementsOf(domain).filter(({ name }) => name !== "devices");
  const references = [
    ...others.flatMap((element) => referencesIn(element, `<${plainName(element)}>`)),
    ...devices.flatMap((device) => {
      const count = devices.filter(({ name }) => name === device.name).indexOf(device);
      const found = referencesIn(device, ownerOf(device, count));
      if (found.length > 0 || knownDevices.has(device.name)) return found;
      return [{ owner: ownerOf(device, count), place: device.name, kind: "other", value: `<${device.name}>` } as const];
    }),
  ];
  // Remove duplicates: <graphics listen=…> repeats its first <listen>, and <console> repeats the first <serial>.
  const isFirst = (one: DomainReference, at: number): boolean =>
    at === references.findIndex((other) => isSame(one, other));
  return references.filter(isFirst);
}

const isSame = (one: DomainReference, other: DomainReference): boolean =>
  one.kind === other.kind && one.value === other.value && (one.owner === other.owner || isConsoleOf(one, other));

const isConsoleOf = (one: DomainReference, other: DomainReference): boolean =>
  one.place.startsWith("console") && other.place.startsWith("serial");

function referencesIn(element: XmlElement, owner: string): readonly DomainReference[] {
  return valuesIn([element], stepOf(element)).flatMap(({ place, name, value, elements }) => {
    const kind = kindOfPlace(place, value, elements) ?? (looksOutside(name, value) ? "other" : "local");
    if (kind === "local") return [];
    const part = osPartNames.find(([pattern]) => pattern.test(place))?.[1];
    if (!place.startsWith("commandline/")) return [{ owner: part ?? owner, place, kind, value }];
    // QEMU arguments may contain passwords. Return only option names, paths and addresses.
    return partsOf(value).map((one) => ({ owner: "QEMU command line", place, kind, value: one }));
  });
}

function valuesIn(elements: readonly XmlElement[], place: string): readonly Found[] {
  const [element] = elements;
  if (element === undefined) return [];
  const attributes = [...element.attributes].filter(([name]) => !name.startsWith("xmlns"));
  if (place.replace(/:[^/]*$/, "").endsWith("/source/address"))
    return [{ place, name: "address", value: hostAddressOf(element), elements }];
  const text = textOf(element);
  return [
    ...attributes.map(([name, value]) => ({ place: `${place}@${name}`, name, value: value.trim(), elements })),
    ...(text === undefined ? [] : [{ place, name: plainName(element), value: text, elements }]),
    ...elementsOf(element).flatMap((child) => valuesIn([child, ...elements], `${place}/${stepOf(child)}`)),
  ];
}

const hostAddressOf = ({ attributes }: XmlElement): string =>
  [...attributes].flatMap(([name, value]) => (name === "type" ? [] : [value])).join(":");

const plainName = ({ name }: XmlElement): string => name.slice(name.indexOf(":") + 1);

function stepOf(element: XmlElement): string {
  const type = attribute(element, "type");
  return type === undefined ? plainName(element) : `${plainName(element)}:${type}`;
}

/** True for paths, IP addresses and UUIDs, and for attributes whose names libvirt uses for host resources. */
function looksOutside(name: string, value: string): boolean {
  if (value === "" || /^(?:yes|no|on|off|-1|0)$/.test(value)) return false;
  return hasOutsideShape(value) || outsideNames.has(name);
}

const hasOutsideShape = (value: string): boolean => outsideShapes.some((shape) => shape.test(value));

const outsideShapes: readonly RegExp[] = [
  /(?:^|[\s=,:])\/[^\s,]/, // an absolute path, also within a longer text
  /(?:^|[^\d.])\d{1,3}(?:\.\d{1,3}){3}(?![\d.])/, // IPv4
  /^(?=.*::|(?:[^:]*:){7})[\da-f:.]+$/i, // IPv6; a MAC address has five colons
  /[\da-f]{8}-(?:[\da-f]{4}-){3}[\da-f]{12}/i, // UUID
  /^[\da-f]{32}$/i, // UUID without dashes
];

/**
 * Attributes and elements with a type in libvirt's schema that refers to host resources (PortNumber, deviceName,
 * dnsName, ipAddr, absFilePath, UUID, and names of networks, pools, volumes and filters).
 */
const outsideNames: ReadonlySet<string> = new Set(
  [
    "address bridge certificate database dev device dir display evdev fdgroup file filter gateway group host interface",
    "iqn keyfile listen local logFile lockspace network nodemask path peer pool port portgroup profileid rendernode secret",
    "serverName server service socket source switchid table tap template tlsHostname tlsPort usage uuid vhost volume websocket wwpn xauth",
  ].flatMap((line) => line.split(" ")),
);

const osPartNames: readonly (readonly [RegExp, string])[] = [
  [/^os\/loader/, "firmware"],
  [/^os\/kernel/, "kernel"],
  [/^os\/initrd/, "initrd"],
  [/^os\/(?:nvram|varstore).*@template$/, "template of the UEFI variables"],
  [/^os\/(?:nvram|varstore)/, "UEFI variables"],
  [/^os\/acpi/, "ACPI table"],
  [/^os\/dtb/, "device tree"],
];

function partsOf(argument: string): readonly string[] {
  if (/^-{1,2}[a-z]/i.test(argument)) return [argument.replace(/[=,\s].*$/s, "")];
  const paths = [...argument.matchAll(/(?:^|[\s=,:"])(\/[^\s,"]+)/g)].flatMap(([, path]) => path ?? []);
  const addresses = argument.match(/\d{1,3}(?:\.\d{1,3}){3}(?::\d+)?|[\da-f]{8}-(?:[\da-f]{4}-){3}[\da-f]{12}/gi) ?? [];
  return [...paths, ...addresses];
}

function ownerOf(device: XmlElement, count: number): string {
  const words = deviceNames.get(device.name) ?? `<${device.name}>`;
  const target = find(device, "target");
  switch (device.name) {
    case "disk":
      return `${words} ${attribute(target, "dev") ?? count}`;
    case "interface":
      return `${words} ${attribute(find(device, "mac"), "address") ?? count}`;
    case "serial":
    case "parallel":
    case "console":
      return `${words} ${attribute(target, "port") ?? count}`;
    case "channel":
      return `${words} ${attribute(target, "name") ?? count}`;
    case "filesystem":
      return `${words} ${attribute(target, "dir") ?? count}`;
    case "graphics":
      return `${words} ${attribute(device, "type") ?? count}`;
    default:
      return count === 0 ? words : `${words} ${count + 1}`;
  }
}

const deviceNames: ReadonlyMap<string, string> = new Map([
  ["audio", "sound backend"],
  ["channel", "channel"],
  ["console", "console"],
  ["disk", "disk"],
  ["emulator", "emulator"],
  ["filesystem", "shared folder"],
  ["graphics", "console"],
  ["hostdev", "host device"],
  ["input", "input device"],
  ["interface", "NIC"],
  ["lease", "lock lease"],
  ["memory", "memory device"],
  ["parallel", "parallel port"],
  ["pstore", "crash log"],
  ["redirdev", "USB redirection"],
  ["rng", "random number generator"],
  ["serial", "serial port"],
  ["shmem", "shared memory"],
  ["smartcard", "smart card"],
  ["tpm", "TPM"],
  ["video", "video device"],
  ["vsock", "vsock"],
]);
