/** Failover part of the simulated controller. It records actions and returns empty results. */
import type { HostName } from "@trunkline/model";
import type { FailoverPlane, HostPlansPlane } from "../../controller/src/plane/control-plane.ts";

export const hostPlansFixture = (nameOf: (host: HostName) => HostName): HostPlansPlane => ({
  failover: async (host) => ({ host: nameOf(host), restarts: [], lost: [] }),
  compatibility: async (host, other) => {
    const names = { host: nameOf(host), other: nameOf(other) };
    return { ...names, vms: 0, movable: 0, obstacles: [] };
  },
  standby: async (host, action) => ({
    host: nameOf(host),
    action,
    effects: [],
    services: { kind: "nothing" },
    refusal: null,
    canForce: false,
  }),
});

export const failoverPlaneFixture = (
  act: (action: string) => void,
  nameOf: (host: HostName) => HostName,
): FailoverPlane => ({
  status: () => ({ automation: "manual", hosts: [], vms: [] }),
  powerProblems: () => [],
  confirmOff: async (host, by) => {
    act(`confirm ${nameOf(host)} off ${by}`);
    return { automation: "manual", hosts: [], vms: [] };
  },
  changeLease: async (host, { action }) => {
    act(`${action} the lease of ${nameOf(host)}`);
    return {
      host,
      path: null,
      state: "none",
      why: null,
      seenBy: [],
      packages: [],
      changes: [],
      obstacles: [],
      warnings: [],
    };
  },
  retry: async (vms) => {
    act(`retry ${vms.join(", ")}`);
    return { automation: "manual", hosts: [], vms: [] };
  },
  cancel: async (vm) => {
    act(`cancel the restart of ${vm}`);
    return { automation: "manual", hosts: [], vms: [] };
  },
});
