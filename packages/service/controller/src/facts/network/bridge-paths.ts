/** Reads what the target's bridges and network filters do with the frames of a VM, and the same of the source if it matters. */
import { bridgeOfNic, known, unknown } from "@trunkline/migration";
import type { AddressFamily, BridgeFirewall, BridgePath, Known, MoveFacts } from "@trunkline/migration";
import type { HostName, VmDescription } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { SwitchBridge, World } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import type { NetworkingReading, StartedReading } from "../../network/host-bridges.ts";
import { familyOf, isRoutable } from "./ip-addresses.ts";
import { endOf, linkOf } from "./vlan-proof-place.ts";
import type { ProofQuestion } from "./vlan-proof.ts";

/** Twice the default of `stp-forward-delay` in Open vSwitch. */
const switchedPortDelayMs = 30_000;

interface PathQuestion extends ProofQuestion {
  readonly reading: StartedReading;
  readonly sourceIsSilent?: string;
}

export async function readBridgePaths(
  world: World,
  question: PathQuestion,
  signal: AbortSignal,
): Promise<readonly BridgePath[]> {
  const { vm, source, target, sourceNetworking, targetNetworking } = question;
  const firewallOf = async (host: HostName, networking: NetworkingReading): Promise<Known<BridgeFirewall>> =>
    await once(
      firewalls,
      networking,
      async () => (await world.network(host)?.bridgeFirewall(signal)) ?? unknown(noShell),
    );
  const paths = vm.nics.map(async (nic): Promise<readonly BridgePath[]> => {
    const bridge = bridgeOfNic(nic, targetNetworking);
    if (nic.isLinkDown === true || bridge === undefined || endOf(nic, target, targetNetworking) === undefined)
      return [];
    const runsOnSource = question.sourceIsSilent === undefined && nic.port !== undefined;
    const path = { mac: nic.mac, families: [] };
    if (bridge.make === "openvswitch") {
      const all = runsOnSource
        ? await once(switches, targetNetworking, async () => await switchedOn(world, question, signal))
        : [];
      const waits = all.some(({ name, runsSpanningTree }) => name === bridge.name && runsSpanningTree === true);
      return waits ? [{ ...path, portDelayMs: switchedPortDelayMs }] : [];
    }
    const targetFirewall = await firewallOf(target, targetNetworking);
    const portDelayMs = linkOf(targetNetworking, bridge.name)?.portDelayMs;
    const mayNeedFix = (portDelayMs ?? 0) > 0 || (targetFirewall.known && filtersBridgedIp(targetFirewall.value));
    const readTools = async () => await world.network(target)?.tools(signal);
    const tools = mayNeedFix ? await once(hostTools, targetNetworking, readTools) : undefined;
    const ofTarget = { ...path, portDelayMs, targetFirewall, tools };
    if (!runsOnSource || !targetFirewall.known || !mayDrop(targetFirewall.value)) return [ofTarget];
    const [sourceFirewall, families] = await Promise.all([
      firewallOf(source, sourceNetworking),
      familiesOf(world, question, signal),
    ]);
    return [{ ...ofTarget, sourceFirewall, families }];
  });
  return (await Promise.all(paths)).flat();
}

export async function readSourceFilters(
  world: World,
  source: HostName,
  vm: VmDescription,
  signal: AbortSignal,
): Promise<MoveFacts["sourceFilters"]> {
  if (vm.needs?.references?.some(({ kind }) => kind === "network-filter") !== true) return undefined;
  const equipment = await tryRead(world.hypervisor(source).equipment(vm, signal));
  if (!equipment.known) return equipment;
  const { usedFilters = [], unanswered } = equipment.value;
  return unanswered?.networkFilters === undefined ? known(usedFilters) : unknown(unanswered.networkFilters);
}

/** All VMs of a plan share one reading of a host's devices, and with it these answers. */
const firewalls = new WeakMap<NetworkingReading, Promise<Known<BridgeFirewall>>>();
const hostTools = new WeakMap<NetworkingReading, Promise<BridgePath["tools"]>>();
const switches = new WeakMap<NetworkingReading, Promise<readonly SwitchBridge[]>>();

async function once<Answer>(
  answers: WeakMap<NetworkingReading, Promise<Answer>>,
  networking: NetworkingReading,
  read: () => Promise<Answer>,
): Promise<Answer> {
  const answer = answers.get(networking) ?? read();
  answers.set(networking, answer);
  return await answer;
}

async function switchedOn(
  world: World,
  { target, reading }: PathQuestion,
  signal: AbortSignal,
): Promise<readonly SwitchBridge[]> {
  const read = (await reading).bridges.get(target);
  if (read !== undefined) return read;
  const listed = await world.network(target)?.openVSwitchBridges(signal);
  return listed?.known === true ? listed.value : [];
}

const mayDrop = ({ chains }: BridgeFirewall): boolean =>
  chains.some(({ policy, rules }) => policy === "drop" || rules.some(({ action }) => action.kind === "drop"));

const filtersBridgedIp = (firewall: BridgeFirewall): boolean =>
  mayDrop(firewall) && Object.values(firewall.calledBy).some((bridges) => bridges.length > 0);

async function familiesOf(
  world: World,
  { vm, source }: PathQuestion,
  signal: AbortSignal,
): Promise<readonly AddressFamily[]> {
  const reported = await tryRead(world.hypervisor(source).guestAddresses(vm.id, signal));
  const addresses = reported.known ? reported.value.filter(isRoutable) : [];
  return addresses.length === 0 ? ["ipv4"] : [...new Set(addresses.map(familyOf))];
}
