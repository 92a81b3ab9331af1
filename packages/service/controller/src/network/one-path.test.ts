import { expect, test } from "vitest";
import { budgetPaths, emptyFabric, networkLinks } from "@trunkline/fabric";
import type { Device, Fabric } from "@trunkline/fabric";
import { memoryTraffic, planLinks } from "@trunkline/migration";
import { hostName } from "@trunkline/model";

const hosts = ["h1", "h2"];
const cards = hosts.flatMap((device) => ["vms", "memory"].map((port) => ({ device, port })));
const portOf = (name: string) =>
  ({ name, vlans: { kind: "trunk", trunks: [name.endsWith("vms") ? 10 : 20] } }) as const;

/** Each host has one card for VMs and one for migrations. */
const fabricWith = (knowsVlan: boolean): Fabric => ({
  ...emptyFabric,
  segments: [{ name: "migration", vlan: 20, subnets: ["10.20.0.0/24"] }],
  devices: [
    ...hosts.map((name, at): Device => ({
      name,
      kind: "host",
      ports: ["vms", "memory"].map(portOf),
      ...(knowsVlan && { migration: { segment: "migration", address: `10.20.0.${at + 1}` } }),
    })),
    { name: "sw", kind: "switch", ports: cards.map(({ device, port }) => portOf(`${device}-${port}`)) },
  ],
  links: cards.map((a) => ({ a, b: { device: "sw", port: `${a.device}-${a.port}` }, capacityBps: 1e9 })),
  measured: {
    vms: [],
    gateways: [],
    cards: cards.map((card) => ({
      ...card,
      carriesVms: card.port === "vms",
      carriesMigrations: card.port === "memory",
    })),
  },
});

test.each([true, false])("limiter, admission and prediction name the same links (VLAN known: %s)", (knowsVlan) => {
  const fabric = fabricWith(knowsVlan);
  const network = { hosts: hosts.map((name) => ({ name: hostName(name), uri: "" })), links: networkLinks(fabric) };
  const move = { name: "vm", source: "h1", target: "h2", predicted: { bytes: 1e9, totalMs: 10_000 } };
  const links = ["h1/memory--sw/h1-memory", "h2/memory--sw/h2-memory"];
  expect(memoryTraffic(fabric, "h1", "h2").map(({ link }) => link)).toEqual(links);
  expect(planLinks(fabric, [move]).map(({ link }) => link)).toEqual(links);
  expect(budgetPaths(network, fabric)("h1", "h2")).toMatchObject({ links: links.map((id) => ({ id })) });
});
