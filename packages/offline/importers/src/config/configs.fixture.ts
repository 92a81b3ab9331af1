import { parseFabricDocument, rangeText, writeFabricDocument } from "@trunkline/fabric";
import type { Device, Fabric } from "@trunkline/fabric";
import type { ConfigImport } from "./config-import.ts";
import { importConfigs } from "./import-configs.ts";

/** Imports the texts by file name. The fabric is read back from its document, which must therefore be valid. */
export function imported(files: Readonly<Record<string, string>>): ConfigImport {
  const result = importConfigs(Object.entries(files).map(([name, text]) => ({ name, text })));
  return { ...result, fabric: parseFabricDocument(writeFabricDocument(result.fabric), "imported") };
}

export function onlyDevice(text: string): Device {
  const [device] = imported({ sw1: text }).fabric.devices;
  if (device === undefined) throw new Error("no device was imported");
  return device;
}

/** Describes each port as `trunk 10,20 native 10`, `access 10`, `routed` or `unknown`, with `down` if it is disabled. */
export const portTexts = ({ ports }: Device): Readonly<Record<string, string>> =>
  Object.fromEntries(
    ports.map(({ name, vlans, isRouted, isEnabled }) => {
      const list = vlans.kind === "trunk" ? `trunk ${vlans.trunks === "all" ? "all" : rangeText(vlans.trunks)}` : "";
      const native = vlans.kind === "trunk" && vlans.native !== undefined ? ` native ${vlans.native}` : "";
      const text = vlans.kind === "access" ? `access ${vlans.tag}` : vlans.kind === "trunk" ? list + native : "unknown";
      return [name, `${isRouted === true ? "routed" : text}${isEnabled === false ? " down" : ""}`];
    }),
  );

export const linkTexts = ({ links }: Fabric): readonly string[] =>
  links.map(({ a, b, source, knowledge }) =>
    [`${a.device}/${a.port}`, `${b.device}/${b.port}`, source, knowledge].join(" ").trim(),
  );

/** An NX-OS switch with VLANs 10 and 20. Each entry gives the lines of an interface, separated by semicolons. */
export const nexus = (
  name: string,
  interfaces: Readonly<Record<string, string>>,
  ...global: readonly string[]
): string =>
  [
    `hostname ${name}`,
    "feature lacp",
    "vlan 10,20",
    ...global,
    ...Object.entries(interfaces).flatMap(([port, lines]) => [
      `interface ${port}`,
      ...lines.split("; ").map((line) => `  ${line}`),
    ]),
    "",
  ].join("\n");
