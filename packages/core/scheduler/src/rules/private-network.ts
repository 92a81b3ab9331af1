/** The rule for VMs that share a network which ends at their host. Nobody stores or lists it. Pure. */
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
