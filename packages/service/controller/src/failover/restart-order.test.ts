import { expect, it } from "vitest";
import { needsOf, restartOrder } from "./restart-order.ts";

const vms = ["web1 512", "dns2 128", "db.1 4096", "db21 8192", "dns1 128"].map((line) => {
  const [name = "", size] = line.split(" ");
  return { name, memoryMiB: Number(size) };
});
const names = (firstVms: readonly string[], startAfter: readonly string[] = []): string =>
  restartOrder(vms, { firstVms, startAfter })
    .map(({ name }) => name)
    .join(" ");
const needs = (startAfter: readonly string[]): readonly string[] =>
  [...needsOf(restartOrder(vms, { firstVms: [], startAfter }), startAfter)]
    .filter(([, needed]) => needed.length > 0)
    .map(([{ name }, needed]) => `${name}: ${needed.map((one) => one.name).join(" ")}`);

it("VMs restart in the configured order, and the others afterwards, the largest first", () => {
  expect(names([])).toBe("db21 db.1 web1 dns1 dns2");
  expect(names(["dns*", "db.1"])).toBe("dns1 dns2 db.1 db21 web1");
});

it("a VM restarts after the VMs that it depends on, even if these are smaller or have dependencies themselves", () => {
  const rules = ["db* after dns*", "dns1 after web1", "web1 after backup"];
  expect(names([], rules)).toBe("web1 dns1 dns2 db21 db.1");
  expect(needs(rules)).toEqual(["db21: dns1 dns2", "db.1: dns1 dns2", "dns1: web1"]);
});

it("VMs with circular dependencies do not wait forever", () => {
  const rules = ["web1 after db21", "db21 after web1", "dns* after dns*"];
  expect(names([], rules)).toBe("web1 db21 db.1 dns2 dns1");
  expect(needs(rules)).toEqual(["db21: web1", "dns1: dns2"]);
});
