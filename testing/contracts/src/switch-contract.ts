import type { SwitchReading } from "@trunkline/model";
import type { SwitchReader } from "@trunkline/ports";
import { demand, demandEqual, demandRefusal, never } from "./clause.ts";

/** An idle switch with ports. Every clause leaves the switch reachable. */
export interface SwitchHarness {
  readonly reader: SwitchReader;
  readonly secrets: readonly string[];
  readonly silence: () => Promise<void>;
  readonly restore: () => Promise<void>;
}

export interface SwitchClause {
  readonly duty: string;
  readonly check: (harness: SwitchHarness) => Promise<void>;
}

export const switchContract: readonly SwitchClause[] = [
  {
    duty: "port names are unique, and all tables refer to ports by these names",
    check: async ({ reader }) => {
      const { reading } = await reader.read(never);
      const names = reading.ports.map(({ name }) => name);
      demand(names.length > 0, "there are ports");
      demandEqual(new Set(names).size, names.length, "the number of different port names");
      demandEqual(
        portsInTables(reading).filter((name) => !names.includes(name)),
        [],
        "the ports that tables refer to, but that do not exist",
      );
    },
  },
  {
    duty: "data without a source is unknown, and a port carries a VLAN either tagged or untagged",
    check: async ({ reader }) => {
      const { sources, vlans, macs } = (await reader.read(never)).reading;
      demand(sources.vlans !== null || vlans.length === 0, "VLANs have a source");
      demand(sources.macs !== null || macs.length === 0, "MAC addresses have a source");
      for (const { id, tagged, untagged } of vlans) {
        demandEqual(tagged === null, untagged === null, `whether the untagged ports of VLAN ${id} are unknown`);
        demandEqual(
          tagged?.filter((port) => untagged?.includes(port) === true) ?? [],
          [],
          `the ports that are tagged and untagged in VLAN ${id}`,
        );
      }
    },
  },
  {
    duty: "reading a switch twice gives the same result",
    check: async ({ reader }) => {
      const [first, second] = [await reader.read(never), await reader.read(never)];
      demandEqual(withoutCounters(second.reading), withoutCounters(first.reading), "the second reading");
    },
  },
  {
    duty: "reading a silent switch fails with a message that contains no secrets",
    check: async ({ reader, secrets, silence, restore }) => {
      await silence();
      try {
        const message = reader.read(never).then(
          () => "",
          (error: unknown) => (error instanceof Error ? `${error.message} ${JSON.stringify(error)}` : ""),
        );
        await demandRefusal(reader.read(never), "switch.silent", "reading a silent switch");
        const text = await message;
        demand(text !== "", "there is a message");
        for (const secret of secrets) demand(!text.includes(secret), "the message contains no secrets");
      } finally {
        await restore();
      }
    },
  },
  {
    duty: "reading a switch fails when it is cancelled",
    check: async ({ reader }) => {
      const end = await reader.read(AbortSignal.abort(new Error("cancelled"))).then(
        () => "resolved",
        () => "rejected",
      );
      demandEqual(end, "rejected", "the cancelled reading");
    },
  },
];

const portsInTables = ({ vlans, macs, neighbours, counters, ports }: SwitchReading): readonly string[] => [
  ...vlans.flatMap(({ tagged, untagged, idle = [] }) => [...(tagged ?? []), ...(untagged ?? []), ...idle]),
  ...[...macs].flatMap(({ port }) => port ?? []),
  ...neighbours.flatMap(({ localPort }) => localPort ?? []),
  ...counters.map(({ port }) => port),
  ...ports.flatMap(({ lag }) => lag ?? []),
];

const withoutCounters = (reading: SwitchReading): SwitchReading => ({ ...reading, counters: [] });
