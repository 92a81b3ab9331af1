/** The VMs of the simulated controller. Their serial console repeats the input. */
import { TrunklineError } from "@trunkline/model";
import type { VmDetails, VmObservation } from "@trunkline/model";
import type { VmConsoleLine } from "@trunkline/ports";
import type { VmPlane } from "@trunkline/controller";

export function vmPlaneFixture(act: (action: string) => void, find: (vm: string) => VmObservation): VmPlane {
  return {
    watchAddresses: () => undefined,
    addresses: () => new Map(),
    placements: async (vm) => ({ vm: find(vm).id, runningSince: null, places: [] }),
    runningSince: () => undefined,
    lookUpAddress: async () => undefined,
    keepDefinitions: () => undefined,
    secondDefinitions: () => [],
    definitions: async () => [],
    definition: async (vm) => {
      const { id, name, host } = find(vm);
      const readAt = "2026-03-01T12:00:00.000Z";
      return { vm: id, name, host, readAt, xml: "<domain/>", isAutostarted: false, uefiVariables: null, lacks: [] };
    },
    details: async (vm) => detailsOf(find(vm)),
    planStart: async (vm, host) => {
      const { id, name, host: own } = find(vm);
      return { vm: id, name, host: host ?? own, definitionFrom: null, why: "its current host", others: [] };
    },
    power: async (vm, { action, host }) => {
      const { id, name, host: own, power } = find(vm);
      act(`${action} ${name}`);
      return { vm: id, name, host: host ?? own, action, power: action === "start" ? "running" : power };
    },
    setAutostart: async (vm, isOn) => act(`autostart ${find(vm).name} ${isOn ? "on" : "off"}`),
    openConsole: async (vm, kind) => {
      if (kind === "vnc") throw new TrunklineError("console.none", `${find(vm).name} has no VNC screen`);
      return echo();
    },
  };
}

function echo(): VmConsoleLine {
  let sendToClient: (bytes: Uint8Array) => void = () => undefined;
  let end: (why: string) => void = () => undefined;
  return {
    listen: (onBytes, onEnd) => {
      [sendToClient, end] = [onBytes, onEnd];
    },
    send: async (bytes) => sendToClient(bytes),
    close: () => end("it was closed"),
  };
}

const detailsOf = ({ id, name, host }: VmObservation): VmDetails => ({
  id,
  name,
  host,
  guestSystem: null,
  arch: "x86_64",
  machine: "q35",
  firmware: "BIOS",
  cpuModel: null,
  disks: [],
  nics: [],
  addresses: [],
  isAutostarted: null,
  consoles: ["serial"],
  snapshotCount: 0,
});
