import { expect, it } from "vitest";
import type { Device, Port } from "@trunkline/fabric";
import { withAssumedPorts } from "./assumed-ports.ts";

const port = (name: string, vlans: Port["vlans"]): Port => ({ name, vlans, knowledge: "observed" });
const sw: Device = {
  name: "sw",
  kind: "switch",
  ports: [
    port("p1", { kind: "trunk", trunks: [10, 30] }),
    port("p2", { kind: "unknown", why: "the switch shows no VLANs" }),
    port("p3", { kind: "access", tag: 10 }),
  ],
};
const kvm = (name: string, ports: readonly Port[] = []): Device => ({ name, kind: "host", ports });
const cable = (own: string, far: string) => ({
  a: { device: own, port: "eno1" },
  b: { device: "sw", port: far },
});

it("a host whose ports cannot be read is assumed to carry the VLANs of its switch port", () => {
  const links = [cable("kvm1", "p1"), cable("kvm2", "p2"), cable("kvm3", "p3")];
  const read = kvm("kvm3", [port("eno1", { kind: "access", tag: 30 })]);
  const [, first, second, third] = withAssumedPorts([sw, kvm("kvm1"), kvm("kvm2"), read], links);
  expect(first?.ports).toEqual([{ name: "eno1", vlans: { kind: "trunk", trunks: [10, 30] }, knowledge: "assumed" }]);
  expect(second?.ports).toEqual([]);
  expect(third).toEqual(read);
});
