/**
 * The user's settings of a domain by name, in a format that does not depend on the libvirt version. Used to compare
 * definitions. Addresses, aliases and devices that libvirt adds are not included.
 */
import { buildXml, parseXml } from "./document.ts";
import { attribute, elementsOf, find, findAll, textOf } from "./tree.ts";
import type { XmlElement } from "./tree.ts";
import { memoryMiBOf } from "./values.ts";

export function domainSettings(xml: string): Readonly<Record<string, string>> {
  const domain = parseXml(xml);
  const settings = new Map<string, string>();
  const note = (name: string, value: string | undefined): void => {
    if (value !== undefined && value !== "") settings.set(name, value);
  };
  for (const name of ["title", "description"]) note(name, textOf(find(domain, name)));
  for (const name of ["memory", "currentMemory"]) {
    const memoryMiB = memoryMiBOf(find(domain, name));
    note(name, memoryMiB === undefined ? undefined : `${memoryMiB} MiB`);
  }
  note("vcpu", textOf(find(domain, "vcpu")));
  note("vcpu current", attribute(find(domain, "vcpu"), "current"));
  for (const name of ["cputune", "numatune", "memtune", "blkiotune", "metadata"]) {
    const group = find(domain, name);
    note(name, group === undefined ? undefined : buildXml(group).trim());
  }
  note("cpu mode", attribute(find(domain, "cpu"), "mode"));
  note("cpu model", textOf(find(domain, "cpu", "model")));
  note(
    "boot",
    findAll(domain, "os", "boot")
      .map((boot) => attribute(boot, "dev") ?? "")
      .join(", "),
  );
  for (const name of ["on_poweroff", "on_reboot", "on_crash"]) note(name, textOf(find(domain, name)));
  for (const disk of findAll(domain, "devices", "disk"))
    note(`${attribute(disk, "device") ?? "disk"} ${attribute(find(disk, "target"), "dev") ?? ""}`, sourceOf(disk));
  for (const nic of findAll(domain, "devices", "interface"))
    note(`interface ${attribute(find(nic, "mac"), "address")?.toLowerCase() ?? ""}`, sourceOf(nic));
  for (const device of findAll(domain, "devices", "hostdev")) {
    const address = find(device, "source", "address");
    note(`hostdev ${[...(address?.attributes.values() ?? [])].join(":")}`, "passed through");
  }
  return Object.fromEntries(settings);
}

function sourceOf(device: XmlElement): string {
  const source = find(device, "source");
  const named = (of: XmlElement | undefined): readonly string[] => places.flatMap((name) => attribute(of, name) ?? []);
  const hosts = elementsOf(source)
    .filter(({ name }) => name === "host")
    .flatMap(named);
  return [...named(source), ...hosts].join(" ") || "none";
}

const places = [
  "file",
  "dev",
  "dir",
  "pool",
  "volume",
  "protocol",
  "name",
  "bridge",
  "network",
  "portgroup",
  "mode",
  "port",
];
