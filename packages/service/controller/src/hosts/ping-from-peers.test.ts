import { VirtualClock } from "@trunkline/simulator";
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { HostName, WitnessRoute } from "@trunkline/model";
import { device } from "../../../adapters/src/host/network/host-network.fixture.ts";
import { shellPorts } from "../../../adapters/src/host/shell-ports.ts";
import type { ShellResult } from "../../../adapters/src/shell/host-shell.ts";
import { networkOfHost } from "../discovery/known-networks.ts";
import { Knowledge } from "../knowledge/knowledge.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { judgePings, pingFromPeers } from "./ping-from-peers.ts";

const never = new AbortController().signal;
const [h1, h2, h3] = [hostName("h1"), hostName("h2"), hostName("h3")];

const succeeded = (stdout: string): ShellResult => ({ status: 0, stdout, stderr: "" });
const unanswered: ShellResult = {
  status: 1,
  stdout: "3 packets transmitted, 0 received, 100% packet loss",
  stderr: "",
};
const notPermitted: ShellResult = { status: 2, stdout: "", stderr: "ping: socket: Operation not permitted\n" };

/** A host with one network card for everything. */
const oneCard = (own: string): readonly object[] => [
  device("eno1", { master: "br0" }),
  device("vnet0", { kind: "tun", master: "br0" }),
  device("br0", { kind: "bridge", addresses: [`10.0.0.${own}/24`] }),
];
/** A host with a second network card for its VMs. */
const cardForVms = (own: string): readonly object[] => [
  device("eno1", { addresses: [`10.0.0.${own}/24`] }),
  device("eno1.20", { kind: "vlan", link: "eno1", addresses: [`10.0.20.${own}/24`] }),
  device("eno2", { master: "br0" }),
  device("br0", { kind: "bridge" }),
];
/** A host with a switch in user space. The kernel does not know which network card is behind which device. */
const switchOfItsOwn = (own: string): readonly object[] => [
  device("eno1"),
  device("v5", { kind: "tun", addresses: [`10.0.0.${own}/24`] }),
  device("v20", { kind: "tun", addresses: [`10.0.20.${own}/24`] }),
];
/** A host with a second network for migrations. */
const networkForMemory = (own: string): readonly object[] => [
  ...oneCard(own),
  device("eno2"),
  device("eno2.20", { kind: "vlan", data: { id: 20 }, link: "eno2", addresses: [`10.0.20.${own}/24`] }),
];

interface Scene {
  readonly devices?: (own: string) => readonly object[];
  readonly migration?: string;
  /** Result of a ping to the address from a host. */
  readonly ping?: (address: string, from: HostName) => ShellResult;
  /** Whether h1 answered this ping while it was healthy. */
  readonly wasAnswered?: (route: WitnessRoute) => boolean;
}

/** Checks the silent host h1 from h2 and h3. @param devices of h1, which were read before its silence. */
async function look({ devices, migration, ping = () => unanswered, wasAnswered = () => true }: Scene) {
  const run = async (host: HostName, command: readonly string[]): Promise<ShellResult> => {
    if (command.includes("ping")) return ping(command.at(-1) ?? "", host);
    return command.includes("address") ? succeeded(JSON.stringify(devices?.(host.slice(1)) ?? [])) : succeeded("");
  };
  const world = {
    clock: { nowMs: () => 0 },
    inventory: { hosts: [{ name: h1, ...(migration === undefined ? {} : { migration: { address: migration } }) }] },
    ...shellPorts((host: HostName) => ({ run: async (command: readonly string[]) => await run(host, command) })),
    knowledge: new Knowledge(new VirtualClock()),
  } as unknown as InformedWorld;
  if (devices !== undefined) await networkOfHost(world, h1, never);
  const pings = await pingFromPeers(world, h1, [h2, h3], never);
  return judgePings(pings, pings.results.filter(wasAnswered));
}

it("other hosts ping a silent host at its migration address if the inventory contains one", async () => {
  expect(await look({ migration: "10.0.20.1" })).toEqual({ signs: [], witnesses: 2, whyBlind: null });
  const ping = (address: string, from: HostName) =>
    address === "10.0.20.1" && from === h3 ? succeeded("") : unanswered;
  expect((await look({ migration: "10.0.20.1", ping })).signs).toEqual([
    "h3 reaches the host in the migration network",
  ]);
});

it("a host that cannot send a ping is not a witness of a silent host", async () => {
  expect(await look({ migration: "10.0.20.1", ping: () => notPermitted })).toEqual({
    signs: [],
    witnesses: 0,
    whyBlind: "h2: ping: socket: Operation not permitted",
  });
  const ping = (_: string, from: HostName) => (from === h2 ? notPermitted : unanswered);
  expect(await look({ migration: "10.0.20.1", ping })).toMatchObject({ witnesses: 1, whyBlind: null });
});

it("other hosts ping a silent host at its addresses in all common networks if the inventory contains none", async () => {
  expect(await look({ devices: switchOfItsOwn })).toEqual({ signs: [], witnesses: 2, whyBlind: null });
  expect(await look({ devices: networkForMemory })).toEqual({ signs: [], witnesses: 2, whyBlind: null });
  const ping = (address: string) => (address === "10.0.20.1" ? succeeded("") : unanswered);
  const signs = ["h2 reaches the host through another network", "h3 reaches the host through another network"];
  expect((await look({ devices: networkForMemory, ping })).signs).toEqual(signs);
});

const nextStep =
  "Name its address in the migration network with: trunkline host set h1 --migration-address IP, or as migration.address in an inventory file";

it("a silent host has no witnesses if its VMs may still be connected through a network card without an address", async () => {
  expect(await look({ devices: cardForVms })).toEqual({
    signs: [],
    witnesses: 0,
    whyBlind: `its VMs may still use the network card eno2, which has no address to ping. ${nextStep}`,
  });
  const ping = (address: string) => (address === "10.0.20.1" ? notPermitted : unanswered);
  expect(await look({ devices: networkForMemory, ping })).toMatchObject({ witnesses: 0 });
});

it("a silent host has no witnesses if it shares only one network with the others", async () => {
  const whyBlind = `the other hosts share only one network with the host, and this network may have failed. ${nextStep}`;
  expect(await look({ devices: oneCard })).toEqual({ signs: [], witnesses: 0, whyBlind });
});

it("a silent host without known addresses has no witnesses, and the reason names the missing setting", async () => {
  expect(await look({})).toMatchObject({ witnesses: 0, whyBlind: expect.stringContaining("migration.address") });
});

it("a network in which the healthy host never answered does not count as a silent network", async () => {
  expect(await look({ devices: networkForMemory, wasAnswered: ({ address }) => address !== "10.0.20.1" })).toEqual({
    signs: [],
    witnesses: 0,
    whyBlind: expect.stringContaining("h2 and h3 got no answer from 10.0.20.1 while h1 was healthy"),
  });
  expect(await look({ devices: networkForMemory, wasAnswered: ({ from }) => from === h3 })).toMatchObject({
    witnesses: 1,
  });
});
