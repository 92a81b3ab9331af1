import type { Command } from "commander";
import {
  flowPath,
  gatewayAddressText,
  indexFabric,
  networkVerdict,
  placementOf,
  sanitizedImport,
  renderChange,
  sprawlReport,
  trafficIndex,
  trafficProblems,
  unsettledFindings,
  withTraffic,
  withTrafficWarning,
  writeFabricDocument,
} from "@trunkline/fabric";
import type { Fabric, Flow } from "@trunkline/fabric";
import { TrunklineError, tableLines } from "@trunkline/model";
import { findingsOf } from "../../fabric/findings-of.ts";
import { fixFabric } from "../../fabric/fix.ts";
import { demandKnown, movesOf, openFabric, openWithGaps } from "../../fabric/open-fabric.ts";
import type { FabricOptions } from "../../fabric/open-fabric.ts";
import { effectsWithout } from "../../fabric/without.ts";
import { matrixLines } from "../../output/matrix-text.ts";
import { exitCode, printJson, printText, note, writeDocumentTo } from "../../output/print.ts";
import {
  effectLines,
  findingLines,
  moveFindingLines,
  pathText,
  pathView,
  sprawlText,
} from "../../output/fabric-text.ts";
import { verdictLine } from "../../output/verdict-text.ts";
import { addFabricLoadCommand } from "./fabric-load.ts";
import { addFabricReportCommand } from "./fabric-report.ts";
import { addFabricSourceCommands } from "./fabric-sources.ts";
import { addFabricVlanCommand } from "./fabric-vlan.ts";
import { withClient } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import type { GlobalOptions } from "../../context.ts";
import { writeDocument } from "../../fabric/write-document.ts";
import { addFabricTrafficCommands } from "./fabric-traffic.ts";
import { addSwitchCommands } from "./switch.ts";

interface CheckOptions extends FabricOptions {
  readonly move?: string;
  readonly without?: string;
}

interface PathOptions extends FabricOptions {
  readonly after?: string;
}

interface FixOptions extends CheckOptions {
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

const fileOption = ["--file <document>", "use this fabric document"] as const;

export function addFabricCommands(program: Command): void {
  const fabric = program.command("network").alias("fabric").description("the network: paths, problems, load");
  fabric
    .command("show")
    .option(...fileOption)
    .option("--fresh", "read the network, instead of showing the controller's last reading")
    .description("show sites, devices, segments and gateways")
    .action(async (_: unknown, command: Command) => {
      await show(command.optsWithGlobals<FabricOptions>());
    });
  fabric
    .command("check")
    .option(...fileOption)
    .option("--move <vm=host,…>", "first show the problems that these migrations would cause")
    .option(
      "--without <device[/port]>",
      "show only the effects of a failure of this device, or of the link at this port",
    )
    .description(
      "test the networks of all hosts, and show problems with their fixes; exit code 1 if a problem is critical or a network is missing",
    )
    .action(async (_: unknown, command: Command) => {
      await check(command.optsWithGlobals<CheckOptions>());
    });
  fabric
    .command("path")
    .argument("<endpoint>", "name or IP address of an endpoint")
    .argument("<endpoint>", "name or IP address of an endpoint")
    .option(...fileOption)
    .option("--after <vm=host,…>", "assume that these VMs have migrated")
    .description("show the path of traffic in both directions; exit code 1 if one direction does not work")
    .action(async (from: string, to: string, _: unknown, command: Command) => {
      await path(from, to, command.optsWithGlobals<PathOptions>());
    });
  fabric
    .command("fix")
    .alias("mend")
    .option("--move <vm=host,…>", "include fixes that these migrations need")
    .option("--dry-run", "show the changes without applying them")
    .option("--yes", "apply without asking")
    .description("fix critical problems of Open vSwitch ports; all changes are undone if one fails")
    .action(async (_: unknown, command: Command) => {
      await fixFabric(command.optsWithGlobals<FixOptions>());
    });
  fabric
    .command("sprawl")
    .option(...fileOption)
    .description("show VLANs that trunks allow but no VM needs")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<FabricOptions>();
      const network = await openFabric(options);
      const report = sprawlReport(indexFabric(network));
      const commands = report.ports.flatMap(({ proposal }) =>
        proposal === undefined ? [] : renderChange(network, proposal),
      );
      if (options.json === true) printJson({ ...report, commands });
      else printText(sprawlText(report, commands));
    });
  addSwitchCommands(fabric);
  addFabricVlanCommand(fabric);
  addFabricLoadCommand(fabric);
  addFabricTrafficCommands(fabric);
  addFabricReportCommand(fabric);
  addFabricSourceCommands(fabric);
  addFoundCommands(fabric);
}

async function show(options: FabricOptions): Promise<void> {
  const described = await openFabric({ ...options, fresh: options.fresh ?? false });
  const fabric = withTraffic(described);
  if (options.json === true) {
    printJson({ ...fabric, document: writeFabricDocument(described) });
    return;
  }
  const ports = fabric.devices.reduce((sum, device) => sum + device.ports.length, 0);
  printText([
    `${fabric.sites.length} sites, ${fabric.devices.length} devices with ${ports} ports, ${fabric.links.length} links, ` +
      `${fabric.segments.length} segments, ${fabric.gateways.length} gateways, ${fabric.endpoints.length} endpoints, ${fabric.flows.length} flows`,
    "",
    tableLines(fabric.devices, [
      { title: "DEVICE", value: (device) => device.name },
      { title: "KIND", value: (device) => device.kind },
      { title: "SITE", value: (device) => device.site ?? "–" },
      { title: "PORTS", value: (device) => String(device.ports.length), isNumber: true },
      { title: "VMS", value: (device) => String(vmsAt(fabric, device.name)), isNumber: true },
    ]),
    "",
    tableLines(fabric.segments, [
      { title: "SEGMENT", value: (segment) => segment.name },
      { title: "VLAN", value: (segment) => String(segment.vlan), isNumber: true },
      { title: "SUBNETS", value: (segment) => segment.subnets.join(", ") || "–" },
      { title: "GATEWAYS", value: (segment) => gatewaysIn(fabric, segment.name) },
    ]),
  ]);
}

const vmsAt = (fabric: Fabric, device: string): number =>
  fabric.endpoints.filter((endpoint) => endpoint.kind === "vm" && endpoint.device === device).length;

const gatewaysIn = (fabric: Fabric, segment: string): string =>
  fabric.gateways
    .filter((gateway) => gateway.segment === segment)
    .map((gateway) => `${gatewayAddressText(gateway)} (${gateway.kind})`)
    .join(", ") || "–";

async function check(options: CheckOptions): Promise<void> {
  const isWhatIf = options.move !== undefined || options.without !== undefined;
  const { fabric, ...gaps } = await openWithGaps(options, isWhatIf ? "fabric.show" : "fabric.test");
  if (options.without !== undefined) {
    const { without, effects } = effectsWithout(fabric, options.without, movesOf(options.move, fabric));
    if (options.json === true) printJson({ without, effects });
    else printText(effectLines(options.without, effects));
    process.exitCode = effects.some(({ severity }) => severity === "block") ? exitCode.failed : exitCode.success;
    return;
  }
  const index = indexFabric(fabric);
  const found = findingsOf(fabric, movesOf(options.move, fabric));
  const findings = isWhatIf ? found : unsettledFindings(found, index, gaps.matrix);
  const verdict = withTrafficWarning(networkVerdict(index, gaps), trafficProblems(trafficIndex(index)));
  const summary = verdictLine("network", verdict);
  if (options.json === true) printJson({ findings, verdict, matrix: gaps.matrix });
  else if (options.move !== undefined) printText([moveFindingLines(findings), "", summary]);
  else
    printText([
      summary,
      findings.length === 0 ? [] : findingLines(findings),
      gaps.matrix === undefined ? [] : matrixLines(gaps.matrix),
    ]);
  const isBad = findings.some(({ severity }) => severity === "block") || (!isWhatIf && verdict.state === "bad");
  process.exitCode = isBad ? exitCode.failed : exitCode.success;
}

async function path(from: string, to: string, options: PathOptions): Promise<void> {
  const fabric = withTraffic(await openFabric(options));
  const index = indexFabric(fabric);
  const flow: Flow = {
    name: `${from} to ${to}`,
    from: endpointOf(fabric, from),
    to: endpointOf(fabric, to),
    rateBps: 0,
  };
  const found = flowPath(index, flow, placementOf(movesOf(options.after, fabric)));
  if (options.json === true) printJson(pathView(found));
  else printText(pathText(found));
  const isBroken = found.forward.kind === "broken" || found.reverse.kind === "broken";
  process.exitCode = isBroken ? exitCode.failed : exitCode.success;
}

function endpointOf(fabric: Fabric, text: string): string {
  const byAddress = fabric.endpoints.filter((endpoint) => endpoint.nics.some((nic) => nic.addresses.includes(text)));
  const [first, second] = byAddress;
  if (second !== undefined)
    throw new TrunklineError(
      "fabric.unknown",
      `several endpoints have the address ${text}: ${byAddress.map(({ name }) => name).join(" and ")}`,
      {
        hint: "Use one of these names.",
      },
    );
  if (first !== undefined) return first.name;
  demandKnown("endpoint", text, new Set(fabric.endpoints.map(({ name }) => name)));
  return text;
}

interface ExportOptions extends GlobalOptions {
  readonly out?: string;
  readonly force?: boolean;
}

function addFoundCommands(fabric: Command): void {
  fabric
    .command("discover")
    .description("list switches that LLDP or CDP found, but that are not in the fabric")
    .action(async (_: unknown, command: Command) => {
      await discover(command.optsWithGlobals<GlobalOptions>());
    });
  fabric
    .command("export")
    .option("--out <document>", "output file")
    .option("--force", "overwrite an existing file")
    .description("save the current fabric as a document")
    .action(async (_: unknown, command: Command) => {
      await exportFabric(command.optsWithGlobals<ExportOptions>());
    });
}

async function discover(options: GlobalOptions): Promise<void> {
  const { items, silent } = await withClient(
    options,
    { acts: false },
    async ({ client }) => await client.call("fabric.discover", {}, { signal: requestTimeout() }),
  );
  if (options.json === true) {
    printJson({ switches: items, silent });
    return;
  }
  for (const { device, why } of silent) note(`${device} could not be read: ${why}`);
  if (items.length === 0) {
    printText("no other switches were found");
    return;
  }
  printText(
    tableLines(items, [
      { title: "SWITCH", value: ({ name }) => name },
      { title: "CHASSIS", value: ({ chassis }) => chassis },
      { title: "FOUND AT", value: ({ at }) => at.map(({ device, port }) => `${device}/${port}`).join(", ") },
    ]),
  );
  note("add a switch with: trunkline network switch add SWITCH --community-file FILE");
}

async function exportFabric(options: ExportOptions): Promise<void> {
  const { fabric, notes } = sanitizedImport(await openFabric(options));
  const document = writeFabricDocument(fabric);
  for (const { path, message } of notes) note(`${path === "" ? "note" : path}: ${message}`);
  if (options.out !== undefined) writeDocument(options.out, document, options.force);
  if (options.json === true) printJson({ document, notes });
  else if (options.out === undefined) writeDocumentTo(process.stdout, document);
  else note(`${fabric.devices.length} devices and ${fabric.links.length} links written to ${options.out}`);
}
