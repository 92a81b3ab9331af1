/** Maximum number of bytes in the send buffer while the switch does not read. */
export const MAX_UNSENT_BYTES = 8 * 1024 * 1024;

export const MAX_CALLS_IN_FLIGHT = 64;

/**
 * Maximum number of flows in one call. A flow takes a few hundred bytes, so the largest call fits into the send buffer.
 */
export const MAX_FLOWS_PER_CALL = 4096;

export const MAX_ACTIONS_PER_FLOW = 32;

export const MAX_FLOWS_DUMPED = 65_536;

export const MAX_PORTS_DUMPED = 65_536;

/** Parts of a multipart reply. Parts may be empty, so the number of flows does not limit them. */
export const MAX_ANSWER_PARTS = 65_536;

/** The switch processes the requests of a connection in order, so a call waits for earlier ones. */
export const CALL_TIMEOUT_MS = 10_000;
export const CONNECT_TIMEOUT_MS = 5_000;

/** Interval of echo requests on a silent connection. The default of Open vSwitch for controllers (vswitch.xml). */
export const PROBE_INTERVAL_MS = 5_000;

export const CLOSE_TIMEOUT_MS = 1_000;

/** Transaction IDs have 32 bits (section 7.1). 0 is used for messages without a request. */
export const MAX_TRANSACTION_ID = 0xffff_ffff;

/** IEEE 802.1Q: 0 means "no VLAN", 4095 is reserved. */
export const MIN_VLAN = 1;
export const MAX_VLAN = 4094;

export const MAX_QUEUE = 0xffff_fffe;

/** Maximum timeout of a flow. The field has 16 bits, and 0 means no timeout (section 7.3.4.1). */
export const MAX_TIMEOUT_S = 65_535;

export const MAX_PRIORITY = 65_535;

export const MIN_ETHER_TYPE = 0x0600;
export const MAX_ETHER_TYPE = 0xffff;

/** Open vSwitch uses port numbers from 1 to 0xfeff (ofp-port: OFPP_MAX), and 65534 for the bridge's own port. */
export const MAX_PORT_NUMBER = 0xfeff;

/** Open vSwitch interprets 2^64 - 1 as "keep the cookie" (ovs-ofctl(8), cookie=value). */
export const MAX_COOKIE = 0xffff_ffff_ffff_fffen;

export const MIN_FRAME_BYTES = 14;
export const MAX_FRAME_BYTES = 9_216;
