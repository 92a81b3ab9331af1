/** The rule for VMs that share a network which ends at their host, or whose ports are isolated from each other. Nobody stores or lists it. Pure. */
import type { HostName, Rule, VmObservation } from "@trunkline/model";

const creator = "a private network";

export const privateNetworkRule = (host: HostName, bridge: string, vms: readonly VmObservation[]): Rule => ({
  // This name is unique, because names of configured rules have no blanks.
  name: `${bridge} of ${host}`,
  kind: "together",
  level: "must",
  vms: vms.map(({ id, name }) => ({ id, name })),
  hosts: [],
  isEnabled: true,
  // Older rules take precedence, so every rule of a person overrides this one.
  createdAt: "9999-01-01T00:00:00.000Z",
  createdBy: creator,
});

export const isOfPrivateNetwork = ({ name, createdBy }: Rule): boolean => createdBy === creator && name.includes(" ");

const isolated = "the isolated ports on ";

/** Stands for the bridge in a rule that covers only its isolated ports. */
export const isolatedPortsOf = (bridge: string): string => isolated + bridge;

export const whyTogether = ({ name }: Rule): string =>
  name.startsWith(isolated) ? `${name} are isolated only within that bridge` : `${name} has no uplink`;
