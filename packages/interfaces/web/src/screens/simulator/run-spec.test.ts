import { expect, it } from "vitest";
import { commandOf, valueIn, specOf, withValue } from "./run-spec.ts";

const read = (search: string) => {
  const values = new URLSearchParams(search);
  return specOf((name) => values.get(name) ?? undefined, ["conflicting-rules", "one-host-hot"]);
};

it("an address contains the parameters, and invalid values become defaults", () => {
  expect(read("scenario=conflicting-rules&a=threshold=1&b=&seed=7&seeds=20&faults=many")).toEqual({
    scenario: "conflicting-rules",
    a: "threshold=1",
    b: "",
    seed: 7,
    seeds: 20,
    faults: "many",
  });
  expect(read("scenario=gone&seed=x&seeds=4&faults=all")).toEqual({ ...read(""), scenario: "conflicting-rules" });
  expect(read("").scenario).toBe("one-host-hot");
});

it("a policy keeps settings that the form does not show", () => {
  const policy = "lowRatio=0.5,threshold=3";
  expect(valueIn(policy, "threshold")).toBe("3");
  expect(valueIn(policy, "power")).toBeUndefined();
  expect(withValue(policy, "threshold", "5")).toBe("lowRatio=0.5,threshold=5");
  expect(withValue(policy, "power", "off")).toBe("lowRatio=0.5,threshold=3,power=off");
  expect(withValue("", "power", "off")).toBe("power=off");
});

it("the command has the same parameters", () => {
  expect(commandOf(read("a=threshold=1&b=threshold=5&seed=7&faults=some"))).toBe(
    "trunkline simulate scenarios/one-host-hot --compare threshold=1 --compare threshold=5 --seed 7 --seeds 5 --faults some",
  );
});
