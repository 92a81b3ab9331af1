import { expect, test } from "vitest";
import { commandLine } from "@trunkline/model";
import { commandOptions, optionsOf } from "./move-spec.ts";

test("the address and the command say the same", () => {
  const search = new URLSearchParams(
    "vm=a&mode=precopy&rate=200&downtime=300&disks=full&postcopy=allowed&handover=off&accept=placement",
  );
  const options = optionsOf(search, [{ power: "running" }]);
  expect(options).toEqual({
    mode: "precopy",
    maxRateBps: 200e6,
    maxDowntimeMs: 300,
    copyStorage: "full",
    allowPostCopy: true,
    handover: false,
    accept: ["placement"],
  });
  expect(commandLine`${commandOptions(options)}`).toBe(
    "--mode precopy --rate 200M --max-downtime 300 --copy-storage full --allow-postcopy --no-handover --accept placement",
  );
});

test("an address that makes no sense asks for nothing", () => {
  expect(optionsOf(new URLSearchParams("mode=warp&rate=-1&downtime=1e9&disks=some&accept=a%20b"), [])).toEqual({});
});

test("a VM that is off needs --allow-offline", () => {
  const options = optionsOf(new URLSearchParams(), [{ power: "running" }, { power: "shutoff" }]);
  expect(commandLine`${commandOptions(options)}`).toBe("--allow-offline");
});
