/** Joins the gateway settings of the switches to gateways with members. */
import { bareAddress, isInSubnet, networkOf } from "@trunkline/fabric";
import type { Gateway, GatewayKind, GatewayMember } from "@trunkline/fabric";
import { defined } from "@trunkline/model";
import type { GatewayConfig } from "../switch-config.ts";
import type { Attachment } from "./segments.ts";
import type { Switch } from "./switches.ts";

export interface PlacedGateway {
  readonly gateway: Gateway;
  readonly lines: readonly { readonly owner: Switch; readonly line: number }[];
}

interface Membership extends Attachment {
  readonly setting: Omit<GatewayConfig, "kind"> & { readonly kind: GatewayKind };
  readonly address: string;
}

/** Default of HSRP, VRRP and GLBP on all platforms. */
const defaultPriority = 100;

export function gatewaysOf(attachments: readonly Attachment[]): readonly PlacedGateway[] {
  return [...Map.groupBy(attachments, ({ segment }) => segment)].flatMap(([segment, own]) => {
    const configured = own.flatMap((attachment) =>
      attachment.config.gateways.flatMap((setting): readonly Membership[] =>
        setting.address === undefined || setting.isShutDown === true
          ? []
          : [{ ...attachment, setting, address: bareAddress(setting.address) }],
      ),
    );
    const memberships = configured.length > 0 ? configured : withoutProtocol(own);
    const groups = [
      ...Map.groupBy(memberships, ({ setting, address }) => `${setting.kind} ${setting.group} ${address}`).values(),
    ];
    return groups.flatMap((members, at): readonly PlacedGateway[] => {
      const [first] = members;
      if (first === undefined) return [];
      const { kind, group, helloMs, holdMs } = first.setting;
      const peerGateways = new Set(members.map(({ owner }) => owner.config.pair?.hasPeerGateway));
      const [hasPeerGateway] = peerGateways.size === 1 ? peerGateways : [];
      const gateway: Gateway = defined({
        name: `${segment.name.slice(0, 110)}-${kind}${at === 0 ? "" : `-${at + 1}`}`,
        segment: segment.name,
        kind,
        address: first.address,
        mac: first.setting.mac ?? (kind === "anycast" ? first.owner.config.anycastMac : undefined),
        group,
        helloMs,
        holdMs,
        peerGateway: hasPeerGateway === undefined || kind === "anycast" ? undefined : hasPeerGateway ? "yes" : "no",
        members: members.map(memberOf),
      } as const);
      return [{ gateway, lines: members.map(({ owner, setting }) => ({ owner, line: setting.line })) }];
    });
  });
}

/** An address is the gateway of its subnet if it is the only address that routers have there. */
function withoutProtocol(attachments: readonly Attachment[]): readonly Membership[] {
  const candidates = attachments.flatMap((attachment) => {
    const [address] = attachment.config.addresses;
    const { isRouting, routes } = attachment.owner.config;
    // A switch with a next hop in the subnet uses the gateway of another device.
    const isOfHosts =
      address !== undefined &&
      !/\/3[012]$/.test(address) &&
      isRouting &&
      !routes.some(({ via }) => isInSubnet(via, address));
    return isOfHosts ? [{ ...attachment, address }] : [];
  });
  return [...Map.groupBy(candidates, ({ address }) => networkOf(address)).values()].flatMap((group) => {
    if (new Set(group.map(({ address }) => address)).size > 1) return [];
    const kind = group.length === 1 ? "static" : "anycast";
    return group.map((one): Membership => ({
      ...one,
      address: bareAddress(one.address),
      setting: { kind, line: one.config.line },
    }));
  });
}

function memberOf({ owner, config, setting, address }: Membership): GatewayMember {
  const own = bareAddress(config.addresses[0] ?? address);
  const isElected = setting.group !== undefined;
  return defined({
    device: owner.name,
    address: own === address && !isElected ? undefined : own,
    priority: isElected ? (setting.priority ?? defaultPriority) : undefined,
    preempts: setting.preempts,
    weight: setting.weight === undefined || setting.weight < 1 || setting.weight > 254 ? undefined : setting.weight,
  });
}
