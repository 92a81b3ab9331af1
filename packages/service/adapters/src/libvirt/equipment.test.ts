import { afterAll, expect, it } from "vitest";
import { connect, encodeAnswer, parseDomain, parseXml, readReferences, remoteErrorCode } from "@trunkline/libvirt";
import { describe as describeVm } from "./description.ts";
import { equipmentFor } from "./equipment.ts";
import { SmallLibvirt } from "./small-libvirt.fixture.ts";

const uuid = "6dd3e4a5-1d76-44ce-961f-f119f5aad935";
const document =
  parseXml(`<domain type="kvm"><name>v</name><uuid>${uuid}</uuid><memory>1024</memory><os><type>hvm</type></os><devices>
  <disk type="network"><auth username="a"><secret type="ceph" uuid="${uuid}"/></auth><source protocol="rbd" name="p/v"/><target dev="vda"/></disk>
  <interface type="bridge"><mac address="52:54:00:00:00:01"/><source bridge="br0"/><filterref filter="clean"/></interface>
</devices></domain>`);
const queried = { snapshotCount: 0, job: "none", memoryInUseBytes: undefined, ramBlockBytes: undefined } as const;
const vm = describeVm(parseDomain(document), readReferences(document), queried);

const host = new SmallLibvirt("h2", []);
afterAll(async () => {
  await host.remove();
});

it("lists secrets even if libvirt has no driver for network filters", async () => {
  host.changes = {
    connectListAllSecrets: () =>
      encodeAnswer("connectListAllSecrets", { secrets: [{ uuid, usageType: 2, usage: "client.vms" }], ret: 1 }),
    connectListAllNwfilters: () => ({ refuse: remoteErrorCode.noSupport }),
  };
  await host.start();
  const connection = await connect(host.host.uri);
  const equipment = await equipmentFor(connection, vm, new AbortController().signal);
  await connection.close();
  expect(equipment).toMatchObject({ secrets: [{ uuid, type: "ceph", usage: "client.vms" }] });
  expect(equipment).not.toHaveProperty("networkFilters");
  expect(Object.keys(equipment.unanswered ?? {})).toEqual(["networkFilters"]);
});

it("reads the filters that a filter includes, and ignores their UUIDs and comments", async () => {
  const read = async (remark: string, port: number) => {
    const filters = ["clean", "inner", "unused"].map((name) => ({ name, uuid }));
    const rules = [
      "<filterref filter='inner'/>",
      `<rule action='accept'><tcp dstportstart='${port}' comment='${remark}'/></rule>`,
    ];
    const other = new SmallLibvirt("h3", []);
    other.changes = {
      connectListAllSecrets: () => ({ refuse: remoteErrorCode.noSupport }),
      connectListAllNwfilters: () => encodeAnswer("connectListAllNwfilters", { filters, ret: filters.length }),
      nwfilterGetXmlDesc: () =>
        encodeAnswer("nwfilterGetXmlDesc", { xml: `<filter><uuid>${remark}</uuid>${rules.shift()}</filter>` }),
    };
    await other.start();
    const connection = await connect(other.host.uri);
    const { usedFilters } = await equipmentFor(connection, vm, new AbortController().signal);
    await connection.close();
    await other.remove();
    return usedFilters;
  };
  const found = await read("a", 22);
  expect(found).toMatchObject([
    { name: "clean", acceptsConnections: false },
    { name: "inner", acceptsConnections: true },
  ]);
  expect(await read("b", 22)).toEqual(found);
  expect(await read("a", 23)).not.toEqual(found);
});
