/** Tests networks from one host: sends and captures packets. Configures nothing, and each test ends by itself. */
import type { AddressFamily, HostBridge, Known } from "@trunkline/migration";
import type { GatewayHello } from "@trunkline/fabric";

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
  /** Pads the frame to a packet of this size, which is counted like an MTU. */
  readonly bytes?: number | undefined;
  /** Eight hexadecimal digits in the payload, by which the receivers recognize the frame. */
  readonly label?: string;
}

export interface TestFrameRequest extends Pick<CaptureRequest, "devices" | "seconds"> {
  /** Absent: all test frames. */
  readonly labels?: readonly string[] | undefined;
  /** Ends the capture at a device early. */
  readonly maxFrames?: number | undefined;
}

/** The test frames that arrived at a device with one label and the same tags. */
export interface LabelledFrames extends Pick<TestFrame, "device" | "tags">, Pick<FrameCount, "frames" | "bytes"> {
  readonly label: string;
}

export interface CountRequest extends Pick<CaptureRequest, "direction" | "seconds"> {
  readonly device: string;
}

export interface FrameCount {
  readonly mac: string;
  /** The outermost tag; 0: none. */
  readonly tag: number;
  /** Absent for other protocols, and for link-local IPv6, which guests send even if they do not use IPv6. */
  readonly family?: AddressFamily | undefined;
  readonly frames: number;
  /** Size of the largest packet, counted like an MTU. */
  readonly bytes: number;
}

export interface GuestAddress {
  readonly mac: string;
  /** The guest's tag; 0: none. */
  readonly tag: number;
}

export interface SampledNic {
  readonly mac: string;
  /** The host's end of the NIC. Default: the device that has libvirt's address for this NIC. */
  readonly device?: string | undefined;
  /** A power of two. On average, one header is read for this many bytes. */
  readonly bytesPerSample: number;
  /** Also listens for the hellos of VRRP, HSRP and GLBP that reach the NIC. */
  readonly hearsHellos: boolean;
}

/** The traffic of a NIC with one address, in one direction. */
export interface SampledFlow {
  readonly isSent: boolean;
  readonly peerMac: string;
  /** The addresses are empty in the sum of small flows, and for protocols other than IP. */
  readonly ownAddress: string;
  readonly peerAddress: string;
  /** The hop limit of the packets shows that a router has forwarded them. */
  readonly wasRouted: boolean;
  readonly bps: number;
}

export interface RouterHello extends Pick<GatewayHello, "protocol" | "group" | "source" | "addresses"> {
  /** A MAC address for which the router forwards. */
  readonly mac: string;
  /** The protocol has reserved the address for router groups. */
  readonly isVirtual: boolean;
}

export interface NicSample {
  /** At most 520. */
  readonly flows: readonly SampledFlow[];
  /** Of active routers, oldest first. */
  readonly hellos: readonly RouterHello[];
}

export interface HostPackets {
  /** Samples packet headers at the NICs of running VMs. Returns the sums in the order of the NICs. Never rejects. */
  sampleTraffic(
    nics: readonly SampledNic[],
    seconds: number,
    signal: AbortSignal,
  ): Promise<Known<readonly Known<NicSample>[]>>;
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
  /** Counts frames by sender, tag and family. Never rejects. */
  countFrames(request: CountRequest, signal: AbortSignal): Promise<Known<readonly FrameCount[]>>;
  /** Makes a bridge learn addresses at the port of a VM, as if the guest had sent from them. The entries age as usual. */
  teachBridge(
    bridge: Pick<HostBridge, "name" | "make" | "defaultVlan">,
    port: string,
    addresses: readonly GuestAddress[],
    signal: AbortSignal,
  ): Promise<Known<true>>;
  /** Broadcasts reverse ARP requests (RFC 903), like QEMU's announcement of a VM. They change no ARP cache. */
  sendReverseArp(frames: readonly TestFrame[], signal: AbortSignal): Promise<Known<true>>;
  /** Returns the frames with a label that arrive. Unknown unless every device was captured. Never rejects. */
  captureTestFrames(request: TestFrameRequest, signal: AbortSignal): Promise<Known<readonly LabelledFrames[]>>;
  /** Makes the owner of an IPv4 address answer. Probes have no sender address (RFC 5227), so they change no ARP cache. */
  sendArpProbes(device: string, address: string, signal: AbortSignal): Promise<void>;
  /** Makes all IPv6 nodes in the network of a device answer (RFC 4291, section 2.7.1). */
  pingAllNodes(device: string, signal: AbortSignal): Promise<void>;
}
