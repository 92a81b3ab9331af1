import type { EvpnSwitch } from "@trunkline/ports";
import { demand, demandEqual, demandRefusal, never } from "./clause.ts";

/** A leaf that has learned `mac` and `address` on one of its own ports. Every clause leaves the leaf reachable. */
export interface EvpnHarness {
  readonly leaf: EvpnSwitch;
  readonly mac: string;
  readonly address: string;
  readonly silence: () => Promise<void>;
  readonly restore: () => Promise<void>;
}

export interface EvpnClause {
  readonly duty: string;
  readonly check: (harness: EvpnHarness) => Promise<void>;
}

const unknownMac = "02:00:00:00:de:ad";

export const evpnContract: readonly EvpnClause[] = [
  {
    duty: "the leaf lists a VM behind one of its ports as local, with its address, and lists its own tunnel endpoints",
    check: async ({ leaf, mac, address }) => {
      const evpnTable = await leaf.lookUp([mac], never);
      demandEqual(evpnTable?.device, leaf.name, "the name of the device");
      demand((evpnTable?.vteps.length ?? 0) > 0, "the leaf has tunnel endpoints");
      const found = evpnTable?.macs.find((one) => one.mac === mac);
      demandEqual(found?.place.kind, "local", "the location of the VM");
      demandEqual(
        evpnTable?.addresses.some((one) => one.mac === mac && one.address === address),
        true,
        "whether the VM has the address",
      );
    },
  },
  {
    duty: "the leaf returns only the requested addresses",
    check: async ({ leaf, mac }) => {
      const macs = async (asked: readonly string[]): Promise<readonly string[]> => [
        ...new Set((await leaf.lookUp(asked, never))?.macs.map((one) => one.mac)),
      ];
      demandEqual(await macs([unknownMac]), [], "the result for an unknown address");
      demandEqual(await macs([unknownMac, mac]), [mac], "the result for the VM and an unknown address");
    },
  },
  {
    duty: "a VM behind the leaf needs no tunnel, and an ARP request to the VM changes neither its route nor its location",
    check: async ({ leaf, mac, address }) => {
      const poll = async () => [await leaf.lookUp([mac], never), await leaf.routesTo([address], never)] as const;
      const [before, routes] = await poll();
      demandEqual(routes, [{ device: leaf.name, address, vteps: [] }], "the route to the VM");
      await leaf.ask(address, never);
      const [after, routesAfter] = await poll();
      demandEqual(after?.macs, before?.macs, "the addresses afterwards");
      demandEqual(routesAfter, routes, "the route afterwards");
    },
  },
  {
    duty: "reading a silent leaf fails, and so does a reading that is cancelled",
    check: async ({ leaf, mac, silence, restore }) => {
      await silence();
      try {
        await demandRefusal(leaf.lookUp([mac], never), "switch.silent", "reading a silent leaf");
      } finally {
        await restore();
      }
      const end = await leaf.lookUp([mac], AbortSignal.abort(new Error("cancelled"))).then(
        () => "resolved",
        () => "rejected",
      );
      demandEqual(end, "rejected", "the cancelled reading");
    },
  },
];
