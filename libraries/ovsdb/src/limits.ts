/** Size of a JSON message. The Open_vSwitch database of a large host takes a few MiB. */
export const MAX_MESSAGE_BYTES = 64 * 1024 * 1024;

/** Nesting depth of a message. A schema has about 12 levels. Open vSwitch allows 1000 (lib/json.c, JSON_MAX_HEIGHT). */
export const MAX_MESSAGE_DEPTH = 100;

export const MAX_UNSENT_BYTES = 16 * 1024 * 1024;

export const MAX_CALLS_IN_FLIGHT = 1024;

export const MAX_QUEUED_UPDATES = 10_000;

export const MAX_MONITORS = 256;
export const MAX_LOCKS = 256;

export const CONNECT_TIMEOUT_MS = 5_000;
export const CALL_TIMEOUT_MS = 10_000;

/** Interval of echo requests on a silent connection. The default of Open vSwitch's own clients (ovsdb-idl). */
export const PROBE_INTERVAL_MS = 5_000;

export const CLOSE_TIMEOUT_MS = 1_000;

export const APPLY_TIMEOUT_MS = 10_000;

export const MAX_GUARDED_ATTEMPTS = 8;

/** IEEE 802.1Q: 0 means "no VLAN", 4095 is reserved. */
export const MIN_VLAN = 1;
export const MAX_VLAN = 4094;

export const MAX_QUEUE_NUMBER = 4_294_967_295;

/** OFPP_LOCAL (OpenFlow 1.0, `enum ofp_port`). ovs-appctl prints it as LOCAL. */
export const LOCAL_PORT_NUMBER = 65_534;

/** Default folder of the Open vSwitch sockets in Linux distributions. */
export const RUN_FOLDER = "/run/openvswitch";

export const MAX_QUOTED_CHARACTERS = 200;
