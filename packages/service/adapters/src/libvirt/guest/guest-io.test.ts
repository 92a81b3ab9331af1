import { typedParam } from "@trunkline/libvirt";
import { expect, it } from "vitest";
import { ioBytesOf } from "./guest-io.ts";

const net = [
  typedParam.uint("net.count", 1),
  typedParam.ullong("net.0.rx.bytes", 5_000),
  typedParam.ullong("net.0.tx.bytes", 10),
];
const block = [typedParam.ullong("rd_bytes", 200), typedParam.ullong("wr_bytes", 3_000)];

it("guest I/O contains disk reads, disk writes and sent packets, but not received packets", () => {
  expect(ioBytesOf([...net, ...block])).toBe(3_210);
});

it("guest I/O is unknown if libvirt reports no disks or no interfaces", () => {
  expect(ioBytesOf(net)).toBeUndefined();
  expect(ioBytesOf(block)).toBeUndefined();
});
