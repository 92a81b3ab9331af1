import * as fc from "fast-check";
import { expect, test } from "vitest";
import { vmId } from "@trunkline/model";
import type { ResourceClaim, ResourcePool } from "@trunkline/model";
import { sumOf } from "../sum-of.ts";
import { cpuControlsOf } from "./cpu-controls.ts";
import { defaultClaim } from "./shares.ts";

const idOf = (name: string) => vmId(Number.parseInt(name, 36).toString(16).padStart(32, "0"));
const claims = (cpu: Partial<ResourceClaim> = {}) => ({ cpu: { ...defaultClaim, ...cpu }, memory: defaultClaim });
const member = (name: string, cpu?: Partial<ResourceClaim>) => ({ id: idOf(name), name, ...claims(cpu) });
const vm = (name: string, cpuUsedRatio: number | null, vcpus = 1) => ({ id: idOf(name), vcpus, cpuUsedRatio });
const pool = (name: string, cpu: Partial<ResourceClaim>, vms: ResourcePool["vms"], parent: string | null = null) => ({
  name,
  parent,
  isExpandable: true,
  vms,
  ...claims(cpu),
});
const limitsOf = (...given: Parameters<typeof cpuControlsOf>) =>
  [...cpuControlsOf(...given).values()].map(({ limitThreads }) => limitThreads);

test("the shares of a pool are divided among its running VMs, and other VMs get no setting", () => {
  const pools = [pool("shop", { shares: "high" }, [member("a", { shares: 3_000 }), member("b"), member("off")])];
  expect(Object.fromEntries(cpuControlsOf(pools, [vm("a", 0), vm("b", 0), vm("other", 1)]))).toEqual({
    [idOf("a")]: { shares: 6_000, limitThreads: null },
    [idOf("b")]: { shares: 2_000, limitThreads: null },
  });
});

test("a busy VM gets what an idle one does not need, and gives it back within three rounds", () => {
  const pools = [pool("test", { limit: 1 }, [member("a"), member("b")])];
  let limits = limitsOf(pools, [vm("a", 0.01), vm("b", 1)]);
  expect(limits).toEqual([0.1, 0.9]);
  for (let round = 0; round < 3; round += 1)
    limits = limitsOf(pools, [vm("a", limits[0] ?? null), vm("b", limits[1] ?? null)]);
  expect(limits).toEqual([0.5, 0.5]);
});

test("the limit of a VM applies without a limit of its pool", () => {
  const pools = [pool("shop", {}, [member("a", { limit: 1.5 }), member("b")])];
  expect(limitsOf(pools, [vm("a", 1, 4), vm("b", 1)])).toEqual([1.5, null]);
});

test("the limits of VMs never add up to more than the limit of any pool above them", async () => {
  const load = fc.record({
    vcpus: fc.integer({ min: 1, max: 16 }),
    used: fc.option(fc.nat(100)),
    isInner: fc.boolean(),
  });
  const limit = fc.nat(200).map((tenths) => tenths / 10);
  await fc.assert(
    fc.property(fc.array(load, { maxLength: 12 }), limit, limit, (loads, outer, inner) => {
      const vms = loads.map(({ vcpus, used }, at) => vm(`vm${at}`, used === null ? null : used / 100, vcpus));
      const membersOf = (isInner: boolean) =>
        loads.flatMap((one, at) => (one.isInner === isInner ? [member(`vm${at}`)] : []));
      const pools = [
        pool("outer", { limit: outer }, membersOf(false)),
        pool("inner", { limit: inner }, membersOf(true), "outer"),
      ];
      const controls = cpuControlsOf(pools, vms);
      const total = (some: readonly { readonly id: (typeof vms)[number]["id"] }[]): number =>
        sumOf(some, ({ id }) => controls.get(id)?.limitThreads ?? Infinity);
      expect(total(vms)).toBeLessThanOrEqual(outer + 1e-6);
      expect(total(membersOf(true))).toBeLessThanOrEqual(inner + 1e-6);
    }),
  );
});
