/** Finds the policers and queues that apply to migrations on a link. */
import { hasVlan, isInSubnet, parseVlans, passing } from "@trunkline/fabric";
import type { Device, FabricIndex, LinkView, Tri } from "@trunkline/fabric";
import { prefixedAddress } from "@trunkline/importers";
import type { SwitchConfig } from "@trunkline/importers";
import type { ReportSources } from "../data/sources.ts";
import { settingsAt } from "./setting-finding.ts";
import type { PortSettings } from "./setting-finding.ts";

export interface LinkQos {
  /** "unknown": a policy may apply but is not understood, or the settings of the sender are not in the input. */
  readonly state: "limited" | "queues" | "dedicated" | "none" | "unknown";
  readonly policy?: string;
  readonly limitBps?: number;
}

type Migration = NonNullable<Device["migration"]>;

export function linkQos(index: FabricIndex, sources: ReportSources, view: LinkView, migration: Migration): LinkQos {
  const vlan = index.vlanOf(migration.segment, view.near.device) ?? 0;
  const [sender, receiver] = [settingsAt(sources, view.near), settingsAt(sources, view.far)];
  const stream = { vlan, address: migration.address, capacityBps: view.capacityBps };
  const found = [
    ...policiesAt(sender, "output", stream),
    ...policiesAt(receiver, "input", stream),
    ...shapingOf(index.device(view.near.device)),
  ];
  const [strictest] = found.toSorted(
    (left, right) => (left.limitBps ?? Number.MAX_VALUE) - (right.limitBps ?? Number.MAX_VALUE),
  );
  if (strictest !== undefined) return strictest;
  const isAlone = [view.nearPort, view.farPort].some(
    (port) => port !== undefined && port.isRouted !== true && String(passing(port.vlans)) === String(vlan),
  );
  if (isAlone && index.endpointsIn(migration.segment).length === 0) return { state: "dedicated" };
  return { state: sender?.config.qos === undefined ? "unknown" : "none" };
}

function shapingOf(host: Device | undefined): readonly LinkQos[] {
  if (host?.shaping === undefined || host.shaping.length === 0) return [];
  const limitBps = host.shaping.find(({ name }) => name === "migration")?.limitBps;
  return [
    { state: limitBps === undefined ? "queues" : "limited", policy: `the traffic shaping of ${host.name}`, limitBps },
  ];
}

interface Stream {
  readonly vlan: number;
  readonly address: string;
  readonly capacityBps: number | undefined;
}

function policiesAt(port: PortSettings | undefined, direction: string, stream: Stream): readonly LinkQos[] {
  if (port?.config.qos === undefined) return [];
  const { config, own, logical } = port;
  const { applied, policies } = port.config.qos;
  // The policy of an OTV join interface sees the packets of the tunnel.
  const join = own.role === "otv" ? config.interfaces.get(own.parent ?? "") : undefined;
  const all = [
    ...((join ?? logical).policies ?? own.policies ?? []),
    ...applied.filter(({ vlans }) => vlans === undefined || hasVlan(vlans, stream.vlan)),
  ];
  return all
    .filter((one) => one.direction === direction)
    .flatMap(({ name }): readonly LinkQos[] => {
      const policy = `the policy ${name} on ${config.name}/${(join ?? logical).name}`;
      const rules = policies.get(name)?.map((rule) => ({
        ...rule,
        match:
          rule.className === "class-default"
            ? "yes"
            : join === undefined
              ? matchOf(config, rule.className, stream)
              : "unknown",
      }));
      if (rules === undefined) return [{ state: "unknown", policy }];
      // The first class that matches takes the packet.
      const possible = rules
        .slice(0, rules.findIndex(({ match }) => match === "yes") + 1 || undefined)
        .filter(({ match }) => match !== "no");
      const { match, limit = "unknown" } = possible[0] ?? {};
      const limitBps =
        limit === "unknown" ? 0 : "bps" in limit ? limit.bps : ((stream.capacityBps ?? 0) * limit.percent) / 100;
      if (match === "yes" && limitBps > 0) return [{ state: "limited", policy, limitBps }];
      if (possible.some((rule) => rule.limit !== undefined)) return [{ state: "unknown", policy }];
      return direction === "output" && rules.some(({ hasShare }) => hasShare) ? [{ state: "queues", policy }] : [];
    });
}

function matchOf({ qos, filters }: SwitchConfig, className: string, { vlan, address }: Stream): Tri {
  const { needsAll = true, conditions = [] } = qos?.classes.get(className) ?? {};
  const results = conditions.map((condition): Tri => {
    const [, list, vlans = ""] = /^(?:(?:ip )?access-group (?:name )?(\S+)|vlan (.*))$/.exec(condition) ?? [];
    if (list !== undefined) return listMatch(filters.lists.get(`ip ${list}`), address);
    const bits = parseVlans(vlans);
    return bits === undefined ? "unknown" : hasVlan(bits, vlan) ? "yes" : "no";
  });
  const order: readonly Tri[] = needsAll ? ["no", "unknown", "yes"] : ["yes", "unknown", "no"];
  return order.find((result) => results.includes(result)) ?? "unknown";
}

const addresses = String.raw`(any|\S+/\d+|[\d.]+ [\d.]+)`;
const listRule = new RegExp(`^(permit|deny) (?:ip|tcp) ${addresses} ${addresses}(?: eq (\\d+))?$`);
const vmotionPort = "8000";

/** Takes the address of the source host for both ends, because the hosts of a cluster usually share a subnet. */
function listMatch(rules: readonly (readonly string[])[] | undefined, address: string): Tri {
  const covers = (text: string): boolean => {
    const [network, wildcard] = text.split(" ");
    const mask = wildcard?.replaceAll(/\d+/g, (octet) => String(255 - Number(octet)));
    return text === "any" || isInSubnet(address, prefixedAddress(network, mask) ?? "");
  };
  for (const words of rules?.filter(([, protocol]) => protocol !== "udp" && protocol !== "icmp") ?? []) {
    const [, action, from = "", to = "", port = vmotionPort] = listRule.exec(words.join(" ")) ?? [];
    if (action === undefined) return "unknown";
    if (covers(from) && covers(to) && port === vmotionPort) return action === "permit" ? "yes" : "no";
  }
  return rules === undefined ? "unknown" : "no";
}
