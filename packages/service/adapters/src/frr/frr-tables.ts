/**
 * Parses the EVPN tables of FRR, Cumulus and SONiC. Field names follow FRR 8.4. Fields that other versions omit stay
 * undefined.
 */
import { z } from "zod";
import type { DuplicateDetection, EvpnAddress, EvpnMac, EvpnPlace } from "@trunkline/fabric";

/**
 * Reads the duplicate detection settings from the text of `show evpn`. Its JSON does not distinguish a permanent freeze
 * from none. Returns null if detection is disabled.
 */
export function detectionIn(text: string): DuplicateDetection | null | undefined {
  const [, isOn] = /Duplicate address detection: (Enable|Disable)/.exec(text) ?? [];
  if (isOn === "Disable") return null;
  const [, moves, withinS] = /max-moves (\d+), time (\d+)/.exec(text) ?? [];
  if (isOn === undefined || moves === undefined) return undefined;
  const [, freeze] = /Detection freeze (permanent|\d+)/.exec(text) ?? [];
  const freezeS = freeze === "permanent" ? "for-good" : Number(freeze ?? 0);
  return { moves: Number(moves), withinS: Number(withinS), freezeS };
}

/** `show evpn vni detail json`: tunnel endpoints of layer-2 and layer-3 VNIs. `{}` without any VNI. */
export const vnisSchema = z.union([
  z.array(
    z.looseObject({
      vni: z.number(),
      vtepIp: z.string().optional(),
      localVtepIp: z.string().optional(),
      tenantVrf: z.string().optional(),
      vrf: z.string().optional(),
    }),
  ),
  z.strictObject({}).transform(() => []),
]);

const mac = z.looseObject({
  type: z.string(),
  intf: z.string().optional(),
  remoteVtep: z.string().optional(),
  remoteEs: z.string().optional(),
  localSequence: z.number().default(0),
  remoteSequence: z.number().default(0),
  detectionCount: z.number().optional(),
  isDuplicate: z.boolean().default(false),
});

/** `show evpn mac vni all json`. */
export const macsSchema = z.record(z.string(), z.looseObject({ macs: z.record(z.string(), mac).default({}) }));

/** `show evpn es json`: leaves of each Ethernet segment. Missing before version 7.5. */
export const segmentsSchema = z.array(
  z.looseObject({ esi: z.string(), vteps: z.array(z.looseObject({ vtep: z.string() })).default([]) }),
);

type Segments = z.output<typeof segmentsSchema>;

const neighbour = z.looseObject({ type: z.string(), mac: z.string() });

/** `show evpn arp-cache vni all json`. Each VNI object contains addresses beside other fields. */
export const addressesSchema = z.record(z.string(), z.record(z.string(), z.unknown()));

/** `show ip route ADDRESS/32 json`. */
export const routesSchema = z.record(
  z.string(),
  z.array(
    z.looseObject({
      nexthops: z.array(z.looseObject({ ip: z.string().optional(), active: z.boolean().optional() })).default([]),
    }),
  ),
);

/**
 * True if `show evpn mac vni VNI mac MAC` has more details: a sticky local address, or the current move count. The
 * count in the table can be outdated.
 */
export const hasDetails = (tables: z.output<typeof macsSchema>, { mac: address, vni, place }: EvpnMac): boolean =>
  place.kind === "local" ||
  Object.entries(tables[vni]?.macs ?? {}).some(
    ([key, { detectionCount = 0 }]) => key.toLowerCase() === address && detectionCount > 0,
  );

export function detailsIn(text: string, now: string): Pick<EvpnMac, "recent" | "isFixed"> {
  const [, began, moves] = /detection started at (.+?)\s*, detection count (\d+)/.exec(text) ?? [];
  const agoMs = Date.parse(now.trim()) - Date.parse(began ?? "");
  return {
    ...(/\bSticky Mac\b/i.test(text) ? { isFixed: true } : {}),
    ...(moves === undefined || Number.isNaN(agoMs)
      ? {}
      : { recent: { moves: Number(moves), firstAgoS: Math.max(0, Math.round(agoMs / 1000)) } }),
  };
}

export function macsOf(
  tables: z.output<typeof macsSchema>,
  wanted: ReadonlySet<string>,
  segments: Segments,
): readonly EvpnMac[] {
  return Object.entries(tables).flatMap(([vni, { macs }]) =>
    Object.entries(macs).flatMap(([address, output]): readonly EvpnMac[] => {
      const place = placeOf(output, segments);
      if (!wanted.has(address.toLowerCase()) || place === undefined) return [];
      return [
        {
          mac: address.toLowerCase(),
          vni: Number(vni),
          place,
          // For remote VMs, the local sequence number applies only after a migration to this switch.
          sequence: place.kind === "local" ? output.localSequence : output.remoteSequence,
          isDuplicate: output.isDuplicate,
        },
      ];
    }),
  );
}

/**
 * For an Ethernet segment, FRR prints the segment ID instead of a tunnel endpoint (zebra_evpn_mac.c,
 * zebra_evpn_print_mac_hash).
 */
function placeOf(
  { type, intf, remoteVtep, remoteEs }: z.output<typeof mac>,
  segments: Segments,
): EvpnPlace | undefined {
  if (type === "local" && intf !== undefined) return { kind: "local", port: intf };
  if (type !== "remote") return undefined;
  if (remoteVtep !== undefined) return { kind: "remote", vtep: remoteVtep };
  if (remoteEs === undefined) return undefined;
  const vteps = segments.find(({ esi }) => esi === remoteEs)?.vteps ?? [];
  return { kind: "remote", vtep: remoteEs, segmentVteps: vteps.map(({ vtep }) => vtep) };
}

/** FRR writes IPv4 tunnel endpoints of IPv6 routes as mapped addresses: ::ffff:a51:ff02 is 10.81.255.2. */
export function vtepIn(nexthop: string): string {
  const [, high, low] = /^::ffff:([0-9a-f]{1,4}):([0-9a-f]{1,4})$/i.exec(nexthop) ?? [];
  if (high === undefined || low === undefined) return nexthop.replace(/^::ffff:(?=[\d.]+$)/i, "");
  return [high, low].flatMap((word) => [Number.parseInt(word, 16) >> 8, Number.parseInt(word, 16) & 0xff]).join(".");
}

export function addressesOf(
  tables: z.output<typeof addressesSchema>,
  wanted: ReadonlySet<string>,
): readonly EvpnAddress[] {
  return Object.entries(tables).flatMap(([vni, entries]) =>
    Object.entries(entries).flatMap(([address, output]): readonly EvpnAddress[] => {
      const entry = neighbour.safeParse(output).data;
      if (entry === undefined || !wanted.has(entry.mac.toLowerCase()) || /^fe[89ab]/i.test(address)) return [];
      const place = entry.type === "local" ? "local" : "remote";
      return [{ address, mac: entry.mac.toLowerCase(), vni: Number(vni), place }];
    }),
  );
}
