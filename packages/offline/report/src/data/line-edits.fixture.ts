/** Adds hosts to a design, then removes or changes each line about one VLAN, and says how the report reacts. */
import { carries, hasVlan, indexFabric, parseVlans } from "@trunkline/fabric";
import type { Device, Fabric, Port } from "@trunkline/fabric";
import { importConfigs } from "@trunkline/importers";
import type { SavedFile } from "@trunkline/importers";
import { fabricReport } from "./report.ts";
import type { FabricReport } from "./report.ts";

/** Connects a host with a VM to each free port or link group of the VLAN, and to a new port of each other switch with it. */
export function reporterFor(design: readonly SavedFile[], vlan: number): (files: readonly SavedFile[]) => FabricReport {
  const healthy = indexFabric(importConfigs(design).fabric);
  const added: Port = { name: "added", vlans: { kind: "trunk", trunks: [vlan] } };
  const ends = healthy.fabric.devices
    .filter(({ vlans, ports }) => vlans?.includes(vlan) ?? ports.some((port) => carries(port.vlans, vlan) === "yes"))
    .flatMap(({ name: device, mlag = device, ports }) => {
      const free = ports.filter(
        ({ name, vlans, isEnabled }) =>
          isEnabled !== false &&
          carries(vlans, vlan) === "yes" &&
          healthy.linksOf(device).every(({ near }) => near.port !== name),
      );
      return (free.length > 0 ? free : [added]).map((port) => ({
        device,
        port,
        group: port.lag === undefined ? `${device} ${port.name}` : `${mlag} ${port.lag}`,
      }));
    });
  const hosts = [...Map.groupBy(ends, ({ group }) => group).values()].map((own, at) => ({ name: `host${at}`, own }));
  return (files) => {
    const switches = importConfigs(files);
    const { devices, links, segments } = switches.fabric;
    const segment = segments.find((one) => one.vlan === vlan)?.name ?? "";
    const fabric: Fabric = {
      ...switches.fabric,
      devices: [
        ...devices.map((device) => ({ ...device, ports: [...device.ports, added] })),
        ...hosts.map(({ name, own }): Device => ({
          name,
          kind: "host",
          site: healthy.siteOf(own[0]?.device ?? ""),
          ports: own.map(({ port }, at) => ({ name: `nic${at}`, vlans: port.vlans, lag: port.lag })),
        })),
      ],
      links: [
        ...links,
        ...hosts.flatMap(({ name, own }) =>
          own.map(({ device, port }, at) => ({
            a: { device: name, port: `nic${at}` },
            b: { device, port: port.name },
          })),
        ),
      ],
      endpoints: hosts.map(({ name }) => ({
        name: `vm-${name}`,
        kind: "vm",
        device: name,
        nics: [{ segment, addresses: [] }],
      })),
      clusters: [{ name: "all", hosts: hosts.map(({ name }) => name) }],
    };
    return fabricReport(fabric, { ...switches, rows: new Map(), switches });
  };
}

export interface EditResult {
  readonly file: string;
  /** Such as `remove: vlan 10 > name web`. */
  readonly edit: string;
  readonly result: "problem" | "unknown" | "unnoticed";
}

/** @param edited the names of the files to edit. */
export function editResults(design: readonly SavedFile[], vlan: number, edited: RegExp): readonly EditResult[] {
  const reportOf = reporterFor(design, vlan);
  const healthy = reportOf(design);
  const { vni = vlan } = importConfigs(design).fabric.segments.find((one) => one.vlan === vlan) ?? {};
  const doubts = ({ clusters }: FabricReport): number =>
    clusters[0]?.rows[0]?.cells.filter(({ state }) => state === "unknown").length ?? 0;
  return design
    .filter(({ name }) => edited.test(name))
    .flatMap(({ name: file, text }) =>
      editsOf(text.split("\n"), vlan, vni).map(({ edit, lines }): EditResult => {
        const report = reportOf(
          design.map((one) => (one.name === file ? { name: file, text: lines.join("\n") } : one)),
        );
        const isFound = report.problems.some(
          ({ severity, message, places }) =>
            severity !== "info" &&
            healthy.problems.every((old) => old.message !== message) &&
            places.some((place) => place.file === file),
        );
        return { file, edit, result: isFound ? "problem" : doubts(report) > doubts(healthy) ? "unknown" : "unnoticed" };
      }),
    );
}

/** A line concerns the VLAN if it or one of its heads names the VLAN or the VNI. Removing a head removes its block. */
function editsOf(lines: readonly string[], vlan: number, vni: number) {
  const indentOf = (line: string): number => line.search(/\S/);
  const lists =
    /(?<=(?:vlans?|vids|access|allowed|vlan-id|unit|vni|vn|\bv|vxlan(?:-id)?|vn-segment|configuration|instance) ?)\d+(?:[,-]\d+)*/gi;
  const isNamed = (list: string): boolean => list === String(vni) || hasVlan(parseVlans(list) ?? 0n, vlan);
  const names = (line: string): boolean => line.match(lists)?.some(isNamed) === true;
  let heads: { readonly line: string; readonly isAbout: boolean }[] = [];
  return lines.flatMap((line, at) => {
    if (/^\s*(?:[!#}]|$)/.test(line)) return [];
    const next = lines.findIndex(
      (other, later) => later > at && other.trim() !== "" && indentOf(other) <= indentOf(line),
    );
    const end = (next < 0 ? lines.length : next) + Number(line.endsWith("{"));
    heads = [
      ...heads.filter((head) => indentOf(head.line) < indentOf(line)),
      { line, isAbout: names(line) || (line.includes("vlan-aware-bundle") && lines.slice(at, end).some(names)) },
    ];
    if (!heads.some(({ isAbout }) => isAbout)) return [];
    const path = heads.map((head) => head.line.trim()).join(" > ");
    const changes = [
      line.replaceAll(lists, (list) => (isNamed(list) ? "999" : list)), // In a list of VLANs, the last number may be another VLAN.
      /members \[|[ a-z]\d+(?:[,-]\w+)+\D*$/.test(line)
        ? line
        : line.replace(/(?<!ipv)\d(?=(?:\/\d+)?\D*$)/, (digit) => String((Number(digit) + 7) % 10)),
    ];
    return [
      { edit: `remove: ${path}`, lines: lines.toSpliced(at, end - at) },
      ...changes
        .filter((changed) => changed !== line)
        .map((changed) => ({ edit: `change: ${path} => ${changed.trim()}`, lines: lines.with(at, changed) })),
    ];
  });
}
