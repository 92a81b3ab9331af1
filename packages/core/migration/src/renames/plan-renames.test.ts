import { networkNameOf } from "@trunkline/model";
import type { DiskBacking, VmNic } from "@trunkline/model";
import { describe, expect, test } from "vitest";
import { checkMove } from "../checks/checks.ts";
import { disk, facts, networking, nic, vm } from "../checks/facts.fixture.ts";
import { known, unknown } from "../checks/known.ts";
import { planRenames } from "./plan-renames.ts";
import type { RenameFacts } from "./plan-renames.ts";

const file = (path: string) => ({ kind: "file", path }) as const;
const target = networking({
  bridges: [
    { name: "ovs", make: "openvswitch", mtu: 1500 },
    { name: "plain", make: "linux", mtu: 1500 },
  ],
  networks: known([
    {
      name: "lan",
      isActive: true,
      forward: "bridge",
      bridge: "ovs",
      isOpenVSwitch: true,
      portGroups: [{ name: "web", isDefault: false, vlans: [10] }],
    },
  ]),
});

function plan(
  change: Partial<RenameFacts>,
  ofNic: Partial<VmNic> = {},
  images: readonly DiskBacking[] = [file("/srv/a")],
) {
  const guest = vm({
    nics: [nic(ofNic)],
    disks: images.map((backing, at) => disk({ target: `vd${"ab"[at]}`, backing })),
  });
  const { renames, checks } = planRenames({
    vm: guest,
    target: "h2",
    requested: {},
    sourceNames: {},
    targetNames: {},
    nics: guest.nics,
    images: images.map((image) => ({ image, path: "path" in image ? image.path : "/srv/a" })),
    networking: target,
    pools: known([
      { name: "fast", type: "dir", path: "/fast", isActive: true },
      { name: "off", type: "dir", path: "/off", isActive: false },
      { name: "vg", type: "logical", path: "/dev/vg", isActive: true },
    ]),
    ...change,
  });
  const names = [
    ...(renames?.networks ?? []).map(({ to }) => networkNameOf(to)),
    ...(renames?.images ?? []).map(({ path }) => path),
  ];
  return {
    renames,
    checks,
    names,
    problems: checks.map(({ severity, message }) => `${severity}: ${message}`).join("; "),
  };
}

const toNetwork = (to: string, from = "br0") => ({ requested: { networks: [{ from, to }] } });
const toPlace = (to: string, only?: string) => ({ requested: { storage: [{ disk: only, to }] } });

describe("the names of a VM on its target", () => {
  const sourceNames = { networks: { common: "br0" }, storage: { "/common": "/srv" } };
  const targetNames = { networks: { common: "ovs" }, storage: { "/common": "/nas" } };

  test("follow from the common names, unless the request has others", () => {
    expect(plan({ sourceNames, targetNames })).toMatchObject({ names: ["ovs", "/nas/a"], problems: "" });
    const requested = { ...toNetwork("lan/web").requested, ...toPlace("/fast/").requested };
    expect(plan({ sourceNames, targetNames, requested })).toMatchObject({
      names: ["lan/web", "/fast/a"],
      problems: "",
    });
  });

  test("stay if both hosts have the same own names, or if a name only begins like a remembered one", () => {
    expect(plan({ sourceNames, targetNames: sourceNames }).renames).toBeUndefined();
    expect(plan({ sourceNames, targetNames }, { bridge: "br01" }, [file("/srv2/a")]).renames).toBeUndefined();
  });

  test("keep a port group and a volume", () => {
    expect(plan(toNetwork("lan", "old"), { network: "old", portGroup: "web" }).names).toEqual(["lan/web"]);
    const volume = { kind: "volume", pool: "old", volume: "a" } as const;
    expect(plan(toPlace("fast"), {}, [volume]).renames?.images[0]?.to).toEqual({ ...volume, pool: "fast" });
  });

  test.each([
    ["has no network br9; it has br0", plan(toNetwork("ovs", "br9"))],
    ["h2 has no bridge, active libvirt network or port group lan/db", plan(toNetwork("lan/db"))],
    ["without VLAN filtering", plan(toNetwork("plain"))],
    ["lacks VLAN 20", plan(toNetwork("lan/web", "old"), { network: "old", vlans: [10, 20], inheritsVlans: true })],
    ["has no writable disk vdz", plan(toPlace("fast", "vdz"))],
    ["no active storage pool off; it has fast", plan(toPlace("off"))],
    ["cannot read the volume group of vg", plan(toPlace("vg"))],
    ["is a block device", plan(toPlace("/dev/sdb"))],
    ["not known to be a file or block device", plan({ ...toPlace("fast"), images: [] })],
    ["would have the same path /fast/a", plan(toPlace("fast"), {}, [file("/srv/a"), file("/data/a")])],
  ])("block: %s", (message, { problems }) => {
    expect(problems).toMatch(new RegExp(`^block: .*${message}`));
  });

  test("may be accepted by a person only if the target cannot list its bridges", () => {
    const unread = { ...target, unread: { linux: "no shell" } };
    expect(plan({ ...toNetwork("br9"), networking: unread }).checks).toMatchObject([
      { rule: "network-mapping", severity: "block" },
    ]);
    expect(plan(toNetwork("br9")).checks).toMatchObject([{ rule: "network-name", severity: "block" }]);
  });

  test("allow a plain bridge for a NIC whose tag came from its network", () => {
    expect(plan(toNetwork("plain", "old"), { network: "old", inheritsVlans: true }).problems).toBe("");
  });

  test("only warn about an option that may be meant for another VM of the batch", () => {
    expect(plan({ requested: { ...toNetwork("ovs", "br9").requested, isForSeveral: true } }).problems).toMatch(/^warn/);
  });
});

test.each([
  [known(true), true, []],
  [known(false), true, ["block"]],
  [known(false), false, ["block"]],
  [unknown("no shell"), true, ["block"]],
  [unknown("no shell"), false, ["unknown"]],
])("another network with the packet test %j (requested: %s) gives %j", (isSame, isRequested, severities) => {
  const { renames } = plan(toNetwork("ovs"));
  const checks = checkMove(
    facts({
      renames,
      targetNetworking: { ...target, renames },
      requestedNetworks: isRequested ? toNetwork("ovs").requested.networks : undefined,
      networkMatches: [{ mac: nic().mac, isSame }],
    }),
  );
  expect(checks.filter(({ severity }) => severity !== "pass")).toMatchObject(
    severities.map((severity) => ({ rule: "network-mapping", severity })),
  );
});
