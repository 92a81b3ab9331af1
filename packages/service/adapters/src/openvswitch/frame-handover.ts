/**
 * Implements `FrameHandover` by flows and a VXLAN tunnel (RFC 7348) between the two Open vSwitches.
 *
 *   client ─▶ … ─▶ source's bridge ──flow: frames for the guest──▶ VXLAN ──▶ target's bridge ──flow──▶ waiting tap
 *                                   └─ until the target runs: also to the guest on the source
 *
 * A paused QEMU leaves frames in its tap's queue until it runs, so they are delayed but not lost. The tunnel port is a
 * trunk with only VLAN 4095, which IEEE 802.1Q reserves. So normal forwarding ignores the port: it cannot create loops
 * or change MAC tables. Only these flows use it.
 */
import { connectOpenFlow } from "@trunkline/openflow";
import type { OpenFlowConnection, Flow, FlowAction } from "@trunkline/openflow";
import { connectSwitch } from "@trunkline/ovsdb";
import type { VirtualSwitchClient, SwitchBridge } from "@trunkline/ovsdb";
import { messageOf, TrunklineError } from "@trunkline/model";
import type { InventoryHost, MoveId, SwitchAccess, VmDescription, VmNic } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { FrameHandover, HandoverFigures } from "@trunkline/ports";
import { addTunnel, bridgeOf, portNumber, removeTunnel, numbersOf } from "./handover-tunnel.ts";
import { adapterLimits } from "../limits.ts";

const limits = {
  /**
   * Timeouts of the flows, in case the process dies. The first covers the longest expected copy, the second the final
   * phase of a copy, the third the switch-over.
   */
  handoverLaidS: 3_600,
  handoverSharedS: 60,
  handoverEngagedS: 5,
} as const;

interface PathEnd {
  readonly bridge: SwitchBridge;
  readonly tunnelPort: number;
}

/** "tl" in the upper half identifies Trunkline's flows. */
const cookieBase = 0x746c_0000_0000_0000n;
const digitsOf = (move: MoveId): string => move.replaceAll("-", "").slice(0, 8);
const cookieOf = (move: MoveId): bigint => cookieBase | BigInt(`0x${digitsOf(move)}`);
/** Priorities of the handover flows. They are higher than common ones (NORMAL is 0, ovs-ofctl's default 32768). */
const priority = { arrive: 65_000, refuse: 64_999, redirect: 64_998 } as const;

/**
 * Sends frames for the guest into the tunnel, tagged from trunks and untagged from access ports of its VLAN. With
 * `shared`, the frames also reach the guest on the source.
 */
function redirects(
  nic: VmNic,
  { bridge, tunnelPort }: PathEnd,
  cookie: bigint,
  { shared }: { readonly shared: boolean },
): readonly Flow[] {
  const hardTimeoutS = shared ? limits.handoverSharedS : limits.handoverEngagedS;
  const base = { cookie, priority: priority.redirect, hardTimeoutS };
  const out: readonly FlowAction[] = [{ kind: "output", port: tunnelPort }];
  const asBefore: readonly FlowAction[] = shared ? [{ kind: "normal" }] : [];
  const tagged = nic.vlans.map((vlan): Flow => {
    const match = { vlan, destinationMac: nic.mac };
    return { ...base, match, actions: [...asBefore, { kind: "pop-vlan" }, ...out] };
  });
  const bareActions = [...asBefore, ...out];
  const untagged = bridge.ports
    .filter((port) => port.tag !== undefined && nic.vlans.includes(port.tag))
    .flatMap(numbersOf)
    .map((inPort): Flow => {
      const match = { inPort, vlan: "untagged", destinationMac: nic.mac } as const;
      return { ...base, match, actions: bareActions };
    });
  const bare: Flow = { ...base, match: { vlan: "untagged", destinationMac: nic.mac }, actions: bareActions };
  return nic.vlans.length === 0 ? [bare] : [...tagged, ...untagged];
}

function arrival(nic: VmNic, { bridge, tunnelPort }: PathEnd, cookie: bigint): Flow {
  const tap = bridge.ports.find((port) =>
    port.interfaces.some((device) => device.externalIds["attached-mac"]?.toLowerCase() === nic.mac),
  );
  const [port] = tap === undefined ? [] : numbersOf(tap);
  if (port === undefined)
    throw new TrunklineError("host.failed", `the bridge ${bridge.name} of the target has no port for ${nic.mac} yet`);
  const match = { inPort: tunnelPort, destinationMac: nic.mac };
  return {
    cookie,
    priority: priority.arrive,
    hardTimeoutS: limits.handoverLaidS,
    match,
    actions: [{ kind: "output", port }],
  };
}

function refusal({ tunnelPort }: PathEnd, cookie: bigint): Flow {
  const match = { inPort: tunnelPort };
  return { cookie, priority: priority.refuse, hardTimeoutS: limits.handoverLaidS, match, actions: [{ kind: "drop" }] };
}

export function openFrameHandover(
  source: InventoryHost,
  target: InventoryHost,
  vm: VmDescription,
  move: MoveId,
): FrameHandover | string {
  const ends: End[] = [];
  for (const host of [source, target]) {
    const { virtualSwitch, migration } = host;
    if (virtualSwitch?.openflow === undefined) return `the inventory has no OpenFlow connection for ${host.name}`;
    if (migration?.address === undefined) return `the inventory has no migration address for ${host.name}`;
    ends.push({ name: host.name, access: virtualSwitch, openflow: virtualSwitch.openflow, address: migration.address });
  }
  const [from, to] = ends;
  if (from === undefined || to === undefined || vm.nics.length === 0) return "the VM has no NIC";
  for (const { mac, bridge } of vm.nics)
    for (const end of [from, to])
      if (bridge !== end.access.bridge)
        return `the NIC ${mac} is not connected to ${end.access.bridge}, the bridge of ${end.name} in the inventory`;
  return new OvsHandover(from, to, vm, move);
}

/** Removes the flows and tunnels of a migration whose process died, on both hosts. */
export async function clearFrameHandover(hosts: readonly InventoryHost[], move: MoveId): Promise<void> {
  const options = { connectTimeoutMs: adapterLimits.connectMs, callTimeoutMs: sharedLimits.questionMs };
  await Promise.allSettled(
    hosts.map(async ({ virtualSwitch }) => {
      if (virtualSwitch?.openflow === undefined) return;
      const flows = await connectOpenFlow(virtualSwitch.openflow, options);
      try {
        await flows.deleteFlows({ cookie: cookieOf(move) });
      } finally {
        await flows.close();
      }
      const database = await connectSwitch(virtualSwitch.ovsdb, options);
      try {
        await removeTunnel(database, move);
      } finally {
        await database.close();
      }
    }),
  );
}

interface End {
  readonly name: string;
  readonly access: SwitchAccess;
  readonly openflow: string;
  readonly address: string;
}

interface OpenedEnd {
  readonly database: VirtualSwitchClient;
  flows: OpenFlowConnection | undefined;
}

interface ReadyEnd extends PathEnd {
  readonly database: VirtualSwitchClient;
  readonly flows: OpenFlowConnection;
}

class OvsHandover implements FrameHandover {
  readonly needsHold = true;
  readonly #source: End;
  readonly #target: End;
  readonly #nics: readonly VmNic[];
  readonly #move: MoveId;
  readonly #cookie: bigint;
  readonly #portName: string;
  #preparing: Promise<void> | undefined;
  #opened: readonly OpenedEnd[] = [];
  #ready: { readonly source: ReadyEnd; readonly target: ReadyEnd } | undefined;
  #engaged = false;
  #problem: string | undefined;
  #changes: Promise<void> = Promise.resolve();

  constructor(source: End, target: End, vm: VmDescription, move: MoveId) {
    this.#source = source;
    this.#target = target;
    this.#nics = vm.nics;
    this.#move = move;
    this.#cookie = cookieOf(move);
    this.#portName = `tlho${digitsOf(move)}`;
  }

  async prepare(signal: AbortSignal): Promise<void> {
    this.#preparing ??= this.#prepare(signal).catch((error: unknown) => {
      this.#problem = messageOf(error);
    });
    await this.#preparing;
  }

  async lack(): Promise<undefined> {
    await Promise.resolve();
  }

  expectPause(): void {
    // The hold of the downtime limit leads to `sendToBoth` before the pause.
  }

  async sendToBoth(signal: AbortSignal): Promise<void> {
    await this.#preparing;
    this.#redirect({ shared: true }, signal);
    await this.#changes;
  }

  sendToTarget(): void {
    this.#redirect({ shared: false });
  }

  sendToSource(): void {
    if (this.#ready === undefined || !this.#engaged) return;
    const { source } = this.#ready;
    this.#change(async () => {
      await source.flows.deleteFlows({ cookie: this.#cookie });
    });
  }

  /** The matches stay the same, so new rules replace the old ones immediately. */
  #redirect(how: { readonly shared: boolean }, signal?: AbortSignal): void {
    if (this.#ready === undefined) return;
    this.#engaged = true;
    const { source } = this.#ready;
    const flows = this.#nics.flatMap((nic) => redirects(nic, source, this.#cookie, how));
    this.#change(async () => {
      await source.flows.addFlows(flows, signal === undefined ? {} : { signal });
    });
  }

  async remove(): Promise<HandoverFigures> {
    await this.#preparing;
    await this.#changes;
    let frames: number | undefined;
    if (this.#ready !== undefined && this.#engaged) frames = await this.#count(this.#ready.source);
    this.#ready = undefined;
    const opened = this.#opened;
    this.#opened = [];
    const removals = opened.map(async ({ database, flows }) => {
      await this.#tryTo(async () => {
        await flows?.deleteFlows({ cookie: this.#cookie });
      });
      await this.#tryTo(async () => {
        await removeTunnel(database, this.#move);
      });
      await this.#tryTo(async () => {
        await Promise.all([flows?.close(), database.close()]);
      });
    });
    await Promise.all(removals);
    return { engaged: this.#engaged, frames, problem: this.#problem };
  }

  async #prepare(signal: AbortSignal): Promise<void> {
    const options = { signal, connectTimeoutMs: adapterLimits.connectMs, callTimeoutMs: sharedLimits.questionMs };
    const key = String(Number(this.#cookie & vniMask));
    const open = async (end: End, peer: End): Promise<ReadyEnd> => {
      const database = await connectSwitch(end.access.ovsdb, options);
      const opened: OpenedEnd = { database, flows: undefined };
      this.#opened = [...this.#opened, opened];
      const tunnelOptions = { local_ip: end.address, remote_ip: peer.address, key };
      await addTunnel(database, end.access.bridge, this.#portName, tunnelOptions, this.#move, signal);
      const bridge = await bridgeOf(database, end.access.bridge, signal);
      const flows = await connectOpenFlow(end.openflow, options);
      opened.flows = flows;
      return { database, flows, bridge, tunnelPort: portNumber(bridge, this.#portName) };
    };
    const opening = [open(this.#source, this.#target), open(this.#target, this.#source)] as const;
    // Wait for both sides, so that `remove` can clean up one side if the other fails.
    await Promise.allSettled(opening);
    const [source, target] = await Promise.all(opening);
    const arrivals = this.#nics.map((nic) => arrival(nic, target, this.#cookie));
    await target.flows.addFlows([...arrivals, refusal(target, this.#cookie)], { signal });
    // The tunnel's first frame is lost to ARP resolution, so send a dummy frame.
    await source.flows.sendFrame(primingFrame, source.tunnelPort, { signal });
    this.#ready = { source, target };
  }

  #change(work: () => Promise<void>): void {
    this.#changes = this.#changes.then(async () => {
      await this.#tryTo(work);
    });
  }

  async #count(source: ReadyEnd): Promise<number | undefined> {
    try {
      const flows = await source.flows.dumpFlows({ cookie: this.#cookie });
      return flows.reduce((sum, flow) => sum + Number(flow.packets), 0);
    } catch {
      return undefined;
    }
  }

  async #tryTo(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.#problem ??= messageOf(error);
    }
  }
}

const vniMask = 0xff_ffffn;

/**
 * Destination is an unused, locally administered address. The EtherType is reserved for experiments (IEEE Std 802,
 * 0x88b5).
 */
const primingFrame = Buffer.concat([Buffer.from("02746c6e6b3002746c6e6b3188b5", "hex"), Buffer.alloc(46)]);
