import { expect, it } from "vitest";
import { known, unknown } from "@trunkline/migration";
import type { MoveFacts, VlanProof } from "@trunkline/migration";
import type { HostName, VmDescription } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { shellPorts } from "../../../../adapters/src/host/shell-ports.ts";
import type { HostShell } from "../../../../adapters/src/shell/host-shell.ts";
import { withKnowledge } from "../../knowledge/knowledge.ts";
import { scriptedWorld } from "../scripted-world.fixture.ts";
import { broadcastsReceived } from "./broadcasts.ts";
import { judgeBroadcasts } from "./reach.ts";

const mac = "52:54:00:81:6d:98";
const { world: hosts, request } = scriptedWorld();
const never = new AbortController().signal;
const arrived = {
  id: request.vm,
  name: "vm1",
  nics: [{ mac, bridge: "br-vm", port: "vnet7", vlans: [], isTrunk: false, kind: "bridge" }],
} as unknown as VmDescription;

const links = [
  { ifname: "eno3", mtu: 1500, flags: ["UP", "LOWER_UP"], operstate: "UP", master: "br-vm", linkinfo: {} },
  { ifname: "br-vm", mtu: 1500, flags: ["UP", "LOWER_UP"], operstate: "UP", linkinfo: { info_kind: "bridge" } },
];

/** A host with a bridge on eno3. @param isCarried whether broadcasts of the VM arrive there. */
const shellOf = (isCarried: boolean): HostShell => ({
  run: async (command) => {
    const silence = { status: 0, stdout: "\n", stderr: "listening on eno3" };
    if (command.includes("ip")) return { status: 0, stdout: JSON.stringify(links), stderr: "" };
    if (!command.includes("tcpdump")) return { status: 1, stdout: "", stderr: "not here" };
    const isOut = command.includes("out");
    return isOut || isCarried
      ? { status: 0, stdout: `12:00:00.0 ${mac} > ff:ff:ff:ff:ff:ff, Reverse ARP\n`, stderr: "" }
      : silence;
  },
});

async function resultAfter(before: VlanProof["isHeard"], isCarried: boolean) {
  const world: World = {
    ...hosts,
    ...shellPorts(() => shellOf(isCarried)),
    hypervisor: (name: HostName) => ({
      ...hosts.hypervisor(name),
      describeVm: async () => arrived,
      networks: async () => [],
    }),
  };
  const facts: Pick<MoveFacts, "vlanProofs"> = { vlanProofs: [{ mac, bridge: "br-vm", isHeard: before }] };
  const results = await broadcastsReceived(withKnowledge(world), request, facts, never);
  return results.map(({ hasArrived }) => hasArrived);
}

it("after a migration, the uplink of the source shows whether broadcasts of the VM arrive from the target", async () => {
  expect(await resultAfter(known(true), true)).toEqual([true]);
  expect(await resultAfter(known(true), false)).toEqual([false]);
});

it("broadcasts are not used to verify a network that was not proven before the migration", async () => {
  expect(await resultAfter(unknown("nobody could listen"), false)).toEqual([]);
  expect(await resultAfter(known(false), false)).toEqual([]);
});

it("a broadcast that arrives is reported as one direction, and a lost one as a VM that is cut off", () => {
  expect(judgeBroadcasts(request, [{ nic: mac, hasArrived: true }])).toMatchObject({
    reached: null,
    check: { severity: "unknown", message: expect.stringContaining("only one direction") },
  });
  expect(judgeBroadcasts(request, [{ nic: mac, hasArrived: false }]).reached).toBe(false);
});
