/** Header with length: seven words (libvirt, src/rpc/virnetprotocol.x). */
export const PACKET_HEADER_BYTES = 28;

/** Maximum packet with length: VIR_NET_MESSAGE_MAX plus VIR_NET_MESSAGE_LEN_MAX (src/rpc/virnetprotocol.x). */
export const MAX_PACKET_BYTES = 32 * 1024 * 1024 + 4;

/** REMOTE_STRING_MAX (src/remote/remote_protocol.x). */
export const MAX_STRING_BYTES = 4 * 1024 * 1024;

/** REMOTE_CPUMAPS_MAX, the protocol's maximum for opaque values. Migration cookies have half of it. */
export const MAX_OPAQUE_BYTES = 8 * 1024 * 1024;

/** REMOTE_CONNECT_GET_ALL_DOMAIN_STATS_MAX, the protocol's longest list. */
export const MAX_LIST_ITEMS = 262_144;

/** Cached layouts of domain statistics, about 3 KiB each. */
export const MAX_STATS_LAYOUTS = 1_024;

export const INITIAL_BUFFER_BYTES = 1024;

/** Maximum number of buffered bytes if the peer does not read. */
export const MAX_UNSENT_BYTES = 2 * MAX_PACKET_BYTES;

/** Maximum stream data per packet for daemons before 1.0 (VIR_NET_MESSAGE_LEGACY_PAYLOAD_MAX). */
export const MAX_STREAM_CHUNK_BYTES = 262_120;

/** Maximum number of buffered bytes of a stream that the application does not read. */
export const MAX_UNREAD_STREAM_BYTES = 4 * 1024 * 1024;

export const MAX_CALLS_IN_FLIGHT = 1024;

/** Cancelled or timed-out calls whose replies are still missing. With more, the peer counts as dead. */
export const MAX_ABANDONED_CALLS = 4096;

export const MAX_SERIAL = 0xffff_ffff;

export const CONNECT_TIMEOUT_MS = 10_000;

/** Longer than libvirt's own limit: it reports an error after waiting 30 s for a domain's job lock. */
export const CALL_TIMEOUT_MS = 35_000;

export const KEEPALIVE_INTERVAL_MS = 5_000;
export const KEEPALIVE_COUNT = 5;

export const CLOSE_TIMEOUT_MS = 1_000;

export const MAX_SSH_ERROR_CHARACTERS = 2_000;

export const MAX_QUOTED_CHARACTERS = 2_000;

export const RECONNECT_FIRST_DELAY_MS = 250;
export const RECONNECT_MAX_DELAY_MS = 15_000;

/** After a connection with at least this duration, delays start again at the minimum. */
export const RECONNECT_STABLE_AFTER_MS = 30_000;
