/**
 * Finds the VMs and routers behind the addresses in a NIC's sample. A guest can send any frame, so the sample of one
 * guest alone never decides about the traffic of another. Pure.
 */
import { addedRates, noRates } from "@trunkline/fabric";
import { remembered } from "@trunkline/model";
import type { Rates } from "@trunkline/model";
import type { RouterHello, SampledFlow } from "@trunkline/ports";
import { totalBps } from "./history.ts";
import { isMulticast } from "./identify-peers.ts";
import type { Directory, UsedRouter } from "./identify-peers.ts";

const limits = {
  /** The samples of both ends may differ by this factor, because of losses and different start times. */
  rateFactor: 10,
  /** A flow below this share of a NIC's traffic may be missing in its sample. */
  unlistedShare: 0.01,
} as const;

export interface NicSigns {
  readonly vm: string;
  readonly mac: string;
  /** The last sample. Undefined if the NIC has no recent one. */
  readonly sample: { readonly atMs: number; readonly flows: readonly SampledFlow[] } | undefined;
  /** The guest's own addresses in that sample. */
  readonly addresses: readonly string[];
  readonly routers: readonly UsedRouter[];
  /** Of the last round only, the last one for each MAC address. */
  readonly hellos: readonly RouterHello[];
}

/** Returns the directory for each NIC. */
export function peerDirectories(nics: readonly NicSigns[]): (nic: NicSigns) => Directory {
  const byMac = Map.groupBy(nics, ({ mac }) => mac);
  const byAddress = Map.groupBy(
    nics.flatMap((nic) => nic.addresses.map((address) => ({ address, nic }))),
    ({ address }) => address,
  );
  const routerUses = Map.groupBy(
    nics.flatMap(({ vm, routers }) => routers.map(({ mac }) => ({ mac, vm }))),
    ({ mac }) => mac,
  );
  const virtual = new Map(
    nics.flatMap(({ hellos }) => hellos.filter(({ isVirtual }) => isVirtual).map((hello) => [hello.mac, hello])),
  );
  return (own) => {
    const flows = flowsOf(own);
    const [toMac, toAddress] = [
      Map.groupBy(flows, ({ peerMac }) => peerMac),
      Map.groupBy(flows, ({ peerAddress }) => peerAddress),
    ];
    const confirmsMac = (other: NicSigns): boolean =>
      other.vm === own.vm ||
      other.sample?.atMs !== own.sample?.atMs ||
      agrees(
        toMac.get(other.mac) ?? [],
        flowsOf(other).filter(({ peerMac }) => peerMac === own.mac),
        flowsOf(other),
      );
    const confirmsAddress = (other: NicSigns, address: string): boolean => {
      const claimed = toAddress.get(address) ?? [];
      const atAddress = flowsOf(other).filter(
        ({ ownAddress, peerMac }) => ownAddress === address && !isMulticast(peerMac),
      );
      const mirrored = atAddress.filter(({ peerAddress }) =>
        claimed.some(({ ownAddress }) => ownAddress === peerAddress),
      );
      // Only received packets show that the network delivers this address to the guest.
      return agrees(claimed, mirrored, atAddress.some(({ isSent }) => !isSent) ? flowsOf(other) : []);
    };
    const found = new Map<string, readonly NicSigns[]>();
    return {
      vmWithMac: (mac) =>
        mac === own.mac ? own.vm : onlyVm(remembered(found, mac, () => (byMac.get(mac) ?? []).filter(confirmsMac))),
      vmWithAddress: (address) =>
        onlyVm(
          remembered(found, address, () =>
            (byAddress.get(address) ?? []).map(({ nic }) => nic).filter((nic) => confirmsAddress(nic, address)),
          ),
        ),
      isOfVm: (mac) => byMac.has(mac),
      isRouter: (mac, address) => {
        const served = virtual.get(mac)?.addresses;
        if (served?.includes(address) === true) return false;
        if (address !== "" && served !== undefined && served.length > 0) return true;
        const uses = routerUses.get(mac) ?? [];
        return uses.some(({ vm }) => vm === own.vm || vm !== uses[0]?.vm);
      },
    };
  };
}

const flowsOf = ({ sample }: NicSigns): readonly SampledFlow[] => sample?.flows ?? [];

const onlyVm = (nics: readonly NicSigns[]): string | undefined =>
  nics.every(({ vm }) => vm === nics[0]?.vm) ? nics[0]?.vm : undefined;

/**
 * True if the other end has seen more than half of the claimed traffic.
 * @param beside the other end's traffic in which small flows may be hidden.
 */
function agrees(
  claimed: readonly SampledFlow[],
  mirrored: readonly SampledFlow[],
  beside: readonly SampledFlow[],
): boolean {
  const [own, other] = [ratesOf(claimed), ratesOf(mirrored)];
  const confirmedBps =
    Math.min(own.sentBps, limits.rateFactor * other.receivedBps) +
    Math.min(own.receivedBps, limits.rateFactor * other.sentBps);
  return confirmedBps + limits.unlistedShare * totalBps(ratesOf(beside)) > totalBps(own) / 2;
}

const ratesOf = (flows: readonly SampledFlow[]): Rates =>
  flows
    .map(({ isSent, bps }) => ({ sentBps: isSent ? bps : 0, receivedBps: isSent ? 0 : bps }))
    .reduce(addedRates, noRates);
