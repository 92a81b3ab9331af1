import { expect, it } from "vitest";
import type { HostObservation } from "@trunkline/model";
import { hostName, vmId } from "@trunkline/model";
import { observedVm } from "../../../service/controller/src/snapshots.fixture.ts";
import { resolveNames } from "./resolve-names.ts";

const hosts = ["kvm1", "kvm2"].map((name): HostObservation => ({
  name: hostName(name),
  uri: `qemu+ssh://${name}/system`,
  reach: { kind: "not-asked-yet" },
  observedAt: null,
  figures: null,
  maintenance: "no",
}));
const web = { ...observedVm(1, 2), name: "web-01" };
/** web-01 is being migrated, so both hosts report it. */
const vms = [web, { ...web, host: hostName("kvm2") }, ...[2, 3].map((at) => ({ ...observedVm(at, 2), name: "twin" }))];
const snapshot = () => ({ hosts, vms });

it.each([
  ["/api/v1/hosts/:name", { params: { name: "KVM1" } }, { params: { name: "kvm1" } }],
  [
    "/api/v1/hosts/:name/compatibility/:other",
    { params: { name: "kvm1.example.org", other: "Kvm2" } },
    { params: { name: "kvm1", other: "kvm2" } },
  ],
  ["/api/v1/pools/:name", { params: { name: "KVM1" } }, { params: { name: "KVM1" } }],
  ["/api/v1/moves", { query: { host: "KVM2", limit: 5 } }, { query: { host: "kvm2", limit: 5 } }],
  ["/api/v1/moves", { body: { vm: "KVM1", target: "KVM2" } }, { body: { vm: "KVM1", target: "kvm2" } }],
  ["/api/v1/moves", { body: { vm: "web1" } }, { body: { vm: "web1" } }],
  ["/api/v1/rules", { body: { hosts: ["KVM1", "kvm9"] } }, { body: { hosts: ["kvm1", "kvm9"] } }],
  [
    "/api/v1/batches",
    { body: { moves: [{ vm: "a", target: "KVM1" }, { vm: "b" }] } },
    { body: { moves: [{ vm: "a", target: "kvm1" }, { vm: "b" }] } },
  ],
])("%s: %j is resolved to %j", (path, typed, meant) => {
  const nothing = { params: {}, query: {}, body: null };
  expect(resolveNames(path, { ...nothing, ...typed }, snapshot)).toEqual({ ...nothing, ...meant });
});

const path = "/api/v1/vms/:id/power";
const resolveVm = (id: string): unknown =>
  resolveNames(path, { params: { id }, query: {}, body: null }, snapshot).params;

it("a VM's name in a path is replaced by its UUID", () => {
  expect(resolveVm("WEB-01")).toEqual({ id: web.id });
  expect(resolveVm(web.id.toUpperCase())).toEqual({ id: web.id });
  const gone = vmId("6f1d9d1e-1111-4222-8333-ffffffffffff");
  expect(resolveVm(gone)).toEqual({ id: gone });
});

it.each([
  ["nobody", "vm.unknown"],
  ["twin", "vm.ambiguous"],
])("VM name %s is refused with %s", (name, code) => {
  expect(() => resolveVm(name)).toThrow(expect.objectContaining({ code }));
});
