/**
 * Writes a change as commands for its device, without connecting to the device. Changes that need no action on a
 * platform give no lines. Devices with an unknown platform get a sentence instead. The output always names the device:
 * in a separate line, or before a shell command.
 */
import { printable } from "@trunkline/model";
import { platformOf } from "../fabric.ts";
import type { Fabric, Platform } from "../fabric.ts";
import type { FabricEnd } from "../ports.ts";
import { listText } from "../words.ts";
import { aosCxLines } from "./aos-cx.ts";
import type { ConfigChange } from "../config-change.ts";
import { ncluLines, nvueLines } from "./cumulus.ts";
import { describeChange, settingText } from "./describe.ts";
import { eosLines } from "./eos.ts";
import { vlanInterfaceOf } from "./interface-names.ts";
import { iosLines } from "./ios.ts";
import { junosLines } from "./junos.ts";
import { linuxBridgeLines } from "./linux-bridge.ts";
import { esxiLines, proxmoxLines } from "./managed-hosts.ts";
import { nxosLines } from "./nx-os.ts";
import { openVswitchLines } from "./open-vswitch.ts";
import { deviceOf, portOf } from "./target.ts";
import type { Dialect } from "./target.ts";

const dialects: Readonly<Record<Platform, Dialect>> = {
  "open-vswitch": openVswitchLines,
  "linux-bridge": linuxBridgeLines,
  ios: iosLines,
  "nx-os": nxosLines,
  eos: eosLines,
  junos: junosLines,
  "aos-cx": aosCxLines,
  cumulus: ncluLines,
  nvue: nvueLines,
  proxmox: proxmoxLines,
  esxi: esxiLines,
};

/** A line break in a name would begin another command, also in comments and on switches that have no quoting. */
export const renderChange = (fabric: Fabric, change: ConfigChange, platform?: Platform): readonly string[] =>
  changeLines(fabric, change, platform).map(printable);

function changeLines(fabric: Fabric, change: ConfigChange, platform?: Platform): readonly string[] {
  const device = changedDevice(change);
  const language = platform ?? platformOf(deviceOf(fabric, device));
  if (language === undefined) return [describeChange(change)];
  if ("port" in change && vlanInterfaceOf(fabric, change.port, language) === undefined)
    return [`on ${interfaceText(fabric, change.port, language)}: ${settingText(change)}`];
  return withDeviceName(device, language, dialects[language](fabric, change));
}

export function renderChanges(fabric: Fabric, changes: readonly ConfigChange[]): readonly string[] {
  const blocks = changes.map((change) => renderChange(fabric, change));
  return [...new Map(blocks.map((lines) => [lines.join("\n"), lines])).values()].flat();
}

function interfaceText(fabric: Fabric, end: FabricEnd, language: Platform): string {
  const { device, port } = end;
  const lag = portOf(fabric, end)?.lag;
  if (lag === undefined) return `port ${port} of ${device}`;
  const members = (deviceOf(fabric, device)?.ports ?? []).filter((other) => other.lag === lag).map(({ name }) => name);
  const kind = language === "junos" ? "aggregated Ethernet interface" : isLinux(language) ? "bond" : "port-channel";
  return `the ${kind} of ${listText(members)} of ${device}`;
}

const isLinux = (language: Platform): boolean => language === "linux-bridge" || language === "open-vswitch";

/** Adds the device name, because commands for two devices may be identical. */
function withDeviceName(device: string, language: Platform, lines: readonly string[]): readonly string[] {
  if (lines.length === 0 || language === "proxmox" || language === "esxi") return lines;
  if (language === "junos" || language === "cumulus" || language === "nvue") return [`# on ${device}`, ...lines];
  if (!isLinux(language)) return [`! on ${device}`, ...lines];
  // Shell commands get the prefix `on HOST:`, except commands that name the device's database.
  let isThere = false;
  return lines.map((line) => {
    if (line.startsWith("#")) return line;
    const isNamed = isThere || namesDevice(line, device);
    isThere = !namesDevice(line, device);
    return isNamed ? line : `on ${device}: ${line}`;
  });
}

const namesDevice = (line: string, device: string): boolean =>
  (/ --db=(\S+)/.exec(line)?.[1] ?? "").split(/[^A-Za-z0-9_-]/).includes(device);

function changedDevice(change: ConfigChange): string {
  return "port" in change ? change.port.device : change.device;
}
