import { once } from "node:events";
import { createServer } from "node:net";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import type { PortVlans } from "@trunkline/fabric";
import type { SwitchPort } from "@trunkline/ovsdb";
import { OpenVSwitch, columnsOf, vlansOf } from "./virtual-switch.ts";

type Columns = Pick<SwitchPort, "vlanMode" | "tag" | "trunks">;

it.each<readonly [string, Columns, PortVlans]>([
  ["only a tag", { tag: 10, trunks: [] }, { kind: "access", tag: 10 }],
  ["no VLAN settings", { trunks: [] }, { kind: "trunk", trunks: "all" }],
  ["mode trunk, which ignores the tag", { vlanMode: "trunk", tag: 5, trunks: [10] }, { kind: "trunk", trunks: [10] }],
  [
    "native-untagged",
    { vlanMode: "native-untagged", tag: 5, trunks: [10] },
    { kind: "trunk", trunks: [10], native: 5 },
  ],
  [
    "native-tagged",
    { vlanMode: "native-tagged", tag: 5, trunks: [10] },
    { kind: "trunk", trunks: [10], native: 5, isNativeTagged: true },
  ],
])("reads the VLANs of a port with %s", (_, columns, vlans) => {
  expect(vlansOf(columns)).toEqual(vlans);
});

it("keeps a tagged native VLAN when another VLAN is added to the port", () => {
  const before = vlansOf({ vlanMode: "native-tagged", tag: 5, trunks: [10] });
  const after: PortVlans = before.kind === "trunk" ? { ...before, trunks: [10, 20] } : before;
  expect(columnsOf(after)).toEqual({ vlanMode: "native-tagged", tag: 5, trunks: [10, 20] });
});

it("connects again after a failure, but not after it was closed", async () => {
  let connections = 0;
  const server = createServer((socket) => {
    connections += 1;
    socket.destroy();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const virtualSwitch = new OpenVSwitch("sw1", { bridge: "br0", ovsdb: `tcp:127.0.0.1:${port}` });
  const read = async (): Promise<unknown> => await virtualSwitch.readBridges(AbortSignal.timeout(10_000));

  await expect(read()).rejects.toThrow("switch sw1 is unreachable");
  await expect(read()).rejects.toThrow("switch sw1 is unreachable");
  expect(connections).toBe(2);

  await virtualSwitch.close();
  await expect(read()).rejects.toThrow("Trunkline has closed its connection");
  expect(connections).toBe(2);
});
