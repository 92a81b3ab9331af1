import { expect, it } from "vitest";
import { readConfig } from "@trunkline/config";
import { policyNames, withPolicy } from "./policy.ts";

const config = readConfig();

it("a policy changes only the settings that it names", () => {
  const { balance, power, ...rest } = withPolicy(config, "threshold=5, power=automatic,lowRatio=0.5");
  expect(balance).toEqual({ ...config.balance, threshold: 5 });
  expect(power).toEqual({ ...config.power, automation: "automatic", lowRatio: 0.5 });
  expect(rest).toEqual({ ...config, balance: undefined, power: undefined });
  expect(withPolicy(config, "")).toEqual(config);
});

it.each([
  ["treshold=5", /cannot say "treshold"/],
  ["threshold=6", /threshold cannot be 6: it takes one of 1, 2, 3, 4, 5/],
  ["threshold", /NAME=VALUE, and "threshold" is not/],
  ["maxMoves=0", /maxMoves cannot be 0: it takes a whole number from 1 to 500/],
  ["power=on", /power cannot be on: it takes one of off, manual, automatic/],
  ["threshold=3,", /and "" is not/],
  ["constructor=1", /cannot say "constructor"/],
])("the invalid policy %s is rejected with the reason", (policy, message) => {
  expect(() => withPolicy(config, policy)).toThrow(message);
});

it("a policy accepts a value for each of its names", () => {
  const values: Readonly<Record<string, string>> = { automation: "partial", power: "manual" };
  for (const name of policyNames) expect(() => withPolicy(config, `${name}=${values[name] ?? "1"}`)).not.toThrow(/say/);
});
