/**
 * Finds the networks that two hosts share, the most suitable for migrations first. Pure: only a ping proves that a
 * network works.
 */
import { BlockList, isIPv4 } from "node:net";
import type { HostAddress, HostNetwork, NetworkDevice } from "@trunkline/model";

export interface SharedNetwork {
  readonly sourceAddress: string;
  readonly targetAddress: string;
  readonly speedBps?: number;
  readonly mtu: number;
}

interface MigrationInterface extends HostAddress {
  readonly device: NetworkDevice;
  /** Number of other uses: a bridge also carries VM traffic, and the default route everything else. */
  readonly others: number;
}

/** Sorts by speed, other uses and MTU. The address makes the order unique. */
export function sharedNetworks(source: HostNetwork, target: HostNetwork): readonly SharedNetwork[] {
  const theirs = interfacesOf(target);
  const pairs = interfacesOf(source).flatMap((own) =>
    theirs.filter((other) => isSameNetwork(own, other)).map((other) => ({ own, other })),
  );
  const speedOf = ({ own, other }: (typeof pairs)[number]): number =>
    Math.min(own.device.speedBps ?? 0, other.device.speedBps ?? 0);
  const mtuOf = ({ own, other }: (typeof pairs)[number]): number => Math.min(own.device.mtu, other.device.mtu);
  return pairs
    .toSorted(
      (a, b) =>
        speedOf(b) - speedOf(a) ||
        a.own.others + a.other.others - b.own.others - b.other.others ||
        mtuOf(b) - mtuOf(a) ||
        (a.other.address < b.other.address ? -1 : 1),
    )
    .map((pair) => ({
      sourceAddress: pair.own.address,
      targetAddress: pair.other.address,
      mtu: mtuOf(pair),
      ...(speedOf(pair) === 0 ? {} : { speedBps: speedOf(pair) }),
    }));
}

/** Bridges without an uplink, such as libvirt's `virbr0`, have the same addresses on every host. */
function interfacesOf({ devices, bridges, defaultDevice }: HostNetwork): readonly MigrationInterface[] {
  const inward = new Set(bridges.filter(({ uplinks }) => uplinks.length === 0).map(({ name }) => name));
  return devices
    .filter(({ name, isUp, mac }) => isUp && !inward.has(name) && mac !== undefined && mac !== noMac)
    .flatMap((device) => {
      const others = (device.kind === "bridge" ? 1 : 0) + (device.name === defaultDevice ? 1 : 0);
      return device.addresses.map((one) => ({ ...one, device, others }));
    });
}

const noMac = "00:00:00:00:00:00";

function isSameNetwork(one: HostAddress, other: HostAddress): boolean {
  const family = isIPv4(one.address) ? "ipv4" : "ipv6";
  const isOther = isIPv4(other.address) !== (family === "ipv4") || one.address === other.address;
  if (isOther || one.prefixLength !== other.prefixLength) return false;
  const subnet = new BlockList();
  subnet.addSubnet(one.address, one.prefixLength, family);
  return subnet.check(other.address, family);
}
