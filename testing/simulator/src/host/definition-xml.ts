import type { DiskImageRef } from "@trunkline/ports";
import { imageRefOf } from "./ceph.ts";
import type { DiskRefs, Vm } from "./vm.ts";

export const definitionXml = ({ id, name, memoryMiB, vcpus, nics }: Vm, disks: DiskRefs): string =>
  [
    "<domain type='kvm'>",
    `  <name>${escaped(name)}</name>`,
    `  <uuid>${id}</uuid>`,
    `  <memory unit='MiB'>${memoryMiB}</memory>`,
    `  <vcpu>${vcpus}</vcpu>`,
    "  <os><type arch='x86_64'>hvm</type></os>",
    "  <devices>",
    ...[...disks].map(
      ([target, ref]) =>
        `    <disk type='${ref.kind}' device='disk'><driver type='${ref.format}'/>${sourceXml(ref)}<target dev='${target}'/></disk>`,
    ),
    ...nics.map(
      ({ mac, bridge }) =>
        `    <interface type='bridge'><mac address='${mac}'/><source bridge='${escaped(bridge)}'/></interface>`,
    ),
    "    <graphics type='vnc' autoport='yes' passwd='*****'/>",
    "  </devices>",
    "</domain>",
    "",
  ].join("\n");

function sourceXml({ path, ceph }: DiskImageRef): string {
  if (ceph === undefined) return `<source file='${escaped(path)}'/>`;
  const hosts = ceph.hosts.map(({ name }) => `<host name='${escaped(name)}'/>`);
  return `<source protocol='rbd' name='${escaped(ceph.name)}'>${hosts.join("")}</source>`;
}

export function disksIn(xml: string): DiskRefs {
  const disks = [...xml.matchAll(/<disk .*?<\/disk>/gs)].flatMap(([disk]) => {
    const value = (pattern: RegExp): string => pattern.exec(disk)?.[1] ?? "";
    const image = value(/<source protocol=['"]rbd['"] name=['"]([^'"]*)/);
    const path = unescaped(image === "" ? value(/<source file=['"]([^'"]*)/) : `rbd:${image}`);
    const ref = imageRefOf(path, value(/<driver [^>]*type=['"]([^'"]*)/) || "raw", disk.includes("<host "));
    return path === "" ? [] : [[value(/<target dev=['"]([^'"]*)/), ref] as const];
  });
  return new Map(disks);
}

export function bridgeIn(xml: string, mac: string): string | undefined {
  const bridge = new RegExp(`<mac address='${mac}'/><source bridge='([^']*)`).exec(xml)?.[1];
  return bridge && unescaped(bridge);
}

export function nameIn(xml: string): string | undefined {
  const name = /<name>([^<]+)<\/name>/.exec(xml)?.[1];
  return name && unescaped(name);
}

const unescaped = (text: string): string =>
  text.replaceAll("&lt;", "<").replaceAll("&apos;", "'").replaceAll("&amp;", "&");

const escaped = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll("'", "&apos;");
