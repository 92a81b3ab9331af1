import type { Known } from "../known.ts";

/** The programs that manage the firewall and the network devices of a host. Only fixes depend on them. */
export interface NetworkTools {
  /** Absent if firewalld does not run. */
  readonly firewalld?: Firewalld | undefined;
  readonly hasUfw: boolean;
  /** The UUIDs of NetworkManager's active profiles that outlast a boot. */
  readonly profileByDevice: ReadonlyMap<string, string>;
  readonly netplanDevices: readonly string[];
  readonly deviceByAddress: ReadonlyMap<string, string>;
}

export interface Firewalld {
  readonly defaultZone: string;
  readonly zoneByDevice: ReadonlyMap<string, string>;
  /** A zone for source addresses takes precedence over the zone of a device. */
  readonly hasSourceZones: boolean;
}

/** The migration ports of a host whose firewall filters them. */
export interface ClosedPorts {
  readonly first: number;
  readonly last: number;
  readonly tools?: Known<NetworkTools> | undefined;
}
