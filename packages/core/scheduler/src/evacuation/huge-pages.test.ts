import { expect, it } from "vitest";
import { candidatesFor } from "../placement/rooms.ts";
import { host, snapshot, vm } from "./snapshot.fixture.ts";

const hosts = [host("h1", 8192), host("h2", 4096)];
const names = (vms: Parameters<typeof snapshot>[1], of: ReturnType<typeof vm>) =>
  candidatesFor(of, snapshot(hosts, vms), []).fit.map(({ host: name }) => name);

it("a VM with huge pages neither uses nor needs ordinary memory", () => {
  const huge = { ...vm("vm1 h2 3072"), hasHugePages: true };
  const plain = vm("vm2 h1 4096");
  expect(names([huge, plain], plain)).toEqual(["h2"]);
  expect(names([vm("vm1 h2 3072"), plain], plain)).toEqual([]);
  const large = { ...vm("vm3 h1 6000"), hasHugePages: true };
  expect(names([large], large)).toEqual(["h2"]);
  expect(names([vm("vm3 h1 6000")], vm("vm3 h1 6000"))).toEqual([]);
});
