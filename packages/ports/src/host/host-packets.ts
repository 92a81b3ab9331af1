/** Tests networks from one host: sends and captures packets. Configures nothing, and each test ends by itself. */
import type { Known } from "@trunkline/migration";

export interface PingRoute {
  /** An address of this host. Undefined: the routing table decides. */
  readonly from?: string | undefined;
  readonly to: string;
}

export interface PingResult {
  /** False also if the host has no route. */
  readonly reaches: Known<boolean>;
  readonly shortestMs?: number | undefined;
  readonly meanMs?: number | undefined;
  readonly longestMs?: number | undefined;
}

export interface FrameFilter {
  /** `others`: IPv4 traffic of all senders except `mac`, without the link protocols of switches. */
  readonly senders:
    | { readonly kind: "one" | "others"; readonly mac: string }
    | { readonly kind: "listed"; readonly macs: readonly string[] };
  /** A single tag limits the capture to its VLAN (0: untagged). With several tags, frames of all VLANs match. */
  readonly tags?: readonly number[];
}

export interface CaptureRequest {
  readonly devices: readonly string[];
  readonly direction: "in" | "out";
  readonly filter: FrameFilter;
  /** Counted from the moment at which the capture is ready. */
  readonly seconds: number;
}

export interface CapturedFrame {
  readonly device: string;
  /** 0: untagged, or with a tag that carries only a priority. */
  readonly tag: number;
}

export interface TestFrame {
  readonly device: string;
  readonly mac: string;
  /** Outermost first. */
  readonly tags: readonly number[];
}

export interface HostPackets {
  /** Measures the round trip. Never rejects. */
  ping(route: PingRoute, count: number, signal: AbortSignal): Promise<PingResult>;
  /** Stricter than `ping`, for a host that may have failed: false only if requests were sent and none was answered. */
  isAlive(route: PingRoute, signal: AbortSignal): Promise<Known<boolean>>;
  /** True if packets of this size vanish. False if a router reports them as too long, because TCP then adapts (RFC 1191). */
  dropsSilently(route: PingRoute, mtu: number, signal: AbortSignal): Promise<Known<boolean>>;
  /**
   * True if the network lets TCP connections to the port pass, also if nothing listens there.
   * @param patience `long` confirms a timeout with a second attempt.
   */
  isPortOpen(address: string, port: number, timeout: "brief" | "long", signal: AbortSignal): Promise<Known<boolean>>;
  /**
   * Returns the first matching frame on any device; undefined if none arrived in time. Unknown only if no device could
   * be captured. Rejects if the caller aborts.
   */
  captureFrame(request: CaptureRequest, signal: AbortSignal): Promise<Known<CapturedFrame | undefined>>;
  /** Broadcasts reverse ARP requests (RFC 903), like QEMU's announcement of a VM. They change no ARP cache. */
  sendReverseArp(frames: readonly TestFrame[], signal: AbortSignal): Promise<Known<true>>;
  /** Makes the owner of an IPv4 address answer. Probes have no sender address (RFC 5227), so they change no ARP cache. */
  sendArpProbes(device: string, address: string, signal: AbortSignal): Promise<void>;
  /** Makes all IPv6 nodes in the network of a device answer (RFC 4291, section 2.7.1). */
  pingAllNodes(device: string, signal: AbortSignal): Promise<void>;
}
