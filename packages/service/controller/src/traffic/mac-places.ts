/** Asks the switches where gateways and neighbours are attached, a few addresses at a time. */
import type { FabricEnd, FabricIndex } from "@trunkline/fabric";
import { sharedLimits } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import { attachedDevices } from "./find-gateways.ts";

/** Addresses for which each switch is asked in one round, of gateways and of neighbours each. */
const addressesPerRound = 16;

export interface WantedMac {
  readonly mac: string;
  readonly vlan: number;
  /** For a gateway: its active routers. The place is forgotten when they change. */
  readonly routers?: string;
}

interface Place extends WantedMac {
  readonly devices: readonly string[];
  readonly askedAtMs: number;
}

const keyOf = ({ mac, vlan }: WantedMac): string => `${mac} ${vlan}`;

export class MacPlaces {
  readonly #world: World;
  #places = new Map<string, Place>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Empty: unknown. */
  of(mac: string | undefined, vlan: number | null | undefined): readonly string[] {
    return mac === undefined || typeof vlan !== "number" ? [] : (this.#places.get(keyOf({ mac, vlan }))?.devices ?? []);
  }

  /** Forgets all other addresses. Of two entries for one address, the later one counts. */
  async update(index: FabricIndex, wanted: readonly WantedMac[], signal: AbortSignal): Promise<void> {
    const { clock } = this.#world;
    const places = new Map(
      wanted.map((one): [string, Place] => {
        const known = this.#places.get(keyOf(one));
        return [
          keyOf(one),
          known !== undefined && known.routers === one.routers ? known : { ...one, devices: [], askedAtMs: -1 },
        ];
      }),
    );
    const oldest = [...places.values()].toSorted((one, other) => one.askedAtMs - other.askedAtMs);
    const due = [true, false].flatMap((isGateway) =>
      oldest.filter(({ routers }) => (routers !== undefined) === isGateway).slice(0, addressesPerRound),
    );
    const answers =
      due.length === 0
        ? []
        : await this.#ask(index, due, AbortSignal.any([signal, clock.deadline(sharedLimits.questionMs)]));
    const switches = index.fabric.devices.flatMap(({ name, kind }) => (kind === "switch" ? [name] : []));
    for (const [at, place] of due.entries()) {
      // The tables would seem to end at a switch that does not answer.
      const silent = answers.flatMap(({ device, ports }) => (ports[at] === undefined ? [device] : []));
      const learned = answers.flatMap(({ device, ports }) =>
        (ports[at] ?? []).map((port): FabricEnd => ({ device, port })),
      );
      const found = learned.length === 0 && switches.length === 1 ? switches : attachedDevices(index, learned);
      const isSure = found.length > 0 && !found.some((device) => silent.includes(device));
      places.set(keyOf(place), { ...place, devices: isSure ? found : place.devices, askedAtMs: clock.nowMs() });
    }
    this.#places = places;
  }

  /** Returns the ports of each switch in the order of the addresses. The list ends where the switch stopped answering. */
  async #ask(index: FabricIndex, macs: readonly WantedMac[], signal: AbortSignal) {
    const virtual = this.#world
      .virtualSwitches()
      .filter(({ name, canReadMacTable }) => canReadMacTable && index.device(name)?.kind !== "host");
    const physical = (this.#world.physicalSwitches?.() ?? []).filter(({ name }) =>
      virtual.every((one) => one.name !== name),
    );
    return await Promise.all([
      ...virtual.map(async (device) => {
        const table = await tryRead(device.macTable(signal));
        const ports = table.known
          ? macs.map(({ mac, vlan }) =>
              table.value.flatMap((entry) => (entry.mac === mac && entry.vlan === vlan ? [entry.port] : [])),
            )
          : [];
        return { device: device.name, ports };
      }),
      ...physical.map(async (device) => {
        const ports: (readonly string[])[] = [];
        for (const { mac, vlan } of macs) {
          const answer = await tryRead(device.portsOf(mac, vlan, signal));
          if (!answer.known) break;
          ports.push(answer.value);
        }
        return { device: device.name, ports };
      }),
    ]);
  }
}
