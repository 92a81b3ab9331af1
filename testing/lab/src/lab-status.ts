import type { SwitchAgent } from "./switch-agent/agents.ts";
import type { DomainState } from "./world/domains.ts";

export type LabStatus = {
  readonly topology: string;
  readonly hosts: readonly {
    readonly name: string;
    readonly libvirtUri: string;
    readonly state: "up" | "down";
    readonly power: "on" | "off";
  }[];
  readonly switches: readonly { readonly name: string; readonly state: "up" | "down" }[];
  readonly snmp: readonly SwitchAgent[];
  /** `ssh` marks administrator machines with SSH keys for the hosts. */
  readonly clients: readonly { readonly name: string; readonly address: string; readonly ssh: boolean }[];
  /** During a migration a VM appears once per host. A VM on no host is "absent". */
  readonly vms: readonly {
    readonly name: string;
    readonly host: string | null;
    readonly state: DomainState | "absent";
    readonly ip: string | null;
  }[];
};

export type LabOptions = { readonly root?: string | undefined; readonly signal?: AbortSignal };
