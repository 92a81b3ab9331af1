import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { connect, encodeAnswer, remoteErrorCode } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { hostName, vmId } from "@trunkline/model";
import { SmallLibvirt } from "../small-libvirt.fixture.ts";
import { forgetSnapshots, restoreSnapshot, snapshotsOf } from "./snapshots.ts";

const vm = vmId("6dd3e4a5-1d76-44ce-961f-f119f5aad935");
const never = new AbortController().signal;
const host = new SmallLibvirt("h1", []);
const dom = { name: "v", uuid: vm, id: 1 };
const xmlOf = (name: string, parent: string, password: string): string =>
  `<domainsnapshot><name>${name}</name>${parent === "" ? "" : `<parent><name>${parent}</name></parent>`}<domain><devices><graphics type='vnc' port='-1' passwd='${password}'/></devices></domain></domainsnapshot>`;

let connection: Connection;
let texts: Map<string, string>;
let current: string | undefined;
let isSecure = true;

beforeAll(async () => {
  host.changes = {
    domainListAllSnapshots: () =>
      encodeAnswer("domainListAllSnapshots", {
        snapshots: [...texts.keys()].map((name) => ({ name, dom })),
        ret: texts.size,
      }),
    domainSnapshotGetXmlDesc: ({ snapshot, flags }) => {
      isSecure = flags === 1;
      return encodeAnswer("domainSnapshotGetXmlDesc", { xml: texts.get(snapshot.name) ?? "" });
    },
    domainSnapshotCurrent: () =>
      current === undefined
        ? { refuse: remoteErrorCode.noDomainSnapshot }
        : encodeAnswer("domainSnapshotCurrent", { snapshot: { name: current, dom } }),
    domainSnapshotDelete: ({ snapshot, flags }) => {
      texts.delete(`${snapshot.name}${flags === 2 ? "" : " with its data"}`);
      return encodeAnswer("domainSnapshotDelete", undefined);
    },
    domainSnapshotCreateXml: ({ xml, flags }) => {
      const name = /<name>(\w+)/.exec(xml)?.[1] ?? "";
      texts.set(name, xml);
      if ((flags & 2) !== 0) current = name;
      return encodeAnswer("domainSnapshotCreateXml", { snapshot: { name, dom } });
    },
    domainGetXmlDesc: () =>
      encodeAnswer("domainGetXmlDesc", { xml: "<domain><graphics type='vnc' passwd='newest'/></domain>" }),
  };
  await host.start();
  connection = await connect(host.host.uri);
});
afterAll(async () => {
  await connection.close();
  await host.remove();
});
beforeEach(() => {
  texts = new Map([
    ["b", xmlOf("b", "a", "two")],
    ["a", xmlOf("a", "", "one")],
  ]);
  current = "b";
});

describe("the snapshots of a VM", () => {
  it("are listed after their parents, with their passwords apart from the XML", async () => {
    const found = await snapshotsOf(connection, vm, never);
    expect(isSecure).toBe(true);
    expect(found.map(({ name, isCurrent, passwords }) => [name, isCurrent, passwords])).toEqual([
      ["a", false, ["one"]],
      ["b", true, ["two"]],
    ]);
    expect(found.map(({ xml }) => xml)).toEqual([xmlOf("a", "", "*****"), xmlOf("b", "a", "*****")]);
    current = undefined;
    expect((await snapshotsOf(connection, vm, never)).some(({ isCurrent }) => isCurrent)).toBe(false);
  });

  it("are the same after their descriptions were removed and restored", async () => {
    const before = [...texts];
    const found = await snapshotsOf(connection, vm, never);
    await forgetSnapshots(connection, hostName("h1"), vm, ["a", "b"], never);
    expect(texts.size).toBe(0);
    current = undefined;
    for (const snapshot of found) await restoreSnapshot(connection, vm, snapshot, never);
    expect([...texts].toReversed()).toEqual(before);
    expect(current).toBe("b");
  });

  it("get the VM's current console password if the old one was not kept", async () => {
    const [first] = await snapshotsOf(connection, vm, never);
    if (first !== undefined) await restoreSnapshot(connection, vm, { ...first, passwords: undefined }, never);
    expect(texts.get("a")).toBe(xmlOf("a", "", "newest"));
  });

  it("all stay if one of them is new", async () => {
    await expect(forgetSnapshots(connection, hostName("h1"), vm, ["a"], never)).rejects.toThrow("new snapshot, b");
    expect(texts.size).toBe(2);
  });
});
