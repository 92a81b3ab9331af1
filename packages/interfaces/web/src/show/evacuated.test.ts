import { expect, it } from "vitest";
import { evacuated } from "./evacuated.ts";

it("VMs that are not running do not count", () => {
  const vms = (["moved", "moved", "stays"] as const).map((state) => ({ state }));
  expect(evacuated(vms)).toEqual({ moved: 2, all: 2, staying: 1 });
  expect(evacuated([...vms, { state: "stuck" }])).toEqual({ moved: 2, all: 3, staying: 1 });
});
