/** Layers of one frame, including frames in tunnels. A valid frame with VXLAN in QinQ has about ten. */
export const MAX_LAYERS = 24;

/** IEEE 802.1ad uses two tags. Some providers use three. */
export const MAX_VLAN_TAGS = 4;

/** RFC 8200, section 4.1, defines seven extension headers, most of them allowed once. */
export const MAX_EXTENSION_HEADERS = 8;

/** TLVs of one message. A jumbo frame (9216 bytes) can contain 4608 TLVs of the minimum size (2 bytes). */
export const MAX_TLVS = 5_000;

/** Invalid TLVs of one LLDP frame that are reported. Each report takes far more memory than the TLV. */
export const MAX_DISCARDED_TLVS = 64;

/** Nested LISP addresses. Common use needs three levels: an instance ID, a list, an address (RFC 8060). */
export const MAX_ADDRESS_DEPTH = 4;

/** Size of a captured packet: MAXIMUM_SNAPLEN of libpcap (pcap-int.h). Larger than any IP packet. */
export const MAX_PACKET_BYTES = 262_144;

/** Size of a pcapng block. libpcap also allows 16 MiB (sf-pcapng.c). */
export const MAX_BLOCK_BYTES = 16 * 1024 * 1024;

export const MAX_INTERFACES = 4_096;

/** IEEE 802.1Q: 0 means "no VLAN", 4095 is reserved. */
export const MIN_VLAN = 1;
export const MAX_VLAN = 4094;

/**
 * IEEE 802.3: the field after the addresses is a length up to 1500 and a type from 0x0600. Values in between are
 * invalid.
 */
export const MAX_LENGTH_FIELD = 1500;
export const MIN_ETHER_TYPE = 0x0600;

/** Minimum frame size without frame check sequence (IEEE 802.3, clause 4). */
export const MIN_FRAME_BYTES = 60;

/** The length of an LLDP TLV has 9 bits (IEEE 802.1AB, section 8.4). */
export const MAX_LLDP_VALUE_BYTES = 511;

/** Maximum length of a VLAN name in LLDP (IEEE 802.1Q, annex D). */
export const MAX_VLAN_NAME_BYTES = 32;

/** Limits of generated hostile packets: changes per packet, bytes per moved piece, and packet size after repetition. */
export const MAX_CHANGES = 4;
export const MAX_PIECE_BYTES = 24;
export const MAX_LOOP_BYTES = 9_216;

/** Limits of the number of values in a decoded result: a constant per layer, plus a number per input byte for lists. */
export const MAX_VALUES_PER_LAYER = 64;
export const MAX_VALUES_PER_BYTE = 8;
