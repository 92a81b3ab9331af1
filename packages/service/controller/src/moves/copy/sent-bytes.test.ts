import { expect, it } from "vitest";
import { onLinks } from "./sent-bytes.ts";

it("the number of sent bytes does not include unallocated parts of a thin disk", () => {
  const gib = 2 ** 30;
  const thin = { target: "vda", path: "/vms/a.qcow2", capacityBytes: 2 * gib, allocatedBytes: gib / 2 };
  const sent = (bytesSent: number) => onLinks({ bytesSent, rounds: 3 }, [thin]);
  expect(sent(2.25 * gib)).toEqual({ bytesSent: 0.75 * gib, rounds: 3 });
  expect(onLinks({ bytesSent: gib })).toEqual({ bytesSent: gib });
  // A copy that ended early, or figures without disks.
  expect(sent(gib)).toEqual({ bytesSent: gib, rounds: 3 });
});
