/**
 * Checks whether an EVPN fabric follows a VM to its new leaf switch. QEMU announces only the VM's MAC address, so the new leaf is made to resolve the IP
 * address. Otherwise the IP route may be missing, and traffic takes a detour through the old site.
 */
import { evpnSigns, addressesIn, indexFabric, leavesOf, localIn, newLeavesOf } from "@trunkline/fabric";
import type { EvpnSign, EvpnView } from "@trunkline/fabric";
import { hostName } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import type { EvpnSwitch, World } from "@trunkline/ports";
import type { JudgedMove } from "../judged-move.ts";
import { plainCheck, readEvpnTables } from "../../network/evpn-tables.ts";
import type { EvpnReading } from "../../network/evpn-tables.ts";

const limits = {
  /**
   * Delay before the first check, polling interval and timeout. An EVPN fabric withdraws the old route after about 150 ms and has the new route within a
   * second.
   */
  evpnSettleMs: 500,
  evpnPauseMs: 500,
  evpnFollowMs: 10_000,
} as const;

export interface EvpnWatch {
  follow(signal: AbortSignal): Promise<readonly CheckResult[]>;
}

async function viewOf(
  switches: readonly EvpnSwitch[],
  macs: readonly string[],
  described: readonly string[],
  signal: AbortSignal,
): Promise<EvpnView & EvpnReading> {
  const seen = await readEvpnTables(switches, macs, signal);
  const known = macs.flatMap((mac) => addressesIn({ ...seen, routes: [] }, mac));
  const addresses = [...new Set([...described, ...known])];
  const routes = await Promise.all(
    membersOf(switches, seen).map(async (device) => await device.routesTo(addresses, signal).catch(() => [])),
  );
  return { ...seen, routes: routes.flat() };
}

const membersOf = (switches: readonly EvpnSwitch[], { tables }: EvpnReading): readonly EvpnSwitch[] =>
  switches.filter(({ name }) => tables.some(({ device }) => device === name));

export async function watchEvpn(
  world: World,
  { request, facts }: Pick<JudgedMove, "request" | "facts">,
  signal: AbortSignal,
): Promise<EvpnWatch | undefined> {
  const candidates = world.evpnSwitches?.() ?? [];
  const macs = facts.vm.nics.map(({ mac }) => mac);
  if (candidates.length === 0 || macs.length === 0) return undefined;
  const described = facts.fabric.endpoints
    .filter(({ name }) => name === request.vmName)
    .flatMap(({ nics }) => nics.flatMap(({ mac, addresses }) => addresses.map((address) => ({ mac, address }))));
  const before = await viewOf(
    candidates,
    macs,
    described.map(({ address }) => address),
    signal,
  );
  // Silent switches may answer later. Switches without EVPN are not asked again.
  const isSilent = ({ name }: EvpnSwitch): boolean => before.silent.some(({ subject }) => subject === name);
  const switches = [...membersOf(candidates, before), ...candidates.filter(isSilent)];
  if (switches.length === 0) return undefined;
  const addresses = new Map(
    macs.map((mac) => [
      mac,
      [
        ...new Set([
          ...addressesIn(before, mac),
          ...described.flatMap((one) => (one.mac === mac || macs.length === 1 ? one.address : [])),
        ]),
      ],
    ]),
  );
  const index = indexFabric(facts.fabric);
  const names = before.tables.map(({ device }) => device);
  const moves = facts.vm.nics.map(({ mac, vlans }) => ({
    mac,
    before,
    addresses: addresses.get(mac) ?? [],
    expected: [...new Set(vlans.flatMap((vlan) => leavesOf(index, request.target, vlan, names)))],
  }));

  const poll = async (asksAll: boolean): Promise<readonly EvpnSign[]> => {
    const now = await viewOf(switches, macs, [...addresses.values()].flat(), signal);
    const signs = await Promise.all(
      moves.map(async (move) => {
        const found = evpnSigns({ ...move, now });
        const unheard = asksAll ? move.addresses : found.flatMap((sign) => sign.unheard ?? []);
        const leaves = newLeavesOf({ ...move, now }).filter((leaf) => localIn(now, move.mac).includes(leaf));
        const asked = switches.filter(({ name }) => leaves.includes(name));
        await Promise.all(
          asked.flatMap((leaf) =>
            unheard.map(async (address) => {
              await leaf.ask(address, signal).catch(() => undefined);
            }),
          ),
        );
        return found;
      }),
    );
    return [...signs.flat(), ...now.silent];
  };

  return {
    follow: async (until) => {
      const beganMs = world.clock.nowMs();
      const elapsedMs = (): number => world.clock.nowMs() - beganMs;
      // The leaf loses addresses that it learns before the old route is withdrawn.
      await world.clock.sleep(limits.evpnSettleMs, until);
      let signs = await poll(true);
      let isAnnounced = false;
      while (signs.some(({ severity }) => severity === "warn") && elapsedMs() < limits.evpnFollowMs) {
        if (!isAnnounced && elapsedMs() > limits.evpnFollowMs / 2) {
          isAnnounced = true;
          await world
            .hypervisor(hostName(request.target))
            .announce(request.vm, until)
            .catch(() => undefined);
        }
        await world.clock.sleep(limits.evpnPauseMs, until);
        signs = await poll(false);
      }
      return signs.map(plainCheck);
    },
  };
}
