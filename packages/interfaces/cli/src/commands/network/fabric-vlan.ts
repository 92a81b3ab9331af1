import type { Command } from "commander";
import { indexFabric, vlanReport } from "@trunkline/fabric";
import type { Fabric, VlanPort, VlanReport } from "@trunkline/fabric";
import { TrunklineError, tableLines } from "@trunkline/model";
import { demandKnown, openFabric } from "../../fabric/open-fabric.ts";
import type { FabricOptions } from "../../fabric/open-fabric.ts";
import { printJson, printText } from "../../output/print.ts";
import type { Lines } from "../../output/lines.ts";

export function addFabricVlanCommand(fabric: Command): void {
  fabric
    .command("vlan")
    .argument("<vlan>", "VLAN number, or name of a segment")
    .option("--file <document>", "use this fabric document")
    .description("show every port that carries a VLAN, and the links where it ends")
    .action(async (vlan: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<FabricOptions>();
      const opened = await openFabric(options);
      const report = vlanReport(indexFabric(opened), vlanOf(opened, vlan));
      demandPorts(opened, vlan, report);
      if (options.json === true) printJson({ vlan, ...report });
      else printText(vlanText(vlan, report));
    });
}

function vlanOf({ segments }: Fabric, text: string): number | string {
  if (segments.some(({ name }) => name === text)) return text;
  if (!/^\d+$/.test(text)) {
    demandKnown("segment", text, new Set(segments.map(({ name }) => name)));
    return text;
  }
  const vlan = Number(text);
  if (vlan >= 1 && vlan <= 4094) return vlan;
  throw new TrunklineError("usage.invalid", `${text} is not a VLAN number`, { hint: "VLAN numbers are 1 to 4094." });
}

function demandPorts({ segments }: Fabric, vlan: string, { segments: named, ports }: VlanReport): void {
  if (named.length > 0 || ports.some(({ mode }) => mode !== "unknown")) return;
  const known = segments.map((segment) => `${segment.vlan} (${segment.name})`).slice(0, vlansShown);
  throw new TrunklineError("fabric.unknown", `VLAN ${vlan} is not used by any segment or port`, {
    hint:
      known.length === 0
        ? "The fabric has no VLANs yet: add its switches or a fabric document."
        : `VLANs of the fabric: ${known.join(", ")}${segments.length > known.length ? `, and ${segments.length - known.length} more` : ""}.`,
  });
}

const vlansShown = 20;

const modes: Readonly<Record<VlanPort["mode"], string>> = {
  tagged: "tagged",
  untagged: "untagged",
  native: "native (untagged)",
  unknown: "unknown",
};
const sources: Readonly<Record<VlanPort["knowledge"], string>> = {
  config: "document",
  observed: "read",
  assumed: "assumed",
  unread: "not read",
};

function vlanText(vlan: string, { segments, ports, stops }: VlanReport): Lines {
  const names = segments.filter((name) => name !== vlan);
  return [
    `${/^\d+$/.test(vlan) ? `VLAN ${vlan}` : vlan}${names.length > 0 ? ` (${names.join(", ")})` : segments.length > 0 ? "" : " (no segment has this number)"}: ${ports.length} ports`,
    "",
    tableLines(ports, [
      { title: "DEVICE", value: ({ device }) => device },
      { title: "PORT", value: ({ port }) => port },
      { title: "VLAN", value: (port) => String(port.vlan), isNumber: true },
      { title: "CARRIED", value: ({ mode }) => modes[mode] },
      { title: "SOURCE", value: ({ knowledge }) => sources[knowledge] },
      { title: "LINK", value: ({ link }) => link ?? "–" },
    ]),
    "",
    ...(stops.length === 0
      ? ["the VLAN does not end at any link"]
      : ["the VLAN ends at", ...stops.map(({ link, why }) => `  ${link}: ${why}`)]),
  ];
}
