/** All limits of the lab. Timeouts are generous: they only detect failures. */

/** Timeout of short commands such as ip, ovs-vsctl, tgtadm and virsh. */
export const TOOL_TIMEOUT_MS = 60_000;

/** Timeout for compiling the C programs and packing the guest image. */
export const BUILD_TIMEOUT_MS = 120_000;

/**
 * Timeout for building the root file system of a Debian release. It takes 2.5 minutes on an idle machine, mostly for
 * dpkg.
 */
export const RELEASE_BUILD_TIMEOUT_MS = 60 * 60_000;
export const RELEASE_PROGRESS_MS = 20_000;

/** Maximum output of a command. `virsh domcapabilities` prints 30 KB. */
export const TOOL_OUTPUT_BYTES = 4 * 1024 * 1024;

/** From the start of a daemon to its first answer. libvirtd first probes every emulator. */
export const DAEMON_START_TIMEOUT_MS = 60_000;

/** For the boot of a complete host, or a command on it. These hosts are emulated. */
export const COMPLETE_TIMEOUT_MS = 15 * 60_000;

/** Timeout for the first election of gateways. HSRP with default times needs 20 s: two hold times (RFC 2281, 5.1). */
export const GATEWAY_START_TIMEOUT_MS = 120_000;

/** From the start of a guest to its first status reply: 3 s on an idle machine. */
export const GUEST_START_TIMEOUT_MS = 120_000;

/** A verification reads the whole disk, so it gets more time. */
export const GUEST_STATUS_TIMEOUT_MS = 5_000;
export const GUEST_VERIFY_TIMEOUT_MS = 120_000;
/** Longer than the guest's own limit of 60 s for filling its buffer (guest/patrol.h). */
export const GUEST_LOAD_TIMEOUT_MS = 70_000;

/** Timeout of a migration. A small guest needs 1.3 s on an idle machine. */
export const MIGRATION_TIMEOUT_MS = 180_000;

/** Margin that is added to the calculated duration of a traffic request. */
export const TRAFFIC_SPARE_MS = 20_000;

export const POLL_INTERVAL_MS = 50;

/** From the start of a test guest to its first output. KVM needs less than 2 s. */
export const ACCELERATION_PROBE_TIMEOUT_MS = 6_000;

/** For `down`. Some init processes reap orphans only every two seconds. */
export const KILL_TIMEOUT_MS = 20_000;

export const PARALLEL_STEPS = 4;

export const LOG_TAIL_LINES = 8;
export const LOG_TAIL_BYTES = 16 * 1024;

/** sun_path has 108 bytes with the terminating zero (unix(7)). */
export const SOCKET_PATH_BYTES = 107;

/** IFNAMSIZ is 16 with the terminating zero (netdevice(7)). */
export const INTERFACE_NAME_BYTES = 15;

/** IDs 0 and 4095 are reserved (IEEE 802.1Q, 9.6). */
export const VLAN_ID_MAX = 4094;

export const TOPOLOGY_ITEMS_MAX = 64;
export const TOPOLOGY_BYTES_MAX = 1024 * 1024;

export const RECORD_BYTES = 512;
export const RECORDS_PER_READ = 8_192;

export const SHUT_DOWN_TIMEOUT_MS = 10_000;

/** ipmi_sim keeps sessions of killed clients for a minute. */
export const IPMI_SESSIONS_MAX = 60;

export const REDFISH_SESSIONS_MAX = 16;
export const REDFISH_BODY_BYTES = 64 * 1024;

export const GLBP_CLIENTS_MAX = 1_000;

/** Routers renew registrations every minute. The map-server deletes them after three minutes (RFC 9301, 8.2). */
export const LISP_REGISTER_INTERVAL_MS = 60_000;
export const LISP_REGISTRATION_MS = 3 * LISP_REGISTER_INTERVAL_MS;
export const LISP_TTL_MINUTES = 10;
export const LISP_RETRY_MS = 500;
export const LISP_TRIES = 6;
/** The protocol limits the mappings per message to 255 (RFC 9301, 5.2). */
export const LISP_MACHINES_MAX = 4_096;
export const LISP_RECORDS_MAX = 32;

/** For the boot of a container, or a command in it, on a busy machine. */
export const CONTAINER_TIMEOUT_MS = 10 * 60_000;
