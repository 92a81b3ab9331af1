/**
 * Keeps VMs on one host if their network has no uplink, or if their ports are isolated from each other. This rule is
 * neither stored nor listed. Pure.
 */
import type { HostName, Rule, VmObservation } from "@trunkline/model";
import { implicitRule, isImplicit } from "./implicit-rule.ts";

const creator = "a private network";

export const privateNetworkRule = (host: HostName, bridge: string, vms: readonly VmObservation[]): Rule =>
  implicitRule({ name: `${bridge} of ${host}`, kind: "together", level: "must" }, creator, vms);

export const isOfPrivateNetwork = (rule: Rule): boolean => isImplicit(rule, creator);

const isolated = "the isolated ports on ";

/** Stands for the bridge in a rule that covers only its isolated ports. */
export const isolatedPortsOf = (bridge: string): string => isolated + bridge;

export const whyTogether = ({ name }: Rule): string =>
  name.startsWith(isolated) ? `${name} are isolated only within that bridge` : `${name} has no uplink`;
