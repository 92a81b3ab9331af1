/**
 * Checks whether a port name of the fabric is a valid interface name on the device's platform. Documents may use
 * arbitrary labels. The device would refuse a command with such a label, and the following lines would change the
 * previously selected interface.
 */
import type { Fabric, Platform } from "../fabric.ts";
import type { FabricEnd } from "../ports.ts";
import { deviceOf, portOf, vlanPortOf } from "./target.ts";

type Recognizer = (name: string) => boolean;

/** Cisco and Arista accept abbreviated interface names. Two letters are unambiguous for all names here. */
const startsLike =
  (...words: readonly string[]): Recognizer =>
  (name) => {
    const word = /^([a-z][a-z-]+) ?\d+(?:\/\d+){0,4}(?:\.\d+)?$/i.exec(name)?.[1]?.toLowerCase().replaceAll("-", "");
    return word !== undefined && words.some((whole) => whole.startsWith(word));
  };

const ios = startsLike(
  "ethernet",
  "fastethernet",
  "gigabitethernet",
  "twogigabitethernet",
  "fivegigabitethernet",
  "tengigabitethernet",
  "twentyfivegige",
  "fortygigabitethernet",
  "hundredgige",
  "twohundredgige",
  "fourhundredgige",
  "portchannel",
);
const ethernetOrGroup = startsLike("ethernet", "portchannel");
const junos: Recognizer = (name) =>
  /^(?:(?:fe|ge|mge|xe|et)-\d+\/\d+\/\d+(?::\d+)?|(?:ae|reth)\d+)(?:\.\d+)?$/.test(name);
const aosCx: Recognizer = (name) => /^(?:\d+\/\d+\/\d+(?::\d+)?|lag ?\d+(?: multi-chassis)?)$/.test(name);
/** Bonds of Cumulus Linux can have any name that Linux accepts for an interface. */
const cumulus: Recognizer = (name) => /^[a-z][\w-]{0,14}$/i.test(name);
/** Linux and Open vSwitch allow any name for a link group, so undiscovered groups must have a conventional name. */
const linuxGroup: Recognizer = (name) => /^(?:bond|team)[\w.-]{0,11}$/.test(name);

/** Returns the interface for VLAN settings of the port, or undefined if the name is not a valid interface name. */
export function vlanInterfaceOf(fabric: Fabric, end: FabricEnd, platform: Platform): string | undefined {
  const name = vlanPortOf(fabric, end);
  // Names that were read from the device are valid.
  if (portOf(fabric, end)?.knowledge === "observed") return name;
  return name === end.port ? named(name, platform) : groupNamed(fabric, end, name, platform);
}

function named(name: string, platform: Platform): string | undefined {
  switch (platform) {
    case "ios":
      return ios(name) ? name : undefined;
    case "nx-os":
    case "eos":
      return ethernetOrGroup(name) ? name : undefined;
    case "junos":
      return junos(name) ? name : undefined;
    case "aos-cx":
      return aosCx(name) ? name : undefined;
    case "cumulus":
    case "nvue":
      return cumulus(name) ? name : undefined;
    case "linux-bridge":
    case "open-vswitch":
    case "proxmox":
    case "esxi":
      return name;
  }
}

function groupNamed(fabric: Fabric, { device }: FabricEnd, name: string, platform: Platform): string | undefined {
  if (platform !== "linux-bridge" && platform !== "open-vswitch") return named(name, platform);
  const isPort = deviceOf(fabric, device)?.ports.some((other) => other.name === name) === true;
  return isPort || linuxGroup(name) ? name : undefined;
}
