/**
 * The automatic functions of a cluster. A setting of the controller selects the level of each function.
 */
export interface Level {
  readonly value: string;
  readonly label: string;
  readonly effect: string;
}

export interface Feature {
  readonly path: "balance.automation" | "failover.automation" | "power.automation";
  readonly title: string;
  /** The level that the switch selects when it is turned off. The levels after it act without a user. */
  readonly offLevel: string;
  readonly levels: readonly Level[];
}

export const drs: Feature = {
  path: "balance.automation",
  title: "Balancing",
  offLevel: "manual",
  levels: [
    { value: "manual", label: "Manual", effect: "Trunkline recommends migrations, and starts none of them." },
    {
      value: "partial",
      label: "Partially automated",
      effect: "Trunkline starts the migrations that placement rules require, and recommends all others.",
    },
    {
      value: "full",
      label: "Fully automated",
      effect: "Trunkline starts all recommended migrations.",
    },
  ],
};

export const ha: Feature = {
  path: "failover.automation",
  title: "Failover",
  offLevel: "manual",
  levels: [
    { value: "off", label: "Off", effect: "VMs of a failed host stay off." },
    {
      value: "manual",
      label: "Manual",
      effect: "VMs of a failed host restart on other hosts after you confirm that the failed host is off.",
    },
    {
      value: "automatic",
      label: "Automatic",
      effect:
        "Trunkline powers a failed host off and restarts its VMs on other hosts. Hosts without a working power control need your confirmation.",
    },
  ],
};

export const dpm: Feature = {
  path: "power.automation",
  title: "Standby",
  offLevel: "manual",
  levels: [
    { value: "off", label: "Off", effect: "Hosts change their power state only on request." },
    { value: "manual", label: "Manual", effect: "Trunkline recommends which hosts to put into standby or to wake up." },
    {
      value: "automatic",
      label: "Automatic",
      effect:
        "Trunkline migrates all VMs away from hosts that are not needed, and puts these hosts into standby. It wakes them up when the load rises.",
    },
  ],
};
