import { afterAll, expect, it } from "vitest";
import { connect, encodeAnswer, remoteErrorCode } from "@trunkline/libvirt";
import { vmId } from "@trunkline/model";
import { checkpointsOf } from "./checkpoints.ts";
import { SmallLibvirt } from "../small-libvirt.fixture.ts";

const uuid = "6dd3e4a5-1d76-44ce-961f-f119f5aad935";
const host = new SmallLibvirt("h1", []);
afterAll(async () => {
  await host.remove();
});

it("lists checkpoints after their parents, and none if libvirt does not support them", async () => {
  const dom = { name: "v", uuid, id: 1 };
  const parents: Readonly<Record<string, string>> = { c: "b", a: "", b: "a" };
  const listNames = async (): Promise<readonly string[]> => {
    const connection = await connect(host.host.uri);
    const found = await checkpointsOf(connection, vmId(uuid), new AbortController().signal);
    await connection.close();
    return found.map(({ name }) => name);
  };
  host.changes = {
    domainListAllCheckpoints: () =>
      encodeAnswer("domainListAllCheckpoints", {
        checkpoints: Object.keys(parents).map((name) => ({ name, dom })),
        ret: 3,
      }),
    domainCheckpointGetXmlDesc: ({ checkpoint: { name } }) => {
      const parent = parents[name] === "" ? "" : `<parent><name>${parents[name] ?? ""}</name></parent>`;
      return encodeAnswer("domainCheckpointGetXmlDesc", {
        xml: `<domaincheckpoint>${parent}<name>${name}</name></domaincheckpoint>`,
      });
    },
  };
  await host.start();
  expect(await listNames()).toEqual(["a", "b", "c"]);
  host.changes = { domainListAllCheckpoints: () => ({ refuse: remoteErrorCode.noSupport }) };
  expect(await listNames()).toEqual([]);
});
