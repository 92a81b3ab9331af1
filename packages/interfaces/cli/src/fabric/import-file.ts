import { lldpcliNeighbors, readCaptureFile } from "@trunkline/adapters";
import { fabricOf } from "@trunkline/fabric";
import type { Fabric, ImportResult, Observation } from "@trunkline/fabric";
import {
  importContainerlab,
  importNetbox,
  importNetlab,
  readImportInput,
  withVariableDefaults,
} from "@trunkline/importers";
import { countText, TrunklineError } from "@trunkline/model";
import { note } from "../output/print.ts";
import { readText } from "./open-fabric.ts";

export async function importFile(
  format: string,
  file: string,
  at: string | undefined,
  into: Fabric | undefined,
): Promise<ImportResult> {
  switch (format) {
    case "netlab":
      return importNetlab(readImportInput(readText(file), file));
    case "containerlab":
      // Replace variable defaults before parsing, because their notation may be invalid YAML.
      return importContainerlab(readImportInput(withVariableDefaults(readText(file)), file));
    case "netbox":
      return importNetbox(readImportInput(readText(file), file));
    case "pcap":
      return fabricOf(withListeners(await observationsIn(file, at), isNetworkCard), into);
    case "lldpcli":
      return fabricOf(
        withListeners(neighborsIn(file, at), (port) => !isSwitchPort(port)),
        into,
      );
    default:
      throw new TrunklineError("usage.invalid", `the format "${format}" is not supported`, {
        hint: "Supported formats: config, rvtools, netlab, containerlab, netbox, pcap and lldpcli.",
      });
  }
}

export async function observationsIn(file: string, at: string | undefined): Promise<readonly Observation[]> {
  const place = placeOf(at);
  if (place?.port === undefined)
    throw new TrunklineError("usage.invalid", "the place where the capture was taken is missing", {
      hint: "Add --at DEVICE/PORT, with the names from the fabric document.",
    });
  const { observations, problem, packets, ended } = await readCaptureFile(file, {
    device: place.device,
    port: place.port,
  });
  if (problem !== undefined && packets === 0)
    throw new TrunklineError("fabric.import", `${file} contains no readable packets: ${problem}`, {
      hint: "Use a pcap or pcapng file, such as tcpdump -w writes.",
    });
  if (problem !== undefined) note(`${file} is damaged after ${packets} packets: ${problem}`);
  if (ended === "packets")
    note(`${file}: only the first ${packets} packets are read; filter or split the capture to use later packets`);
  if (observations.length === 0)
    note(
      `${file}: ${countText(packets, "packet")}, but none identifies a device; LLDP, CDP, gateway hellos, ARP announcements and LISP do, LACP and spanning tree do not`,
    );
  return observations;
}

function neighborsIn(file: string, at: string | undefined): readonly Observation[] {
  const place = placeOf(at);
  if (place === undefined || place.port !== undefined)
    throw new TrunklineError("usage.invalid", "the device on which lldpcli ran is missing", {
      hint: "Add --at DEVICE, with the name from the fabric document. The ports are in the file.",
    });
  const seen = lldpcliNeighbors(readImportInput(readText(file), file), { device: place.device, atMs: 0 });
  if (seen === undefined)
    throw new TrunklineError("fabric.import", `${file} is not JSON output of lldpcli`, {
      hint: "Create the file with: lldpcli -f json0 show neighbors details",
    });
  if (seen.length === 0) note(`${file}: lldpd has not found any neighbours yet; most devices send every 30 seconds`);
  return seen;
}

/** Adds the ports that received the frames, with the kind of their device. VMs need a device of kind host. */
function withListeners(seen: readonly Observation[], isHost: (port: string) => boolean): readonly Observation[] {
  const listeners = seen.flatMap(({ where: { device, port }, atMs }): readonly Observation[] => {
    if (port === undefined) return [];
    return [{ kind: "port", where: { device, port }, atMs, deviceKind: isHost(port) ? "host" : "switch" }];
  });
  return [...listeners, ...seen];
}

/** Names that Linux gives to network cards (systemd.net-naming-scheme(7)) and bonds. */
const isNetworkCard = (port: string): boolean => /^(?:eth|em|eno|ens|enp|enP|enx|ib|bond|team)\w*$/.test(port);

/** lldpd also runs on switches. Cumulus Linux calls its ports swp1, SONiC Ethernet0. */
const isSwitchPort = (port: string): boolean => /^(?:swp|Ethernet)\d/.test(port);

/** Splits `sw1/Gi0/1` at the first slash, because port names may contain slashes and device names may not. */
function placeOf(at: string | undefined): { readonly device: string; readonly port?: string } | undefined {
  const [, device, port] = /^([^/]+)(?:\/(.+))?$/.exec(at ?? "") ?? [];
  if (device === undefined) return undefined;
  return port === undefined ? { device } : { device, port };
}
