import { expect, test } from "vitest";
import { indexFabric } from "../fabric-index.ts";
import { buildFabric } from "../fabric.fixture.ts";
import type { FabricSpec } from "../fabric.fixture.ts";
import { sprawlReport } from "./sprawl-report.ts";
import type { SprawlPort } from "./sprawl-report.ts";

function reportOf(spec: FabricSpec, device: string, port: string): SprawlPort | undefined {
  const { ports } = sprawlReport(indexFabric(buildFabric(spec)));
  return ports.find(({ end }) => end.device === device && end.port === port);
}

const spec: FabricSpec = {
  segments: { web: 10, old: 20 },
  ports: Object.fromEntries(
    ["h1/up", "h2/up", "a/h1", "b/h2", "a/peer", "b/peer"].map((port) => [port, "trunk 10,20"]),
  ),
  links: ["h1/up a/h1", "h2/up b/h2", "a/peer b/peer"],
  endpoints: { vm1: "h1 web", vm2: "h2 web" },
};
const complete = Object.fromEntries(["a", "b", "h1", "h2"].map((name) => [name, { isComplete: true }]));

test("the sprawl report proposes no removal of VLANs from a peer link, even if the document does not mark it as one", () => {
  const pair = Object.fromEntries(["a", "b"].map((name) => [name, { mlag: "pair", isComplete: true }]));
  const peer = reportOf({ ...spec, devices: { ...complete, ...pair } }, "a", "peer");
  expect(peer).toMatchObject({ removable: 0 });
  expect(peer).not.toHaveProperty("proposal");
});

test("the sprawl report proposes to remove VLANs only if all devices behind the port are described completely", () => {
  expect(reportOf(spec, "a", "peer")).toMatchObject({ inUse: [10], removable: 1 });
  expect(reportOf(spec, "a", "peer")).not.toHaveProperty("proposal");
  expect(reportOf({ ...spec, devices: complete }, "a", "peer")).toMatchObject({
    removable: 1,
    proposal: { kind: "remove-vlans", vlans: [20] },
  });
});

test("a trunk that allows all VLANs counts only the VLANs that its switch defines", () => {
  const open = { ...spec, ports: { ...spec.ports, "a/peer": "trunk all" }, devices: { a: { vlans: [10, 20, 30] } } };
  expect(reportOf(open, "a", "peer")).toMatchObject({ allowed: 3, inUse: [10], removable: 2 });
});

test("an interrupted VLAN stays on the trunks that it needs after its repair", () => {
  const interrupted = { ...spec, ports: { ...spec.ports, "b/peer": "trunk 20" }, devices: complete };
  expect(reportOf(interrupted, "a", "peer")).toMatchObject({ inUse: [10], proposal: { vlans: [20] } });
});

test("names the VLANs as ranges, and says why their removal is not proven", () => {
  const open = { ...spec, ports: { ...spec.ports, "a/peer": "trunk all" } };
  expect(reportOf(open, "a", "peer")).toMatchObject({
    keptVlans: "10",
    unusedVlans: "1-9,11-4094",
    doubt: expect.stringContaining("complete"),
  });
});

test("the VLANs of stopped VMs stay on every trunk, and a VM with unknown VLANs prevents every proposal", () => {
  const fabric = buildFabric({ ...spec, devices: complete });
  const portsWith = (reserved: NonNullable<typeof fabric.reserved>) =>
    sprawlReport(indexFabric({ ...fabric, reserved })).ports;
  expect(portsWith({ vlans: [] }).filter(({ proposal }) => proposal !== undefined)).toHaveLength(6);
  expect(new Set(portsWith({ vlans: [20] }).map(({ keptVlans }) => keptVlans))).toEqual(new Set(["10,20"]));
  for (const port of portsWith({ vlans: [], doubt: "vm3 is unread" })) {
    expect(port).toMatchObject({ unusedVlans: "20", certainty: "unknown", doubt: "vm3 is unread" });
    expect(port).not.toHaveProperty("proposal");
  }
});

test("the VLAN of a host's storage port stays, although no segment describes it", () => {
  const ports = { ...spec.ports, "h1/storage": "access 20" };
  expect(reportOf({ ...spec, segments: { web: 10 }, ports, devices: complete }, "a", "peer")).toMatchObject({
    keptVlans: "10,20",
    removable: 0,
  });
});
