/** A fault in a setting that a fabric does not describe, such as port security or the mode of a channel. */
import type { FabricEnd, Finding, FindingRule } from "@trunkline/fabric";
import type { InterfaceConfig, LeafFault, SwitchConfig } from "@trunkline/importers";
import type { ReportSources, SourcePlace } from "../data/sources.ts";

export type ProblemRule =
  | FindingRule
  | "teaming"
  | "vxlan"
  | "pair-settings"
  | "port-guard"
  | "channel"
  | "port-mode"
  | "gateway-settings"
  | "vlan-filter";

export interface SettingFinding extends Omit<Finding, "rule"> {
  readonly rule: ProblemRule;
  readonly places?: readonly SourcePlace[];
  /** Ports that lose frames because of the setting: of the listed VLANs, or of all. */
  readonly closes?: { readonly ports: readonly FabricEnd[]; readonly vlans?: readonly number[] };
  /** True for findings that only show an effect of the setting. */
  readonly explains?: (finding: SettingFinding) => boolean;
  /** Equal for settings that repeat one mistake, such as on both routers of a gateway. Default: the message. */
  readonly cause?: string;
  /** The setting may be intended, so it is reported only together with an effect. */
  readonly needsEffect?: true;
  /** The fault of a tunnel that `typed` must remove. */
  readonly tunnel?: LeafFault;
  readonly typed?: TypedCommands;
}

export interface TypedCommands {
  readonly device: string;
  readonly lines: readonly string[];
}

export const warning = { severity: "warn", certainty: "yes", evidence: [] } as const;

export interface PortSettings {
  readonly config: SwitchConfig;
  readonly own: InterfaceConfig;
  /** The port's link group, or the port itself. */
  readonly logical: InterfaceConfig;
  /** `SWITCH/INTERFACE` of `logical`. */
  readonly name: string;
}

export function settingsAt({ switches }: ReportSources, { device, port }: FabricEnd): PortSettings | undefined {
  const config = switches?.configs.get(device);
  const own = config?.interfaces.get(port);
  if (config === undefined || own === undefined) return undefined;
  const logical = (own.role === "port" ? config.interfaces.get(own.parent ?? "") : undefined) ?? own;
  return { config, own, logical, name: `${device}/${logical.name}` };
}

export const linesOf = ({ file }: SwitchConfig, ...lines: readonly number[]): readonly SourcePlace[] =>
  lines.map((line) => ({ file, line }));

/** Findings about addresses list a gateway among their users with this prefix. */
export const namesGateway = ({ subjects }: SettingFinding, name: string): boolean =>
  subjects.includes(`gateway ${name}`);
