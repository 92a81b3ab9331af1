import { expect, it } from "vitest";
import { known, unknown } from "../checks/known.ts";
import { copySize } from "./size.ts";
import type { SizeFacts } from "./size.ts";

const clone: SizeFacts = {
  method: "mirror",
  format: "qcow2",
  capacityBytes: 1_000,
  allocatedBytes: 10,
  belowBytes: 20,
  mapped: known({ bytes: 600, ownBytes: 100, holeBytes: 200 }),
};
const little = known({ bytes: 5, ownBytes: 5, holeBytes: 0 });

it.each<[string, Partial<SizeFacts>, number]>([
  ["all that the chain maps, although its files are compressed", {}, 600],
  ["only the image's own data in an incremental copy", { method: "mirror-top" }, 100],
  ["no holes while the VM is off", { method: "convert" }, 400],
  ["the files, if they are ahead of the tables", { mapped: little }, 30],
  ["not the end of the last write to a raw image", { format: "raw", allocatedBytes: 900, mapped: little }, 5],
  ["the full size if the data was not measured", { mapped: unknown("late") }, 1_000],
  [
    "the whole file if it is larger than its disk",
    { method: "file", allocatedBytes: 1_500, mapped: unknown("late") },
    1_500,
  ],
])("a copy needs %s", (_, change, bytes) => {
  expect(copySize({ ...clone, ...change }).allocatedBytes).toBe(bytes);
});
