/** A cluster of Proxmox VE on one switch. The port of the last node lacks one VLAN. */
import { emptyFabric } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import type { World } from "@trunkline/ports";
import { simulatedManagerUrl } from "@trunkline/simulator";
import type { ManagerSpec, SimulatedManager, SimulatedProcess } from "@trunkline/simulator";

export const nodes = ["pve1", "pve2", "pve3"] as const;
export const missingVlan = { host: "pve3", tag: 20 } as const;

export const managerSpec: ManagerSpec = {
  hosts: nodes,
  vms: [
    { name: "web", host: "pve1", tag: 10 },
    { name: "db", host: "pve1", tag: missingVlan.tag },
    { name: "mail", host: "pve1", tag: 10, isHaManaged: true },
    { name: "wiki", host: "pve2", tag: 10 },
  ],
};

/** A node whose own uplink lacks a VLAN. Users add the VLAN, but never apply the edit. */
export const editedNode = { host: "pve2", tag: 30 } as const;
const gibibyte = 2 ** 30;

/** Adds a pair that HA keeps together, and local disks. pve3 has room for either `files` or `logs`. */
export const fullSpec: ManagerSpec = {
  hosts: nodes,
  vms: [
    ...managerSpec.vms,
    { name: "shop", host: "pve1", tag: 10, isHaManaged: true },
    { name: "stock", host: "pve1", tag: missingVlan.tag, isHaManaged: true },
    { name: "camera", host: "pve1", tag: editedNode.tag },
    { name: "files", host: "pve2", tag: 10, localBytes: 8 * gibibyte },
    { name: "logs", host: "pve2", tag: 10, localBytes: 8 * gibibyte },
    { name: "git", host: "pve2", tag: 10, localBytes: 8 * gibibyte, replicatedTo: "pve1" },
  ],
  together: ["shop", "stock"],
  trunks: { [editedNode.host]: [10, missingVlan.tag] },
  storageBytes: { pve3: 10 * gibibyte },
};

export const managerFabric: Fabric = {
  ...emptyFabric,
  devices: [
    ...nodes.map((name) => ({ name, kind: "host", ports: [] }) as const),
    {
      name: "sw1",
      kind: "switch",
      ports: nodes.map((name) => ({
        name,
        vlans: {
          kind: "trunk",
          trunks: name === missingVlan.host ? [10, editedNode.tag] : [10, missingVlan.tag, editedNode.tag],
        },
      })),
    },
  ],
  links: nodes.map((name) => ({ a: { device: name, port: "eno1" }, b: { device: "sw1", port: name } })),
};

export const newManager = {
  url: simulatedManagerUrl,
  login: { kind: "token", token: "trunkline@pve!controller=simulated" },
  allows: ["migrate"],
} as const;

export const worldWith = (manager: SimulatedManager, process: SimulatedProcess): World => ({
  ...process.world,
  managers: manager.connect(process),
});
